/// @file Defines `text_rows`, which converts the rows of a CSV or JSON file whose types are known.
#pragma once

#include <phantomdb/formats/table_reader.hpp>
#include <phantomdb/sql/import/column_profile.hpp>
#include <phantomdb/sql/import/file_import.hpp>
#include <phantomdb/value/fixed_time_zone.hpp>

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace phantomdb::sql::importing {

/// A position in the rows. A copy goes on by itself. The profiles and the file's text must outlive it.
class text_rows {
public:
    struct column {
        std::size_t field;
        column_profile const* profile;
    };

    text_rows(row_reader rows, std::vector<column> columns) : rows_(std::move(rows)), columns_(std::move(columns)) {}

    /// Moves to the next row. Returns false at the end.
    bool next() { return rows_(row_); }
    file_field const& field(std::size_t index) const { return row_.fields[columns_[index].field]; }
    /// Returns the text of a column for COPY, or nothing for NULL. It is valid until the next call of any function.
    std::optional<std::string_view> text(std::size_t index) {
        return columns_[index].profile->convert(field(index), room_);
    }
    std::size_t line() const { return row_.line; }

    /// Replaces `piece` with about 64 KB of rows in the text format of COPY. Returns false if there are no more.
    bool next_piece(std::string& piece);

private:
    row_reader rows_;
    std::vector<column> columns_;
    file_row row_;
    std::string room_;
};

/// Returns a reader that parses the texts that COPY would get. `rows` is before the first row.
std::unique_ptr<formats::table_reader> read_text_values(text_rows rows, import_layout const& layout,
                                                        time_zone const& zone);

}  // namespace phantomdb::sql::importing
