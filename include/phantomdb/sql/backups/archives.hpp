/// @file Connects directories and restores with their archive, which is a folder or the URL of a repository.
#pragma once

#include <phantomdb/instance/archive/groups/group_archive.hpp>
#include <phantomdb/instance/archive/replay.hpp>
#include <phantomdb/instance/backup_content.hpp>
#include <phantomdb/mvcc/shard_options.hpp>
#include <phantomdb/sql/backups/repository.hpp>

namespace phantomdb::sql::backups {

/// Returns the archive of a server or a node, or an empty string.
std::string archive_of(std::string const& directory);
/// An encrypted directory must be unlocked.
repository_address address_of(std::string const& directory, net::tls_policy const& policy);

/// Does what `log_archive::choose_for_server` does, after it has tried a new repository. An encrypted directory must
/// be unlocked.
void choose_archive(std::string const& directory, std::string const& location, net::tls_policy const& policy,
                    bool becomes_node = false);

/// Adds a single server's archiving to the options.
mvcc::shard_options with_archiving(std::string const& directory, net::tls_policy const& policy,
                                   mvcc::shard_options options);
/// Returns null unless the node archives.
std::unique_ptr<log_archive::group_archive> open_node_archive(std::string const& directory,
                                                              net::tls_policy const& policy);

/// Checks the archive, and returns its replay behind the backup. Throws as `replay` and `choose_restore_point` do.
std::unique_ptr<log_archive::archive_replay> open_replay(repository_address const& address,
                                                         backup_content const& backup,
                                                         std::optional<log_archive::instant> until,
                                                         storage::image_progress const& progress);

}  // namespace phantomdb::sql::backups
