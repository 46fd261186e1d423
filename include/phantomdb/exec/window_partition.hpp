/// @file Defines `window_partition`, a partition in memory with the frames of all its rows (exec/window_frames.hpp).
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/exec/window_frames.hpp>
#include <phantomdb/functions/call_context.hpp>
#include <phantomdb/query/ir.hpp>
#include <phantomdb/storage/spill/record_sorter.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::exec {

/// Sorts the rows of a window externally, and returns one partition at a time.
class window_sorter {
public:
    explicit window_sorter(storage::spill_account* account) : sorted_(account) {}

    /// `key` has the partition's key and then the order key. This changes `row`.
    void add(std::string_view key, std::size_t partition_bytes, std::string& row);
    /// Returns order keys and rows, which are valid until the next call. The result is empty at the end.
    array_view<storage::slice> next_partition();

private:
    storage::record_sorter sorted_;
    std::vector<storage::slice> members_;
    arena memory_;
    storage::slice next_;
    bool has_next_ = false;
};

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

/// One partition with the frames of its rows.
class window_partition {
public:
    /// Both get the positions of rows in the partition.
    using accumulator = window_accumulator;
    using argument_reader = window_argument_reader;

    window_partition(array_view<storage::slice> entries, query::frame const& frame, frame_offsets const& offsets);

    /// Both put one result for each entry into `out`.
    void compute(query::window_function function, std::size_t argument_count, argument_reader read,
                 std::vector<nullable_datum>& out) const;
    void aggregate(call_context const& call, accumulator const& states, std::vector<nullable_datum>& out) const;

private:
    std::vector<window_position> positions_;
};

}  // namespace phantomdb::exec
