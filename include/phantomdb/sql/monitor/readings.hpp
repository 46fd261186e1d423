/// @file Defines `readings`: the state of a node at one moment. Metrics, alerts and history are made from it. Private to the library.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/mvcc/shard_options.hpp>
#include <phantomdb/sql/monitor/activity.hpp>
#include <phantomdb/sql/monitor/statement_statistics.hpp>
#include <phantomdb/sql/usage_statistics.hpp>

#include <filesystem>
#include <memory>
#include <optional>

namespace phantomdb::sql::monitor {

struct group_readings;

/// A counter of somebody else's, and when it was first seen to have its value.
struct seen_count {
    std::uint64_t count = 0;
    std::int64_t since = 0;

    void see(std::uint64_t now_count, std::int64_t now) {
        if (now_count > count) *this = {now_count, now};
    }
};

/// What happens rarely, counted since the directory was opened.
struct trouble_counts {
    struct task {
        std::uint64_t failures = 0;  ///< in a row
        bool refuses_writes = false;
    };
    std::map<std::string, std::uint64_t> errors;           ///< by class of SQLSTATE
    std::map<schema::object_id, std::uint64_t> deadlocks;  ///< by database
    std::array<task, 8> tasks{};                           ///< by mvcc::background_task
    seen_count all_deadlocks, checkpoints;
    std::uint64_t leader = 0, leader_changes = 0;  ///< the last one known
};

struct backup_entry {
    std::string file, kind;
    std::int64_t bytes = 0, position = 0, finished = 0;
};
/// What `backups.jsonl` of a data directory lists.
std::vector<backup_entry> listed_backups(std::string const& directory);

/// The sagas that are not over, of all databases.
struct saga_census {
    /// Of each queue, the earliest first. The census is taken every second.
    static constexpr std::size_t most_records = 10'000;

    /// The greatest of some figure, and the name of the saga that has it.
    struct maximum {
        std::int64_t value = 0;
        std::string saga;
    };
    struct direction {
        std::uint64_t count = 0;
        maximum failures;  ///< in a row, of one step or undo
    };
    direction running, undoing;
    maximum stall_us;  ///< for how long one has been due without a change
};

/// The state of the indexes of all databases.
struct index_census {
    std::uint64_t needing_reindex = 0;
    std::uint64_t largest_backlog = 0;  ///< It is 0 on a follower, because only the leader packs indexes.
};

struct subscription_reading {
    std::string database, name;
    bool is_enabled = false, is_failing = false;
    std::uint64_t rejected_changes = 0;     ///< It is an estimate.
    std::uint64_t last_commit_unix_us = 0;  ///< It is 0 until the first change arrives.
};
/// Returns the subscriptions of all databases. It is defined in sql/replication/subscription_census.ipp.
std::vector<subscription_reading> read_subscriptions(instance::shared_state& shared);

/// Waits for no transaction. It calls other nodes only for the backlog of search indexes in their reachable shards.
struct readings {
    explicit readings(instance::shared_state& shared);

    activity present;
    std::int64_t at = moment_now(), opened_at = 0;
    mvcc::shard_statistics shard;
    statement_statistics::summary statements;
    trouble_counts troubles;
    std::map<schema::object_id, database_statistics> databases;
    std::optional<cluster::replica_status> group;
    std::vector<cluster::goal_verdict> unmet_goals;  ///< of those that were stated
    std::uint64_t shard_calls = 0;
    std::shared_ptr<group_readings const> raft_groups;  ///< It is null on a single server.
    saga_census open_sagas;
    index_census indexes;
    std::vector<subscription_reading> subscriptions;
    std::uint64_t slot_retained_bytes = 0, slots_at_risk = 0;  ///< They are 0 on a follower.
    std::optional<std::filesystem::space_info> disk;
    std::int64_t memory_bytes = 0, last_backup = 0;
    bool refuses_writes = false, is_audit_failing = false;
    std::vector<storage::finding> damage;
    // 0 where no server runs.
    std::uint64_t refused_connections = 0, connections_max = 0;
    std::int64_t certificate_end = 0;

    std::size_t sessions_waiting(wait_kind what) const;
    std::int64_t longest_lock_wait_us() const;
    /// The session that has been idle within a transaction for the longest time; null if there is none.
    session_row const* idlest_transaction() const;
    /// The entries that a member lacks, where this node knows.
    std::optional<std::uint64_t> lag_of(cluster::member_status const& member) const;
};

}  // namespace phantomdb::sql::monitor
