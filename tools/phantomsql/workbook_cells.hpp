/// @file Defines how SQL values become the cells of an Excel workbook.
#pragma once

#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/time_zone.hpp>
#include <phantomdb/value/type.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomsql {

/// The ways in which a cell can differ from its value.
enum class cell_change { none, number_as_text, rounded_float, date_as_text, cut_time, empty_text };
inline constexpr std::size_t cell_change_count = 6;

/// Returns what happened to the values, as the end of a sentence about them.
std::string_view explanation_of(cell_change change);

struct workbook_cell {
    enum class kind { text, number, boolean } form = kind::text;
    std::string text;           ///< For other cells than text, it is about as wide as the cell's display.
    double number = 0;          ///< Dates and times are Excel's serial numbers.
    std::string number_format;  ///< It is empty for Excel's General format.
    cell_change change = cell_change::none;
};

/// `type` is one of `exported_type`. A `timestamptz` becomes the local time in `zone`.
workbook_cell cell_of(phantomdb::sql_type type, phantomdb::datum value, phantomdb::time_zone const& zone);

/// Escapes what libxlsxwriter leaves unescaped: the characters U+FFFE and U+FFFF, which XML forbids, and text that
/// looks like an escape, such as `_x0041_`.
std::string with_workbook_escapes(std::string_view text);

/// Returns the length as Excel counts it, in UTF-16 code units.
std::size_t workbook_length(std::string_view text);

}  // namespace phantomsql
