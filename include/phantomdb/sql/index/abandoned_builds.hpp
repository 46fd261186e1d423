/// @file Erases the entries that were committed ahead of an index or a table whose transaction has failed.
#pragma once

#include <phantomdb/cluster/shards/legacy/shard_map.hpp>
#include <phantomdb/codec/column_shape.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <algorithm>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Erases all such objects that nobody is building, or only `some`, and commits `transaction`, which is a new one.
/// Throws as a commit does.
inline void erase_unfinished(exec::sql_transaction transaction, std::vector<schema::object_id> const* some = nullptr) {
    for (schema::object_id index : exec::unfinished_indexes(transaction.view())) {
        if (some != nullptr && std::ranges::find(*some, index) == some->end()) continue;
        std::string const record = exec::unfinished_index_key(index);
        if (!transaction.lock(record, mvcc::lock_mode::update, mvcc::lock_wait::skip) || !transaction.latest(record))
            continue;
        transaction.erase_span(storage::object_prefix(index), storage::object_end(index));
        schema::object_id const chunks = index | codec::chunk_object_bit;
        transaction.erase_span(storage::object_prefix(chunks), storage::object_end(chunks));
        transaction.erase(codec::engine_record_key(index));
        if (transaction.latest(codec::shape_record_key(index))) transaction.erase(codec::shape_record_key(index));
        cluster::forget_legacy_place(transaction, index);
        transaction.erase(record);
    }
    transaction.commit();
}

}  // namespace phantomdb::sql
