/// @file Creates, sets up, advances and drops replication origins.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/replication/origin_records.hpp>
#include <phantomdb/sql/replication/origins.hpp>
#include <phantomdb/sql/replication/slots.hpp>
#include <phantomdb/sql/replication/stream_records.hpp>

#include <algorithm>
#include <optional>

namespace phantomdb::sql::replication {

namespace {

/// Keeps other sessions from using an origin while it lives, or beyond that after `keep`.
class origin_claim {
public:
    origin_claim(session_core& session, origin_id id) : holders_(*session.shared.origins), key_(origin_key(id)) {
        if (std::int32_t const holder = holders_.acquire(key_, session.number())) {
            throw error(errc::object_in_use, "replication origin with ID " + std::to_string(id) +
                                                 " is already active for PID " + std::to_string(holder));
        }
    }
    origin_claim(origin_claim const&) = delete;
    origin_claim& operator=(origin_claim const&) = delete;
    ~origin_claim() {
        if (!key_.empty()) holders_.release(key_);
    }

    void keep() { key_.clear(); }

private:
    slot_registry& holders_;
    std::string key_;
};

std::optional<origin_id> find_origin(session_context& session, std::string_view name) {
    for (auto const& [id, stored_name] : stored_origins(session.transaction()->latest_view())) {
        if (stored_name == name) return id;
    }
    return std::nullopt;
}

origin_id existing_origin(session_context& session, std::string_view name) {
    if (auto const id = find_origin(session, name)) return *id;
    throw error(errc::undefined_object, "replication origin \"" + std::string(name) + "\" does not exist");
}

session_origin& configured_origin(session_core& session) {
    if (session.claims.origin.id != 0) return session.claims.origin;
    throw error(errc::object_not_in_prerequisite_state, "no replication origin is configured");
}

void lock_origin_name(session_context& session, std::string_view name, mvcc::lock_mode mode) {
    if (session.routing().follows || session.transaction()->choose_leader() != nullptr)
        throw error(errc::read_only_sql_transaction,
                    "cannot change replication origins on a node that is not the leader");
    if (session.modes.read_only)
        throw session.refuse_writing("cannot change replication origins in a read-only transaction");
    session.transaction()->lock(origin_name_lock(name), mode);
}

/// Commits the origin's progress record, with a new remote LSN if one is given. The caller has claimed the origin.
void store_origin_progress(session_context& session, origin_id id, std::optional<std::uint64_t> remote_lsn) {
    exec::sql_transaction transaction = begin_slot_change(session, origin_progress_key(0));
    auto progress = stored_progress(transaction.latest_view());
    if (!progress.contains(id) &&
        std::ssize(progress) >= session.shared.configuration.number("max_replication_slots")) {
        throw error(sqlstate{"53400"},
                    "could not find free replication state slot for replication origin with ID " + std::to_string(id))
            .with_hint("Increase max_replication_slots and try again.");
    }
    if (remote_lsn) progress[id].remote_lsn = *remote_lsn;
    put_progress(transaction, id, progress[id]);
    commit_slot_change(session, transaction);
}

origin_id create_origin(session_context& session, std::string const& name) {
    if (name.starts_with("pg_")) {
        throw error(sqlstate{"42939"}, "replication origin name \"" + name + "\" is reserved")
            .with_detail("Origin names starting with \"pg_\" are reserved.");
    }
    lock_origin_name(session, name, mvcc::lock_mode::update);
    if (find_origin(session, name)) {
        throw error(errc::unique_violation,
                    "duplicate key value violates unique constraint \"pg_replication_origin_roname_index\"")
            .with_detail("Key (roname)=(" + name + ") already exists.");
    }
    exec::sql_transaction& transaction = *session.transaction();
    for (origin_id id = 1; id < origin_id_limit; ++id) {
        std::string const key = origin_key(id);
        // A session can still hold an ID whose creation it has rolled back.
        if (transaction.latest(key) || session.shared.origins->holder_of(key).session != 0) continue;
        if (!transaction.lock(key, mvcc::lock_mode::update, mvcc::lock_wait::skip) || transaction.latest(key)) continue;
        transaction.put(key, name);
        return id;
    }
    throw error(errc::program_limit_exceeded, "could not find free replication origin ID");
}

void drop_origin(session_core& session, std::string_view name) {
    lock_origin_name(session, name, mvcc::lock_mode::update);
    origin_id const id = existing_origin(session, name);
    origin_claim const claim(session, id);
    session.transaction()->erase(origin_key(id));
    exec::sql_transaction transaction = begin_slot_change(session, origin_progress_key(0));
    transaction.erase(origin_progress_key(id));
    commit_slot_change(session, transaction);
}

void advance_origin(session_core& session, std::string_view name, std::uint64_t remote_lsn) {
    lock_origin_name(session, name, mvcc::lock_mode::key_share);
    origin_id const id = existing_origin(session, name);
    origin_claim const claim(session, id);
    store_origin_progress(session, id, remote_lsn);
}

void set_up_origin(session_core& session, std::string_view name) {
    lock_origin_name(session, name, mvcc::lock_mode::key_share);
    origin_id const id = existing_origin(session, name);
    if (session.is_attached())
        throw error(errc::feature_not_supported, "cannot set up a replication origin within a typed transaction");
    if (session.claims.origin.id != 0)
        throw error(errc::object_not_in_prerequisite_state,
                    "cannot setup replication origin when one is already setup");
    origin_claim claim(session, id);
    system_identifier(session);  // This makes `pg_current_wal_lsn` comparable with the origin's local LSN.
    store_origin_progress(session, id, std::nullopt);
    session.claims.origin = {id, std::string(name), 0, 0, session.transaction()->epoch()};
    claim.keep();
}

nullable_datum remote_lsn_of(name_context& session, origin_id id, bool flushes, arena& memory) {
    exec::sql_view const view = session.shared.engine.view();
    std::uint64_t const lsn = stored_progress(view)[id].remote_lsn;
    if (flushes && !session.shared.replica) session.shared.shard->sync(view.lsn());
    return lsn == 0 ? nullable_datum() : datum{memory.copy(lsn_bytes(lsn))};
}

void set_remote_commit(session_origin& origin, std::uint64_t lsn, std::int64_t time) {
    origin.remote_lsn = lsn;
    origin.remote_time = time;
}

}  // namespace

nullable_datum call_origin_function(session_core& session, function_id which, std::span<nullable_datum const> arguments,
                                    arena& memory) {
    auto const name = [&] { return std::string(arguments[0].value.t); };
    auto const lsn = [&](std::size_t i) { return mvcc::load_big_endian<std::uint64_t>(arguments[i].value.t); };
    switch (which) {
        case function_id::origin_create: return datum{std::int64_t{create_origin(session, name())}};
        case function_id::origin_oid: {
            session.await_group();
            auto const id = find_origin(session, name());
            return id ? datum{std::int64_t{*id}} : nullable_datum();
        }
        case function_id::origin_progress:
            session.await_group();
            return remote_lsn_of(session, existing_origin(session, name()), arguments[1].value.i != 0, memory);
        case function_id::origin_session_progress:
            session.await_group();
            return remote_lsn_of(session, configured_origin(session).id, arguments[0].value.i != 0, memory);
        case function_id::origin_session_is_setup: return datum{std::int64_t{session.claims.origin.id != 0}};
        case function_id::origin_drop: drop_origin(session, name()); break;
        case function_id::origin_advance: advance_origin(session, name(), lsn(1)); break;
        case function_id::origin_session_setup: set_up_origin(session, name()); break;
        case function_id::origin_session_reset:
            configured_origin(session);
            release_origin(session);
            break;
        case function_id::origin_xact_setup:
            set_remote_commit(configured_origin(session), lsn(0), arguments[1].value.i);
            break;
        default:
            PHANTOMDB_ASSERT(which == function_id::origin_xact_reset);
            set_remote_commit(session.claims.origin, 0, 0);
    }
    return datum{std::string_view("")};
}

void record_origin_progress(session_core& session) {
    exec::sql_transaction& transaction = *session.transaction();
    session_origin const& origin = session.claims.origin;
    // Writes count even if a rollback to a savepoint has undone them.
    if (!transaction.view().own() && !transaction.has_late_writes() && session.current.shown_id == 0) return;
    if (transaction.choose_leader() != nullptr || transaction.epoch() != origin.leader_epoch) {
        throw error(errc::object_not_in_prerequisite_state,
                    "replication origin \"" + origin.name + "\" was set up before the leader changed")
            .with_hint("Reset it, and set it up again on the leader.");
    }
    transaction.set_read_only(false);  // READ ONLY may have been set after the writes.
    std::uint64_t const previous = stored_progress(transaction.latest_view())[origin.id].remote_lsn;
    put_progress(transaction, origin.id, {mvcc::unstamped, std::max(previous, origin.remote_lsn)});
    put_commit_origin(transaction, session.database, {origin.name, origin.remote_lsn, origin.remote_time});
}

void release_origin(session_core& session) {
    session.shared.origins->release(origin_key(session.claims.origin.id));
    session.claims.origin = {};
}

}  // namespace phantomdb::sql::replication
