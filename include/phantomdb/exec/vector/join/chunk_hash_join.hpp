/// @file Defines `chunk_hash_join`, the hash join of run-time plans. exec/operators/hash_join.hpp has that of typed ones.
///
/// 1. The rows of the right side are kept in a `join_table`, or in an `external_join` once memory is refused.
/// 2. The keys of each left chunk are looked up together. If rows without a partner do not matter, they are dropped
///    before the scan decodes their other columns.
/// 3. The pairs go to a `chunk_joiner`, which knows the kind of join and the rest of the condition.
/// 4. A full or mirrored join then passes on the right rows that it still owes.
#pragma once

#include <phantomdb/exec/vector/join/probe_keys.hpp>
#include <phantomdb/exec/vector/spill/external_join.hpp>

namespace phantomdb::exec {

struct chunk_hash_join {
    any_operator left, right;
    probe_keys left_keys;
    chunk_flow::key_reader right_keys;
    chunk_flow::joiners joiner;
    external_join::recipe shape;

    flow_signal run(dynamic_context& context, chunk_sink sink);
};

}  // namespace phantomdb::exec
