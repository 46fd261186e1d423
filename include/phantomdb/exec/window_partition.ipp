/// @file Computes the frames of a window's partition, and the functions over them.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/exec/window_partition.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>

namespace phantomdb::exec {

void window_sorter::add(std::string_view key, std::size_t partition_bytes, std::string& row) {
    codec::append_fixed(row, static_cast<std::uint32_t>(partition_bytes));
    sorted_.add(key, row);
}

array_view<storage::slice> window_sorter::next_partition() {
    members_.clear();
    memory_.reset();
    if (!has_next_ && !sorted_.next(next_)) return {};
    auto const lasting = [&](std::string_view bytes) { return sorted_.has_spilled() ? memory_.copy(bytes) : bytes; };
    auto const partition_bytes = codec::load_fixed<std::uint32_t>(&next_.value[next_.value.size() - 4]);
    std::string_view const partition = lasting(next_.key.substr(0, partition_bytes));
    for (has_next_ = true; has_next_ && next_.key.starts_with(partition); has_next_ = sorted_.next(next_))
        members_.push_back({lasting(next_.key.substr(partition_bytes)), lasting(next_.value)});
    return members_;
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

window_partition::window_partition(array_view<storage::slice> entries, query::frame const& frame,
                                   frame_offsets const& offsets) {
    auto const key_of = [entries](std::size_t row) { return entries[row].key; };
    window_frames frames(entries.size(), key_of, frame, offsets.before, offsets.after);
    positions_.reserve(entries.size());
    for (std::size_t row = 0; row < entries.size(); ++row) {
        auto const edge = [&](std::vector<std::string> const& keys) {
            return keys.empty() ? std::string_view() : keys[row];
        };
        positions_.push_back(frames.next(edge(offsets.starts), edge(offsets.ends)));
    }
}

void window_partition::compute(query::window_function function, std::size_t argument_count, argument_reader read,
                               std::vector<nullable_datum>& out) const {
    out.resize(positions_.size());
    for (window_position const& at : positions_)
        out[at.row] = window_function_value(function, at, argument_count, read);
}

void window_partition::aggregate(call_context const& call, accumulator const& states,
                                 std::vector<nullable_datum>& out) const {
    sliding_aggregate sliding;
    out.resize(positions_.size());
    for (window_position const& at : positions_) out[at.row] = sliding.value(call, states, at);
}

}  // namespace phantomdb::exec
