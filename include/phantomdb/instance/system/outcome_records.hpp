/// @file Defines the records that tell what became of a transaction. Private to the library.
///
/// 1. Who asks for its id has a record written with the commit, under the id, and holds a lock on it until it ends.
/// 2. Where there is a record the transaction has committed. Where there is none and nobody holds the lock, it cannot commit any
///    more: this process leads and has applied everything before its epoch, and transactions of other epochs are refused.
/// 3. Ids begin with the time, so records that are old enough can be found and are erased by those who write new ones. Another
///    record says from which time on all are there.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// Records live so long (µs) by the clock of who erases them.
inline constexpr std::int64_t outcome_lifetime = 24LL * 3600 * 1'000'000;

/// Makes an id for a transaction that can write, and locks it.
std::string new_outcome_id(mvcc::local_shard& shard, exec::sql_transaction& transaction, std::int64_t now);
/// Takes the lock that shows the transaction as in progress. A rollback to a savepoint may have released it.
void lock_outcome(exec::sql_transaction& transaction, std::string_view id);
/// Writes the record: the last thing before the transaction commits.
void write_outcome(exec::sql_transaction& transaction, std::string_view id);
/// 22P02 for what is no id.
void require_outcome_id(std::string_view id);
/// "committed", "in progress" or "aborted"; nothing where that is not known any more. `watcher` is a number for the lock it tries.
std::optional<std::string> read_outcome(mvcc::local_shard& shard, std::string_view id, std::uint64_t watcher);

}  // namespace phantomdb::sql
