/// @file Chooses the snapshots of reads that may be stale, in a cluster with several Raft groups.
#pragma once

#include <phantomdb/cluster/groups/everywhere_tables.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/session/stale_reads.hpp>

#include <algorithm>
#include <set>

namespace phantomdb::sql {

namespace {

bool reads_placed_table(name_context const& session, compiled_query const& query, cluster::group_map const& map) {
    auto const is_placed = [&](auto const& table) { return map.rule_of(table->id) != nullptr; };
    return std::ranges::any_of(query.bound.tables, [&](auto const& table) {
        if (table == nullptr) return false;
        if (table->schema == schema::phantom_id && table->name == "sagas")
            return map.rule_of(schema::sagas_id) != nullptr;
        return table->is_partitioned()
                   ? std::ranges::any_of(schema::partitions_of(session.catalog(), *table), is_placed)
                   : is_placed(table);
    });
}

/// Returns the tables and indexes that `query` may read, apart from those that every group's schema version covers.
std::set<std::uint32_t> objects_to_read(session_context const& session, compiled_query const& query) {
    std::set<std::uint32_t> objects;
    auto const add = [&](auto const& self, schema::table_descriptor const& table) -> void {
        if (table.is_view || session.transaction()->snapshot().get(cluster::everywhere_key(table.id))) return;
        if (table.is_partitioned()) {
            for (auto const& partition : schema::partitions_of(session.catalog(), table)) self(self, *partition);
            return;
        }
        objects.insert(table.id);
        for (schema::index_descriptor const& index : table.indexes) {
            if (!index.primary) objects.insert(index.id);
        }
    };
    for (auto const& table : query.bound.tables) {
        if (table != nullptr) add(add, *table);
    }
    return objects;
}

/// Returns false, and leaves an ordinary snapshot, unless one replica on this node has all rows that `query` reads.
bool read_own_replica(session_core& session, compiled_query const& query) {
    auto const may_read_more = [](query::expression const& part) {
        return part.kind == query::expression_kind::call &&
               signature_of(part.function).changes() == volatility::volatile_;
    };
    if (!session.settings.active().reads_locally || session.modes.level != mvcc::isolation::read_committed ||
        !query.bound.calls.empty() || reads_feeds(query) ||
        std::ranges::any_of(query.bound.query.view().expressions, may_read_more))
        return false;
    std::uint64_t const version = session.catalog().version();
    session.start_statement();
    return session.catalog().version() == version && cluster::group_snapshot::of(session.transaction()->snapshot())
                                                         ->read_own_replica_of(objects_to_read(session, query));
}

bool reads_own_replicas(session_context const& session) {
    return session.settings.active().reads_locally && session.settings.show("phantomdb.read_consistency") != "local";
}

void skip_other_groups(session_core& session, cluster::group_snapshot const& snapshot) {
    snapshot.skip_other_groups();
    std::string skipped;
    for (cluster::group_id const group : snapshot.map()->ready_groups()) {
        auto const replica = snapshot.node().replica(group);
        if (replica == nullptr || replica->history().is_retired())
            skipped += (skipped.empty() ? "" : ", ") + std::to_string(group);
    }
    if (!skipped.empty())
        session.note(severity::warning, errc::warning, "the result lacks the rows of these Raft groups: " + skipped);
}

}  // namespace

bool reads_feeds(compiled_query const& query) {
    auto const reads_records = [](query::expression const& part) {
        using enum function_id;
        constexpr function_id readers[] = {changes,       changes_since, changes_limited, change_position,
                                           await_changes, send_changes,  read_time,       function_id::export_snapshot};
        return part.kind == query::expression_kind::call && std::ranges::count(readers, part.function) > 0;
    };
    return std::ranges::any_of(query.bound.query.view().expressions, reads_records);
}

void allow_stale_rows(session_context const& session, exec::sql_view const& view) {
    cluster::group_snapshot const& snapshot = *cluster::group_snapshot::of(view.base());
    reads_own_replicas(session) ? snapshot.read_own_replicas() : snapshot.prefer_root_snapshot();
}

void see_stale_catalog(session_core& session) {
    bool const keeps_snapshot = session.modes.level != mvcc::isolation::read_committed;
    compiled_query const reads_nothing{};
    if (keeps_snapshot && take_stale_snapshot(session, reads_nothing)) return;
    session.await_group();
    if (!keeps_snapshot) session.start_statement();
}

bool take_stale_snapshot(session_core& session, compiled_query const& query) {
    exec::sql_transaction& transaction = *session.transaction();
    bool const keeps_snapshot = session.modes.level != mvcc::isolation::read_committed;
    if ((keeps_snapshot && session.current.statement_ran) || transaction.locks() > 0 || transaction.has_writes())
        return false;
    cluster::group_snapshot const* const earlier = cluster::group_snapshot::of(transaction.snapshot());
    if (earlier == nullptr) return false;
    cluster::group_node& node = earlier->node();
    bool const salvages = reads_own_replicas(session), is_partial = skips_other_groups(session);
    if (is_partial && (keeps_snapshot || !query.bound.calls.empty())) {
        // Later statements would share the snapshot, and could write on the basis of it.
        throw error(
            errc::feature_not_supported,
            "salvage_partial is supported only under READ COMMITTED, for queries without user-defined routines");
    }
    if (!salvages && (keeps_snapshot || !query.bound.calls.empty()) && node.has_leader(cluster::root_group)) {
        // Routines, and later statements of the transaction, may need other groups.
        session.see_group(true);
        return true;
    }
    if (!salvages && reads_placed_table(session, query, *node.map())) return read_own_replica(session, query);

    session.await_group();
    keeps_snapshot ? session.take_first_snapshot() : session.start_statement();
    allow_stale_rows(session, transaction.untracked_view());
    if (is_partial) skip_other_groups(session, *cluster::group_snapshot::of(transaction.snapshot()));
    return true;
}

}  // namespace phantomdb::sql
