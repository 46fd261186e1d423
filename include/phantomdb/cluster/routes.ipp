/// @file Defines `route_table`: which peers a node reaches, and which peers those reach. Part of transport.ipp.
#pragma once

#include <phantomdb/cluster/transport.hpp>
#include <phantomdb/cluster/wire.ipp>

#include <algorithm>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

namespace phantomdb::cluster::links {

/// A transport owns one table, which has an entry for each open urgent lane. Any thread may use it.
class route_table {
public:
    struct relay {
        node_id node = raft::nobody;
        tcp::endpoint endpoint;
    };

    /// A connection through a tunnel has no `endpoint`.
    void add(node_id peer, std::optional<tcp::endpoint> const& endpoint) {
        std::lock_guard const hold(mutex_);
        routes_[peer] = {endpoint, {}};
    }
    void update(node_id peer, link_status status) {
        std::lock_guard const hold(mutex_);
        routes_.at(peer).status = std::move(status);
    }
    void remove(node_id peer) {
        std::lock_guard const hold(mutex_);
        routes_.erase(peer);
    }

    /// Returns nothing unless this node has a direct connection to the peer.
    std::optional<tcp::endpoint> endpoint_of(node_id peer) const {
        std::lock_guard const hold(mutex_);
        auto const entry = routes_.find(peer);
        return entry != routes_.end() ? entry->second.endpoint : std::nullopt;
    }

    /// Returns a peer with direct connections to this node and to `target`. `random` chooses among several.
    std::optional<relay> find_relay(node_id target, std::uint64_t random) const {
        std::vector<relay> relays;
        std::lock_guard const hold(mutex_);
        for (auto const& [peer, entry] : routes_) {
            if (entry.endpoint && std::ranges::count(entry.status.direct, target) > 0)
                relays.push_back({peer, *entry.endpoint});
        }
        return relays.empty() ? std::nullopt : std::optional(relays[random % relays.size()]);
    }

    link_status own_status() const {
        link_status status;
        status.clock_us =
            std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now()).time_since_epoch().count();
        std::lock_guard const hold(mutex_);
        for (auto const& [peer, entry] : routes_) (entry.endpoint ? status.direct : status.relayed).push_back(peer);
        return status;
    }

    /// Returns the relayed links of node `self` and of its peers.
    std::vector<relayed_link> relayed_links(node_id self) const {
        std::vector<relayed_link> relayed;
        std::lock_guard const hold(mutex_);
        for (auto const& [peer, entry] : routes_) {
            if (!entry.endpoint) relayed.push_back({self, peer});
            for (node_id const target : entry.status.relayed) relayed.push_back({peer, target});
        }
        return relayed;
    }

private:
    struct route {
        std::optional<tcp::endpoint> endpoint;
        link_status status;
    };

    mutable std::mutex mutex_;
    std::map<node_id, route> routes_;
};

}  // namespace phantomdb::cluster::links
