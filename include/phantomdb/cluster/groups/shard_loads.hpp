/// @file Defines `shard_loads`, which attributes sampled transactions to shards, and finds good split points.
#pragma once

#include <phantomdb/cluster/groups/shard_plan.hpp>

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// Returns the home at which the rows with the shard key of `key` begin, or nothing if `key` has no such point.
std::optional<std::string> split_point_of(group_map const& map, std::string_view key);

/// A way to split a shard.
struct split_choice {
    std::string home;
    double load_below = 0;
    double crossing = 0;  ///< This share of the shard's load comes from transactions with keys on both sides.
};

/// It borrows the picture. Loads are commits per second, and each key bears an equal part of its sample. The samples
/// are attributed by the picture's map, so they stay useful while shards move.
class shard_loads {
public:
    explicit shard_loads(rebalance_state const& picture);

    // Without a period, these return the mean of all periods.
    double of_group(group_id group, std::optional<std::size_t> period = {}) const;
    double of_unplaced(std::uint32_t object, std::optional<std::size_t> period = {}) const;
    double of_shard(group_shard const& shard) const;

    /// Returns the split points that the samples have, in rising order. It takes O(n log n) in their keys.
    std::vector<split_choice> split_choices(group_shard const& shard) const;
    /// Returns the greatest sampled home if most of the shard's load lies above all its earlier keys.
    std::optional<std::string> rising_end(group_shard const& shard) const;

private:
    struct sampled_key {
        std::string_view key;
        double load;
        std::size_t period;
        load_sample const* sample;
    };
    using rates = std::vector<double>;  // These are by period.

    template <class Key>
    double rate_in(std::map<Key, rates> const& all, Key key, std::optional<std::size_t> period) const;

    rebalance_state const& picture_;
    std::map<group_id, rates> groups_;
    std::map<std::uint32_t, rates> unplaced_;
    std::map<std::uint64_t, rates> shards_;
    std::map<std::uint64_t, std::vector<sampled_key>> keys_;  // The keys of one sample follow each other.
};

}  // namespace phantomdb::cluster
