/// @file Defines `token_reader`, which divides SQL text into tokens without a parser.
#pragma once

#include <cstddef>
#include <string_view>

namespace phantomdb::sql {

/// A token of SQL text: a word, a quoted thing, or one punctuation character.
struct token {
    std::string_view text;  ///< empty at the end
    std::size_t begin = 0;
    std::size_t end() const { return begin + text.size(); }
    bool is_word(std::string_view lower_case) const;
    bool is(char punctuation) const { return text.size() == 1 && text[0] == punctuation; }
};

class token_reader {
public:
    explicit token_reader(std::string_view text, std::size_t at = 0) : text_(text), at_(at) {}
    token next();

private:
    std::string_view text_;
    std::size_t at_;
};

}  // namespace phantomdb::sql
