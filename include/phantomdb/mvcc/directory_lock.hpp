/// @file Defines `lock_directory`, by which a shard makes sure that a directory is its own.
///
/// A directory holds: lock (the process that has it open), store/ (see the store), log/ (see the log), and where it is a node of a
/// group the file phantomdb.node, without which nobody may take its log for one of this machine alone.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/environment.hpp>

#include <string>

namespace phantomdb::mvcc {

namespace detail {

/// A mistyped path is not to fill a directory of other things with files. 55000 where nothing in it is ours.
template <env::environment Environment>
void refuse_foreign_directory(Environment& environment, std::string const& directory) {
    bool foreign = false;
    for (std::string const& name : environment.list(directory)) {
        if (name.starts_with("checkpoint-")) {
            throw error(errc::feature_not_supported,
                        "directory \"" + directory + "\" was written by an earlier version of PhantomDB")
                .with_hint("Read it with that version, and load what it has into a new directory.");
        }
        if (name == "lock" || name == "log" || name == "store" || name.starts_with("phantomdb.")) return;
        foreign = foreign || (name != "lost+found" && name != "pg_hba.conf" && name != "pg_ident.conf");
    }
    if (!foreign) return;
    throw error(errc::object_not_in_prerequisite_state,
                "directory \"" + directory + "\" is not empty and holds no database")
        .with_hint("Name a directory that is empty or does not exist yet.");
}

}  // namespace detail

/// Creates `directory` where it does not exist, and keeps other processes out of it as long as the lock is held. `in_group`: it may be a
/// node's. Throws lock_file_exists (another process has it open), object_not_in_prerequisite_state (it is a node's, or holds other
/// things than a database), feature_not_supported (an earlier version wrote it), io_error, disk_full.
template <env::environment Environment>
typename Environment::lock_type lock_directory(Environment& environment, std::string const& directory, bool in_group) {
    env::create_own_directory(environment, directory);
    detail::refuse_foreign_directory(environment, directory);
    if (!in_group && environment.exists(env::join(directory, "phantomdb.node"))) {
        throw error(errc::object_not_in_prerequisite_state,
                    "directory \"" + directory + "\" belongs to a node of a cluster")
            .with_hint("Start phantomd on it with the --node-id it had.");
    }
    if (!in_group && environment.exists(env::join(directory, "raft"))) {
        throw error(errc::object_not_in_prerequisite_state,
                    "directory \"" + directory + "\" holds a replica of a Raft group of a cluster")
            .with_hint("Start phantomd on the node's data directory, and connect to that server.");
    }
    return environment.lock(env::join(directory, "lock"));
}

}  // namespace phantomdb::mvcc
