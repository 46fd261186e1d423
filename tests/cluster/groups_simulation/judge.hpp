/// @file Declares `judge`, which compares what the clients saw with the logs.
#pragma once

#include "cluster/groups_simulation/history.hpp"
#include "cluster/groups_simulation/replay.hpp"

namespace phantomdb::test::groups {

/// Throws `violation` unless all of this holds:
///
/// - Each transaction is applied everywhere or nowhere, at one time, and as its client was told.
/// - Ordering the logs by time, group and index loses no update, and the balances have the same sum at every time.
/// - No row or definition changes between its lock and the commit.
/// - A snapshot at T has exactly the commits below T, and a read of one group's newest state has whole transactions.
/// - A read has all that was acknowledged or read anywhere before it began, and a commit is no older than its reads,
///   nor than the commits and snapshots that its node has seen before.
/// - Under SERIALIZABLE, nothing that a transaction has read changes before its commit.
/// - `check_list_append` finds no anomaly that the weakest level of the run forbids, counting real-time order.
void judge(world& context, history const& recorded, replayed_logs const& logs);

}  // namespace phantomdb::test::groups
