/// @file Defines `group_role`, the part of a replica that only groups other than the root have. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/group_transport.hpp>
#include <phantomdb/cluster/groups/membership_steps.hpp>
#include <phantomdb/cluster/groups/replica_fence.hpp>
#include <phantomdb/cluster/groups/replica_report.hpp>
#include <phantomdb/cluster/replica_role.hpp>

#include <chrono>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <vector>

namespace phantomdb::cluster {

/// Sends over the root's transport and, on the leader, moves the members toward the group's record.
///
/// The node's map may be old, and an old record would undo later changes. So the leader takes a step only if it is
/// still due by a record that was read, with a consistent read, after the leader first found a step to be due.
class group_role final : public replica_role, private group_endpoint {
public:
    using clock = std::chrono::steady_clock;

    struct identity {
        group_id group = root_group;
        node_id id = raft::nobody;  ///< It is the Raft ID.
        bool has_run = false;       ///< The replica may have voted before, so its log must exist.
    };

    /// `request_read` asks for a call of `follow` after a consistent read. It must not wait or call the replica.
    group_role(group_transport& transport, identity self, group_record record, std::function<void()> request_read);

    /// Takes a new record. It has all changes that were acknowledged before `current_at`.
    void follow(group_record const& record, clock::time_point current_at);
    /// Takes the group's last rebuild, as of `current_at`. The first call precedes the start of the replica.
    void follow_rebuild(std::optional<rebuild_record> const& rebuild, clock::time_point current_at);
    /// Fills in what Raft knows. The replica must have started.
    void describe(replica_report& report) const;
    /// Implements `replica_parts::read_whole_log`.
    void read_whole_log(storage::lsn_type from, storage::log_reader const& reader) const;
    /// Returns the node of a Raft ID, or nobody if it is unknown or fenced.
    node_id node_of(node_id member) const;

    group_id group() const override { return self_.group; }
    void bind(replica::state& replica) override { replica_ = &replica; }
    node_id identify(storage::lsn_type) override { return self_.id; }
    void prepare(replica_log& log) override;
    void connect(replica_log const& log) override;
    void disconnect() override;

    void send(std::vector<raft::message> messages) override;
    bool send(image_piece piece) override;
    bool send(image_piece_reply reply) override;
    replica_status status() const override;

    void look_after_members(std::unique_lock<std::mutex>& hold) override;
    void note_members(raft::node_set const&) override { are_members_sealed_ = false; }
    void note_end_of_hand_over() override { hand_over_ended_at_ = clock::now(); }

private:
    struct transfer_pause {
        clock::time_point until;
        clock::duration length{};
    };

    void receive(group_raft_message message) override;
    void receive(group_image_piece piece) override;
    void receive(group_image_reply reply) override;
    void report_unreachable(node_id node) override;
    bool awaits_successor() const override;

    template <class Body>
    group_frame<Body> wrap(Body body) const;
    template <class Body>
    void unwrap(group_frame<Body> wrapped);

    // These need the replica's lock.
    clock::duration election_timeout() const;
    void update_fence();
    void campaign_if_preferred();
    void sample_log(clock::time_point now);
    std::vector<member_progress> progress() const;
    void seal_members();
    void take_step_if_due(clock::time_point now);
    void hand_over_to(node_id successor, clock::time_point now);

    group_transport& transport_;
    identity const self_;
    std::function<void()> const request_read_;
    replica::state* replica_ = nullptr;
    bool is_attached_ = false;

    mutable std::mutex nodes_mutex_;
    /// Maps Raft IDs to nodes. It also learns from frames, because the leader may be newer than this node's map.
    std::map<node_id, node_id> nodes_;
    replica_fence fence_;  // `nodes_mutex_` guards the fence too.

    // The replica's lock guards the rest.
    group_record record_;
    clock::time_point record_current_at_;
    std::optional<clock::time_point> step_due_since_;
    unsigned early_campaigns_ = 0;
    bool are_members_sealed_ = false;
    raft::term_number led_term_ = 0;
    clock::time_point leads_since_, next_sample_, hand_over_ended_at_;
    raft::log_index older_log_end_ = 0, newer_log_end_ = 0;  // They are sampled twice per election timeout.
    std::map<node_id, transfer_pause> pauses_;
};

}  // namespace phantomdb::cluster
