/// @file Defines `group_transport`: what a node's other Raft groups borrow from the replica of the root group.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/cluster/transport.hpp>

#include <algorithm>
#include <map>
#include <mutex>
#include <set>
#include <utility>

namespace phantomdb::cluster {

/// The durable list of the Raft IDs that a node has used. It is stored outside the groups' directories, so that the node
/// notices when one of those is lost. Any thread may use it.
class replica_roster {
public:
    virtual ~replica_roster() = default;
    virtual std::map<group_id, node_id> recorded_replicas() const = 0;
    /// Replaces the list durably. From the first call on, older releases refuse the directory and are refused as peers.
    virtual void record_groups(std::map<group_id, node_id> const& replicas) = 0;
};

/// A running replica of a group other than the root. It must not call `attach` or `detach` from these functions.
class group_endpoint {
public:
    virtual ~group_endpoint() = default;
    virtual void receive(group_raft_message message) = 0;
    virtual void receive(group_image_piece piece) = 0;
    virtual void receive(group_image_reply reply) = 0;
    virtual void report_unreachable(node_id node) = 0;
    /// Returns whether the node's stop should wait until another replica has become the leader.
    virtual bool awaits_successor() const = 0;
};

/// Passes frames to the replicas of their groups. The root's replica owns it, and any thread may use it.
class group_transport {
public:
    group_transport(transport& network, node_id node, replica_roster& roster)
        : network_(network), node_(node), roster_(roster) {}

    transport& network() const { return network_; }
    /// Returns this node's ID, with its incarnation.
    node_id node() const { return node_; }
    replica_roster& roster() const { return roster_; }

    void attach(group_id group, group_endpoint& endpoint) {
        std::lock_guard const hold(endpoints_mutex_);
        endpoints_[group] = &endpoint;
    }
    /// The group's endpoint is not in use once this returns.
    void detach(group_id group) {
        std::lock_guard const hold(endpoints_mutex_);
        endpoints_.erase(group);
    }

    /// Drops a frame of a group that does not run here. Raft repeats what is needed.
    template <class Body>
    void deliver(group_frame<Body> wrapped) {
        std::lock_guard const hold(endpoints_mutex_);
        auto const endpoint = endpoints_.find(wrapped.group);
        if (endpoint != endpoints_.end()) endpoint->second->receive(std::move(wrapped));
    }
    void report_unreachable(node_id node) {
        std::lock_guard const hold(endpoints_mutex_);
        for (auto const& [group, endpoint] : endpoints_) endpoint->report_unreachable(node);
    }

    /// A node that is stopping hands over the groups that it leads, and is given no others.
    void note_stopping(node_id node, bool is_stopping) {
        std::lock_guard const hold(stopping_mutex_);
        if (is_stopping) stopping_.insert(node);
        else stopping_.erase(node);
    }
    bool is_stopping(node_id node) const {
        std::lock_guard const hold(stopping_mutex_);
        return stopping_.contains(node);
    }
    /// Returns how many groups this node has yet to hand over.
    std::size_t pending_hand_overs() const {
        std::lock_guard const hold(endpoints_mutex_);
        return static_cast<std::size_t>(
            std::ranges::count_if(endpoints_, [](auto const& entry) { return entry.second->awaits_successor(); }));
    }

private:
    transport& network_;
    node_id const node_;
    replica_roster& roster_;
    mutable std::mutex endpoints_mutex_;  // It comes before the lock of any group's replica.
    std::map<group_id, group_endpoint*> endpoints_;
    mutable std::mutex stopping_mutex_;
    std::set<node_id> stopping_;
};

}  // namespace phantomdb::cluster
