/// @file Computes the frames of a window's partition, and the functions over them.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/exec/interruptible_sort.hpp>
#include <phantomdb/exec/window_partition.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>

namespace phantomdb::exec {

void sort_window_entries(call_context const& call, std::vector<window_entry>& entries) {
    auto const precedes = [](window_entry const& a, window_entry const& b) {
        if (int const order = a.partition.compare(b.partition); order != 0) return order < 0;
        if (int const order = a.order.compare(b.order); order != 0) return order < 0;
        return a.row < b.row;
    };
    if (!std::ranges::is_sorted(entries, precedes)) interruptible_sort(call, entries.begin(), entries.end(), precedes);
}

array_view<window_entry> partition_at(array_view<window_entry> entries, std::size_t first) {
    std::size_t last = first;
    while (last < entries.size() && entries[last].partition == entries[first].partition) ++last;
    return entries.subspan(first, last - first);
}

void require_range_offset(type_id type, nullable_datum offset) {
    if (offset.null) raise(errc::null_value_not_allowed, "frame offset must not be null");
    if (compare(type, offset.value,
                type == type_id::interval ? datum{interval{}} : datum{to_numeric(std::int64_t{0})}) < 0)
        raise(errc::invalid_preceding_or_following_size, "invalid preceding or following size in window function");
}

std::int64_t checked_frame_offset(nullable_datum offset, char const* end) {
    if (offset.null)
        throw error(errc::null_value_not_allowed, std::string("frame ") + end + " offset must not be null");
    if (offset.value.i >= 0) return offset.value.i;
    throw error(errc::invalid_preceding_or_following_size,
                std::string("frame ") + end + " offset must not be negative");
}

window_partition::window_partition(array_view<window_entry> entries, query::frame const& frame,
                                   frame_offsets const& offsets)
    : entries_(entries) {
    auto const key_of = [entries](std::size_t row) { return std::string_view(entries[row].order); };
    window_frames frames(entries.size(), key_of, frame, offsets.before, offsets.after);
    positions_.reserve(entries.size());
    for (window_entry const& entry : entries) {
        auto const edge = [&](std::vector<std::string> const& keys) {
            return keys.empty() ? std::string_view() : keys[entry.row];
        };
        positions_.push_back(frames.next(edge(offsets.starts), edge(offsets.ends)));
    }
}

void window_partition::compute(query::window_function function, std::size_t argument_count, argument_reader read,
                               std::vector<nullable_datum>& out) const {
    auto const argument = [&](std::size_t row, std::size_t ordinal) { return read(entries_[row].row, ordinal); };
    out.resize(positions_.size());
    for (window_position const& at : positions_)
        out[at.row] = window_function_value(function, at, argument_count, argument);
}

void window_partition::aggregate(call_context const& call, accumulator const& states,
                                 std::vector<nullable_datum>& out) const {
    auto const add = [&](std::size_t state, std::size_t row) { states.add(state, entries_[row].row); };
    accumulator const by_position{states.restart, add, states.merge, states.finish, states.may_merge};
    sliding_aggregate sliding;
    out.resize(positions_.size());
    for (window_position const& at : positions_) out[at.row] = sliding.value(call, by_position, at);
}

}  // namespace phantomdb::exec
