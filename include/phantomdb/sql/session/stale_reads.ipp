/// @file Chooses the snapshots of reads that may be stale, in a cluster with several Raft groups.
#pragma once

#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/session/stale_reads.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

bool reads_placed_table(session_core const& session, compiled_query const& query, cluster::group_map const& map) {
    auto const is_placed = [&](auto const& table) { return map.rule_of(table->id) != nullptr; };
    return std::ranges::any_of(query.bound.tables, [&](auto const& table) {
        if (table == nullptr) return false;
        return table->is_partitioned()
                   ? std::ranges::any_of(schema::partitions_of(session.catalog(), *table), is_placed)
                   : is_placed(table);
    });
}

bool reads_own_replicas(session_context const& session) {
    return session.settings.active().reads_locally && session.settings.show("phantomdb.read_consistency") == "salvage";
}

}  // namespace

void allow_stale_rows(session_context const& session, exec::sql_view const& view) {
    cluster::group_snapshot const& snapshot = *cluster::group_snapshot::of(view.base());
    reads_own_replicas(session) ? snapshot.read_own_replicas() : snapshot.prefer_root_snapshot();
}

void see_stale_catalog(session_core& session) {
    bool const keeps_snapshot = session.level != mvcc::isolation::read_committed;
    compiled_query const reads_nothing{};
    if (keeps_snapshot && take_stale_snapshot(session, reads_nothing)) return;
    session.await_group();
    if (!keeps_snapshot) session.start_statement();
}

bool take_stale_snapshot(session_core& session, compiled_query const& query) {
    exec::sql_transaction& transaction = *session.transaction();
    bool const keeps_snapshot = session.level != mvcc::isolation::read_committed;
    if ((keeps_snapshot && session.statement_ran) || transaction.locks() > 0 || transaction.has_writes()) return false;
    cluster::group_snapshot const* const earlier = cluster::group_snapshot::of(transaction.snapshot());
    if (earlier == nullptr) return false;
    cluster::group_node& node = earlier->node();
    bool const salvages = reads_own_replicas(session);
    if (!salvages && (keeps_snapshot || !query.bound.calls.empty()) && node.has_leader(cluster::root_group)) {
        // Routines, and later statements of the transaction, may need other groups.
        session.see_group(true);
        return true;
    }
    if (!salvages && reads_placed_table(session, query, *node.map())) return false;

    session.await_group();
    keeps_snapshot ? session.take_first_snapshot() : session.start_statement();
    allow_stale_rows(session, transaction.untracked_view());
    return true;
}

}  // namespace phantomdb::sql
