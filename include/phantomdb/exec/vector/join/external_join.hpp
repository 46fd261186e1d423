/// @file Defines `external_join`, which finishes a join whose right side does not fit in memory.
///
/// 1. The right rows are sorted externally by the hash of their key, and a Bloom filter notes the hashes.
/// 2. The left rows that pass the filter are deferred (deferred_rows.hpp), which sorts them in the same way.
/// 3. Both sides are merged. The right rows of one hash are a `record_buffer`, so one key may have any number of them.
///
/// A join without keys has one such buffer, and reads it for each left row as that arrives.
#pragma once

#include <phantomdb/exec/row_chains.hpp>
#include <phantomdb/exec/vector/join/probe_keys.hpp>
#include <phantomdb/exec/vector/spill/deferred_rows.hpp>

namespace phantomdb::exec {

/// Lives for one run of a join, and costs little until it becomes active.
class external_join {
public:
    /// A part of `chunk_hash_join`, and the `Overflow` of `loop_join`.
    struct recipe {
        static constexpr overflow_kind kind = overflow_kind::takes_over;

        keyed_layout left, right;
        std::vector<std::size_t> right_positions;  ///< It says where `right.columns` are in the right side's chunks.
        bool keeps_right = false;
        bool is_paced = false;    ///< The left rows have side effects, so they must not be read ahead.
        bool keeps_order = true;  ///< Otherwise the joined rows need not be stored and sorted.

        external_join make(dynamic_context const& context) const {
            return {*this, is_paced && !left.keys.empty() ? nullptr : context.spill()};
        }
    };

    external_join(recipe const& shape, storage::spill_account* account);
    ~external_join();

    bool is_active() const { return sides_ != nullptr; }
    /// Returns whether the join may keep `bytes` of right rows in memory.
    bool has_room(std::size_t bytes) { return grant_.covers(bytes); }
    /// Otherwise the join calls `activate`, moves its rows here by `add_right`, and calls `release_memory`.
    void activate(std::size_t bytes);
    void release_memory(std::size_t bytes);
    /// `positions` says where the right columns are in the chunk. Without any, they are its first ones.
    void add_right(keyed_chunk const& input, std::span<std::size_t const> positions);

    /// Does all of that for a join without keys. Returns false if the join has memory for more right rows.
    bool takes(chunk const& input, chunk_flow::row_store& rows);

    flow_signal finish(dynamic_context& context, any_operator& left, probe_keys* keys, join_recipe& pairing,
                       chunk_sink sink);

private:
    class spilled_sides;

    recipe const& shape_;
    storage::spill_account* account_;
    storage::memory_grant grant_;
    std::unique_ptr<spilled_sides> sides_;
};

}  // namespace phantomdb::exec
