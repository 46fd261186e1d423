/// @file Defines how a text is read, and how the whole of a match is found.
#pragma once

#include <phantomdb/functions/regex/matcher_sweep.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::exec::regex {

namespace {

constexpr std::uint64_t steps_before_sweep = 50;  // for each byte of the text
constexpr std::size_t most_swept = 64 << 20;      // bytes; there are four more for each

}  // namespace

automaton& matcher::between(state_id begin, state_id end, direction reads) {
    auto& all = reads == direction::forwards ? forwards_ : backwards_;
    if (memory_of_parts_ > most_memory + 200 * program_.state_count()) {
        forwards_.clear();
        backwards_.clear();
    }
    auto& one = all[(std::uint64_t{begin} << 32) | end];
    if (!one) one = std::make_unique<automaton>(program_, begin, end, reads, start::here, memory_of_parts_);
    return *one;
}

automaton& matcher::lookaround_reader(std::size_t which) {
    lookarounds_.resize(program_.lookarounds().size());
    auto const& one = program_.lookarounds()[which];
    if (!lookarounds_[which]) {
        lookarounds_[which] = std::make_unique<automaton>(program_, one.begin, one.end,
                                                          one.behind ? direction::forwards : direction::backwards,
                                                          start::anywhere, memory_of_whole_);
    }
    return *lookarounds_[which];
}

letter search::letter_at(std::size_t at, std::size_t& size) const {
    auto const byte = static_cast<unsigned char>(text_[at]);
    if (byte < 0x80) {
        size = 1;
        return compiled().letters().of_byte(byte);
    }
    std::size_t next = at;
    char32_t const c = utf8::next(text_, next);
    size = next - at;
    return compiled().letters().of(c);
}

neighbour search::neighbour_before(std::size_t at) const {
    if (!compiled().has_places()) return neighbour::other;
    if (at == 0) return neighbour::none;
    do --at;
    while (at > 0 && utf8::is_continuation(text_[at]));
    std::size_t size;
    return compiled().kind_of(letter_at(at, size));
}

neighbour search::neighbour_behind(std::size_t at) const {
    if (!compiled().has_places()) return neighbour::other;
    std::size_t size;
    return at == text_.size() ? neighbour::none : compiled().kind_of(letter_at(at, size));
}

std::uint64_t search::lookarounds_at(std::size_t at) const {
    std::uint64_t bits = 0;
    for (std::size_t i = 0; i < lookaround_bytes_; ++i) {
        bits |= std::uint64_t{lookarounds_[at * lookaround_bytes_ + i]} << (8 * i);
    }
    return bits;
}

/// Lets an automaton read letters until it is dead or there are none left. `next(at, step)` gives the letter behind a place,
/// and the place behind that letter; `visit(at)` is told where the text so far is a match, and ends it by returning false.
template <class Next, class Visit>
void search::follow(automaton& with, neighbour behind, std::size_t from, Next next, Visit visit) {
    std::uint32_t row = with.initial(behind, steps_), unpaid = 0;
    bool const looks = with.has_lookarounds();
    automaton::step const* table = with.table();
    for (std::size_t at = from;;) {
        std::size_t behind_letter = at;
        letter const which = next(at, behind_letter);
        auto step = looks ? with.take(row, which, lookarounds_at(at)) : table[row + which];
        if (step.matched()) {
            if (!step.known()) {
                step = with.build(row, which, looks ? lookarounds_at(at) : 0, steps_);
                table = with.table();
            }
            if (step.matched() && !visit(at)) break;
        }
        row = step.row();
        if (row == automaton::dead || behind_letter == at) break;
        at = behind_letter;
        if (++unpaid == meter::between_looks) steps_.spend(std::exchange(unpaid, 0));
    }
    steps_.spend(unpaid + 1);
}

/// Calls `visit(place)` where the text from `from` on is a match, up to the place `stop`, until it returns false.
template <class Visit>
void search::read(automaton& with, std::size_t from, std::size_t stop, Visit visit) {
    alphabet const& letters = compiled().letters();
    char const* const text = text_.data();
    std::size_t const size = text_.size();
    letter const end_of_text = with.end_of_text();
    follow(
        with, neighbour_before(from), from,
        [&, text, size, stop, end_of_text](std::size_t at, std::size_t& next) {
            if (at == size) return end_of_text;
            auto const byte = static_cast<unsigned char>(text[at]);
            next = at + (at < stop);
            if (byte < 0x80) return letters.of_byte(byte);
            std::size_t behind = at;
            char32_t const c = utf8::next(text_, behind);
            if (at < stop) next = behind;
            return letters.of(c);
        },
        visit);
}

/// The same backwards: where the text up to `from` is a match, down to the place `stop`.
template <class Visit>
void search::read_back(automaton& with, std::size_t from, std::size_t stop, Visit visit) {
    letter const end_of_text = with.end_of_text();
    follow(
        with, neighbour_behind(from), from,
        [&, stop, end_of_text](std::size_t at, std::size_t& next) {
            if (at == 0) return end_of_text;
            std::size_t before = at - 1, size;
            while (before > 0 && utf8::is_continuation(text_[before])) --before;
            if (at > stop) next = before;
            return letter_at(before, size);
        },
        visit);
}

/// Works out for every place which lookarounds hold there. Inner ones have lower numbers, so they are known in time.
void search::look_around() {
    auto const& all = compiled().lookarounds();
    if (all.empty() || lookaround_bytes_ != 0) return;
    lookaround_bytes_ = (all.size() + 7) / 8;
    lookarounds_.assign((text_.size() + 1) * lookaround_bytes_, 0);
    for (std::size_t i = 0; i < all.size(); ++i) {
        auto const bit = static_cast<std::uint8_t>(1u << (i % 8));
        auto const byte_of = [&](std::size_t at) -> std::uint8_t& {
            return lookarounds_[at * lookaround_bytes_ + i / 8];
        };
        auto const mark = [&](std::size_t at) { return byte_of(at) |= bit, true; };
        automaton& reader = matcher_.lookaround_reader(i);
        if (all[i].behind) read(reader, 0, text_.size(), mark);
        else read_back(reader, text_.size(), 0, mark);
        if (!all[i].negated) continue;
        for (std::size_t at = 0; at <= text_.size(); ++at) byte_of(at) ^= bit;
    }
}

bool search::matches(std::size_t from) {
    if (compiled().has_references()) {
        std::vector<span> groups(1);
        return find(from, groups);
    }
    look_around();
    if (!matcher_.anywhere_) {
        part const& whole = compiled().whole();
        matcher_.anywhere_ = std::make_unique<automaton>(compiled(), whole.begin, whole.end, direction::forwards,
                                                         start::anywhere, matcher_.memory_of_whole_);
    }
    bool found = false;
    read(*matcher_.anywhere_, from, text_.size(), [&](std::size_t) { return found = true, false; });
    return found;
}

/// Finds for every place where the match ends that begins there.
void search::find_all_ends() {
    part const& all = compiled().whole();
    bool const shortest = all.has.prefers == preference::shortest;
    ends_ = sweep(
        all, 0, text_.size(), true, [&](std::uint32_t a, std::uint32_t b) { return shortest ? a < b : a > b; },
        [](std::size_t at, std::uint32_t) { return static_cast<std::uint32_t>(at); });
}

bool search::find_whole(std::size_t from, span& whole) {
    if (steps_to_find_ > steps_before_sweep * (text_.size() + 100) && text_.size() <= most_swept && ends_.empty()) {
        find_all_ends();
    }
    if (!ends_.empty()) {
        while (from < ends_.size() && ends_[from] == out_of_reach) ++from;
        if (from == ends_.size()) return false;
        whole = {from, ends_[from]};
        return true;
    }
    std::uint64_t const steps = steps_.steps();
    part const& all = compiled().whole();
    if (!matcher_.leftmost_) {
        matcher_.leftmost_ = std::make_unique<automaton>(compiled(), all.begin, all.end, direction::forwards,
                                                         start::leftmost, matcher_.memory_of_whole_, all.has.prefers);
    }
    whole = {};
    bool found = false;
    read(*matcher_.leftmost_, from, text_.size(), [&](std::size_t at) { return whole.last = at, found = true; });
    if (!found) return false;
    read_back(matcher_.between(all.begin, all.end, direction::backwards), whole.last, from,
              [&](std::size_t at) { return whole.first = at, true; });
    steps_to_find_ += steps_.steps() - steps;
    return true;
}

bool search::find(std::size_t from, std::vector<span>& groups) {
    look_around();
    groups_ = &groups;
    if (compiled().has_references()) return find_with_references(from);
    if (!find_whole(from, groups[0])) return false;
    if (groups.size() > 1) {
        std::fill(groups.begin() + 1, groups.end(), span{});
        dissect(static_cast<part_id>(compiled().parts().size() - 1), groups[0].first, groups[0].last);
    }
    return true;
}

}  // namespace phantomdb::exec::regex
