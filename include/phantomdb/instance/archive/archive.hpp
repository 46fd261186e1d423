/// @file Defines how a directory's commit log is copied to an archive, from which a backup can be brought up to any later time.
///
/// The directory remembers its archive in the file `phantomdb.archive`, so every program that opens it goes on archiving.
#pragma once

#include <phantomdb/mvcc/shard_options.hpp>

#include <string>

namespace phantomdb::log_archive {

/// From its next opening on, `directory` archives to `folder`; an empty one ends that. Both are created where they do not exist.
/// Throws lock_file_exists while the directory is open, duplicate_file if `folder` holds anything but this directory's archive.
/// The directory must not be a node's: see `choose_for_server`.
void choose(std::string const& directory, std::string const& folder);

/// Where `directory` archives to; empty if it does not.
std::string folder_of(std::string const& directory);

/// `options`, with archiving if the directory has an archive. Failures go to `on_background_event`; the log is kept until they end.
mvcc::shard_options as_chosen(std::string const& directory, mvcc::shard_options options = {});

}  // namespace phantomdb::log_archive
