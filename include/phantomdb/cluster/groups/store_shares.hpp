/// @file Defines how the stores of a node's Raft groups divide the memory and the WAL that the settings allow.
#pragma once

#include <phantomdb/mvcc/store_services.hpp>

#include <algorithm>
#include <cstdint>
#include <numeric>
#include <span>
#include <vector>

namespace phantomdb::cluster {

/// Returns a fraction for each store, and their sum is 1. A quarter is divided equally, so that a new store can start
/// to grow, and the rest by size.
inline std::vector<double> store_shares(std::span<std::uint64_t const> store_bytes) {
    constexpr double least_bytes = 4 << 20;  // Below this, sizes change too fast to be worth following.
    auto const count = static_cast<double>(store_bytes.size());
    std::vector<double> shares;
    shares.reserve(store_bytes.size());
    for (std::uint64_t const bytes : store_bytes) shares.push_back(std::max(static_cast<double>(bytes), least_bytes));
    double const total = std::accumulate(shares.begin(), shares.end(), 0.0);
    for (double& share : shares) share = 0.25 / count + 0.75 * share / total;
    return shares;
}

/// Returns the tuning of a store that has `share` of `whole`.
inline mvcc::store_tuning share_of(mvcc::store_tuning whole, double share) {
    auto const divide = [&](std::uint64_t& bytes, std::uint64_t least) {
        bytes =
            std::clamp(static_cast<std::uint64_t>(static_cast<double>(bytes) * share), std::min(least, bytes), bytes);
    };
    whole.store.cache_share = share;
    divide(whole.store.write_buffer_bytes, 1 << 20);
    divide(whole.store.background_bytes_per_second, 1);  // 0 means no limit.
    divide(whole.checkpoint_log_bytes, 16 << 20);
    return whole;
}

}  // namespace phantomdb::cluster
