/// @file Defines how one session's snapshot becomes that of another. Private to the library.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/table/sql_transaction.hpp>

#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace phantomdb::sql {

class session_core;

/// A committed state with its catalog. It is immutable, and the exporting session owns it.
struct exported_snapshot {
    exec::sql_view view;
    std::shared_ptr<schema::catalog const> catalog;
    schema::object_id database = 0;
    bool is_serializable = false;
};

/// The snapshots of one node, by identifier. The instance owns it.
struct snapshot_registry {
    std::mutex mutex;
    std::map<std::string, std::weak_ptr<exported_snapshot const>> snapshots;
};

/// Returns an identifier that is valid until the session next ends a transaction.
std::string export_snapshot(session_core& session, exported_snapshot snapshot);
/// Implements `pg_export_snapshot()`. Throws `active_sql_transaction` after a savepoint.
std::string export_own_snapshot(session_core& session);
/// Implements SET TRANSACTION SNAPSHOT.
void import_snapshot(session_core& session, std::string const& identifier);
/// Makes the session's transaction read `snapshot`. The transaction has not run a query yet.
void use_snapshot(session_core& session, exported_snapshot const& snapshot);

}  // namespace phantomdb::sql
