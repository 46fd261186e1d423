/// @file Defines `cluster_starter`, which turns a running single server into the first node of a cluster.
///
/// 1. The address and the certificates are tried, and the founding records are committed to the local log.
/// 2. Commits pause. The directory becomes a node's (cluster/first_node.hpp), and a replica opens it.
/// 3. The replica elects itself. Its term is the epoch of the local log, so open transactions, their locks and all
///    that is cached by epoch stay valid.
/// 4. Commits go on in the Raft log. Sessions then see the replica.
///
/// An error before the replica runs leaves a single server. After a later one, commits fail until a restart.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/shards/node_questions.hpp>

#include <functional>
#include <memory>
#include <mutex>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {
class switching_log;
}  // namespace phantomdb::cluster

namespace phantomdb::sql {

class session_core;

/// The instance owns it, and any thread may call it.
class cluster_starter {
public:
    /// Returns the options of the node at `address`, and stores what a restart needs to find them again.
    using configurator = std::function<std::shared_ptr<cluster::replica_options const>(std::string_view address)>;

    explicit cluster_starter(configurator configure) : configure_(std::move(configure)) {}

    /// Returns once the server leads a cluster of one node. Throws `object_not_in_prerequisite_state` on a node.
    void start(instance::shared_state& shared, std::string_view address);

    /// Does what `node_questions::set_handler` does, now or once the server is a node.
    void set_question_handler(instance::shared_state& shared, node_questions::handler handler);

private:
    static std::unique_ptr<storage::log_kind> open_replica(instance::shared_state& shared,
                                                           instance_options const& options, storage::lsn_type lsn);
    storage::lsn_type checkpoint_all(instance::shared_state& shared);
    void switch_logs(instance::shared_state& shared, instance_options const& options);

    configurator const configure_;
    std::mutex mutex_;
    cluster::switching_log* log_ = nullptr;  // The shard owns it from the first attempt on.
    node_questions::handler question_handler_;
};

/// Runs `phantom.start_cluster`.
void start_cluster(session_core& session, std::string_view address);

}  // namespace phantomdb::sql
