/// @file Creates, advances and drops replication slots.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/sql/replication/slots.hpp>

#include <fmt/format.h>

#include <thread>

namespace phantomdb::sql::replication {

namespace {

std::string slot_title(std::string const& name) { return "replication slot \"" + name + "\""; }

void require_valid_slot_name(std::string const& name) {
    std::string const subject = "replication slot name \"" + name + "\"";
    if (name.empty()) throw error(errc::invalid_name, subject + " is too short");
    if (name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string::npos) return;
    throw error(errc::invalid_name, subject + " contains invalid character")
        .with_hint(
            "Replication slot names may only contain lower case letters, numbers, and the underscore character.");
}

std::optional<exec::slot_record> find_slot(name_context& session, exec::sql_view const& view, std::string const& name) {
    auto const stored = view.get(exec::slot_key(name));
    if (!stored) return std::nullopt;
    auto const slot = codec::unpack<exec::slot_record>(*stored);
    return is_abandoned(session.shared, name, slot) ? std::nullopt : std::optional(slot);
}

exec::slot_record existing_slot(name_context& session, exec::sql_view const& view, std::string const& name) {
    if (auto const slot = find_slot(session, view, name)) return *slot;
    throw error(errc::undefined_object, slot_title(name) + " does not exist");
}

void require_free_slot(name_context& session, std::string const& name) {
    std::int64_t count = 0;
    for (auto const& [other, slot] : exec::stored_slots(session.shared.engine.view())) {
        if (is_abandoned(session.shared, other, slot)) continue;
        if (other == name) throw error(errc::duplicate_object, slot_title(name) + " already exists");
        ++count;
    }
    if (count < session.shared.configuration.number("max_replication_slots")) return;
    throw error(sqlstate{"53400"}, "all replication slots are in use")
        .with_hint("Free one or increase max_replication_slots.");
}

}  // namespace

exec::sql_transaction begin_slot_change(session_context& session, std::string const& locked_key) {
    mvcc::transaction_options options;
    options.cancel = &session.cancel;
    options.lock_timeout = std::chrono::milliseconds(session.settings.active().lock_timeout_ms);
    exec::sql_transaction transaction = session.shared.shard->begin(options);
    transaction.lock(locked_key);
    return transaction;
}

void commit_slot_change(session_context& session, exec::sql_transaction& transaction) {
    cancellable const uninterrupted(nullptr);
    // A restart of the calling statement could not undo this commit.
    if (transaction.has_writes()) ++session.routines.nested_definitions;
    transaction.commit();
}

std::string lsn_text(logical_lsn lsn) { return fmt::format("{:X}/{:X}", lsn >> 32, lsn & UINT32_MAX); }

std::string lsn_bytes(logical_lsn lsn) {
    std::string bytes;
    mvcc::append_big_endian(bytes, lsn);
    return bytes;
}

void refuse_physical_replication(std::string const& feature) {
    throw error(errc::feature_not_supported, "physical replication is not supported: " + feature)
        .with_hint("Use a logical slot, a cluster, or phantomdb_backup().");
}

void refuse_two_phase_decoding() {
    throw error(errc::feature_not_supported, "two-phase decoding is not supported")
        .with_hint("Without this option, a prepared transaction is sent when it commits.");
}

void require_slot_access(session_core& session) {
    session.await_group();
    auto const role = session.shared.catalog.current()->role(session.role);
    if (!role || !(role->superuser || role->replicates))
        throw error(errc::insufficient_privilege, "must be superuser or replication role to use replication slots");
    if (!session.shared.replica || session.shared.replica->takes_writes()) return;
    throw error(errc::feature_not_supported, "logical decoding cannot be used on a node that is not the leader")
        .with_hint(session.shared.replica->not_the_leader().hint);
}

void require_logical_wal_level(name_context const& session) {
    if (session.shared.configuration.value("wal_level") == "logical") return;
    throw error(errc::object_not_in_prerequisite_state, "logical decoding requires wal_level >= logical");
}

std::uint64_t system_identifier(session_core& session) {
    std::string const key = exec::system_identifier_key();
    exec::sql_transaction transaction = session.begin_apart();  // `pg_control_system` also runs on followers.
    transaction.set_cancel(&session.cancel);
    transaction.lock(key);
    std::optional<std::string> stored = transaction.latest(key);
    if (!stored) {
        stored = codec::pack(transaction.random_number() >> 1);
        transaction.put(key, *stored);
        // This starts the commit clock even if no table has a feed yet.
        transaction.put(mvcc::feed_prefix(0, mvcc::feed_part::clock), lsn_bytes(mvcc::unstamped));
    }
    commit_slot_change(session, transaction);
    return codec::unpack<std::uint64_t>(*stored);
}

bool is_abandoned(instance::shared_state& shared, std::string const& name, exec::slot_record const& slot) {
    return !shared.catalog.settled()->database(slot.database) ||
           (slot.is_temporary && !shared.replication_slots->holder_of(name).is_temporary);
}

namespace {

/// Checks the request, and returns a transaction that has locked the name.
exec::sql_transaction begin_slot_creation(session_core& session, std::string const& name, std::string_view plugin) {
    require_logical_wal_level(session);
    require_valid_slot_name(name);
    require_free_slot(session, name);
    if (plugin != output_plugin) {
        throw error(errc::feature_not_supported, "output plugin \"" + std::string(plugin) + "\" is not supported")
            .with_hint("Use pgoutput.");
    }
    auto const& own = session.transaction();
    if (own && (own->has_writes() || own->holds(exec::slot_creation_lock(), mvcc::lock_mode::key_share))) {
        throw error(errc::active_sql_transaction,
                    "cannot create logical replication slot in transaction that has performed writes");
    }
    system_identifier(session);

    exec::sql_transaction transaction = begin_slot_change(session, exec::slot_creation_lock());
    transaction.lock(exec::slot_key(name));
    require_free_slot(session, name);
    return transaction;
}

void commit_new_slot(session_core& session, exec::sql_transaction& transaction, std::string const& name,
                     exec::slot_record const& slot) {
    transaction.put(exec::slot_key(name), codec::pack(slot));
    session.claims.has_temporary_slots |= slot.is_temporary;
    session.shared.replication_slots->set_temporary(name, slot.is_temporary);
    commit_slot_change(session, transaction);
}

}  // namespace

logical_lsn copy_slot(session_core& session, std::string const& source, std::string const& name,
                      std::string_view plugin, std::optional<bool> is_temporary) {
    exec::sql_transaction transaction = begin_slot_creation(session, name, plugin);
    transaction.lock(exec::slot_key(source));  // The source must retain its changes until the copy does.
    exec::slot_record slot = existing_slot(session, transaction.latest_view(), source);
    if (slot.is_lost)
        throw error(errc::object_not_in_prerequisite_state, "cannot copy invalidated " + slot_title(source));
    if (slot.database != session.database)
        throw error(errc::object_not_in_prerequisite_state, slot_title(source) + " was not created in this database");
    active_slot const claim(session, name);
    slot.is_temporary = is_temporary.value_or(slot.is_temporary);
    commit_new_slot(session, transaction, name, slot);
    return slot.confirmed;
}

exported_snapshot create_slot(session_core& session, std::string const& name, std::string_view plugin,
                              bool is_temporary) {
    exec::sql_transaction transaction = begin_slot_creation(session, name, plugin);
    active_slot const claim(session, name);
    exported_snapshot start;
    start.database = session.database;
    start.catalog = take_feed_view(session.shared.engine, start.view);
    commit_new_slot(session, transaction, name, {session.database, exec::end_lsn(start.view), is_temporary});
    return start;
}

void drop_slot(session_core& session, std::string const& name, bool waits) {
    std::optional<active_slot> claim;
    while (!claim) {
        try {
            claim.emplace(session, name);
        } catch (error const&) {
            if (!waits) throw;
            session.cancel.check();
            std::this_thread::sleep_for(std::chrono::milliseconds(10));
        }
    }
    exec::sql_transaction transaction = begin_slot_change(session, exec::slot_key(name));
    existing_slot(session, transaction.latest_view(), name);
    transaction.erase(exec::slot_key(name));
    commit_slot_change(session, transaction);
    session.shared.replication_slots->set_temporary(name, false);
}

active_slot::active_slot(session_core& session, std::string name) : session_(session), name_(std::move(name)) {
    if (std::int32_t const holder = session.shared.replication_slots->acquire(name_, session.number()))
        throw error(errc::object_in_use, slot_title(name_) + " is active for PID " + std::to_string(holder));
}

logical_lsn active_slot::confirmed(exec::sql_view const& view) const {
    exec::slot_record const slot = existing_slot(session_, view, name_);
    if (slot.database != session_.database)
        throw error(errc::object_not_in_prerequisite_state, slot_title(name_) + " was not created in this database");
    if (!slot.is_lost) return slot.confirmed;
    throw error(errc::object_not_in_prerequisite_state, "can no longer get changes from " + slot_title(name_))
        .with_detail("This slot has been invalidated because it exceeded max_slot_wal_keep_size.")
        .with_hint("Drop the slot, create it again, and copy the tables.");
}

void active_slot::confirm(logical_lsn lsn) const {
    exec::sql_transaction transaction = begin_slot_change(session_, exec::slot_key(name_));
    exec::slot_record slot = existing_slot(session_, transaction.latest_view(), name_);
    if (lsn > slot.confirmed) {
        slot.confirmed = lsn;
        transaction.put(exec::slot_key(name_), codec::pack(slot));
    }
    commit_slot_change(session_, transaction);
}

}  // namespace phantomdb::sql::replication
