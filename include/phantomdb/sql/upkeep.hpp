/// @file Defines `backup` and `check` of a database that is open, and `restore`: what `phantomd --backup` and its kin do, from C++.
#pragma once

#include <phantomdb/database/database.hpp>
#include <phantomdb/sql/instance.hpp>
#include <phantomdb/sql/recovery_target.hpp>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb {

/// Told what is being done and how far it has come; what it throws ends the work. May be empty.
using upkeep_progress = std::function<void(std::string_view step, std::uint64_t done, std::uint64_t total)>;

/// Writes what is committed now to `file`, which must not exist, reads it again and compares. Everything else goes on meanwhile. On error
/// there is no file. 58P02, 53100, 58030, XX001.
void backup(sql::instance const& data, std::filesystem::path const& file, upkeep_progress const& progress = {});

/// Makes `directory`, which does not exist or is empty, from a backup. On error nothing is left. 58P02, XX001, 53100, 58030.
void restore(std::filesystem::path const& file, std::filesystem::path const& directory,
             upkeep_progress const& progress = {});

/// As `backup`, but only what differs from the earlier backup `since`, which `restore` will need, too. 58P01, 54000.
void backup_changes(sql::instance const& data, std::filesystem::path const& file, std::filesystem::path const& since,
                    upkeep_progress const& progress = {});

/// Has every program that opens `directory` copy its commits to `folder`; an empty one ends that. Call it before opening.
/// F0001 while the directory is open, 58P02 if `folder` holds something else, 0A000 for a node of a cluster.
void archive_log(std::filesystem::path const& directory, std::filesystem::path const& folder);

/// The same for an encrypted directory. Either form takes a URL, as docs/operations/object-storage.md describes.
void archive_log(std::filesystem::path const& directory, std::string const& url,
                 std::shared_ptr<key_source const> const& key);

/// As `restore`, and then applies the commits of an archive. 22023 for a time out of reach, 55000 for another backup's archive.
void recover(std::filesystem::path const& file, std::filesystem::path const& directory, recovery_target const& target,
             upkeep_progress const& progress = {});

struct damage {
    std::string object;  ///< a file with an offset, a table, an index, …
    std::string problem;
};
/// Reads all files, and compares tables with their indexes, references, constraints and sequences. Empty: all is well.
std::vector<damage> check(sql::instance const& data, upkeep_progress const& progress = {});

/// The same of what a typed database has open.
template <class Schema>
void backup(database<Schema> const& db, std::filesystem::path const& file, upkeep_progress const& progress = {}) {
    backup(sql::instance::join(db.shared_directory()), file, progress);
}
template <class Schema>
std::vector<damage> check(database<Schema> const& db, upkeep_progress const& progress = {}) {
    return check(sql::instance::join(db.shared_directory()), progress);
}

}  // namespace phantomdb
