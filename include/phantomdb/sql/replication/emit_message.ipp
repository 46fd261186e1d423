/// @file Implements `pg_logical_emit_message`.
///
/// An LSN is a commit time, so each message gets its LSN from a small commit of its own. That commit also contains a
/// nontransactional message, while a transactional one is written by the session's transaction.
///
///     11 · 0 · 'v' · 'm'    →  the time of the newest such commit
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/sql/replication/functions.hpp>
#include <phantomdb/sql/replication/slots.hpp>
#include <phantomdb/sql/replication/stream_records.hpp>

namespace phantomdb::sql::replication {

namespace {

void put_emitted_message(exec::sql_transaction& transaction, schema::object_id database,
                         emitted_message const& message) {
    exec::record_for_slots(transaction, transaction.next_change_number(), exec::change_kind::message, database,
                           codec::pack(message));
}

/// Commits the message, if there is one, and returns the LSN at the end of that commit.
logical_lsn commit_for_message(session_context& session, emitted_message const* message) {
    std::string const key = mvcc::feed_prefix(0, mvcc::feed_part::versions) + 'm';
    // The lock outlasts the commit, so that no other session replaces the time before it is read.
    exec::sql_transaction guard = begin_slot_change(session, key);
    exec::sql_transaction transaction = session.shared.shard->begin();
    transaction.set_synchronous(false);  // PostgreSQL does not flush a message either.
    transaction.put(key, lsn_bytes(mvcc::unstamped));
    if (message != nullptr) put_emitted_message(transaction, session.database, *message);
    cancellable const uninterrupted(nullptr);
    transaction.commit();
    auto const time = mvcc::load_big_endian<mvcc::commit_time>(guard.latest(key).value_or(""));
    guard.commit();
    return time + 1;
}

}  // namespace

std::uint64_t emit_message(session_core& session, bool is_transactional, std::string_view prefix,
                           std::string_view content) {
    if (session.routing().follows || session.transaction()->choose_leader() != nullptr)
        throw error(errc::read_only_sql_transaction, "cannot emit a logical message on a node that is not the leader");
    if (is_transactional && session.modes.read_only)
        throw session.refuse_writing("cannot emit a transactional message in a read-only transaction");
    system_identifier(session);  // This makes `pg_current_wal_lsn` comparable with the result.
    emitted_message message{0, std::string(prefix), std::string(content)};
    if (!is_transactional) {
        ++session.routines.nested_definitions;  // A restart of the calling statement would send the message twice.
        return commit_for_message(session, &message);
    }
    message.lsn = commit_for_message(session, nullptr);
    put_emitted_message(*session.transaction(), session.database, message);
    session.show_transaction_id();  // The message counts as a write, even if no slot needs it.
    return message.lsn;
}

}  // namespace phantomdb::sql::replication
