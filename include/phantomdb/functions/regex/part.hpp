/// @file Defines `part`: how a match is taken to pieces to find what the groups matched.
///
/// A match of the whole expression is found first, and only then cut into parts, from left to right and from the outside
/// in. Each part wants the longest or the shortest text it can get from its turn on:
///
/// 1. A quantifier has a preference; `{m}`, groups and a branch pass on that of what is in them. A branch has the
///    preference of the first thing in it that has one; alternatives always want the longest text.
/// 2. Neighbours in a branch that have nothing to be found in them and do not disagree about length are one part.
/// 3. Where the run ends, at a group, a reference or a disagreement, the branch is cut in two: the run and the rest. The
///    run gets the longest or shortest text that leaves the rest something it matches.
/// 4. A repeated group holds the text of its last turn. So `(x){2,5}` is `x{1,4}` and then `(x)`. Where there may be no
///    turn at all, each gets its text from left to right.
///
/// Section 9.7.3.5 of PostgreSQL's manual has the rules as users see them.
#pragma once

#include <phantomdb/functions/regex/syntax.hpp>

#include <cstdint>
#include <vector>

namespace phantomdb::exec::regex {

using part_id = std::uint32_t;
using state_id = std::uint32_t;

/// What a part hands on to the one that contains it.
struct traits {
    preference prefers = preference::none;
    bool disagrees = false;  ///< contains parts of both preferences
    bool captures = false, refers = false;

    bool needs_dissection() const { return disagrees || captures || refers; }
};

struct part {
    enum class kind : std::uint8_t {
        plain,         ///< nothing to be found in it: `language`
        sequence,      ///< two children
        alternatives,  ///< the first child that matches
        iteration,     ///< `children[0]`, `least` to `most` times
        reference,     ///< the text of group `referred`, `least` to `most` times
        wrapper,       ///< `children[0]`, for a second group around it
    };

    kind what = kind::plain;
    traits has{};
    std::uint32_t group = 0;  ///< the group this part is the text of; 0: none
    std::uint32_t referred = 0;
    std::int32_t least = 1, most = 1;
    node_id language = 0;  ///< of plain parts, and of iterations that are no simple loop
    std::vector<part_id> children{};

    state_id begin = 0, end = 0;  ///< the states of the program between which the part lies
};

/// The parts of an expression; the last one is the whole. Adds the nodes that stand for runs to `tree`.
std::vector<part> take_apart(syntax& tree);

}  // namespace phantomdb::exec::regex
