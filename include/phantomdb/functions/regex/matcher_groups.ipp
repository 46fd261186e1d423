/// @file Defines how the groups of a match are found where nothing refers to them.
#pragma once

#include <phantomdb/functions/regex/matcher.hpp>

#include <algorithm>

namespace phantomdb::exec::regex {

bool search::matches_exactly(part const& one, std::size_t first, std::size_t last) {
    bool result = false;
    read(forwards(one), first, last, [&](std::size_t at) { return result = at == last, true; });
    return result;
}

/// Marks the places between `first` and `last` from which the text up to `last` is what lies between two states.
void search::mark_beginnings(state_id begin, state_id end, std::size_t first, std::size_t last, place_set& marks) {
    marks.assign((last - first) / 64 + 1, 0);
    steps_.spend(marks.size());
    read_back(matcher_.between(begin, end, direction::backwards), last, first, [&](std::size_t at) {
        marks[(at - first) / 64] |= std::uint64_t{1} << ((at - first) % 64);
        return true;
    });
}

/// The marked place, from `least` to `last`, up to which a part that begins at `first` reaches by its preference.
std::size_t search::choose_end(part const& one, std::size_t first, std::size_t least, std::size_t last,
                               place_set const& marks, std::size_t marks_begin) {
    std::size_t chosen = std::string_view::npos;
    bool const shortest = one.has.prefers == preference::shortest;
    read(forwards(one), first, last, [&](std::size_t at) {
        std::size_t const bit = at - marks_begin;
        if (at < least || ((marks[bit / 64] >> (bit % 64)) & 1) == 0) return true;
        chosen = at;
        return !shortest;
    });
    return chosen;
}

void search::dissect(part_id id, std::size_t first, std::size_t last) {
    while (true) {
        part const& one = part_of(id);
        if (one.group != 0) (*groups_)[one.group] = {first, last};
        switch (one.what) {
            case part::kind::plain:
            case part::kind::reference: return;
            case part::kind::wrapper: id = one.children[0]; break;
            case part::kind::sequence: {
                part const &left = part_of(one.children[0]), &right = part_of(one.children[1]);
                if (!left.has.captures && !right.has.captures) return;
                mark_beginnings(right.begin, right.end, first, last, marks_);
                std::size_t const middle = choose_end(left, first, first, last, marks_, first);
                if (left.has.captures) dissect(one.children[0], first, middle);
                id = one.children[1];
                first = middle;
                break;
            }
            case part::kind::alternatives: {
                if (!one.has.captures) return;
                auto const chosen = std::find_if(one.children.begin(), one.children.end(), [&](part_id child) {
                    return matches_exactly(part_of(child), first, last);
                });
                id = *chosen;
                break;
            }
            case part::kind::iteration: return dissect_turns(one, first, last);
        }
    }
}

}  // namespace phantomdb::exec::regex
