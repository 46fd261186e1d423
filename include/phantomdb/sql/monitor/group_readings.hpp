/// @file Defines `group_readings`: what one node knows of the Raft groups at one moment. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/replica_report.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/instance.hpp>

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace phantomdb::sql::monitor {

/// Taking them calls no other node.
struct group_readings {
    /// The instance is a node of a cluster, and `root` is the status of its root replica.
    group_readings(instance::shared_state& shared, cluster::replica_status const& root);

    // These count the groups other than the root.
    std::size_t groups = 0;
    std::vector<cluster::group_id> without_leader;
    /// Only the root group's leader knows which nodes are reachable, and only a replica's node that it is lost.
    std::vector<cluster::group_id> lacking_replicas;
    std::vector<cluster::replica_report> replicas;  ///< These are on this node.

    /// These are the commits in several groups that a replica on this node has prepared, and whose outcome it lacks.
    std::size_t undecided_commits = 0;
    std::chrono::milliseconds longest_undecided{0};
    cluster::group_id longest_undecided_in = cluster::root_group;

    // See `cluster::group_counters`.
    std::uint64_t oracle_requests = 0, calls = 0;
    std::uint64_t one_group_commits = 0, two_phase_commits = 0, recovered_commits = 0;
    std::uint64_t attempts = 0, failed_attempts = 0;
};

}  // namespace phantomdb::sql::monitor
