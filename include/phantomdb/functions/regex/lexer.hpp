/// @file Defines `lexer`, which cuts a regular expression into tokens.
///
/// What a character means depends on the dialect and, in basic expressions, on the token before it. Bracket expressions
/// are cut out whole; what is in them becomes a set of characters.
#pragma once

#include <phantomdb/functions/regex/syntax.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::exec::regex {

/// Throws 2201B.
[[noreturn]] void invalid_expression(char const* reason);

struct token {
    enum class kind : std::uint8_t {
        end,
        set,         ///< one character out of `members`
        assertion,   ///< `place`
        reference,   ///< to group `number`
        open,        ///< a capturing parenthesis
        open_plain,  ///< `(?:`
        open_look,   ///< a lookaround: `behind`, `negated`
        close,
        bar,
        quantifier,  ///< `least`, `most`, `prefers`
        bounds,      ///< the `{` of a quantifier, which `lexer::bounds` reads on
    };

    kind what = kind::end;
    assertion place = assertion::text_begin;
    preference prefers = preference::none;
    bool behind = false, negated = false;
    std::uint32_t number = 0;
    std::int32_t least = 0, most = 0;
    character_set members{};
};

class lexer {
public:
    /// Reads the directors and the embedded options in front of `pattern`.
    lexer(std::string_view pattern, options with);

    /// The next token. `groups` is the number of capturing parentheses opened so far: it decides whether `\12` refers to
    /// a group. Throws 2201B.
    token next(std::uint32_t groups);
    /// The rest of a quantifier, its `{` being read. Apart, because a `{` that follows nothing is a mistake of its own.
    token bounds();

    options const& chosen() const { return options_; }
    bool is_ascii_only() const { return is_ascii_only_; }

private:
    bool at_end(std::size_t ahead = 0) const { return at_ + ahead >= text_.size(); }
    bool sees(char32_t c, std::size_t ahead = 0) const { return !at_end(ahead) && text_[at_ + ahead] == c; }
    bool take(char32_t c) { return sees(c) && (++at_, true); }
    bool sees_digit() const { return !at_end() && text_[at_] >= '0' && text_[at_] <= '9'; }
    bool advanced() const { return options_.language == dialect::advanced; }

    void read_embedded_options();
    void skip_blanks();

    /// Returns the members that can have a class or a case under the pattern's collation.
    character_set in_locale(character_set const& members) const;
    token character(char32_t c) const;
    token class_of(character_set members, bool negated) const;
    token advanced_or_extended();
    token basic();
    token parenthesis();
    token escape();
    token quantifier(std::int32_t least, std::int32_t most);
    std::int32_t bound();

    /// The character an escape stands for, its letter being read already; no value if it is not one for a character.
    std::optional<char32_t> escaped_character(char32_t letter);
    /// The group an escape refers to, its first digit being read already; no value, and nothing more read, if it is octal.
    std::optional<std::uint32_t> referred_group();
    char32_t number(unsigned base, std::size_t least_digits, std::size_t most_digits);

    token bracket();
    character_set bracket_item();
    char32_t bracket_end_point();
    std::u32string bracket_name(char32_t delimiter);

    std::u32string text_;
    std::size_t at_ = 0;
    options options_;
    std::uint32_t groups_ = 0;
    token::kind before_ = token::kind::end;  ///< the token before: basic expressions ask for it
    bool is_ascii_only_ = false;
};

}  // namespace phantomdb::exec::regex
