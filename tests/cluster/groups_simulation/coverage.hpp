/// @file Lists what the simulation must reach. A series of seeds fails if one of these never occurs.
#pragma once

#include <array>
#include <cstdint>
#include <iterator>
#include <string_view>

namespace phantomdb::test::groups {

#define PHANTOMDB_GROUP_EVENTS(X) \
    X(transaction, "transactions") \
    X(read_only_commit, "read-only transactions that succeeded") \
    X(one_group_commit, "commits in one group") \
    X(two_phase_commit, "commits in several groups") \
    X(repeatable_read_commit, "commits under REPEATABLE READ") \
    X(serializable_commit, "commits under SERIALIZABLE") \
    X(attempt_commit, "attempts that committed in one call") \
    X(attempt_failure, "attempts that had to run again") \
    X(torn_lookup, "attempts that read an index and a row of different age") \
    X(feed_write, "writes to a change feed") \
    X(slow_prepare, "large commits on a slow link") \
    X(one_group_read, "statements that read one group without a time") \
    X(timed_read, "statements that read at a time") \
    X(forward_scan, "forward scans") \
    X(backward_scan, "backward scans") \
    X(late_outcome_read, "snapshots that included an outcome behind their position") \
    X(statement_restart, "statements that ran again") \
    X(savepoint_rollback, "rollbacks to a savepoint") \
    X(ddl_commit, "DDL commits") \
    X(erased_span, "committed erasures of a span") \
    X(lock_wait, "waits for a lock") \
    X(local_deadlock, "deadlocks within a group") \
    X(distributed_deadlock, "deadlocks across groups") \
    X(serialization_failure, "serialization failures") \
    X(no_leader, "transactions that found no leader") \
    X(unknown_committed, "commits with an unknown outcome that were made") \
    X(unknown_aborted, "commits with an unknown outcome that were not made") \
    X(recovery, "commits that a participant recovered") \
    X(refusal, "refusals of a commit that was not prepared") \
    X(refused_outcome, "outcomes that were refused after the loss of a participant") \
    X(prepared_abort, "aborts after a prepare") \
    X(forgotten_record, "commit records that were deleted") \
    X(move, "moves of a shard") \
    X(rebuild, "rebuilt groups") \
    X(interrupted_rebuild, "rebuilds that a fault interrupted") \
    X(second_loss, "majorities that were lost during the rebuild of another group") \
    X(incomplete_commit, "commits that a rebuild listed as incomplete") \
    X(election, "elections") \
    X(oracle_change, "changes of the oracle") \
    X(lost_entry, "log entries that an election cut off") \
    X(deposed_append, "entries that a deposed leader proposed") \
    X(raft_snapshot, "Raft snapshots that were installed") \
    X(crash, "crashes") \
    X(crash_in_commit, "crashes of a session's node during its commit") \
    X(pause, "paused processes") \
    X(partition, "partitions") \
    X(long_fault, "partitions and pauses that lasted for minutes") \
    X(clock_jump, "jumps of a wall clock") \
    X(lost_message, "lost messages") \
    X(late_message, "late messages") \
    X(duplicated_message, "duplicated messages")

enum class event : std::uint8_t {
#define PHANTOMDB_EVENT_NAME(name, text) name,
    PHANTOMDB_GROUP_EVENTS(PHANTOMDB_EVENT_NAME)
#undef PHANTOMDB_EVENT_NAME
};

inline constexpr std::string_view event_texts[]{
#define PHANTOMDB_EVENT_TEXT(name, text) text,
    PHANTOMDB_GROUP_EVENTS(PHANTOMDB_EVENT_TEXT)
#undef PHANTOMDB_EVENT_TEXT
};
#undef PHANTOMDB_GROUP_EVENTS

using event_counts = std::array<std::uint64_t, std::size(event_texts)>;

}  // namespace phantomdb::test::groups
