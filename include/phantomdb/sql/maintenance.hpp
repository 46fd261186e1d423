/// @file Defines what keeps a data directory safe: backup, restore, and the check of everything in it.
///
/// A backup is an image (storage/image.hpp) of one snapshot. A restored directory begins its log where the image ends.
#pragma once

#include <phantomdb/functions/index_routines.hpp>
#include <phantomdb/instance/backup.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/net/tls_policy.hpp>
#include <phantomdb/sql/recovery_target.hpp>
#include <phantomdb/table/stored_catalog.hpp>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// `write_backup` for a directory that nobody has open. Of a node of a cluster, it has what that node knows to be committed. Throws
/// undefined_file (58P01) where there is no database, lock_file_exists, object_not_in_prerequisite_state (55000) where a node waits for
/// an image.
backup_facts backup_directory(std::filesystem::path const& directory, std::string const& file,
                              step_progress const& progress = {}, std::string const& since = {});

/// Makes `directory`, which does not exist or is empty, from a backup. It is built beside, or in it where it exists (with
/// ".restoring" in its name), compared with the backup, opened, and then renamed: on error nothing is left. Throws duplicate_file where there is something
/// in `directory`, data_corrupted where the backup is damaged, feature_not_supported for another format, disk_full, io_error.
/// If `file` is the URL of a repository, the restore chooses one of its backups and replays its WAL.
backup_facts restore_directory(std::string const& file, std::filesystem::path const& directory,
                               step_progress const& progress = {}, recovery_target const& target = {},
                               net::tls_policy const& policy = {});

/// Does the same from one given backup of a repository. `id` means nothing for a file.
backup_facts restore_backup(std::string const& file, std::uint64_t id, std::filesystem::path const& directory,
                            step_progress const& progress, recovery_target const& recovery,
                            net::tls_policy const& policy);

/// Makes `directory` an encrypted copy of a single server's directory, which nobody has open. Throws as `restore_directory`.
backup_facts encrypt_directory(std::string const& source, std::filesystem::path const& directory, key_source const& key,
                               step_progress const& progress = {});

struct check_report {
    /// `object` is a file with an offset, a table, an index …
    std::function<void(std::string const& object, std::string const& problem)> on_problem;
    step_progress progress{};
    /// What is no damage, but may surprise: a sequence that will give numbers its column has already.
    std::function<void(std::string const& object, std::string const& remark)> on_remark{};
    exec::index_routines* routines = nullptr;  ///< Without it, indexes that need a session get a remark.
};

/// Reads every file of an open database, then compares tables with indexes, references, constraints and engine records
/// (table/consistency.hpp) as of one snapshot. Commits go on meanwhile. How many problems there were. Throws what keeps it from looking: io_error.
std::uint64_t check_database(mvcc::local_shard const& shard, exec::stored_catalog const& catalog,
                             check_report const& report);

/// The same for a directory that nobody has open. It is opened as a server would. Where damage makes that impossible, this is a
/// problem too, and only files are checked. Of a node of a cluster, its log is checked, too, entry by entry. Throws undefined_file where there is no database, lock_file_exists, io_error.
std::uint64_t check_directory(std::filesystem::path const& directory, check_report const& report);

}  // namespace phantomdb::sql
