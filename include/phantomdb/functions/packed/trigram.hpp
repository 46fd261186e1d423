/// @file Defines the trigrams of a text, for the functions of pg_trgm and for its indexes.
///
/// The trigrams of a text are those of its words in lower case, each with two blanks in front and one behind. Two sets of
/// trigrams are as similar as the share of their union that they have in common.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/float_text.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::packed {

/// A trigram holds three characters of 21 bits.
using trigram = std::uint64_t;
inline constexpr trigram two_blanks = trigram{' '} << 21 | ' ', last_character = (1 << 21) - 1;

/// Returns the character as trigrams hold it. Indexes store the result, so it must not change.
constexpr char32_t trigram_character(char32_t c) { return utf8::is_alphanumeric(c) ? utf8::to_lower(c) : U' '; }

/// The last two characters that were read. A character that a pattern leaves open is 0.
struct trigram_window {
    trigram characters = two_blanks;

    /// Reads a result of `trigram_character`. Returns the trigram that it completes, or 0.
    trigram push(char32_t c) {
        bool const completes = characters > last_character && (c != ' ' || characters != two_blanks);
        trigram const next = characters << 21 | c;
        characters = c == ' ' ? two_blanks : (characters & last_character) << 21 | c;
        return completes ? next : 0;
    }
    friend auto operator<=>(trigram_window, trigram_window) = default;
};

template <class Visitor>
void each_trigram(std::string_view text, Visitor const& visit) {
    trigram_window window;
    long_loop pace;
    for (std::size_t at = 0; at < text.size(); pace.step()) {
        if (trigram const next = window.push(trigram_character(utf8::next(text, at)))) visit(next);
    }
    if (trigram const last = window.push(' ')) visit(last);
}

inline std::vector<trigram> trigrams_in_order(std::string_view text) {
    std::vector<trigram> trigrams;
    each_trigram(text, [&](trigram next) { trigrams.push_back(next); });
    return trigrams;
}

inline std::vector<trigram> trigram_set(std::string_view text) {
    auto set = trigrams_in_order(text);
    long_loop pace;
    std::sort(set.begin(), set.end(), [&](trigram a, trigram b) { return pace.step(), a < b; });
    set.erase(std::unique(set.begin(), set.end()), set.end());
    return set;
}

inline float common_share(std::size_t common, std::size_t a, std::size_t b) {
    return common == 0 ? 0 : static_cast<float>(common) / static_cast<float>(a + b - common);
}

inline constexpr std::string_view similarity_setting = "pg_trgm.similarity_threshold",
                                  word_similarity_setting = "pg_trgm.word_similarity_threshold",
                                  strict_word_similarity_setting = "pg_trgm.strict_word_similarity_threshold";

inline double trigram_threshold(exec::call_context& context, std::string_view setting) {
    return parse_float8(call{context, {}}.ask(function_id::current_setting, {datum{setting}}).value.t);
}

}  // namespace phantomdb::packed
