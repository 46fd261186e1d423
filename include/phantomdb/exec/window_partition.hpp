/// @file Defines `window_partition`, a partition in memory with the frames of all its rows (exec/window_frames.hpp).
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/window_frames.hpp>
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
    /// Both get the numbers under which the operator keeps its rows.
    using accumulator = window_accumulator;
    using argument_reader = window_argument_reader;

    window_partition(array_view<window_entry> entries, query::frame const& frame, frame_offsets const& offsets);

    /// Both put one result for each entry into `out`.
    void compute(query::window_function function, std::size_t argument_count, argument_reader read,
                 std::vector<nullable_datum>& out) const;
    void aggregate(call_context const& call, accumulator const& states, std::vector<nullable_datum>& out) const;

private:
    array_view<window_entry> entries_;
    std::vector<window_position> positions_;
};

}  // namespace phantomdb::exec
