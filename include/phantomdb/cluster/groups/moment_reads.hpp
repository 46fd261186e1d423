/// @file Defines how keys and pages are read from a `group_moment`.
#pragma once

#include <phantomdb/cluster/groups/history.hpp>
#include <phantomdb/cluster/shards/messages.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/storage/database_store.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// These are the keys that a read may look at.
struct wanted_keys {
    std::vector<std::string> keys;                             ///< They are sorted.
    std::optional<std::pair<std::string, std::string>> range;  ///< An empty second is the end.

    bool contains(std::string_view key) const;
    /// An empty `to` is the end.
    bool overlaps(std::string_view from, std::string_view to) const;
    bool overlaps(storage::write_batch const& batch) const;
};

struct resolved_moment {
    storage::database_snapshot snapshot;  ///< Only the wanted keys may be read from it.
    std::vector<storage::lsn_type> late_commits;
};

/// Lays the moment's later commits, and then `late`, over its snapshot of `shard`.
storage::database_snapshot snapshot_of(mvcc::local_shard const& shard, group_moment const& moment,
                                       std::vector<mvcc::queued_commit> const& late, wanted_keys const& wanted);

/// Returns the first rows of [from, to), or the last. The page ends with the row that reaches `most_bytes`.
row_page page_of(storage::database_snapshot const& snapshot, std::string_view from, std::string_view to,
                 bool is_backward, std::uint64_t most_bytes);

void add_row(row_page& page, std::string_view key, std::string_view value, storage::lsn_type lsn);

}  // namespace phantomdb::cluster
