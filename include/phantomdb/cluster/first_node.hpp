/// @file Defines the steps by which a single server's directory becomes that of a cluster's first node.
///
/// 1. The store gets a checkpoint of all that `log/` has.
/// 2. `raft.part/` is written. It begins behind that checkpoint, with this node as the only voter.
/// 3. `phantomdb.node` is renamed into place. Until then the directory is a single server's, which ignores that log.
/// 4. `raft.part/` is renamed to `raft/`. A single server would refuse a directory with that folder.
/// 5. The WAL in `log/` is removed.
///
/// After a crash, the next program that opens the node performs steps 4 and 5.
#pragma once

#include <phantomdb/cluster/entry_log.hpp>
#include <phantomdb/cluster/node_file.hpp>
#include <phantomdb/cluster/options.hpp>
#include <phantomdb/cluster/resting_log.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/env/paths.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/log_end_marker.hpp>
#include <phantomdb/storage/log_segment.hpp>

#include <filesystem>
#include <memory>
#include <string>
#include <system_error>

namespace phantomdb::cluster {

/// Throws `object_not_in_prerequisite_state` unless a node with these options may bring a database into a new cluster.
/// Only the lowest ID may do so, or copies of one directory would become several clusters with the same addresses.
inline void require_first_node(cluster_options const& options) {
    if (options.peers.empty()) {
        throw error(errc::object_not_in_prerequisite_state, "a node that joins a cluster cannot bring its own database")
            .with_hint("Join with an empty directory, or start a new cluster from this database with --peers.");
    }
    if (node_id const lowest = options.peers.begin()->first; lowest != options.node) {
        throw error(errc::object_not_in_prerequisite_state,
                    "only node " + std::to_string(lowest) + " can bring a database into this cluster")
            .with_detail("The other nodes copy the database from the one with the lowest id in --peers.")
            .with_hint("Give the database to node " + std::to_string(lowest) + ", and an empty directory to node " +
                       std::to_string(options.node) + '.');
    }
}

/// Throws what the node's start would throw for an unusable address or certificate.
inline void try_listening(cluster_options const& options) { transport const trial(transport_options_of(options), {}); }

inline std::string unfinished_log_of(std::string const& directory) { return log_of_node(directory) + ".part"; }

/// Performs step 4 unless it is done.
inline void publish_first_log(std::string const& directory) {
    env::native environment;
    if (!environment.exists(unfinished_log_of(directory))) return;
    environment.rename(unfinished_log_of(directory), log_of_node(directory));
    environment.sync_directory(directory);
}

/// Performs steps 2 to 4. The caller holds the directory's lock, and the store has a checkpoint at `lsn`, the log's end.
inline void write_first_node(std::string const& directory, cluster_options const& options, storage::lsn_type lsn) {
    constexpr raft::term_number term = storage::log_kind::local_epoch - 1;
    env::native environment;
    env::remove_tree(unfinished_log_of(directory));  // An interrupted attempt may have left one.
    {
        entry_log<env::native> log(environment, unfinished_log_of(directory));
        raft::membership members;
        members.voters.incoming.voters.insert(options.node);
        auto const beginning = std::make_shared<raft::image const>(raft::image{{term, lsn}, members, {}});
        log.sync(log.write(raft::hard_state{term, raft::nobody, lsn}, beginning, {}));
    }
    environment.sync_directory(directory);
    store_node_file(environment, directory, {options.name, options.node, 0, false, {}, {}});
    publish_first_log(directory);
}

/// Undoes `write_first_node`, also one that has failed. The Raft group must not have been started.
inline void erase_first_node(std::string const& directory) {
    env::native environment;
    if (is_node(environment, directory)) {
        if (!environment.exists(unfinished_log_of(directory))) {
            environment.rename(log_of_node(directory), unfinished_log_of(directory));
            environment.sync_directory(directory);
        }
        environment.remove(env::join(directory, node_file::name));
        environment.sync_directory(directory);
    }
    env::remove_tree(unfinished_log_of(directory));
    env::remove_tree(env::join(directory, "image"));
}

/// Performs what is left of steps 4 and 5 if the directory is a node's. The caller holds its lock.
inline void finish_first_node(std::string const& directory) {
    env::native environment;
    if (!is_node(environment, directory)) return;
    publish_first_log(directory);
    // An operator may keep other files in a folder of that name.
    std::filesystem::path const log = env::join(directory, "log");
    std::error_code ignored;
    for (auto const& entry : std::filesystem::directory_iterator(log, ignored)) {
        std::string const name = entry.path().filename().string();
        if (storage::detail::is_numbered(name, storage::detail::segment_prefix) ||
            storage::detail::is_numbered(name, storage::detail::spare_prefix) ||
            name.starts_with(storage::log_end_marker_prefix))
            std::filesystem::remove(entry.path(), ignored);
    }
    if (!std::filesystem::is_symlink(log, ignored))
        std::filesystem::remove(log, ignored);  // It fails unless it is empty.
}

}  // namespace phantomdb::cluster
