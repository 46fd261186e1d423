/// @file Defines `estimate_cache`, which tells the planner about how many keys a range has in a Raft group.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/archive.hpp>

#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <utility>

namespace phantomdb::cluster {

/// A node owns one. It is thread-safe.
class estimate_cache {
public:
    explicit estimate_cache(group_node& node) : node_(node) {}

    /// Plans and system views must not fail or stand still for an estimate, so a silent group counts as empty.
    std::uint64_t count(group_id group, key_range const& range) {
        auto const now = node_.around().now();
        auto const replica = node_.replica(group);
        if (replica != nullptr && replica->history().position() > 0 && !replica->history().is_retired()) {
            std::uint64_t const keys =
                replica->shard().with_staged(replica->shard().stored()).count(range.first, range.second);
            if (keys >= least_cached_keys || replica->shard().epoch() != 0) return keys;
        }
        {
            std::lock_guard const hold(mutex_);
            if (now - cleared_at_ > lifetime) {
                counts_.clear();
                cleared_at_ = now;
            }
            if (auto const known = counts_.find({group, range}); known != counts_.end()) return known->second;
        }
        std::uint64_t keys = 0;
        try {
            keys = codec::unpack<std::uint64_t>(node_.ask(group, group_request_kind::count, codec::pack(range), nullptr,
                                                          node_.limits().report_interval));
            if (keys < least_cached_keys) return keys;
        } catch (error const& failure) {
            if (failure.code == errc::query_canceled) throw;
        }
        std::lock_guard const hold(mutex_);
        return counts_[{group, range}] = keys;
    }

private:
    /// Smaller counts come from the leader each time, because a few writes can change the best plan.
    static constexpr std::uint64_t least_cached_keys = 256;
    static constexpr std::chrono::milliseconds lifetime{2000};

    group_node& node_;
    std::mutex mutex_;
    std::chrono::milliseconds cleared_at_{};
    std::map<std::pair<group_id, key_range>, std::uint64_t> counts_;
};

}  // namespace phantomdb::cluster
