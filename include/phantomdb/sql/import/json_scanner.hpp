/// @file Defines `json_scanner`, which checks a JSON text and cuts values out of it.
///
/// Boost.JSON does not fit here. Version 1.81 rejects the `NaN` and `Infinity` that Python writes, and its parsers cannot
/// stop after one row of an array or return the text of a value, which alone has all digits of a number.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/sql/import/row_source.hpp>
#include <phantomdb/sql/import/text_progress.hpp>

#include <cstddef>
#include <string>
#include <string_view>

namespace phantomdb::sql::importing {

/// A position in a text of valid UTF-8 without zero bytes. It allocates nothing, and a copy goes on by itself.
/// All functions throw `bad_copy_file_format` with the line and the cause where the text is not JSON.
class json_scanner {
public:
    explicit json_scanner(std::string_view text) : begin_(text.data()), at_(begin_), end_(begin_ + text.size()) {}

    text_progress* progress = nullptr;  ///< If set, it is told the position between the items of arrays and objects.

    /// Skips white space, and returns the next character, or '\0' at the end.
    char peek() {
        while (at_ != end_ && (*at_ == ' ' || *at_ == '\n' || *at_ == '\t' || *at_ == '\r')) ++at_;
        return at_ == end_ ? '\0' : *at_;
    }
    std::size_t offset() const { return static_cast<std::size_t>(at_ - begin_); }
    /// Returns the line of the position. The cost grows with the distance from the previous call.
    std::size_t line();

    /// Enters the array or object that comes next. Returns false, and leaves it, if it is empty.
    bool enter();
    /// Goes on behind an item of the array or object that `closer` ends. Returns false, and leaves it, after the last.
    bool next_item(char closer);
    /// Reads the key of a member and its colon. A key with escapes is copied to `texts`.
    std::string_view read_key(arena& texts);
    /// Reads any value. A string with escapes is copied to `texts`.
    file_field read_value(arena& texts);
    void skip_value();

private:
    struct string_facts {
        bool is_plain = true, has_escapes = false;
    };

    string_facts skip_string();
    string_facts skip_key(std::string_view& quoted);
    void skip_escape();
    void skip_scalar();
    [[noreturn]] void refuse(std::string cause) const;

    char const* begin_;
    char const* at_;
    char const* end_;
    std::size_t depth_ = 0, line_ = 1, line_offset_ = 0;
};

/// Returns whether a valid value has `NaN` or `Infinity` outside its strings.
bool has_non_finite_number(std::string_view json);
/// Puts these in quotes, because `jsonb` has no such numbers. PostgreSQL's `to_jsonb` does the same.
std::string with_quoted_non_finite_numbers(std::string_view json);

}  // namespace phantomdb::sql::importing
