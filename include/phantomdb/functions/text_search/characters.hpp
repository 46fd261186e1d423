/// @file Defines the character classes and the lower case of text search. They are those of PostgreSQL with the locale
/// C.UTF-8, on every platform, because indexes depend on them.
#pragma once

#include <phantomdb/functions/text_search/character_tables.hpp>
#include <phantomdb/value/packed/tsvector.hpp>

#include <algorithm>
#include <string>
#include <string_view>

namespace phantomdb::text_search {

using packed::is_digit;

constexpr bool is_ascii(char c) { return static_cast<unsigned char>(c) < 0x80; }
constexpr bool is_ascii_letter(char c) { return (c | 32) >= 'a' && (c | 32) <= 'z'; }
constexpr bool is_ascii_alphanumeric(char c) { return is_ascii_letter(c) || (c >= '0' && c <= '9'); }
constexpr bool is_one_of(char c, std::string_view set) { return set.find(c) != std::string_view::npos; }

/// The bits of a set of classes.
inline constexpr unsigned ascii_letter_class = 1, other_letter_class = 2, digit_class = 4, mark_class = 8,
                          letter_classes = ascii_letter_class | other_letter_class,
                          alphanumeric_classes = letter_classes | digit_class;

inline unsigned class_beyond_ascii(char32_t c) {
    auto const is_within = [&](auto const& bounds) { return (std::ranges::upper_bound(bounds, c) - bounds) % 2 == 1; };
    return is_within(letter_bounds) ? other_letter_class : is_within(mark_bounds) ? mark_class : 0;
}

/// Returns 0 for a character that is part of no word, and at the end of the text.
inline unsigned class_at(std::string_view text, std::size_t at) {
    if (at >= text.size()) return 0;
    if (is_ascii_letter(text[at])) return ascii_letter_class;
    if (is_ascii(text[at])) return is_digit(text[at]) ? digit_class : 0;
    return class_beyond_ascii(utf8::next(text, at));
}

inline void assign_lower_case(std::string& out, std::string_view text) {
    out.clear();
    for (std::size_t at = 0; at < text.size();) {
        if (is_ascii(text[at])) {
            char const c = text[at++];
            out += is_ascii_letter(c) ? static_cast<char>(c | 32) : c;
            continue;
        }
        char32_t const c = utf8::next(text, at);
        auto const* const run = std::ranges::lower_bound(capital_runs, c, {}, &capital_run::last);
        bool const is_capital =
            run != std::end(capital_runs) && c >= run->first && (run->distance != 1 || (c - run->first) % 2 == 0);
        append_utf8(out, c + (is_capital ? static_cast<char32_t>(run->distance) : 0));
    }
}

inline std::string lower_case(std::string_view text) {
    std::string out;
    assign_lower_case(out, text);
    return out;
}

/// Removes and returns what precedes the first white space, and removes that white space too.
inline std::string_view take_word(std::string_view& text) {
    std::size_t size = 0;
    while (size < text.size() && !packed::begins_with_space(text.substr(size))) ++size;
    std::string_view const word = text.substr(0, size);
    text.remove_prefix(size);
    packed::skip_lexeme_spaces(text);
    return word;
}

}  // namespace phantomdb::text_search
