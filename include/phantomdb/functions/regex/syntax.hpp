/// @file Defines `syntax`, the tree of a regular expression, and the options it is read with.
#pragma once

#include <phantomdb/functions/regex/character_set.hpp>

#include <cstdint>
#include <string_view>
#include <vector>

namespace phantomdb::exec::regex {

/// Which dialect an expression is written in.
enum class dialect : std::uint8_t {
    advanced,  ///< everything
    extended,  ///< POSIX EREs: no escapes, nothing that begins with `(?`, no non-greedy quantifiers
    basic,     ///< POSIX BREs: `\(`, `\)`, `\{`, `\}`
    literal,   ///< no character is special
};

/// The binder puts this before a pattern that is matched under the collation "C". No character beyond ASCII then has a case
/// or belongs to a class. It is three stars and the noncharacter U+FDD0, with which no valid expression begins.
inline constexpr std::string_view ascii_director = "***\xef\xb7\x90";

struct options {
    dialect language = dialect::advanced;
    bool ignore_case = false;
    bool newline_stops_dot = false;    ///< `.` and `[^…]` do not match a newline
    bool newline_bounds_line = false;  ///< `^` and `$` match at newlines, too
    bool expanded = false;             ///< white space and comments are skipped

    friend bool operator==(options const&, options const&) = default;
};

/// What holds at a place between two characters.
enum class assertion : std::uint8_t {
    text_begin,
    text_end,
    line_begin,
    line_end,
    word_begin,
    word_end,
    word_edge,
    no_word_edge,
};

/// Whether a quantifier wants as much text as it can get or as little. `{m}` leaves that to what it repeats.
enum class preference : std::uint8_t { none, longest, shortest };

using node_id = std::uint32_t;
inline constexpr std::int32_t unbounded = -1;

struct node {
    enum class kind : std::uint8_t {
        set,         ///< a character out of `sets[index]`
        assertion,   ///< `place`
        lookaround,  ///< `children[0]` matches behind this place or, if `behind`, ends there. `index` counts lookarounds
        group,       ///< `children[0]` in capturing parentheses; `index` is its number
        reference,   ///< the text of group `index`
        sequence,    ///< the children one after the other; none: the empty text
        alternatives,  ///< one of the children
        repetition,    ///< `children[0]`, `least` to `most` times
    };

    kind what = kind::sequence;
    assertion place = assertion::text_begin;
    preference prefers = preference::none;
    bool behind = false, negated = false;
    std::uint32_t index = 0;
    std::int32_t least = 0, most = 0;
    std::vector<node_id> children{};
};

/// An expression that was read. Children come before their parents in `nodes`.
struct syntax {
    std::vector<node> nodes{};
    std::vector<character_set> sets{};  ///< each set once
    std::vector<node_id> groups{};      ///< the node of each group; number 0 is not used
    std::vector<node_id> lookarounds{};
    node_id root = 0;
    bool has_references = false;
    bool ignore_case = false;
    bool is_ascii_only = false;  ///< The pattern began with `ascii_director`.
};

/// Reads `pattern`. Throws 2201B, with PostgreSQL's words, for what is no regular expression.
syntax parse(std::string_view pattern, options with);

}  // namespace phantomdb::exec::regex
