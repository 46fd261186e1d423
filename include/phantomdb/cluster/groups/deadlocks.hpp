/// @file Defines `deadlock_detector`, which finds cycles of lock waits that pass through several Raft groups.
///
/// Each lock table finds the cycles within itself. When a wait on this node has lasted for a tick, the node collects
/// the waits of all groups. The victim of a cycle is a transaction that gives way, or else the one that began to wait
/// last. Each node ends only its own waits, and only if a second collection shows the same cycle.
#pragma once

#include <phantomdb/cluster/groups/messages.hpp>

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

class group_node;
class group_replica;

/// Returns the name of a process's transaction in the lock tables of all groups. It is never 0.
inline std::uint64_t lock_identity(std::uint64_t process, std::uint64_t transaction) {
    // The bits are spread, so that the transactions of two processes do not run into each other.
    constexpr std::uint64_t odd_factor = 0x9e3779b97f4a7c15;
    return std::max<std::uint64_t>(process + transaction * odd_factor, 1);
}

/// One transaction waits for others in one group.
struct lock_wait_edges {
    /// The first is 0 for an identity in the cluster. Otherwise it is the group plus 1, and the second is an ID there.
    using transaction_name = std::pair<std::uint64_t, std::uint64_t>;

    group_id group = root_group;
    std::uint64_t owner = 0;  ///< This is the waiter's ID in the group's lock table.
    std::int64_t since = 0;   ///< This is in ticks of the leader's clock. Any order of the waits will do.
    bool gives_way = false;
    transaction_name waiter;
    std::vector<transaction_name> blockers;

    // These are only for the views of locks.
    std::string key;
    mvcc::lock_mode mode{};
    std::vector<std::pair<mvcc::lock_mode, bool>> blocker_locks;  ///< Each has the mode, and whether it is granted.

    /// The greatest one in a cycle is its victim.
    auto rank() const { return std::tuple(gives_way, since, group, owner); }
    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & group & owner & since & gives_way & waiter & blockers & key & mode & blocker_locks;
    }
};

std::vector<lock_wait_edges> waits_in(group_replica const& replica);
/// Asks the leaders of `groups`, and leaves out those that do not answer.
std::vector<lock_wait_edges> collect_waits(group_node& node, std::vector<group_id> const& groups);
/// Returns whether `wait` is in a cycle of `all` in which it has the greatest rank.
bool is_deadlock_victim(lock_wait_edges const& wait, std::vector<lock_wait_edges> const& all);

/// A node owns one, and calls `tick` from one thread at a time.
class deadlock_detector {
public:
    explicit deadlock_detector(group_node& node) : node_(node) {}

    void tick();

private:
    using wait_name = std::tuple<bool, std::int64_t, group_id, std::uint64_t>;

    void search(std::vector<lock_wait_edges> own) const;

    group_node& node_;
    std::set<wait_name> seen_, searched_;
    std::chrono::milliseconds pause_{}, next_search_{};
    std::atomic<bool> is_searching_{false};
};

}  // namespace phantomdb::cluster
