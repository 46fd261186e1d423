/// @file Defines `csv_reader`, which splits text into rows and fields. Unlike COPY's reader, it takes what people type.
#pragma once

#include <phantomdb/sql/import/row_source.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::sql::importing {

/// RFC 4180, and beyond it: any mix of line ends, blanks around fields, quotes amid an unquoted field, and `="007"`.
/// It is cheap to copy. A field is copied only if it has escapes.
class csv_reader {
public:
    /// `text` has no zero bytes, so '\0' serves as no separator and no quote.
    csv_reader(std::string_view text, import_options const& options)
        : begin_(text.data()),
          at_(begin_),
          end_(begin_ + text.size()),
          quote_(options.quote.value_or('"')),
          escapes_(options.backslash_escapes),
          keeps_formulas_(options.keeps_formulas) {}

    char separator = ',';
    std::size_t empty_rows = 0;    ///< passed so far
    std::size_t trimmed_line = 0;  ///< the first in which blanks around a value were dropped
    std::size_t formula_line = 0;  ///< The first line in which `="007"` was read as `007`.

    std::string_view text() const { return {begin_, end_}; }
    std::string_view rest() const { return {at_, end_}; }
    char quote() const { return quote_; }

    void skip_line();

    /// Reads the next row that holds anything. Throws `bad_copy_file_format` for quotes that do not match.
    bool next(file_row& row);

private:
    /// Returns whether a field holds anything.
    bool read_row(file_row& row);
    // These three return the position behind the field.
    char const* read_field(char const* at, file_field& field, arena& texts);
    char const* read_quoted(char const* at, file_field& field, arena& texts);
    char const* read_unquoted(char const* from, char const* at, file_field& field);
    std::string_view without_escapes(std::string_view text, arena& texts) const;
    void unwrap_formula(file_field& field);
    char const* skip_spaces(char const* at) const;

    char const* begin_;
    char const* at_;
    char const* end_;
    std::size_t line_ = 1;
    char quote_;
    bool escapes_, keeps_formulas_;
};

}  // namespace phantomdb::sql::importing
