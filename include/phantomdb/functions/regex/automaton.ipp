/// @file Defines how the states of an automaton are built.
#pragma once

#include <phantomdb/functions/regex/automaton.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec::regex {

namespace {

constexpr std::size_t memory_of_states = 256 * 1024;

}  // namespace

std::size_t automaton::hash_of_list::operator()(state_list const& list) const {
    std::uint64_t hash = list.size();
    for (state_id one : list) hash = (hash ^ one) * 0x9e3779b97f4a7c15u, hash ^= hash >> 32;
    return static_cast<std::size_t>(hash);
}

automaton::automaton(program const& from, state_id begin, state_id end, direction reads, start begins,
                     std::size_t& memory, preference prefers)
    : program_(&from),
      begin_(reads == direction::forwards ? begin : end),
      end_(reads == direction::forwards ? end : begin),
      reads_(reads),
      begins_(begins),
      prefers_(prefers),
      letters_(from.letters().size()),
      width_(letters_ + 1),
      has_lookarounds_(!from.lookarounds().empty()),
      total_memory_(memory),
      most_memory_(memory_of_states + 64 * from.state_count()),
      seen_(from.state_count()),
      entered_(from.state_count()) {
    forget();
    begins_once_ = begins != start::here && needs_edge_of_text();
}

/// Whether a match can begin at the edge of the text alone. Then the rest need not be read once nothing is open.
bool automaton::needs_edge_of_text() {
    new_marks();
    state_list list;
    enter(begin_, list);
    assertion const edge = reads_ == direction::forwards ? assertion::text_begin : assertion::text_end;
    return std::all_of(list.begin(), list.end(), [&](state_id one) {
        auto const all = arcs(one);
        return one != end_ && std::all_of(all.begin(), all.end(), [&](arc const& a) {
                   return a.what == arc::kind::empty || (a.what == arc::kind::place && a.place == edge);
               });
    });
}

void automaton::forget() {
    rows_.clear();
    lists_.clear();
    table_.clear();
    conditional_.clear();
    initial_.fill(unknown);
    beginnings_.clear();
    total_memory_ -= std::exchange(memory_, 0);
    take_memory((seen_.size() + entered_.size()) * sizeof(std::uint32_t) + 500);
    // The first row is the dead state: no program states, and nothing may begin.
    row_of({static_cast<state_id>(neighbour::other), 0});
    std::fill(table_.begin(), table_.end(), step{dead << 1});
}

std::uint32_t automaton::row_of(state_list const& list) {
    auto const [at, fresh] = rows_.try_emplace(list, static_cast<std::uint32_t>(table_.size()));
    if (fresh) {
        if (has_lookarounds_) table_.push_back({unknown});  // the row is but a number; steps are in `conditional_`
        else table_.resize(table_.size() + width_, step{unknown});
        lists_.push_back(&at->first);
        take_memory((has_lookarounds_ ? 1 : width_) * sizeof(step) + list.size() * sizeof(state_id) + 80);
    }
    return at->second;
}

std::uint32_t automaton::build_initial(neighbour behind, meter& steps) {
    state_list list;
    bool const begins_again = begins_ != start::here && !begins_once_;
    if (!begins_again) list.push_back(begin_);
    steps.spend(1);
    list.push_back(static_cast<state_id>(behind));
    list.push_back(begins_again);
    if (memory_ > most_memory_) forget();
    return initial_[static_cast<std::size_t>(behind)] = row_of(list);
}

/// Adds `state`, and what arcs without letter or condition lead to, to a list. Only states from which there is more than
/// that are kept.
void automaton::enter(state_id state, state_list& into) {
    pending_.push_back(state);
    while (!pending_.empty()) {
        state_id const here = pending_.back();
        pending_.pop_back();
        if (entered_[here] == mark_) continue;
        entered_[here] = mark_;
        bool keep = here == end_;
        if (!keep) {
            for (arc const& one : arcs(here)) {
                if (one.what == arc::kind::empty) pending_.push_back(one.to);
                else keep = true;
            }
        }
        if (keep) into.push_back(here);
    }
}

void automaton::new_marks() {
    if (++mark_ != 0) return;
    std::fill(seen_.begin(), seen_.end(), 0);
    std::fill(entered_.begin(), entered_.end(), 0);
    mark_ = 1;
}

/// Takes a letter with the readings in `work_`, having followed what leads on without one. Returns whether one of them was at
/// its end.
bool automaton::take_letter(place const& here, state_list& to) {
    bool matched = false;
    while (!work_.empty()) {
        state_id const state = work_.back();
        work_.pop_back();
        ++spent_;
        if (seen_[state] == mark_) continue;
        seen_[state] = mark_;
        if (state == end_) {
            matched = true;
            continue;
        }
        for (arc const& one : arcs(state)) {
            ++spent_;
            if (one.what == arc::kind::set) {
                if (here.next != letters_ && program_->contains(one.index, here.next)) enter(one.to, to);
            } else if (program::allows(one, here.left, here.right, here.lookarounds)) {
                work_.push_back(one.to);
            }
        }
    }
    return matched;
}

/// What a match that begins at a place comes to with the letter there. It is needed for every state with that letter, and is
/// much where an expression is a long list of words.
automaton::beginning const& automaton::beginning_at(neighbour behind, place const& here) {
    beginnings_.resize(4 * width_);
    beginning& result = beginnings_[static_cast<std::size_t>(behind) * width_ + here.next];
    if (!result.known) {
        new_marks();
        work_.push_back(begin_);
        result.matched = take_letter(here, result.states);
        result.known = true;
        take_memory(result.states.size() * sizeof(state_id));
    }
    return result;
}

automaton::step automaton::build(std::uint32_t row, letter which, std::uint64_t lookarounds, meter& steps) {
    state_list const from = *lists_[has_lookarounds_ ? row : row / width_];
    auto const behind = static_cast<neighbour>(from[from.size() - 2]);
    bool may_begin = from.back() != 0;
    neighbour const ahead = which == letters_ ? neighbour::none : program_->kind_of(which);
    bool const reads_on = reads_ == direction::forwards;
    place const here{reads_on ? behind : ahead, reads_on ? ahead : behind, lookarounds, which};
    spent_ = 0;
    beginning const* const begun = may_begin && !has_lookarounds_ ? &beginning_at(behind, here) : nullptr;

    new_marks();
    state_list to;
    bool matched = false, stopped = false;
    std::size_t group_begins = 0;
    auto const end_group = [&](bool group_matched) {
        matched = matched || group_matched;
        if (group_matched && begins_ == start::leftmost) {
            may_begin = false;
            stopped = true;
            if (prefers_ == preference::shortest) to.resize(group_begins);
        }
        std::sort(to.begin() + static_cast<std::ptrdiff_t>(group_begins), to.end());
        if (begins_ == start::leftmost && to.size() > group_begins) {
            to.push_back(next_group);
            group_begins = to.size();
        }
    };
    for (std::size_t at = 0; !stopped && at + 2 < from.size(); ++at) {
        for (; at + 2 < from.size() && from[at] != next_group; ++at) work_.push_back(from[at]);
        end_group(take_letter(here, to));
    }
    if (may_begin && begun) {
        for (state_id state : begun->states) {
            if (std::exchange(entered_[state], mark_) != mark_) to.push_back(state);
        }
        spent_ += begun->states.size();
        end_group(begun->matched);
    } else if (may_begin) {
        work_.push_back(begin_);
        end_group(take_letter(here, to));
    }
    if (!to.empty() && to.back() == next_group) to.pop_back();
    steps.spend(spent_);

    std::uint32_t next = dead;
    bool const is_dead = which == letters_ || (to.empty() && !may_begin);
    if (!is_dead) {
        to.push_back(static_cast<state_id>(ahead));
        to.push_back(may_begin);
        if (memory_ > most_memory_) {
            forget();
            return {(row_of(to) << 1) | (matched ? 1u : 0u)};
        }
        next = row_of(to);
    }
    step const result{(next << 1) | (matched ? 1u : 0u)};
    if (has_lookarounds_) {
        conditional_.emplace(condition{row * std::uint64_t{width_} + which, lookarounds}, result);
        take_memory(48);
    } else {
        table_[row + which] = result;
    }
    return result;
}

}  // namespace phantomdb::exec::regex
