/// @file Defines how the last turn of a repeated group is found.
///
/// `(x)*` gives each turn, from left to right, the longest or shortest text that leaves the turns behind it something they
/// match. No turn is empty. The group holds the text of the last turn, so only that one is wanted.
///
/// 1. Where there is no bound, the places are marked from which turns can reach the end. Turn by turn the automaton reads to
///    the marked place it prefers. A turn that wants the longest text may have to read far beyond its end, again and again.
/// 2. When that has taken too many steps, the text is swept once from its end to its beginning: each state of the program
///    knows how far a turn that is there can get.
/// 3. Where there is a bound, the same sweep tells how many turns are needed from each place on, and a turn may only end
///    where the ones left are enough.
#pragma once

#include <phantomdb/functions/regex/matcher_sweep.hpp>

#include <algorithm>

namespace phantomdb::exec::regex {

void search::dissect_turns(part const& all, std::size_t first, std::size_t last) {
    part_id const id = all.children[0];
    part const& turn = part_of(id);
    if (first == last) {
        // Of no turn and an empty one, the shortest is none.
        if (turn.has.prefers != preference::shortest && matches_exactly(turn, first, last)) dissect(id, first, last);
        return;
    }
    if (all.most != 1) first = all.most == unbounded ? last_of_many(all, first, last) : last_of_few(all, first, last);
    dissect(id, first, last);
}

/// Where the last of any number of turns begins.
std::size_t search::last_of_many(part const& all, std::size_t first, std::size_t last) {
    part const& turn = part_of(all.children[0]);
    mark_beginnings(all.begin, all.end, first, last, marks_);
    std::uint64_t const enough = steps_.steps() + 8 * (last - first) + 1000;
    std::size_t begin = first;
    while (steps_.steps() < enough || turn.has.prefers == preference::shortest) {
        std::size_t const end = choose_end(turn, begin, begin + 1, last, marks_, first);
        if (end == last) return begin;
        begin = end;
    }
    auto const furthest = sweep(
        turn, begin, last, false, [](std::uint32_t a, std::uint32_t b) { return a > b; },
        [&](std::size_t at, std::uint32_t) {
            std::size_t const bit = at - first;
            return ((marks_[bit / 64] >> (bit % 64)) & 1) != 0 ? static_cast<std::uint32_t>(at - begin) : out_of_reach;
        });
    std::size_t at = 0;
    while (begin + furthest[at] != last) at = furthest[at];
    return begin + at;
}

/// Where the last of up to `all.most` turns begins.
std::size_t search::last_of_few(part const& all, std::size_t first, std::size_t last) {
    part const& turn = part_of(all.children[0]);
    // The result is one turn less than needed: what is needed at the place where the first turn ends.
    auto const needed_behind = sweep(
        turn, first, last, false, [](std::uint32_t a, std::uint32_t b) { return a < b; },
        [&](std::size_t at, std::uint32_t behind_first) {
            return at == last ? 0 : behind_first == out_of_reach ? out_of_reach : behind_first + 1;
        });
    std::size_t begin = first;
    for (auto left = static_cast<std::uint32_t>(all.most) - 1;; --left) {
        std::size_t end = begin;
        read(forwards(turn), begin, last, [&](std::size_t at) {
            std::uint32_t const behind_first = needed_behind[at - first];
            if (at == begin || (at != last && (behind_first == out_of_reach || behind_first >= left))) return true;
            end = at;
            return turn.has.prefers != preference::shortest;
        });
        if (end == last) return begin;
        begin = end;
    }
}

}  // namespace phantomdb::exec::regex
