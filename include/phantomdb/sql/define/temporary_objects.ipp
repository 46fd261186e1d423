#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/temporary_objects.hpp>
#include <phantomdb/sql/shards/cluster_goals.hpp>

#include <algorithm>
#include <mutex>
#include <utility>

namespace phantomdb::sql {

namespace {

schema::object_id oldest_superuser(name_context const& session) {
    for (auto const& [id, role] : session.catalog().roles()) {
        if (role->superuser) return id;
    }
    return session.role;
}

std::string comment_of_claim(cluster::node_id node) {
    return "Temporary objects of a session on node " + std::to_string(node);
}

/// A single server's schemas have no claim, so in a cluster that began as that server, all later ones need one.
cluster::node_id first_node_of(name_context const& session) {
    return session.shared.replica ? read_first_node(session.shared.shard->view()) : raft::nobody;
}

/// While it lives, neither the session's role nor READ ONLY keeps temporary objects from going.
class cleanup_rights {
public:
    explicit cleanup_rights(session_core& session)
        : session_(session), role_(session.role), was_read_only_(session.modes.read_only) {
        set(oldest_superuser(session), session.routing().follows);
    }
    ~cleanup_rights() { set(role_, was_read_only_); }
    cleanup_rights(cleanup_rights const&) = delete;
    cleanup_rights& operator=(cleanup_rights const&) = delete;

private:
    void set(schema::object_id role, bool read_only) {
        session_.role = role;
        session_.modes.read_only = read_only;
        session_.transaction()->set_read_only(read_only);
    }

    session_core& session_;
    schema::object_id role_;
    bool was_read_only_;
};

void drop_temporary_object(session_core& session, ddl::object_kind kind, schema::object_id id) {
    cleanup_rights const rights(session);
    ddl::until_settled(session, [&]() -> std::optional<std::string> {
        if (session.catalog().object(id) == nullptr) return std::nullopt;
        ddl::dropping plan(session);
        plan.be_quiet();
        plan.target({kind, id, {}});
        plan.execute(true);
        return std::nullopt;
    });
}

}  // namespace

schema::schema_descriptor const& temporary_objects::ensure_schema() {
    schema::catalog_edit& edit = session_.edit();
    if (schema_ == 0) {
        schema::object_id const id = session_.new_id();
        std::lock_guard const hold(session_.shared.sessions_mutex);
        session_.shared.temporary_schemas.insert(id);
        schema_ = id;
    }
    if (!edit.now().schema(schema_)) {
        schema::schema_descriptor place;
        place.id = schema_;
        place.database = session_.database;
        place.name = schema::temporary_schema_name(schema_);
        place.access.owner = oldest_superuser(session_);  // other sessions of the same role get no rights
        if (session_.routing().serves || first_node_of(session_) != raft::nobody)
            place.comment = comment_of_claim(session_.shared.replica->status().self);
        edit.put(std::move(place));
    }
    return *edit.now().schema(schema_);
}

void temporary_objects::drop_schema(schema::object_id id) {
    drop_temporary_object(session_, ddl::object_kind::schema, id);
}

void temporary_objects::discard() {
    if (schema_ != 0) drop_schema(schema_);
}

// ---- the end of a transaction ----

void temporary_objects::require_emptied_referrers(schema::table_descriptor const& table) const {
    for (schema::object_id const id : table.referenced_by) {
        auto const referrer = session_.catalog().table(id);
        if (!referrer || actions_.contains(id)) continue;
        throw error(errc::feature_not_supported, "unsupported ON COMMIT and foreign key combination")
            .with_detail("Table \"" + referrer->name + "\" references \"" + table.name +
                         "\", but they do not have the same ON COMMIT setting.");
    }
}

void temporary_objects::delete_rows(schema::table_descriptor const& table) {
    require_emptied_referrers(table);
    // It was empty when the transaction began.
    if (!session_.context().has_written(table.id) && !session_.context().exclusive.contains(table.id)) return;
    cleanup_rights const rights(session_);
    session_.lock_for_definition(table.id);
    ddl::erase_all(session_, table.id);
    for (auto const& index : table.indexes) {
        if (!index.primary) ddl::erase_all(session_, index.id);
    }
    session_.current.changed[table.id] = {};
    session_.current.changed[table.id].truncated = true;
}

void temporary_objects::before_commit() {
    for (auto const& [id, action] : actions_) {
        auto const table = session_.catalog().table(id);
        if (!table) continue;
        if (action == commit_action::delete_rows) delete_rows(*table);
        else drop_temporary_object(session_, ddl::object_kind::table, id);
    }
}

void temporary_objects::after_transaction() noexcept {
    if (schema_ == 0) return;
    // The session's own catalog may be that of a typed transaction, which its program has rolled back.
    auto const committed = session_.shared.catalog.current();
    std::erase_if(actions_, [&](auto const& entry) { return !committed->table(entry.first); });
    if (!committed->schema(schema_)) release_claim();
}

void temporary_objects::release_claim() noexcept {
    std::lock_guard const hold(session_.shared.sessions_mutex);
    session_.shared.temporary_schemas.erase(std::exchange(schema_, 0));
}

// ---- the start and the end of a session ----

void temporary_objects::drop_in_own_transaction(schema::object_id id) noexcept {
    constexpr std::int64_t patience_ms = 200;
    env::memory_gauge::exemption const unbounded;
    try {
        session_.begin(block_state::implicit);
        session_.modes.level = mvcc::isolation::read_committed;
        session_.modes.read_only = session_.routing().follows;
        session_.settings.set("lock_timeout", std::to_string(patience_ms), session_settings::scope::transaction);
        session_.settings.set("phantomdb.cluster_timeout", std::to_string(5 * patience_ms),
                              session_settings::scope::transaction);
        // If this commit is lost in a crash, the schema is dropped again.
        session_.settings.set("synchronous_commit", "off", session_settings::scope::transaction);
        session_.start_statement();
        drop_schema(id);
        session_.commit();
    } catch (...) {
        session_.rollback();
    }
}

bool temporary_objects::is_abandoned(schema::schema_descriptor const& place) const {
    {
        std::lock_guard const hold(session_.shared.sessions_mutex);
        if (session_.shared.temporary_schemas.contains(place.id)) return false;
    }
    cluster::replica const* const replica = session_.shared.replica.get();
    if (replica == nullptr) return true;
    std::string claim = place.comment;
    if (claim.empty()) {
        cluster::node_id const first = first_node_of(session_);
        if (first == raft::nobody) return replica->takes_writes();
        claim = comment_of_claim(first);
    }
    return std::ranges::none_of(replica->status().members, [&](cluster::member_status const& member) {
        return !member.is_self && claim == comment_of_claim(member.node);
    });
}

void temporary_objects::drop_abandoned() noexcept {
    if (session_.routing().follows) return;
    auto const catalog = session_.context().catalog;
    for (auto const& [id, place] : catalog->schemas()) {
        if (place->database == session_.database && schema::is_temporary_schema(id, place->name) &&
            is_abandoned(*place))
            drop_in_own_transaction(id);
    }
}

void temporary_objects::end_session() noexcept {
    if (schema_ == 0) return;
    session_.clear_termination();
    drop_in_own_transaction(schema_);
    release_claim();
}

}  // namespace phantomdb::sql
