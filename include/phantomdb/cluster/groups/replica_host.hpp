/// @file Defines `replica_host`, which runs this node's replicas of the Raft groups other than the root.
///
/// A replica's files are in groups/GROUP/SERIAL/, where SERIAL is the upper half of its Raft ID. The host follows the
/// node's `group_map` by these rules:
///
/// 1. After a start, the map may be older than one that the host has already acted on. Until a consistent read of the
///    root group has succeeded, the host only opens replicas that are in both the map and the roster.
/// 2. A new replica's files are durable before it enters the roster, and it is in the roster before it takes part.
/// 3. A replica of the roster whose files are missing or damaged is *lost*. It never runs again under that Raft ID.
/// 4. A replica that the map no longer lists is stopped and leaves the roster. Its files go once nothing reads them.
///    On a node that archives, it first runs on until the archive has its entries, because new replicas may lack them.
/// 5. A replica that a rebuild has fenced does not run, and counts as lost. Its files may have commits that the group
///    now lacks, so they move to fenced-GROUP-SERIAL/ instead of being deleted.
#pragma once

#include <phantomdb/cluster/groups/replica_report.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/mvcc/store_services.hpp>

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <vector>

namespace phantomdb::cluster {

class group_node;
class replica;

/// These follow the server's settings.
struct replica_host_settings {
    mvcc::shard_options shard{};  ///< New stores are opened with it.
    mvcc::store_tuning tuning{};  ///< It is for the whole node. The stores of all groups divide it, the root's too.
    std::chrono::milliseconds read_timeout{10'000};
    /// It is called for each group's store when that is opened, and when the settings change. It may be empty.
    std::function<void(mvcc::local_shard&)> configure_store{};
    /// It is empty unless the node archives its logs. It is called before a replica starts, and returns the LSN behind
    /// which the replica must keep its entries.
    std::function<std::shared_ptr<std::atomic<storage::lsn_type> const>(group_id, mvcc::local_shard&)> attach_archive{};
};

/// It has a thread of its own, which sleeps while the cluster has one group. All members are thread-safe.
class replica_host {
public:
    /// Starts to follow the map. `root` has started, and `root_store` is its store. All three outlive the host.
    replica_host(replica& root, mvcc::local_shard& root_store, group_node& node, replica_host_settings settings);
    replica_host(replica_host const&) = delete;
    replica_host& operator=(replica_host const&) = delete;
    ~replica_host();

    /// Detaches and stops all replicas.
    void stop();
    void configure(replica_host_settings settings);
    /// Returns the running and the lost replicas, in the order of their groups.
    std::vector<replica_report> statuses() const;

private:
    class state;
    std::unique_ptr<state> const state_;
};

}  // namespace phantomdb::cluster
