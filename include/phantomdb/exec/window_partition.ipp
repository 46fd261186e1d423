/// @file Computes the frames of a window's partition, and the functions over them.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/exec/interruptible_sort.hpp>
#include <phantomdb/exec/window_partition.hpp>
#include <phantomdb/value/compare.hpp>
#include <phantomdb/value/numeric.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace {

/// The row that a frame begins with (`is_start`), or the one behind its last, where `edge` is the key at that end of it.
std::size_t row_at(array_view<window_entry> part, window_entry const& current, std::string const& edge,
                   query::frame_bound bound, bool is_start) {
    if (edge.front() != current.order.front() && current.order.front() == '\x01') {  // the markers of codec/key.hpp
        throw error(errc::null_value_not_allowed,
                    std::string("frame ") + (is_start ? "starting" : "ending") + " offset must not be null");
    }
    int const side = edge.compare(current.order);
    if (bound == query::frame_bound::preceding ? side > 0 : side < 0) {
        throw error(errc::invalid_preceding_or_following_size,
                    "invalid preceding or following size in window function");
    }
    auto const before = [&](window_entry const& one) { return is_start ? one.order < edge : one.order <= edge; };
    return static_cast<std::size_t>(std::partition_point(part.begin(), part.end(), before) - part.begin());
}

/// Computes an aggregate over successive frames of one partition. It borrows its arguments.
class sliding_aggregate {
public:
    sliding_aggregate(call_context const& call, array_view<window_entry> entries,
                      window_partition::accumulator const& states)
        : call_(call), entries_(entries), states_(states) {
        states_.restart(back);
    }

    nullable_datum over(std::size_t start, std::size_t end) {
        if (start < first_ || start > middle_ || end < end_) rebuild(start, end);
        for (; end_ < end; ++end_) add(back, end_);
        if (start == middle_) return states_.finish(back);
        states_.restart(result);
        states_.merge(result, suffix(start));
        states_.merge(result, back);
        return states_.finish(result);
    }

private:
    static constexpr std::size_t back = 0, result = 1;  ///< These number the states that precede the suffixes.
    static constexpr std::size_t short_frame = 4, rows_between_checks = 4096;

    /// Returns the number of the state that holds the entries from `position` up to `middle_`.
    std::size_t suffix(std::size_t position) const { return result + (middle_ - position); }

    void rebuild(std::size_t start, std::size_t end) {
        states_.restart(back);
        first_ = middle_ = end_ = start;
        if (!states_.may_merge || end - start <= short_frame) return;
        states_.restart(result);
        middle_ = end_ = end;
        for (std::size_t position = end; position-- > start;) {
            states_.restart(suffix(position));
            add(suffix(position), position);
            if (position + 1 < end) states_.merge(suffix(position), suffix(position + 1));
        }
    }

    void add(std::size_t state, std::size_t position) {
        if (++added_ % rows_between_checks == 0) call_.check_cancelled();
        states_.add(state, entries_[position].row);
    }

    call_context const& call_;
    array_view<window_entry> entries_;
    window_partition::accumulator const& states_;
    std::size_t first_ = 0, middle_ = 0, end_ = 0;  ///< The front part begins at `first_`, the back part at `middle_`.
    std::size_t added_ = 0;
};

}  // namespace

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

std::array<std::pair<std::size_t, std::size_t>, 3> window_partition::runs(std::size_t i) const {
    if (exclusion_ == query::frame_exclusion::no_others) return {{{start_[i], end_[i]}}};
    auto const within = [&](std::size_t row) { return std::clamp(row, start_[i], end_[i]); };
    bool const is_alone = exclusion_ == query::frame_exclusion::current_row;
    return {{{start_[i], within(is_alone ? i : peer_first_[i])},
             {within(i), within(exclusion_ == query::frame_exclusion::ties ? i + 1 : i)},
             {within(is_alone ? i + 1 : peer_last_[i]), end_[i]}}};
}

window_partition::window_partition(array_view<window_entry> entries, query::frame const& frame,
                                   frame_offsets const& offsets)
    : entries_(entries), exclusion_(frame.exclusion) {
    std::size_t n = entries_.size();
    peer_first_.resize(n);
    peer_last_.resize(n);
    group_.resize(n);
    std::vector<std::size_t> group_first;  // first row of each peer group
    for (std::size_t i = 0; i < n; ++i) {
        if (i == 0 || entries_[i].order != entries_[i - 1].order) group_first.push_back(i);
        group_[i] = group_first.size() - 1;
    }
    group_first.push_back(n);
    for (std::size_t i = 0; i < n; ++i) {
        peer_first_[i] = group_first[group_[i]];
        peer_last_[i] = group_first[group_[i] + 1];
    }
    auto offset_row = [&](std::size_t i, query::frame_bound bound, std::int64_t distance, bool is_start) {
        if (frame.unit == query::frame_unit::range)
            return row_at(entries_, entries_[i], (is_start ? offsets.starts : offsets.ends)[entries_[i].row], bound,
                          is_start);
        distance = std::min(distance, static_cast<std::int64_t>(n));
        std::int64_t signed_distance = bound == query::frame_bound::preceding ? -distance : distance;
        auto clamp = [](std::int64_t v, std::int64_t high) { return v < 0 ? 0 : v > high ? high : v; };
        if (frame.unit == query::frame_unit::rows) {
            std::int64_t at = static_cast<std::int64_t>(i) + signed_distance + (is_start ? 0 : 1);
            return static_cast<std::size_t>(clamp(at, static_cast<std::int64_t>(n)));
        }
        std::int64_t groups = static_cast<std::int64_t>(group_first.size()) - 1;
        std::int64_t at = static_cast<std::int64_t>(group_[i]) + signed_distance + (is_start ? 0 : 1);
        return group_first[static_cast<std::size_t>(clamp(at, groups))];
    };
    start_.resize(n);
    end_.resize(n);
    for (std::size_t i = 0; i < n; ++i) {
        bool by_row = frame.unit == query::frame_unit::rows;
        switch (frame.start) {
            case query::frame_bound::unbounded_preceding: start_[i] = 0; break;
            case query::frame_bound::current: start_[i] = by_row ? i : peer_first_[i]; break;
            case query::frame_bound::unbounded_following: start_[i] = n; break;
            default: start_[i] = offset_row(i, frame.start, offsets.before, true);
        }
        switch (frame.end) {
            case query::frame_bound::unbounded_following: end_[i] = n; break;
            case query::frame_bound::current: end_[i] = by_row ? i + 1 : peer_last_[i]; break;
            case query::frame_bound::unbounded_preceding: end_[i] = 0; break;
            default: end_[i] = offset_row(i, frame.end, offsets.after, false);
        }
        end_[i] = std::max(end_[i], start_[i]);
    }
}

void window_partition::compute(query::window_function function, std::size_t argument_count, argument_reader read,
                               std::vector<nullable_datum>& out) const {
    using f = query::window_function;
    std::size_t const n = entries_.size();
    out.assign(n, {});
    auto argument = [&](std::size_t i, std::size_t k) { return read(entries_[i].row, k); };
    auto number = [](std::size_t v) { return nullable_datum{datum{static_cast<std::int64_t>(v)}}; };
    auto in_frame = [&](std::size_t i, std::size_t place) {
        for (auto const& [from, to] : runs(i)) {
            if (place < to - from) return argument(from + place, 0);
            place -= to - from;
        }
        return nullable_datum{};
    };
    auto share = [](double v) { return nullable_datum{datum{v}}; };
    for (std::size_t i = 0; i < n; ++i) {
        switch (function) {
            case f::row_number: out[i] = number(i + 1); break;
            case f::rank: out[i] = number(peer_first_[i] + 1); break;
            case f::dense_rank: out[i] = number(group_[i] + 1); break;
            case f::percent_rank:
                out[i] = share(n == 1 ? 0 : static_cast<double>(peer_first_[i]) / static_cast<double>(n - 1));
                break;
            case f::cume_dist: out[i] = share(static_cast<double>(peer_last_[i]) / static_cast<double>(n)); break;
            case f::ntile: {
                nullable_datum buckets = argument(i, 0);
                if (buckets.null) break;
                if (buckets.value.i <= 0) {
                    throw error(errc::invalid_parameter_value, "argument of ntile must be greater than zero");
                }
                std::size_t count = static_cast<std::size_t>(buckets.value.i);
                std::size_t size = n / count, larger = n % count;
                out[i] = number(i < larger * (size + 1) ? i / (size + 1) + 1
                                                        : larger + (i - larger * (size + 1)) / size + 1);
                break;
            }
            case f::lag:
            case f::lead: {
                nullable_datum by = argument_count > 1 ? argument(i, 1) : nullable_datum{datum{std::int64_t{1}}};
                if (by.null) break;
                std::int64_t to = static_cast<std::int64_t>(i) + (function == f::lead ? by.value.i : -by.value.i);
                if (to >= 0 && to < static_cast<std::int64_t>(n)) out[i] = argument(static_cast<std::size_t>(to), 0);
                else if (argument_count > 2) out[i] = argument(i, 2);
                break;
            }
            case f::first_value: out[i] = in_frame(i, 0); break;
            case f::last_value:
                for (auto const& [from, to] : runs(i)) {
                    if (from < to) out[i] = argument(to - 1, 0);
                }
                break;
            case f::nth_value: {
                nullable_datum nth = argument(i, 1);
                if (nth.null) break;
                if (nth.value.i <= 0) {
                    throw error(errc::invalid_parameter_value, "argument of nth_value must be greater than zero");
                }
                out[i] = in_frame(i, static_cast<std::size_t>(nth.value.i) - 1);
                break;
            }
            case f::no_function: break;
        }
    }
}

void window_partition::aggregate(call_context const& call, accumulator const& states,
                                 std::vector<nullable_datum>& out) const {
    out.assign(entries_.size(), {});
    sliding_aggregate sliding(call, entries_, states);
    for (std::size_t i = 0; i < entries_.size(); ++i) {
        call.check_cancelled();
        if (exclusion_ == query::frame_exclusion::no_others) {
            bool const is_same = i != 0 && start_[i] == start_[i - 1] && end_[i] == end_[i - 1];
            out[i] = is_same ? out[i - 1] : sliding.over(start_[i], end_[i]);
            continue;
        }
        states.restart(0);
        for (auto const& [first, last] : runs(i)) {
            for (std::size_t row = first; row < last; ++row) states.add(0, entries_[row].row);
        }
        out[i] = states.finish(0);
    }
}

}  // namespace phantomdb::exec
