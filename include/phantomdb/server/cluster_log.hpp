/// @file Defines `cluster_log`, which writes what happens to a node of a cluster to the server's log.
#pragma once

#include <phantomdb/cluster/incarnation.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/server/event_log.hpp>

namespace phantomdb::server {

/// Thread-safe.
class cluster_log {
public:
    explicit cluster_log(event_log& log) : log_(log) {}

    void write(cluster::replica_event const& event) {
        using kind = cluster::replica_event::kind;
        bool const bad = event.what == kind::failed || event.what == kind::trouble;
        bool const odd = event.what == kind::no_leader;
        log_level const level = bad ? log_level::error : odd ? log_level::warning : log_level::info;
        if (event.group != cluster::root_group) {
            return log_.write(level, "raft group",
                              {{"group", std::uint64_t{event.group}},
                               {"what", cluster::name_of(event.what)},
                               {"node", event.node},
                               {"term", event.term},
                               {"text", event.text}});
        }
        log_.write(
            level, "cluster",
            {{"what", cluster::name_of(event.what)}, {"node", event.node}, {"term", event.term}, {"text", event.text}});
    }
    void write(cluster::transport_event const& event) {
        using kind = cluster::transport_event::kind;
        // Nodes come and go; but where this one was told to ask, nobody else may know the way.
        bool const has_no_way = event.what == kind::lost && event.node == raft::nobody;
        bool const odd = event.what == kind::refused || event.what == kind::refused_caller ||
                         event.what == kind::dropped || has_no_way;
        log_.write(
            odd ? log_level::warning : log_level::debug, "cluster connection",
            {{"what", cluster::name_of(event.what)}, {"node", cluster::number_of(event.node)}, {"text", event.text}});
    }

private:
    event_log& log_;
};

}  // namespace phantomdb::server
