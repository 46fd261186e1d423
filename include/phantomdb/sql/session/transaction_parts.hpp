/// @file Defines what a session keeps about its transaction, beside the `transaction_context`. Private to the library.
#pragma once

#include <phantomdb/instance/transaction_context.hpp>
#include <phantomdb/sql/session/open_large_objects.hpp>
#include <phantomdb/sql/table_changes.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

struct exported_snapshot;

enum class block_state : std::uint8_t { idle, implicit, block, failed };

/// Adds the session's own state to a savepoint of the transaction.
struct savepoint : transaction_context::savepoint {
    std::string name;
    std::size_t settings_mark = 0;
    std::map<schema::object_id, table_changes> changed;
    bool read_only = false, deferrable = false;  ///< of the transaction, when it was made
    std::size_t notifications_mark = 0;
    std::uint64_t trigger_clock = 0;
    std::size_t audit_mark = 0;
};

/// The modes that BEGIN and SET TRANSACTION choose. `session_core::begin` resets them to the session's defaults.
struct transaction_modes {
    mvcc::isolation level = mvcc::isolation::read_committed;
    std::string_view level_name = "read committed";  ///< The requested name; "read uncommitted" has the same `level`.
    bool read_only = false;
    bool deferrable = false;
};

/// What the running transaction has done. Statements add to it, and `session_core` clears it when the transaction ends.
struct current_transaction {
    block_state block = block_state::idle;
    bool statement_ran = false;          ///< A query has seen the snapshot, so the isolation level is fixed.
    bool took_number = false;            ///< The transaction has called `nextval`.
    std::int64_t start_time = 0;         ///< The result of `now()`. It stays until the next transaction begins.
    std::uint64_t shown_id = 0;          ///< The transaction's number, or 0 until its ID is requested.
    std::string outcome_id;              ///< The result of `phantom.transaction_id()`, or empty until that is called.
    std::size_t outcome_locks = 0;       ///< No savepoint releases these first locks, the last of which is that ID's.
    std::uint64_t committed_writes = 0;  ///< Counts the session's earlier transactions that wrote and committed.
    std::vector<savepoint> savepoints;
    std::vector<schema::object_id> unfinished;  ///< Indexes whose entries were committed ahead (index_build.hpp).
    std::map<schema::object_id, table_changes> changed;
    std::vector<std::shared_ptr<exported_snapshot const>> exported;
    open_large_objects large_objects;
};

/// Where a session on a node of a cluster reads and writes. Only `session_core` changes it.
struct cluster_routing {
    bool follows = false;              ///< This node did not take writes when the transaction began.
    bool has_led = false;              ///< This node was the leader when an earlier transaction began.
    bool serves = false;               ///< The transaction writes through the leader if this node is a follower.
    bool outlives_leadership = false;  ///< The session began with `phantomdb.on_follower = serve`.
    bool shows_standby = false;        ///< `in_hot_standby` is on.
    bool serves_by_default = false;    ///< `phantomdb.on_follower` is `serve`, and nobody has set it.
    /// The age of the leader's last message when the snapshot was taken. `phantomdb.max_staleness` limits it.
    mutable std::chrono::microseconds staleness{0};
};

}  // namespace phantomdb::sql
