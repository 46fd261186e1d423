/// @file Defines `csv_reader`, which splits text into rows and fields. Unlike COPY's reader, it takes what people type.
#pragma once

#include <phantomdb/sql/import/row_source.hpp>

#include <algorithm>
#include <string_view>

namespace phantomdb::sql::importing {

/// RFC 4180, and beyond it: any mix of line ends, blanks around fields, quotes amid an unquoted field. Cheap to copy.
class csv_reader {
public:
    /// `text` has no zero bytes, so '\0' serves as no separator and no quote.
    csv_reader(std::string_view text, import_options const& options)
        : text_(text), quote_(options.quote.value_or('"')), escapes_(options.backslash_escapes) {}

    char separator = ',';
    std::size_t empty_rows = 0;    ///< passed so far
    std::size_t trimmed_line = 0;  ///< the first in which blanks around a value were dropped

    std::string_view rest() const { return text_.substr(at_); }

    void skip_line() {
        while (!at_line_end()) ++at_;
        take('\r');
        take('\n');
        ++line_;
    }

    /// The next row that holds anything. Throws 22P04 for quotes that do not match.
    bool next(file_row& row) {
        for (; at_ < text_.size(); ++empty_rows) {
            row.line = line_;
            std::size_t count = 0;
            do {
                if (count == most_fields)
                    refuse_file(line_name(line_) + " has more fields than a table can have columns",
                                "Check separator=CHARACTER.");
                if (count == row.fields.size()) row.fields.emplace_back();
                read_field(row.fields[count++]);
            } while (separator == ' ' ? !at_line_end() : take(separator));
            row.fields.resize(count);
            skip_line();
            if (std::any_of(row.fields.begin(), row.fields.end(),
                            [](file_field const& field) { return !field.text.empty(); }))
                return true;
        }
        return false;
    }

private:
    static constexpr std::size_t most_fields = 16384;  // a spreadsheet may write all its empty columns

    bool at_line_end() const { return at_ == text_.size() || text_[at_] == '\n' || text_[at_] == '\r'; }
    bool at_field_end() const { return at_line_end() || text_[at_] == separator; }
    bool take(char c) {
        if (at_ == text_.size() || text_[at_] != c) return false;
        ++at_;
        return true;
    }
    void skip_spaces() {
        while (take(' ')) {
        }
    }

    void read_field(file_field& field) {
        std::size_t const from = at_;
        skip_spaces();
        if (take(quote_)) return read_quoted(field);
        while (!at_field_end()) ++at_;
        field.text = without_blanks(text_.substr(from, at_ - from));
        field.is_null = field.text.empty();
        if (separator == ' ') skip_spaces();
        else if (trimmed_line == 0 && !field.is_null && field.text.size() != at_ - from) trimmed_line = line_;
    }

    void read_quoted(file_field& field) {
        constexpr char const* hint =
            "A quote within quotes is written twice. If the file writes \\\" instead, add escape=backslash; if its "
            "quotes are ordinary text, quote=none.";
        std::size_t const from = at_ - 1;
        field.text.clear();
        field.is_null = false;
        for (;;) {
            if (at_ == text_.size())
                refuse_file("the quote that opens in " + line_name(line_) +
                                " is never closed: " + cited(text_.substr(from + 1)),
                            hint);
            char const c = text_[at_++];
            if (c == quote_ && !take(quote_)) break;
            if (c == '\\' && escapes_ && !take('\\') && take(quote_)) field.text += quote_;
            else field.text += c;
        }
        skip_spaces();
        if (separator != ' ' && !at_field_end())
            refuse_file("text follows the closing quote of a value that begins in " + line_name(line_) + ": " +
                            cited(text_.substr(from + 1)),
                        hint);
        line_ += count_line_ends(field.text);
    }

    std::string_view text_;
    std::size_t at_ = 0, line_ = 1;
    char quote_;
    bool escapes_;
};

}  // namespace phantomdb::sql::importing
