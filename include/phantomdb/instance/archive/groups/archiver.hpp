/// @file Defines `group_archiver`, which copies the logs of a node's Raft groups to the cluster's WAL archive.
///
/// Once a second, its thread does the following:
/// 1. With several groups, it asks the oracle, and makes each group that the node leads log that time.
/// 2. It reads from the archive where each group's log ends there. Replicas keep their entries from that one on.
/// 3. It appends what a group has applied since, if this node is its leader or if nobody has done so for a while.
///
/// docs/internals/cluster-archive.md describes the archive and the restore.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/mvcc/background_event.hpp>
#include <phantomdb/mvcc/local_shard.hpp>

#include <atomic>
#include <memory>
#include <string>

namespace phantomdb::cluster {
class group_node;
class replica;
}  // namespace phantomdb::cluster

namespace phantomdb::log_archive {

class group_archive;

struct archiver_status {
    std::string folder;
    std::string file;  ///< This is the newest file of the root group, and the LSN in `statistics` is that group's too.
    storage::archive_statistics statistics;
};

/// A node that archives has one. It is thread-safe.
class group_archiver {
public:
    /// Returns null without an archive. `root` outlives `stop`.
    static std::unique_ptr<group_archiver> open(std::unique_ptr<group_archive> archive, cluster::replica& root,
                                                mvcc::background_listener listener);
    class state;
    explicit group_archiver(std::unique_ptr<state> parts);
    group_archiver(group_archiver const&) = delete;
    group_archiver& operator=(group_archiver const&) = delete;
    ~group_archiver();

    /// Must be called for each replica's store before it starts. The replica must keep the entries behind the result.
    std::shared_ptr<std::atomic<storage::lsn_type> const> attach(cluster::group_id group, mvcc::local_shard& store);
    /// `node` outlives `stop`. On the cluster's first start with an archive, it waits a moment for the cluster's identity.
    void start(cluster::group_node& node);
    /// Archives all that this node has applied, and ends the thread. The replicas must still run.
    void stop();
    archiver_status status() const;

private:
    std::unique_ptr<state> const state_;
};

}  // namespace phantomdb::log_archive
