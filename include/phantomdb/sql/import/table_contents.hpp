/// @file Defines `table_contents`, one table of a file after all unpacking.
#pragma once

#include <phantomdb/formats/input_file.hpp>
#include <phantomdb/formats/table_reader.hpp>
#include <phantomdb/sql/import/file_text.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::importing {

using reader_factory = std::function<std::unique_ptr<formats::table_reader>()>;

/// A table is either text, whose types have to be detected, or typed. A sheet of a workbook is turned into text.
struct table_contents {
    std::string table_name;   ///< A new table gets this name, which is not quoted.
    std::string description;  ///< It begins the summary of a sheet or a typed table.
    std::string packaging;    ///< It ends the summary, as ", compressed with gzip" does.
    note_list notes;

    formats::input_file text_owner;
    std::string_view text;
    /// These fields of a sheet have text that looks like numbers. Each comes with a note, which may be empty.
    std::vector<std::pair<std::size_t, std::string>> text_fields;

    reader_factory open_reader;                      ///< It is empty for text.
    std::vector<std::size_t> primary_key, not_null;  ///< These are positions of columns.
    bool has_sibling_tables = false;                 ///< Other tables of the same database are imported too.

    bool is_sheet() const { return !open_reader && !description.empty(); }
    /// Returns whether the file has neither rows nor a header.
    bool is_empty() const {
        std::string_view const body = without_blanks(text.substr(text.starts_with("\xef\xbb\xbf") ? 3 : 0));
        return !open_reader && !is_sheet() && (body.empty() || body == "[]");
    }
};

inline constexpr char const* empty_file_note = "the file is empty, so it is skipped";

/// Runs `work`, and puts `name` before the message of its error. Cancellations stay as they are.
template <class Work>
auto naming_errors(std::string const& name, Work const& work) {
    try {
        return work();
    } catch (error& failure) {
        if (!name.empty() && failure.code != errc::query_canceled) failure.message = name + ": " + failure.message;
        throw;
    }
}

}  // namespace phantomdb::sql::importing
