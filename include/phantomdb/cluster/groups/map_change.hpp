/// @file Defines `map_change`, a change of the map that may give keys to other Raft groups, and what it must copy.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// The keys of [from, to) that `source` owns go to `targets`, except those whose hashes stay.
struct key_transfer {
    std::string from, to;
    group_id source = root_group;
    std::set<group_id> targets;
};

/// One value describes a move, a split, a merge, the placing of an object, or several of these.
struct map_change {
    std::shared_ptr<group_map const> base;  ///< The change was planned on this map.
    /// The change fails if DDL behind this position of the root group's log has changed one of its objects.
    storage::lsn_type position = 0;
    /// These are all shards of each changed or new family. A shard with number 0 gets a new number.
    std::map<std::uint32_t, std::vector<group_shard>> families{};
    /// These objects get a rule, or another one.
    std::map<std::uint32_t, object_rule> rules{};
    /// These are the tables of the objects in `rules`.
    std::set<std::uint32_t> tables{};
    /// The hand-over shares these locks in the root group, before it locks the tables.
    std::vector<std::string> shared_locks{};

    /// Returns the family's entry in `families`, which begins with its shards in `base`.
    std::vector<group_shard>& shards_of(std::uint32_t family);
    /// Puts `parts` in the place of a shard of `base`.
    void replace(group_shard const& shard, std::vector<group_shard> const& parts);
    void move(group_shard shard, group_id target);

    /// Returns the objects whose keys may change their shard.
    std::set<std::uint32_t> objects() const;
    /// Returns whether `map` has the same objects and shards as `base` in the families that the change concerns.
    bool fits(group_map const& map) const;
    /// Gives the new shards their numbers, and the changed ones new generations. `take_numbers(count)` returns the first
    /// of that many unused numbers.
    void number_shards(std::function<std::uint64_t(std::uint64_t)> const& take_numbers,
                       std::function<std::uint64_t()> const& new_generation);
    /// Returns the writes that make the change in `map`, which it fits. The shards have their numbers.
    storage::write_batch writes(group_map const& map) const;
    /// Returns the ranges in which `base` and `after` differ, ordered by their keys.
    std::vector<key_transfer> transfers(group_map const& after) const;
};

/// The error is `object_not_in_prerequisite_state`.
error move_conflict(std::string detail);

}  // namespace phantomdb::cluster
