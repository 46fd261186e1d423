/// @file Defines `stored_column`, the values of one column of a result.
#pragma once

#include "buffer.hpp"

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/format_settings.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::c_api {

/// How a column stores its values. Numbers and strings have Arrow's layout, so that they are exported without a copy.
enum class column_layout : std::uint8_t {
    int8,
    int16,
    int32,
    uint32,
    int64,
    float32,
    float64,
    bytes,    ///< Strings and bytea: `values` has 64-bit offsets into `bytes`, and one more for the end.
    printed,  ///< The same for the text format of all types that have no other layout.
    datums,   ///< Numerics, intervals, and arrays of types that can be printed without the catalog.
};

/// Owns copies of its values. Once it is filled, any thread may read it.
struct stored_column {
    std::string name;
    sql_type type{};
    column_layout layout = column_layout::printed;
    std::size_t rows = 0;
    buffer values, bytes;
    buffer nulls;  ///< One byte for each row, which is not zero for NULL. It is empty while no value is NULL.
    arena borrowed;

    /// Empties the column, but keeps its memory.
    void reset(sql_type new_type);
    /// `is_null` may be a null pointer if no value is NULL.
    void append(datum const* cells, std::uint8_t const* is_null, std::size_t count, format_settings const& formats);

    bool is_null(std::size_t row) const { return nulls.size() != 0 && nulls.as<std::uint8_t>()[row] != 0; }
    /// Returns a value that is not NULL. In the layout `printed`, that is its text.
    datum at(std::size_t row) const;
    std::size_t reserved_bytes() const {
        return values.capacity() + bytes.capacity() + nulls.capacity() + borrowed.reserved();
    }
};

}  // namespace phantomdb::c_api
