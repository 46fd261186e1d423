/// @file Defines `feed_drain`, which moves the change feed records (feed_rows.hpp) out of a surplus Raft group.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>

#include <cstdint>
#include <optional>
#include <string>

namespace phantomdb::cluster {

struct move_transaction;

/// One thread uses it.
class feed_drain {
public:
    feed_drain(group_node& node, group_id source);

    /// Returns a surplus group that has no shards, and that readers of feeds still ask.
    static std::optional<group_id> find_source(group_map const& map);

    /// Moves one page in one transaction, or finally marks the group as drained. Returns false if nothing is left to do.
    /// Throws what a commit throws, and can be called again then.
    bool step();

    group_id source() const { return source_; }
    std::uint64_t moved_bytes() const { return moved_bytes_; }

private:
    read_result read(group_id group, read_request const& request) const;
    void move_rows(move_transaction& transaction, group_id target, std::vector<storage::slice> const& rows) const;

    group_node& node_;
    group_id const source_;
    std::string next_key_;
    std::uint64_t moved_bytes_ = 0;
};

}  // namespace phantomdb::cluster
