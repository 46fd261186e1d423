/// @file Defines `chunk_hash_join`, the hash join of run-time plans. exec/operators/hash_join.hpp has that of typed ones.
///
/// 1. The rows of the right side are kept in a `join_table`, or in an `external_join` once memory is refused.
/// 2. The keys of each left chunk are looked up together. If rows without a partner do not matter, they are dropped
///    before the scan decodes their other columns.
/// 3. The pairs go to a `chunk_joiner`, which knows the kind of join and the rest of the condition.
/// 4. A full or mirrored join then passes on the right rows that it still owes.
#pragma once

#include <phantomdb/exec/vector/join/external_join.hpp>
#include <phantomdb/exec/vector/join/probe_keys.hpp>

namespace phantomdb::exec {

struct built_side;

/// The join of a parallel pipeline lends its right side to its copies through this.
struct shared_join_side {
    built_side* built = nullptr;  ///< It is valid while the left side runs, and null if the join has spilled.
};

struct chunk_hash_join {
    any_operator left, right;
    probe_keys left_keys;
    chunk_flow::key_reader right_keys;
    chunk_flow::joiners joiner;
    external_join::recipe shape;
    shared_join_side* shared = nullptr;
    bool is_copy = false;  ///< It only does steps 2 and 3, and has no right side of its own.

    flow_signal run(dynamic_context& context, chunk_sink sink);
};

}  // namespace phantomdb::exec
