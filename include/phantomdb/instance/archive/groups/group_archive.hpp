/// @file Defines `group_archive`, the interface of a cluster's WAL archive in a folder or in object storage.
#pragma once

#include <phantomdb/instance/archive/groups/format.hpp>

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace phantomdb::log_archive {

/// Reads one group's log, up to where the archive ended when the reader was made. Throws `io_error`.
class entry_reader {
public:
    virtual ~entry_reader() = default;
    virtual bool next() = 0;
    /// Returns the position of the current entry, or the one before the first.
    virtual archive_position const& position() const = 0;
    /// The batch is valid until the next call of `next`.
    virtual std::string_view batch() const = 0;
    virtual std::optional<instant> mark() const = 0;
    virtual storage::lsn_type last_lsn() const = 0;
    virtual std::string const& folder() const = 0;
    /// Returns false if `next` has stopped at a damaged or missing file.
    bool is_at_end() const { return position().lsn >= last_lsn(); }
};

/// Appends to one group's log. After it has thrown, a new one must start from the end of the archive.
class entry_writer {
public:
    virtual ~entry_writer() = default;
    /// Returns the position of the last entry that was added.
    virtual archive_position const& position() const = 0;
    virtual void add(std::string_view batch) = 0;
    /// Makes the entries durable, and visible to the other nodes.
    virtual void sync() = 0;
};

using position_test = std::function<bool(archive_position const&)>;

/// One thread at a time may use it. It must outlive its readers and writers.
class group_archive {
public:
    virtual ~group_archive() = default;
    virtual std::string const& location() const = 0;
    /// Returns an empty string if no cluster has written to the archive yet.
    virtual std::string identity() = 0;
    /// Gives an unused archive to the cluster. Throws `object_not_in_prerequisite_state` if it is missing or another's.
    virtual void claim(std::string const& identity, std::uint64_t node) = 0;
    /// Returns nothing if the group has archived nothing yet.
    virtual std::optional<archive_end> end(group_id group) = 0;
    virtual std::string file_name(group_id group, archive_end const& end) const = 0;
    virtual std::unique_ptr<entry_writer> append(group_id group, std::uint64_t node, archive_position const& start) = 0;
    /// Starts at the last file whose beginning `is_early_enough`, or else at the first one.
    virtual std::unique_ptr<entry_reader> read(group_id group, position_test const& is_early_enough) = 0;
};

std::unique_ptr<group_archive> open_folder_archive(std::string folder);

}  // namespace phantomdb::log_archive
