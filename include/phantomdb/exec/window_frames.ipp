#pragma once

#include <phantomdb/exec/window_frames.hpp>

#include <algorithm>

namespace phantomdb::exec {

std::array<std::pair<std::size_t, std::size_t>, 3> window_position::runs() const {
    if (exclusion == query::frame_exclusion::no_others) return {{{start, end}}};
    auto const within = [&](std::size_t other) { return std::clamp(other, start, end); };
    bool const is_alone = exclusion == query::frame_exclusion::current_row;
    return {{{start, within(is_alone ? row : peers.first)},
             {within(row), within(exclusion == query::frame_exclusion::ties ? row + 1 : row)},
             {within(is_alone ? row + 1 : peers.end), end}}};
}

window_frames::window_frames(std::size_t size, key_reader key_of, query::frame const& frame, std::int64_t before,
                             std::int64_t after)
    : key_of_(key_of), unit_(frame.unit), start_{frame.start, before, true}, end_{frame.end, after, false} {
    position_.partition_size = size;
    position_.exclusion = frame.exclusion;
    advance(position_.peers);
    position_.peers.number = 0;
    start_.group = end_.group = position_.peers;
}

void window_frames::advance(peer_group& group) {
    std::size_t const size = position_.partition_size;
    group = {group.end, std::min(group.end + 1, size), group.number + 1};
    if (group.end == size) return;
    group_key_ = key_of_(group.first);
    if (group_key_.empty()) group.end = size;
    while (group.end < size && key_of_(group.end) == group_key_) ++group.end;
}

window_position const& window_frames::next(std::string_view start_key, std::string_view end_key) {
    position_.row = next_row_++;
    if (position_.row == position_.peers.end) advance(position_.peers);
    position_.start = locate(start_, start_key);
    position_.end = std::max(locate(end_, end_key), position_.start);
    return position_;
}

/// Returns the first row of the frame, or the row behind its last.
std::size_t window_frames::locate(frame_edge& edge, std::string_view key) {
    std::size_t const size = position_.partition_size, shift = edge.is_start ? 0 : 1;
    bool const is_by_row = unit_ == query::frame_unit::rows;
    if (edge.bound == query::frame_bound::unbounded_preceding) return 0;
    if (edge.bound == query::frame_bound::unbounded_following) return size;
    if (edge.bound == query::frame_bound::current)
        return is_by_row ? position_.row + shift : edge.is_start ? position_.peers.first : position_.peers.end;
    if (unit_ == query::frame_unit::range) return locate_in_range(edge, key);
    std::size_t const origin = (is_by_row ? position_.row : position_.peers.number) + shift;
    auto const distance = static_cast<std::size_t>(edge.distance);
    std::size_t const target =
        edge.bound == query::frame_bound::preceding ? origin - std::min(origin, distance) : origin + distance;
    if (is_by_row) return std::min(target, size);
    while (edge.group.number < target && edge.group.first < size) advance(edge.group);
    return edge.group.first;
}

std::size_t window_frames::locate_in_range(frame_edge& edge, std::string_view key) {
    std::string_view const current = key_of_(position_.row);
    if (key.front() != current.front() && current.front() == '\x01') {  // These are the null markers of codec/key.hpp.
        throw error(errc::null_value_not_allowed,
                    std::string("frame ") + (edge.is_start ? "starting" : "ending") + " offset must not be null");
    }
    if (edge.bound == query::frame_bound::preceding ? key > current : key < current)
        raise(errc::invalid_preceding_or_following_size, "invalid preceding or following size in window function");
    auto const is_before = [&](std::size_t row) { return edge.is_start ? key_of_(row) < key : key_of_(row) <= key; };
    while (edge.row > 0 && !is_before(edge.row - 1))
        --edge.row;  // Adding months is not monotonic at the end of a month.
    while (edge.row < position_.partition_size && is_before(edge.row)) ++edge.row;
    return edge.row;
}

nullable_datum window_function_value(query::window_function function, window_position const& at,
                                     std::size_t argument_count, window_argument_reader argument) {
    using enum query::window_function;
    std::size_t const row = at.row, size = at.partition_size;
    auto const number = [](std::size_t whole) { return datum{static_cast<std::int64_t>(whole)}; };
    auto const ratio = [](std::size_t part, std::size_t all) {
        return datum{static_cast<double>(part) / static_cast<double>(all)};
    };
    auto const in_frame = [&](std::size_t place) {
        for (auto const& [from, to] : at.runs()) {
            if (place < to - from) return argument(from + place, 0);
            place -= to - from;
        }
        return nullable_datum{};
    };
    switch (function) {
        case row_number: return number(row + 1);
        case rank: return number(at.peers.first + 1);
        case dense_rank: return number(at.peers.number + 1);
        case percent_rank: return ratio(at.peers.first, std::max<std::size_t>(size - 1, 1));
        case cume_dist: return ratio(at.peers.end, size);
        case ntile: {
            nullable_datum const buckets = argument(0, 0);  // PostgreSQL reads it once for each partition.
            if (buckets.null && !argument(row, 0).null)
                raise(errc::feature_not_supported,
                      "an argument of ntile that is NULL for only some rows is not supported");
            if (buckets.null) return {};
            if (buckets.value.i <= 0) raise(sqlstate{"22014"}, "argument of ntile must be greater than zero");
            auto const count = static_cast<std::size_t>(buckets.value.i);
            std::size_t const width = size / count, larger = size % count, in_larger = larger * (width + 1);
            return number(row < in_larger ? row / (width + 1) + 1 : larger + (row - in_larger) / width + 1);
        }
        case lag:
        case lead: {
            nullable_datum const offset = argument_count > 1 ? argument(row, 1) : nullable_datum{number(1)};
            if (offset.null) return {};
            auto const distance = static_cast<std::size_t>(offset.value.i);
            if (std::size_t const other = function == lead ? row + distance : row - distance; other < size)
                return argument(other, 0);
            return argument_count > 2 ? argument(row, 2) : nullable_datum{};
        }
        case first_value: return in_frame(0);
        case last_value: {
            std::size_t rows = 0;
            for (auto const& [from, to] : at.runs()) rows += to - from;
            return rows == 0 ? nullable_datum{} : in_frame(rows - 1);
        }
        case nth_value: {
            nullable_datum const nth = argument(row, 1);
            if (nth.null) return {};
            if (nth.value.i <= 0) raise(sqlstate{"22016"}, "argument of nth_value must be greater than zero");
            return in_frame(static_cast<std::size_t>(nth.value.i) - 1);
        }
        case no_function: break;
    }
    return {};
}

nullable_datum sliding_aggregate::value(call_context const& call, window_accumulator const& states,
                                        window_position const& at) {
    call.check_cancelled();
    if (at.exclusion != query::frame_exclusion::no_others) {
        states.restart(back);
        for (auto const& [from, to] : at.runs()) {
            for (std::size_t row = from; row < to; ++row) states.add(back, row);
        }
        return states.finish(back);
    }
    if (at.row == 0) {
        *this = {};
        states.restart(back);
    }
    if (has_result_ && at.start == result_start_ && at.end == end_) return result_;
    if (at.start < first_ || at.start > middle_ || at.end < end_) rebuild(call, states, at);
    for (; end_ < at.end; ++end_) {
        call.check_cancelled();
        states.add(back, end_);
    }
    if (at.start != middle_) {
        states.restart(merged);
        states.merge(merged, suffix(at.start));
        states.merge(merged, back);
    }
    result_ = states.finish(at.start == middle_ ? back : merged);
    result_start_ = at.start;
    has_result_ = true;
    return result_;
}

void sliding_aggregate::rebuild(call_context const& call, window_accumulator const& states, window_position const& at) {
    constexpr std::size_t short_frame = 4;
    states.restart(back);
    first_ = middle_ = end_ = at.start;
    if (!states.may_merge || at.end - at.start <= short_frame) return;
    states.restart(merged);
    middle_ = end_ = at.end;
    for (std::size_t row = at.end; row-- > at.start;) {
        call.check_cancelled();
        states.restart(suffix(row));
        states.add(suffix(row), row);
        if (row + 1 < at.end) states.merge(suffix(row), suffix(row + 1));
    }
}

}  // namespace phantomdb::exec
