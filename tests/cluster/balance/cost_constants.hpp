/// @file Has all constants of the cost model, and the measurements that they are fitted to.
///
/// All times are processor time of the `test` preset on the machine of docs/benchmarks/scaling.md. To fit the model to
/// another build or machine, replace the measurements.
#pragma once

#include <cstddef>

namespace phantomdb::test::costs {

// ---- measured ----

/// The busiest node spends this for a commit in `benchmarks/cluster/scaling.py --fixed-groups`.
struct measured_commit {
    double one_node_us;      ///< This is a single server, and gives the cost of a statement.
    double twelve_nodes_us;  ///< With three clients, a group commits each row by itself. This gives the cost of a row.
    double three_nodes_us;   ///< With twelve clients, a group is busy. This gives the number of commits in an append.
};
inline constexpr measured_commit update{21.6, 42, 59}, insert{17.8, 40, 64};

/// The root group's leader spends this in a second while a cluster with a group for each node is idle. The cost of a
/// message is fitted to the difference, so it includes the wake-up of a thread and what each tick does for each peer.
struct measured_idling {
    std::size_t nodes;
    double root_leader_us;
};
inline constexpr measured_idling smaller_idle{12, 28'800}, larger_idle{24, 44'600};

/// An append of 150 bytes and `fdatasync` take this processor time, and this long. Entries that arrive meanwhile share
/// the next sync.
inline constexpr double sync_us = 91, sync_duration_us = 2400;

/// Packing and unpacking a map of 300 numbers takes this for each. Each element of a list in a message costs as much.
inline constexpr double list_element_us = 0.07;

// ---- assumed ----

inline constexpr double cores = 2;            ///< Each node is a machine like the measured one.
inline constexpr double round_trip_us = 500;  ///< The reads that arrive during one share the next read barrier.

// ---- from the source, with the default settings: how often something happens in a second ----

inline constexpr double heartbeat_rate = 20;         ///< `replica_options::tick`
inline constexpr double status_rate = 5;             ///< `root_role::look_after_members`, to every node
inline constexpr double ping_rate = 2, lanes = 3;    ///< `transport_options::ping_interval`, on each lane to every node
inline constexpr double announcement_rate = 2;       ///< `group_limits::announce_interval`, to every node
inline constexpr double roll_call_rate = 2;          ///< `call_limits::roll_interval`, to each leader that a node uses
inline constexpr double snapshot_report_rate = 3.3;  ///< `group_limits::report_interval`, in ticks of 100 ms
inline constexpr double replica_poll_rate = 1;       ///< `group_placer::add_facts`
inline constexpr double load_poll_rate = 0.1;        ///< `rebalancer::worker::longest_period`
inline constexpr double oracle_bound_rate = 1;       ///< `time_source::extend_bound`
inline constexpr double reservation_rate = 2;        ///< `sequence_states::adapt_reservation`, at most
inline constexpr double sequence_block_rate = 2;     ///< `sequence_blocks::next`, from every node

inline constexpr double samples_per_group = 256, sampled_periods = 3;
inline constexpr std::size_t root_voters = 5;

/// See `raft::leadership::learner_stride`.
inline constexpr std::size_t learners_per_heartbeat = 32, greatest_learner_stride = 3;

}  // namespace phantomdb::test::costs
