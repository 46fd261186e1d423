// What all connections of a transport share. Part of transport.ipp.
#pragma once

#include <phantomdb/cluster/wire.ipp>

#include <phantomdb/cluster/cluster_clock.hpp>
#include <phantomdb/cluster/routes.ipp>
#include <phantomdb/cluster/tunnel.ipp>

#include <boost/asio/io_context.hpp>

#include <atomic>
#include <mutex>
#include <random>

namespace phantomdb::cluster {

namespace links {

/// What all connections of a transport share.
struct shared_part {
    transport_options options;
    transport_handlers handlers;
    std::uint64_t process = 0;                        ///< tells this start from others
    asio::ssl::context tls{asio::ssl::context::tls};  // outlives the streams that `loop` still holds
    asio::io_context loop{1};
    std::mt19937_64 random;       // of the thread
    mutable std::mutex mutex;     // guards queues, statistics and the table of peers
    transport_statistics totals;  // without peers
    route_table routes;
    std::vector<std::shared_ptr<tunnel>> tunnels;  // Only the thread uses these.
    std::uint16_t port = 0;
    std::atomic<std::uint32_t> oldest_protocol{oldest_protocol_version};  ///< Peers must speak at least this version.
    std::function<void(node_id, std::uint32_t protocol)> on_agreed;       ///< the urgent lane to a peer is open

    void tell(transport_event::kind what, node_id node, std::string text) const {
        if (handlers.event) handlers.event({what, node, std::move(text)});
    }
    bool encrypts() const { return options.tls.has_value(); }
};

constexpr std::string_view needs_groups =
    "this cluster has several Raft groups, which the older version of PhantomDB does not support; upgrade that node";

std::string name_of_lane(lane use) {
    return std::array{"urgent", "bulk", "calls", "auxiliary"}.at(static_cast<std::size_t>(use));
}

hello_reply refuse(refusal why, std::string text) { return {why, 0, std::move(text)}; }

}  // namespace links

}  // namespace phantomdb::cluster
