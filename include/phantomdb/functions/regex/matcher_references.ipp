/// @file Defines how matches are found whose expression refers to groups.
#pragma once

#include <phantomdb/functions/regex/matcher.hpp>
#include <phantomdb/value/letter_case.hpp>

#include <algorithm>

namespace phantomdb::exec::regex {

bool search::find_with_references(std::size_t from) {
    std::vector<span>& wanted = *groups_;
    std::vector<span> groups(compiled().group_count() + 1);
    auto const whole_id = static_cast<part_id>(compiled().parts().size() - 1);
    part const& all = part_of(whole_id);
    bool const shortest = all.has.prefers == preference::shortest;
    std::vector<std::size_t> ends;
    for (span candidate; find_whole(from, candidate);) {
        ends.clear();
        read(forwards(all), candidate.first, text_.size(), [&](std::size_t at) { return ends.push_back(at), true; });
        if (!shortest) std::reverse(ends.begin(), ends.end());
        groups_ = &groups;
        for (std::size_t end : ends) {
            std::fill(groups.begin(), groups.end(), span{});
            if (!confirm(whole_id, candidate.first, end)) continue;
            groups[0] = {candidate.first, end};
            std::copy_n(groups.begin(), std::min(groups.size(), wanted.size()), wanted.begin());
            groups_ = &wanted;
            return true;
        }
        groups_ = &wanted;
        if (candidate.first == text_.size()) break;
        from = candidate.first + character_size(text_[candidate.first]);
    }
    return false;
}

void search::clear(part_id id) {
    part const& one = part_of(id);
    if (!one.has.captures) return;
    if (one.group != 0) (*groups_)[one.group] = {};
    for (part_id child : one.children) clear(child);
}

/// Finds the groups of a part whose text its automaton takes; false if the references in it do not hold.
bool search::confirm(part_id id, std::size_t first, std::size_t last) {
    part const& one = part_of(id);
    steps_.spend(1);
    if (!one.has.refers) {
        if (one.has.captures) dissect(id, first, last);
        return true;
    }
    if (!confirm_parts(one, first, last)) return false;
    if (one.group != 0) (*groups_)[one.group] = {first, last};
    return true;
}

bool search::confirm_parts(part const& one, std::size_t first, std::size_t last) {
    switch (one.what) {
        case part::kind::plain: return true;
        case part::kind::wrapper: return confirm(one.children[0], first, last);
        case part::kind::reference: return confirm_reference(one, first, last);
        case part::kind::sequence: return confirm_sequence(one, first, last);
        case part::kind::iteration: return confirm_turns(one, first, last);
        case part::kind::alternatives:
            return std::any_of(one.children.begin(), one.children.end(), [&](part_id child) {
                if (!matches_exactly(part_of(child), first, last)) return false;
                if (confirm(child, first, last)) return true;
                clear(child);
                return false;
            });
    }
    return false;
}

bool search::confirm_sequence(part const& one, std::size_t first, std::size_t last) {
    part const &left = part_of(one.children[0]), &right = part_of(one.children[1]);
    mark_beginnings(right.begin, right.end, first, last, marks_);
    std::vector<std::size_t> middles;
    read(forwards(left), first, last, [&](std::size_t at) {
        if (((marks_[(at - first) / 64] >> ((at - first) % 64)) & 1) != 0) middles.push_back(at);
        return true;
    });
    if (left.has.prefers != preference::shortest) std::reverse(middles.begin(), middles.end());
    for (std::size_t middle : middles) {
        if (confirm(one.children[0], first, middle) && confirm(one.children[1], middle, last)) return true;
        clear(one.children[0]);
        clear(one.children[1]);
    }
    return false;
}

/// The end a part prefers among those from `least` to `most`; npos if there is none.
std::size_t search::next_end(part const& one, std::size_t first, std::size_t least, std::size_t most) {
    std::size_t chosen = std::string_view::npos;
    if (least > most) return chosen;
    read(forwards(one), first, most, [&](std::size_t at) {
        if (at < least) return true;
        chosen = at;
        return one.has.prefers != preference::shortest;
    });
    return chosen;
}

/// Gives each turn its text from left to right, and goes back to the turn before when one fails. A turn is empty only
/// where text follows that is too short for the turns still to come; so no empty turn ends the text of several.
bool search::confirm_turns(part const& all, std::size_t first, std::size_t last) {
    part_id const id = all.children[0];
    part const& turn = part_of(id);
    bool const shortest = turn.has.prefers == preference::shortest;
    if (shortest && all.least == 0 && first == last) return true;
    auto const least = static_cast<std::size_t>(std::max(all.least, 1));
    auto const may_be_empty = [&](std::size_t number, std::size_t at) {
        return number < least && character_count(text_.substr(at, std::min(last - at, 4 * least))) <= least - number;
    };

    std::vector<std::size_t> ends{first};  // of the turns so far, behind the beginning of the first
    std::size_t from = first, to = last;   // where the next turn may end
    while (true) {
        std::size_t const begin = ends.back(), number = ends.size();
        if (begin != last && !may_be_empty(number, begin)) from = std::max(from, begin + 1);
        if (all.most != unbounded && number == static_cast<std::size_t>(all.most)) from = last;
        std::size_t end = next_end(turn, begin, from, to);
        if (end != std::string_view::npos && (end < last || number >= least)) {
            clear(id);
            if (confirm(id, begin, end)) {
                if (end == last) return true;
                ends.push_back(end);
                from = end, to = last;
                continue;
            }
        }
        // The next text for this turn or, if there is none, for one before it.
        while (end == std::string_view::npos || (shortest ? end == last : end == ends.back())) {
            if (ends.size() == 1) {
                clear(id);
                return all.least == 0 && first == last;
            }
            end = ends.back();
            ends.pop_back();
        }
        from = shortest ? end + 1 : ends.back();
        to = shortest ? last : end - 1;
    }
}

/// Whether the text is that of a group, as often as the part allows. An empty group may be there any number of times.
bool search::confirm_reference(part const& one, std::size_t first, std::size_t last) {
    span const group = (*groups_)[one.referred];
    if (!group.matched()) return false;
    if (group.first == group.last) return first == last;
    if (first == last) return one.least == 0;
    std::int32_t times = 0;
    steps_.spend(last - first);
    for (std::size_t at = first; at < last; ++times) {
        if (one.most != unbounded && times == one.most) return false;
        for (std::size_t in_group = group.first; in_group < group.last;) {
            if (at == last) return false;
            char32_t const theirs = utf8::next(text_, in_group), ours = utf8::next(text_, at);
            bool const same = theirs == ours || (compiled().ignores_case_of(std::max(theirs, ours)) &&
                                                 lower_case(theirs) == lower_case(ours));
            if (!same) return false;
        }
    }
    return times >= one.least;
}

}  // namespace phantomdb::exec::regex
