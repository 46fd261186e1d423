/// @file Defines `row_source`: the rows of a CSV or JSON text, before their values are understood.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/sql/import/file_text.hpp>
#include <phantomdb/sql/import/options.hpp>
#include <phantomdb/sql/import/text_progress.hpp>

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::importing {

struct file_field {
    std::string_view text;  ///< It has no quotes and escapes, and lies in the file or in its row.
    bool is_null = true;
    std::string_view json = {};  ///< The value as a JSON file writes it. It is empty in other formats.
    bool is_string = false;      ///< The file marks the value as text, so `123` is not a number.
    /// The text is known to have only printable ASCII without backslashes. False is always right, but slower.
    bool is_plain = false;
};

/// The fields are valid until a reader fills the row again. A copy has its own texts.
class file_row {
public:
    file_row() = default;
    file_row(file_row const& other) : fields(other.fields), line(other.line), offset(other.offset) {
        for (file_field& field : fields) field.text = texts.copy(field.text);
    }
    file_row(file_row&&) noexcept = default;
    file_row& operator=(file_row const& other) { return *this = file_row(other); }
    file_row& operator=(file_row&&) noexcept = default;
    ~file_row() = default;

    std::vector<file_field> fields;
    std::size_t line = 0;    ///< The line in which the row begins.
    std::size_t offset = 0;  ///< The number of bytes of the text before the row.
    arena texts;             ///< It holds the texts that the file does not have literally. A reader resets it.
};

/// Gives the next row, with a field for each heading; false at the end. A copy goes on by itself from the same place.
using row_reader = std::function<bool(file_row&)>;
using row_visitor = function_ref<void(file_row const&)>;

struct row_source {
    std::string format, details;        ///< for the summary
    std::vector<std::string> headings;  ///< one a column, empty where it has none
    char separator = ',';
    bool quotes_all = false;  ///< Even numbers are in quotes, so `""` may be how the file writes NULL.
    /// A source may put off its checks until this first pass over the rows, which then returns `from_start`.
    std::function<row_reader(row_visitor)> first_pass;
    row_reader from_start;

    /// Calls `visit` with each row. `from_start` may be used only afterwards. Throws `error` if the file is damaged.
    void visit_rows(row_visitor visit) {
        if (first_pass) {
            from_start = std::exchange(first_pass, nullptr)(visit);
            return;
        }
        file_row row;
        for (row_reader reader = from_start; reader(row);) visit(row);
    }
};

/// A table cannot have more columns.
inline constexpr std::size_t most_file_columns = 1600;

/// Both throw `bad_copy_file_format`, or leave that to `visit_rows`. `text` must outlive the source, and the other
/// arguments must live until `visit_rows` has returned.
row_source csv_rows(std::string_view text, import_options const& options, note_list& notes, text_progress& progress);
row_source json_rows(std::string_view text, import_options const& options, note_list& notes, text_progress& progress);

}  // namespace phantomdb::sql::importing
