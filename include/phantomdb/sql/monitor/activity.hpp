/// @file Defines `activity`: the sessions and the waits for locks at one moment. Private to the library.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/mvcc/lock_table.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/session/session_watch.hpp>

#include <array>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

namespace phantomdb::sql {
class session_context;
}  // namespace phantomdb::sql

namespace phantomdb::sql::monitor {

/// By `session_phase`.
inline constexpr std::array<std::string_view, 4> phase_names = {"idle", "active", "idle in transaction",
                                                                "idle in transaction (aborted)"};

/// The id under which a session holds an advisory lock beyond its transactions. It tells whose the lock is.
constexpr std::uint64_t session_lock_owner(std::int32_t pid, std::uint32_t serial) {
    return std::uint64_t{1} << 63 | static_cast<std::uint64_t>(pid) << 32 | serial;
}

struct session_names {
    std::int32_t pid = 0;
    std::string user, database, application;
};

/// Its text holds no password.
struct session_row : session_status {
    session_names who;
    schema::object_id role = 0, database = 0;
    std::string client;
    std::int64_t started = 0;
    std::string_view wait_type, wait_event;  ///< PostgreSQL's words; empty: it does not wait

    std::string_view state() const { return phase_names[static_cast<std::size_t>(phase)]; }
};

/// What a key of the lock table stands for.
struct lock_target {
    explicit lock_target(std::string_view key);

    std::string_view type;         ///< tuple, relation, object or advisory
    schema::object_id object = 0;  ///< the table, index or definition; 0 for a name
    std::uint64_t advisory = 0;

    std::string_view mode_name(mvcc::lock_mode mode) const;
};

struct lock_row {
    lock_target target;
    std::uint64_t owner = 0;
    mvcc::lock_mode mode{};
    std::int64_t waits_since = 0;  ///< 0: granted
};

/// A copy, made without stopping anybody: a session may have moved on between two of its parts.
class activity {
public:
    /// With a `reader`, it also has the waits in Raft groups that other nodes lead, if they concern this node's
    /// sessions. It then calls those nodes, unless all other sessions are idle.
    explicit activity(instance::shared_state& shared, session_context const* reader = nullptr);

    std::vector<mvcc::lock_table::queued_request> waits;  ///< oldest first
    std::map<std::int32_t, session_row> sessions;

    /// Null for a transaction of typed code.
    session_row const* session_of(std::uint64_t lock_owner) const;
    /// The rows of pg_locks. O(locks held).
    std::vector<lock_row> locks(mvcc::local_shard& root) const;

private:
    void add_remote_waits(instance::shared_state& shared, std::int32_t reader);

    std::map<std::uint64_t, std::int32_t> by_transaction_;
    std::set<std::tuple<std::uint64_t, std::string, mvcc::lock_mode>> remote_holders_;  // They block some of `waits`.
};

/// Returns whether a transaction waits for a lock in a Raft group that this node leads, or on a single server.
bool has_lock_waits(instance::shared_state& shared);

/// Returns whether locks may lie in Raft groups that other nodes lead.
bool has_several_groups(instance::shared_state& shared);

/// Brings the statistics of statements up to date.
void collect_runs(instance::shared_state& shared);
/// pg_stat_statements_reset; 0 stands for any.
void reset_statements(instance::shared_state& shared, schema::object_id role, schema::object_id database,
                      std::int64_t id);

/// Whether the session's role is a superuser, or has the rights of pg_monitor or pg_read_all_stats.
bool sees_everything(session_context const& reader);
/// Whether it may see what `role` runs.
bool sees_role(session_context const& reader, schema::object_id role);

}  // namespace phantomdb::sql::monitor
