/// @file Defines `divided_commit`: what the batch of one transaction becomes in each Raft group.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/cluster/groups/messages.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// Says what a batch does to the metadata of the cluster.
struct metadata_changes {
    bool changes_map = false;
    bool defines = false;  ///< It must raise the schema version in every group.
    bool writes_sagas = false;

    static metadata_changes of(storage::write_batch const& batch);
};

/// Returns the map after `batch`, and adds to `batch` the deletion of the shards whose family has no object left, and of
/// the marks of groups that are no longer drained.
/// Throws as the constructor of `group_map` does.
std::shared_ptr<group_map const> map_after(group_map const& before, storage::write_batch& batch);

/// Returns the shards of `before` that `after` does not have in the same generation.
std::vector<group_shard const*> replaced_shards(group_map const& before, group_map const& after);

struct divided_commit {
    struct part {
        storage::write_batch batch;
        std::set<shard_claim> claims;  ///< These are the shards that the batch writes, except those that it makes.
    };

    std::shared_ptr<group_map const> before, after;  ///< They differ if the batch changes the map.
    metadata_changes changes;
    bool is_stamped = false;
    bool erases_feeds_everywhere = false;  ///< It must reach every group that has records of feed_rows.hpp.
    std::map<group_id, part> parts;

    /// Gives each change of `batch` to the groups that must apply it.
    void add(storage::write_batch const& batch);
    /// Adds the changes of the ownership rows that follow from the change of the map.
    void add_ownership();
    /// Returns whether rows that stay in the database change their shard.
    bool hands_over() const;

private:
    part& part_for(std::string_view key);
    std::set<group_id> groups_of_record(std::string_view key, bool& is_for_all_writers) const;
    void add_moves(std::vector<std::string_view> const& notices, std::set<group_id> const* sharing);
    void add_span(std::string_view from, std::string_view to);
    std::vector<group_id> groups_for_feed_erasure();
    void add_feed_rows(std::vector<std::pair<std::string_view, std::optional<std::string_view>>> const& rows);
};

}  // namespace phantomdb::cluster
