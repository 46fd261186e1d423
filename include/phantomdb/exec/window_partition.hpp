/// @file Defines `window_partition`, which computes frames and window functions for SQL and for typed queries.
///
/// 1. The operator keeps all rows, and sorts an entry for each by its partition and order keys.
/// 2. The frame of a row is a run [start, end) of its partition, less what the frame excludes.
/// 3. An aggregate whose frames only grow at the end is computed incrementally.
/// 4. A sliding frame is split in two. The front part has a state for each of its suffixes, and the back part one state
///    that grows, so a result merges two states. When the front part is used up, the whole frame becomes the new one.
///    Each row is thus added at most twice. This needs an associative aggregate; others are recomputed for each frame.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/query/ir.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// The sort keys of a row, as codec/key.hpp encodes them, and the number under which the operator keeps the row.
struct window_entry {
    std::string partition, order;
    std::size_t row = 0;
};

void sort_window_entries(call_context const& call, std::vector<window_entry>& entries);
/// Returns the partition of sorted entries that begins at `first`.
array_view<window_entry> partition_at(array_view<window_entry> entries, std::size_t first);

/// The offsets of a frame's ends.
struct frame_offsets {
    std::int64_t before = 0, after = 0;     ///< ROWS and GROUPS
    std::vector<std::string> starts, ends;  ///< RANGE: the order key at which each row's frame ends, by row number
};

/// Checks the offset of a ROWS or GROUPS frame. `end` is "starting" or "ending".
std::int64_t checked_frame_offset(nullable_datum offset, char const* end);
/// Checks the offset of a RANGE frame, which is a numeric or an interval.
void require_range_offset(type_id type, nullable_datum offset);

/// Returns whether an aggregate has small states, and merging those of adjacent rows gives exactly the result of adding
/// the rows in order. Sums of floats would be rounded differently.
constexpr bool merges_exactly(aggregate_id id) {
    function_signature const& function = signature_of(id);
    return function.name == "min" || function.name == "max" || function.result == type_id::boolean ||
           is_integer(function.result) || function.result == type_id::numeric || function.result == type_id::interval;
}

/// One partition with the frames of its rows. It borrows the entries.
class window_partition {
public:
    /// The numbered states of an aggregate, which belong to the operator. There are none at first.
    struct accumulator {
        /// Empties a state, or creates it if its number is the next unused one.
        function_ref<void(std::size_t state)> restart;
        function_ref<void(std::size_t state, std::size_t row)> add;
        function_ref<void(std::size_t into, std::size_t from)> merge;
        function_ref<nullable_datum(std::size_t state)> finish;
        bool may_merge = false;
    };
    /// Returns an argument of a call, given a row number and the argument's ordinal.
    using argument_reader = function_ref<nullable_datum(std::size_t, std::size_t)>;

    window_partition(array_view<window_entry> entries, query::frame const& frame, frame_offsets const& offsets);

    /// Both put one result for each entry into `out`.
    void compute(query::window_function function, std::size_t argument_count, argument_reader read,
                 std::vector<nullable_datum>& out) const;
    void aggregate(call_context const& call, accumulator const& states, std::vector<nullable_datum>& out) const;

private:
    /// Returns what is left of a frame: the rows before the excluded ones, the row itself, and those behind them.
    std::array<std::pair<std::size_t, std::size_t>, 3> runs(std::size_t i) const;

    array_view<window_entry> entries_;
    query::frame_exclusion exclusion_;
    /// For each entry: its peers [first, last), the number of that group, and its frame [start, end).
    std::vector<std::size_t> peer_first_, peer_last_, group_, start_, end_;
};

}  // namespace phantomdb::exec
