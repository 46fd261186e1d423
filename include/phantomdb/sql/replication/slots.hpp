/// @file Defines the operations on logical replication slots. Private to the library.
///
/// A slot is a record in the store (table/feed/slot_records.hpp), so every node has it. Only the leader uses slots, and
/// it records their users in memory. Each operation commits by itself, whatever becomes of the session's transaction.
#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/exported_snapshots.hpp>
#include <phantomdb/sql/session/slot_registry.hpp>
#include <phantomdb/table/feed/slot_records.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql::replication {

using exec::logical_lsn;

inline constexpr std::string_view output_plugin = "pgoutput";

std::string lsn_text(logical_lsn lsn);
/// Returns the bytes of a `pg_lsn` datum.
std::string lsn_bytes(logical_lsn lsn);

[[noreturn]] void refuse_physical_replication(std::string const& feature);
[[noreturn]] void refuse_two_phase_decoding();
/// Throws `insufficient_privilege` without the REPLICATION attribute, and `feature_not_supported` on a follower.
void require_slot_access(session_core& session);
/// Throws `object_not_in_prerequisite_state` unless `wal_level` is `logical`.
void require_logical_wal_level(name_context const& session);

/// Begins a transaction beside the session's own, and locks a key in it.
exec::sql_transaction begin_slot_change(session_context& session, std::string const& locked_key);
/// Commits such a transaction. If it has written, the calling statement can no longer restart.
void commit_slot_change(session_context& session, exec::sql_transaction& transaction);

/// Returns the number that identifies the cluster. The first call draws and stores it.
std::uint64_t system_identifier(session_core& session);

/// Returns whether a record is left over from a dropped database, or from the temporary slot of an ended session.
bool is_abandoned(instance::shared_state& shared, std::string const& name, exec::slot_record const& slot);

/// Creates a slot, and returns the snapshot at whose end it starts. Waits for transactions that discard changes.
exported_snapshot create_slot(session_core& session, std::string const& name, std::string_view plugin,
                              bool is_temporary);
/// Creates a slot at the position of `source`, and returns that. By default it is temporary if the source is.
logical_lsn copy_slot(session_core& session, std::string const& source, std::string const& name,
                      std::string_view plugin, std::optional<bool> is_temporary);
/// Throws `object_in_use` for an active slot, unless it `waits`.
void drop_slot(session_core& session, std::string const& name, bool waits);

/// Keeps other sessions from using a slot's name while it lives. The session's thread uses it.
class active_slot {
public:
    /// Throws `object_in_use`.
    active_slot(session_core& session, std::string name);
    active_slot(active_slot const&) = delete;
    active_slot& operator=(active_slot const&) = delete;
    ~active_slot() { session_.shared.replication_slots->release(name_); }

    /// Returns the confirmed LSN; `view` has all changes from there on. Throws `undefined_object`, or
    /// `object_not_in_prerequisite_state` if the slot is lost or belongs to another database.
    logical_lsn confirmed(exec::sql_view const& view) const;
    /// Releases the changes before `lsn`. It never moves the slot back.
    void confirm(logical_lsn lsn) const;

private:
    session_core& session_;
    std::string name_;
};

}  // namespace phantomdb::sql::replication
