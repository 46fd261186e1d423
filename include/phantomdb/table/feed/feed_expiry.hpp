/// @file Defines how changes expire in a cluster with several Raft groups, whose writers do not trim feeds.
#pragma once

#include <phantomdb/table/feed/change_feed.hpp>

namespace phantomdb::exec {

/// Does what `trim_feed` does on a single server, for the table's changes and erasures. The caller has locked the table.
void expire_changes(sql_transaction& transaction, schema::table_descriptor const& table);

/// Erases the table's changes up to `time`, so that a reader with an earlier position gets an error.
void give_up_changes(sql_transaction& transaction, schema::table_descriptor const& table, mvcc::commit_time time);

}  // namespace phantomdb::exec
