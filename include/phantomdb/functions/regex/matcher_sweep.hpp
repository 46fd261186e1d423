/// @file Defines `search::sweep`: what is best for every place of a text, in one pass over it.
///
/// The nondeterministic program is followed backwards, and each of its states holds a value: the best that a match can come to
/// which is in that state at this place. That is some ten times slower than an automaton, but needs no second look at the text.
#pragma once

#include <phantomdb/functions/regex/matcher.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <cstdint>
#include <utility>
#include <vector>

namespace phantomdb::exec::regex {

inline constexpr std::uint32_t out_of_reach = ~std::uint32_t{0};

/// Sweeps the text from its end to its beginning with one part. For each place, the result is the best of
/// what `at_end` says of the places where the part can end that begins there and is not empty. `at_end(place, best)` is asked
/// with what is known of the place itself by then. With `may_be_empty`, texts without a character count, too. Places are
/// counted from `first`.
template <class Better, class AtEnd>
std::vector<std::uint32_t> search::sweep(part const& one, std::size_t first, std::size_t last, bool may_be_empty,
                                         Better better, AtEnd at_end) {
    std::vector<std::uint32_t> result(last - first + 1, out_of_reach);
    std::vector<std::uint32_t> behind(compiled().state_count(), out_of_reach), here = behind;  // by state
    std::vector<state_id> reached_behind, reached, changed;
    auto const offer = [&](state_id state, std::uint32_t value) {
        if (value == out_of_reach || (here[state] != out_of_reach && !better(value, here[state]))) return;
        if (here[state] == out_of_reach) reached.push_back(state);
        here[state] = value;
        changed.push_back(state);
    };
    neighbour right = neighbour_behind(last);
    for (std::size_t at = last;;) {
        neighbour const left = neighbour_before(at);
        std::uint64_t const lookarounds = lookarounds_at(at);
        std::uint64_t spent = 1;
        auto const spread = [&] {
            while (!changed.empty()) {
                state_id const state = changed.back();
                changed.pop_back();
                if (state == one.begin) continue;
                for (arc const& way : compiled().into(state)) {
                    ++spent;
                    if (way.what != arc::kind::set && program::allows(way, left, right, lookarounds)) {
                        offer(way.to, here[state]);
                    }
                }
            }
        };
        if (at < last) {
            std::size_t size;
            letter const next = letter_at(at, size);
            for (state_id state : reached_behind) {
                if (state == one.begin) continue;
                for (arc const& way : compiled().into(state)) {
                    ++spent;
                    if (way.what == arc::kind::set && compiled().contains(way.index, next))
                        offer(way.to, behind[state]);
                }
            }
            spread();
            result[at - first] = here[one.begin];
        }
        offer(one.end, at_end(at, result[at - first]));
        spread();
        if (may_be_empty) result[at - first] = here[one.begin];
        steps_.spend(spent);
        if (at == first) return result;
        for (state_id state : reached_behind) behind[state] = out_of_reach;
        std::swap(behind, here);
        std::swap(reached_behind, reached);
        reached.clear();
        right = left;
        do --at;
        while (at > first && utf8::is_continuation(text_[at]));
    }
}

}  // namespace phantomdb::exec::regex
