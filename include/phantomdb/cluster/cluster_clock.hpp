/// @file Defines `cluster_clock`, a wall clock that one node with a wrong clock cannot move.
///
/// Times that a cluster stores never go back, so a clock that is ahead for a moment would have lasting effects. A node
/// therefore uses its own clock only while that is close to the median of all nodes' clocks, and otherwise the median.
/// With an even number of clocks, the earlier of the two middle ones counts.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <map>
#include <mutex>
#include <vector>

namespace phantomdb::cluster {

/// The parts of a node share one clock, and any thread may use it. Each call checks the local clock again, so a jump is
/// never visible. A peer's last sample runs on with the steady clock, so it still counts while that peer is down.
class cluster_clock {
public:
    using microseconds = std::chrono::microseconds;
    static constexpr microseconds tolerance = std::chrono::seconds(1);

    /// Returns the time since 1970.
    microseconds now() const {
        microseconds const own = read<std::chrono::system_clock>();
        if (!has_peers_) return own;
        microseconds const median = median_with(own);
        return std::chrono::abs(own - median) <= tolerance ? own : median;
    }

    /// Returns how far this node's clock is ahead of the median.
    microseconds own_offset() const {
        microseconds const own = read<std::chrono::system_clock>();
        return has_peers_ ? own - median_with(own) : microseconds::zero();
    }
    /// Returns the same for each peer.
    std::map<std::uint64_t, microseconds> peer_offsets() const {
        std::lock_guard const hold(mutex_);
        if (origins_.empty()) return {};
        microseconds const origin = median_with(read<std::chrono::system_clock>()) - read<std::chrono::steady_clock>();
        auto offsets = origins_;
        for (auto& [peer, offset] : offsets) offset -= origin;
        return offsets;
    }

    /// Takes a peer's answer to a ping. An answer that took too long says too little, and is ignored.
    void add_sample(std::uint64_t peer, microseconds time, microseconds round_trip) {
        if (round_trip > tolerance || time < -farthest || time > farthest) return;
        std::lock_guard const hold(mutex_);
        origins_[peer] = time + round_trip / 2 - read<std::chrono::steady_clock>();
        publish();
    }
    void remove(std::uint64_t peer) {
        std::lock_guard const hold(mutex_);
        origins_.erase(peer);
        publish();
    }

private:
    static constexpr microseconds farthest = microseconds::max() / 4;

    template <class Clock>
    static microseconds read() {
        return std::chrono::floor<microseconds>(Clock::now().time_since_epoch());
    }

    microseconds median_with(microseconds own) const {
        microseconds const steady = read<std::chrono::steady_clock>();
        return std::min(std::max(own, lower_.load() + steady), upper_.load() + steady);
    }

    /// The median is the own clock, limited to the range between two neighbors among the peers' clocks.
    void publish() {
        std::vector<microseconds> sorted{-farthest};
        for (auto const& [peer, origin] : origins_) sorted.push_back(origin);
        sorted.push_back(farthest);
        std::ranges::sort(sorted);
        lower_ = sorted[origins_.size() / 2];
        upper_ = sorted[origins_.size() / 2 + 1];
        has_peers_ = !origins_.empty();
    }

    mutable std::mutex mutex_;
    std::map<std::uint64_t, microseconds> origins_;  // Each peer's wall clock, minus this node's steady clock.
    std::atomic<microseconds> lower_{-farthest}, upper_{farthest};
    std::atomic<bool> has_peers_{false};
};

}  // namespace phantomdb::cluster
