/// @file Defines `write_backup`. sql/maintenance.hpp has restore and check.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// Told what is being done and how far it has come; what it throws ends the work. May be empty.
using step_progress = std::function<void(std::string_view step, std::uint64_t done, std::uint64_t total)>;

struct backup_facts {
    std::uint64_t lsn = 0;                     ///< the last commit in it
    std::uint64_t entries = 0;                 ///< rows, index entries and records
    std::uint64_t bytes = 0;                   ///< of the file
    std::string reached{};                     ///< of a restore from an archive: the time of the last commit
    std::uint64_t disabled_subscriptions = 0;  ///< by a restore to a time
};

/// Writes what is committed now to `file`, reads it again and compares. Commits go on meanwhile. On error there is no file.
/// With `since`, an earlier backup, the file holds only what differs from that.
/// Throws duplicate_file (58P02) where `file` exists, disk_full, io_error, data_corrupted.
backup_facts write_backup(mvcc::local_shard& shard, std::string const& file, step_progress const& progress = {},
                          std::string const& since = {});

}  // namespace phantomdb::sql
