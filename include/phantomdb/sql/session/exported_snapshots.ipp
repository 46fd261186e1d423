/// @file Implements `pg_export_snapshot()` and SET TRANSACTION SNAPSHOT.
#pragma once

#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/exported_snapshots.hpp>

#include <fmt/format.h>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// Returns whether DDL has altered or dropped a role, or an object of the snapshot's database, since the export.
template <class Descriptor>
bool is_altered_since(exported_snapshot const& snapshot, schema::catalog const& current) {
    for (auto const& [id, object] : snapshot.catalog->all<Descriptor>()) {
        if (current.get<Descriptor>(id) == object) continue;
        if constexpr (requires { object->schema; }) {
            auto const parent = snapshot.catalog->schema(object->schema);
            if (parent->database != snapshot.database || parent->name.starts_with("pg_temp_")) continue;
        } else if constexpr (requires { object->database; }) {
            if (object->database != snapshot.database || object->name.starts_with("pg_temp_")) continue;
        }
        return true;
    }
    return false;
}

/// A transaction checks privileges and policies in the catalog of its snapshot, so an import must not undo a REVOKE.
void require_current_privileges(name_context const& session, exported_snapshot const& snapshot) {
    auto const current = session.shared.catalog.settled();
    if (is_superuser(*current, session.role) && is_superuser(*snapshot.catalog, session.role)) return;
    bool const is_outdated = !snapshot.catalog->role(session.role) ||
                             is_altered_since<schema::role_descriptor>(snapshot, *current) ||
                             is_altered_since<schema::database_descriptor>(snapshot, *current) ||
                             is_altered_since<schema::schema_descriptor>(snapshot, *current) ||
                             is_altered_since<schema::table_descriptor>(snapshot, *current) ||
                             is_altered_since<schema::view_descriptor>(snapshot, *current) ||
                             is_altered_since<schema::sequence_descriptor>(snapshot, *current) ||
                             is_altered_since<schema::routine_descriptor>(snapshot, *current);
    if (!is_outdated) return;
    throw error(errc::serialization_failure, "could not import the requested snapshot")
        .with_detail("Roles or schema objects have been altered since it was taken.")
        .with_hint("Export a new snapshot.");
}

std::shared_ptr<exported_snapshot const> find_exported(snapshot_registry& registry, std::string const& identifier) {
    std::lock_guard const hold(registry.mutex);
    auto const entry = registry.snapshots.find(identifier);
    if (auto snapshot = entry == registry.snapshots.end() ? nullptr : entry->second.lock()) return snapshot;
    throw error(errc::invalid_parameter_value, "invalid snapshot identifier: \"" + identifier + "\"");
}

}  // namespace

std::string export_snapshot(session_core& session, exported_snapshot snapshot) {
    session.current.exported.push_back(std::make_shared<exported_snapshot const>(std::move(snapshot)));
    // The random part keeps an identifier from matching on another node, or after a restart.
    std::string identifier =
        fmt::format("{:08X}-{:08X}-{}", session.number(),
                    static_cast<std::uint32_t>(session.shared.shard->random_number()), session.current.exported.size());
    snapshot_registry& registry = *session.shared.exports;
    std::lock_guard const hold(registry.mutex);
    if (session.current.exported.size() == 1)
        std::erase_if(registry.snapshots, [](auto const& entry) { return entry.second.expired(); });
    registry.snapshots[identifier] = session.current.exported.back();
    return identifier;
}

std::string export_own_snapshot(session_core& session) {
    if (!session.current.savepoints.empty())
        throw error(errc::active_sql_transaction, "cannot export a snapshot from a subtransaction");
    transaction_context const& context = session.context();
    return export_snapshot(session, {{session.transaction()->untracked_view().base(), {}, nullptr},
                                     context.defined ? context.defined.base : context.catalog,
                                     session.database,
                                     session.modes.level == mvcc::isolation::serializable});
}

void import_snapshot(session_core& session, std::string const& identifier) {
    if (session.current.statement_ran || !session.current.savepoints.empty() || session.transaction()->has_writes())
        throw error(errc::active_sql_transaction, "SET TRANSACTION SNAPSHOT must be called before any query");
    auto const refusal = [](char const* message) { return error(errc::feature_not_supported, message); };
    if (session.modes.level == mvcc::isolation::read_committed)
        throw refusal("a snapshot-importing transaction must have isolation level SERIALIZABLE or REPEATABLE READ");
    auto const snapshot = find_exported(*session.shared.exports, identifier);
    if (session.modes.level == mvcc::isolation::serializable) {
        if (!snapshot->is_serializable)
            throw refusal("a serializable transaction cannot import a snapshot from a non-serializable transaction");
        // Its validation would need the commits since the snapshot, which are kept only for the exporter.
        if (!session.modes.read_only)
            throw refusal("a serializable transaction must be READ ONLY to import a snapshot");
        if (session.modes.deferrable)
            throw refusal("a snapshot-importing transaction must not be READ ONLY DEFERRABLE");
    }
    if (snapshot->database != session.database) throw refusal("cannot import a snapshot from a different database");
    session.await_group();
    require_current_privileges(session, *snapshot);
    use_snapshot(session, *snapshot);
}

void use_snapshot(session_core& session, exported_snapshot const& snapshot) {
    session.ensure_transaction();
    session.take_first_snapshot();
    session.transaction()->adopt_snapshot(snapshot.view);
    session.adopt(snapshot.catalog);
    session.current.statement_ran = true;
}

}  // namespace phantomdb::sql
