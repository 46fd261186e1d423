/// @file Computes the frames and the window functions of one sorted partition, a row at a time.
///
/// Rows are read through callbacks at a few positions that move forward, so the partition may be in a spill file.
///
/// 1. The frame of a row is a run [start, end) of its partition, less what the frame excludes.
/// 2. An aggregate whose frames only grow at the end is computed incrementally.
/// 3. A sliding frame is split in two. The front part has a state for each of its suffixes, and the back part one state
///    that grows, so a result merges two states. When the front part is used up, the whole frame becomes the new one.
///    Each row is thus added at most twice. This needs an associative aggregate; others are recomputed for each frame.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/value/datum.hpp>

#include <array>
#include <string>
#include <utility>

namespace phantomdb::exec {

/// The rows [first, end) with equal ORDER BY keys, and the number of that group in its partition.
struct peer_group {
    std::size_t first = 0, end = 0, number = 0;
};

struct window_position {
    std::size_t row = 0, partition_size = 0, start = 0, end = 0;
    peer_group peers;
    query::frame_exclusion exclusion{};

    /// Returns what is left of the frame: the rows before the excluded ones, the row itself, and those behind them.
    std::array<std::pair<std::size_t, std::size_t>, 3> runs() const;
};

/// Visits the rows of a partition in order. It borrows the frame and the callback.
class window_frames {
public:
    /// Returns the ORDER BY key of a row, as codec/key.hpp encodes it. It must be valid until the next call.
    using key_reader = function_ref<std::string_view(std::size_t)>;

    /// `before` and `after` are the offsets of a ROWS or GROUPS frame.
    window_frames(std::size_t size, key_reader key_of, query::frame const& frame, std::int64_t before,
                  std::int64_t after);

    /// Moves to the next row. A RANGE frame with offsets needs the keys at which it starts and ends.
    window_position const& next(std::string_view start_key, std::string_view end_key);

private:
    struct frame_edge {
        query::frame_bound bound;
        std::int64_t distance;
        bool is_start;
        std::size_t row = 0;
        peer_group group{};
    };

    void advance(peer_group& group);
    std::size_t locate(frame_edge& edge, std::string_view key);
    std::size_t locate_in_range(frame_edge& edge, std::string_view key);

    key_reader key_of_;
    query::frame_unit unit_;
    frame_edge start_, end_;
    window_position position_;
    std::size_t next_row_ = 0;
    std::string group_key_;
};

/// Returns an argument of a call, given a row and the argument's ordinal.
using window_argument_reader = function_ref<nullable_datum(std::size_t, std::size_t)>;

nullable_datum window_function_value(query::window_function function, window_position const& at,
                                     std::size_t argument_count, window_argument_reader argument);

/// The numbered states of an aggregate, which belong to the operator. There are none at first.
struct window_accumulator {
    /// Empties a state, or creates it if its number is the next unused one.
    function_ref<void(std::size_t state)> restart;
    function_ref<void(std::size_t state, std::size_t row)> add;
    function_ref<void(std::size_t into, std::size_t from)> merge;
    function_ref<nullable_datum(std::size_t state)> finish;
    bool may_merge = false;
};

/// Computes an aggregate over the successive frames of one partition.
class sliding_aggregate {
public:
    nullable_datum value(call_context const& call, window_accumulator const& states, window_position const& at);
    /// Equal frames share a result. The caller says here that the text of earlier results is gone.
    void forget_result() { has_result_ = false; }

private:
    static constexpr std::size_t back = 0, merged = 1;  // These number the states that precede the suffixes.

    /// Returns the number of the state that holds the rows from `row` up to `middle_`.
    std::size_t suffix(std::size_t row) const { return merged + (middle_ - row); }
    void rebuild(call_context const& call, window_accumulator const& states, window_position const& at);

    std::size_t first_ = 0, middle_ = 0, end_ = 0;  // The front part begins at `first_`, the back part at `middle_`.
    std::size_t result_start_ = 0;
    bool has_result_ = false;
    nullable_datum result_;
};

}  // namespace phantomdb::exec
