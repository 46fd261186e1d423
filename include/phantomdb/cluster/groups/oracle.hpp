/// @file Defines `time_source`: the timestamp oracle on the root group's leader, and how other nodes ask it.
///
/// 1. The oracle issues rising times, above all that it has heard of, and otherwise follows its clock.
/// 2. It stays at or below a bound that it commits a second ahead. A successor starts at that bound.
/// 3. It answers snapshots after a read barrier, so a deposed oracle answers none.
/// 4. The snapshots of a node share a request, if it was sent after they began to wait.
#pragma once

#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/mvcc/interrupt.hpp>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <mutex>

namespace phantomdb::cluster {

class group_node;

/// A node owns one. It is thread-safe.
class time_source {
public:
    explicit time_source(group_node& node) : node_(node) {}

    /// Returns a time above those of all commits that were acknowledged before the call. The `count` times up to it are
    /// given to nobody else. Throws 57P03 while the root group has no leader.
    issued_time issue(std::uint64_t count = 1, mvcc::interrupt const* cancel = nullptr);
    /// Does the same, but callers that wait at the same moment may get the same time.
    issued_time issue_shared();
    /// Does what `issue` does on the root group's leader. Throws `not_served_here` on another node.
    issued_time issue_here(std::uint64_t count);
    /// Returns the last of `count` times that are given to nobody else, and are above all that this node has heard of.
    /// They are for commits, and need no read barrier. Throws as `issue`.
    group_time issue_stamps(std::uint64_t count);
    /// Does the same on the root group's leader.
    group_time advance(std::uint64_t count, std::uint64_t epoch);

    /// Returns a number that is unique in the cluster, and above those of rows that were inserted without Raft groups.
    /// The numbers rise over all nodes while this node takes few of them. Throws as `issue`.
    std::uint64_t next_row_number();

private:
    void extend_bound(group_time time, std::uint64_t epoch);

    group_node& node_;

    std::mutex shared_mutex_;  // It guards the shared requests, which are numbered as they are sent.
    std::condition_variable shared_changed_;
    std::uint64_t last_sent_ = 0, last_ended_ = 0, last_answered_ = 0;
    issued_time last_answer_{};

    std::mutex mutex_;  // It guards the rest, which is about row numbers.
    std::uint64_t next_row_ = 0, row_end_ = 0, rows_in_period_ = 0;
    std::chrono::milliseconds period_start_{};
};

}  // namespace phantomdb::cluster
