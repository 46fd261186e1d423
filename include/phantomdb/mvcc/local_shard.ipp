/// @file Compiles `local_shard` and `local_transaction` once, with the log and the other parts of a shard.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/mvcc/shard_definitions.hpp>

#include <optional>
#include <span>
#include <string_view>

namespace phantomdb::mvcc {

// MVCC uses each of these abilities only if the store has it, so a missing member would not otherwise fail to compile.
static_assert(local_shard::in_files && local_shard::has_engines && local_shard::applies_in_groups);
static_assert(std::default_initializable<storage::database_store>);
static_assert(requires(storage::database_store& store, storage::store_options const& options) {
    store.refusal();
    store.statistics();
    store.tune(options);
    store.whereabouts();
    store.whole_from();
});
static_assert(requires(storage::database_snapshot const& snapshot, storage::database_cursor& cursor,
                       std::string_view key, std::span<std::string_view const> keys,
                       std::span<std::optional<storage::stored_value>> values) {
    snapshot.cursor(key, key);
    snapshot.get_many(keys, values);
    snapshot.routed();
    cursor.next_run(key);
});

template class stored_scan<storage::database_store, true>;
template class stored_scan<storage::database_store, false>;
template class view_scan<storage::database_store, true>;
template class view_scan<storage::database_store, false>;
template class read_view<storage::database_store>;
template class transaction<storage::database_store>;
template class shard<storage::database_store, storage::any_log>;

}  // namespace phantomdb::mvcc
