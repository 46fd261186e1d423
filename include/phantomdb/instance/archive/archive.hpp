/// @file Defines how a directory's commit log is copied to an archive, from which a backup can be brought up to any later time.
///
/// The directory remembers its archive in the file `phantomdb.archive`, so every program that opens it goes on archiving.
#pragma once

#include <phantomdb/mvcc/shard_options.hpp>

#include <string>

namespace phantomdb::log_archive {

/// Appends to a single server's archive. One thread uses it. After it has thrown, a new one has to be made.
class record_appender {
public:
    virtual ~record_appender() = default;
    /// Returns the LSN of the newest record, or 0.
    virtual storage::lsn_type last() const = 0;
    virtual bool ends_with(std::string_view batch) const = 0;
    virtual std::uint64_t newest_segment() const = 0;
    /// Throws if another program has changed the archive since the last `sync`.
    virtual void check() {}
    virtual void add(storage::lsn_type lsn, std::string_view batch) = 0;
    virtual void sync() = 0;
};

/// Opens the repository of the directory with this identity. sql/backups/ implements it.
using repository_opener = std::function<std::unique_ptr<record_appender>(std::string const& identity)>;

/// Returns whether an archive is a repository in object storage, rather than a folder.
inline bool is_url(std::string_view location) {
    std::size_t const end = location.find("://");
    return end != location.npos && end > 1 && end < location.find('/');
}

/// Throws `feature_not_supported` if the directory is encrypted and the archive is a folder.
void refuse_plain_archive(std::string const& directory, std::string const& location);
std::string identity_of(std::string const& directory);
/// Throws `object_not_in_prerequisite_state` if the directory was moved or copied since it chose its repository.
void require_original(std::string const& directory);

/// From its next opening on, `directory` archives to `folder`; an empty one ends that. Both are created where they do not exist.
/// Throws lock_file_exists while the directory is open, duplicate_file if `folder` holds anything but this directory's archive.
/// The directory must not be a node's: see `choose_for_server`.
void choose(std::string const& directory, std::string const& folder);

/// Where `directory` archives to; empty if it does not.
std::string folder_of(std::string const& directory);

/// `options`, with archiving if the directory has an archive. Failures go to `on_background_event`; the log is kept until they end.
mvcc::shard_options as_chosen(std::string const& directory, mvcc::shard_options options = {},
                              repository_opener open_repository = {});

}  // namespace phantomdb::log_archive
