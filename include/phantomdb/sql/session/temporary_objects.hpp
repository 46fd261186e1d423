/// @file Defines `temporary_objects`: how long the temporary schema of a session and its contents live. Private to the library.
///
/// 1. Temporary objects are ordinary objects in a schema of the stored catalog, which is made with the first of them.
/// 2. The session claims the schema's id in memory before the schema exists, and drops the schema when it ends.
/// 3. A temporary schema without a claim was left by a crash or by another leader. The next session of its database drops it.
/// 4. Where the session may write on any node, the schema's comment names the node that has the claim. Only that node can judge it
///    then, for as long as it is a member of the cluster.
///
/// docs/internals/sessions.md has the reasons.
#pragma once

#include <phantomdb/schema/descriptor.hpp>

#include <cstdint>
#include <map>

namespace phantomdb::sql {

class session_core;

/// Used by the session's thread.
class temporary_objects {
public:
    enum class commit_action : std::uint8_t { delete_rows, drop };

    explicit temporary_objects(session_core& session) : session_(session) {}

    /// 0: there is none. Within a transaction, the schema of this id may have been dropped or rolled back.
    schema::object_id schema_id() const { return schema_; }
    /// The schema, added to the statement's edit if it is not there.
    schema::schema_descriptor const& ensure_schema();
    void on_commit(schema::object_id table, commit_action action) { actions_[table] = action; }

    /// DISCARD TEMP, within the running statement.
    void discard();
    /// Does what ON COMMIT says. 0A000 where a table that keeps its rows refers to one that does not.
    void before_commit();
    void after_transaction() noexcept;

    /// These two run transactions of their own. What they fail to drop is left to a later session.
    void drop_abandoned() noexcept;
    void end_session() noexcept;

private:
    bool is_abandoned(schema::schema_descriptor const& place) const;
    void drop_schema(schema::object_id id);
    void drop_in_own_transaction(schema::object_id id) noexcept;
    void require_emptied_referrers(schema::table_descriptor const& table) const;
    void delete_rows(schema::table_descriptor const& table);
    void release_claim() noexcept;

    session_core& session_;
    schema::object_id schema_ = 0;
    std::map<schema::object_id, commit_action> actions_;  // may name tables that are gone, until the transaction ends
};

}  // namespace phantomdb::sql
