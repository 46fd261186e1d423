/// @file Defines `root_role`, the part of a replica that only the root group has. Private to the library.
#pragma once

#include <phantomdb/cluster/groups/group_transport.hpp>
#include <phantomdb/cluster/node_file.hpp>
#include <phantomdb/cluster/replica_state.hpp>
#include <phantomdb/cluster/steward.hpp>

#include <atomic>
#include <chrono>
#include <map>
#include <optional>
#include <set>

namespace phantomdb::cluster {

/// Owns the node's identity (phantomdb.node) and its transport, admits nodes, and runs the placement of voters.
/// The replica's lock guards its data. It is defined in root_role.ipp and replica_members.ipp.
class root_role final : public replica_role, public replica_roster {
public:
    group_id group() const override { return root_group; }
    void bind(replica::state& replica) override { replica_ = &replica; }
    void before_opening() override;
    node_id identify(storage::lsn_type applied) override;
    void prepare(replica_log& log) override;
    void connect(replica_log const& log) override;
    void disconnect() override;

    void send(std::vector<raft::message> messages) override { network_->send(std::move(messages)); }
    bool send(image_piece piece) override { return network_->send(std::move(piece)); }
    bool send(image_piece_reply reply) override { return network_->send(std::move(reply)); }
    replica_status status() const override;

    void look_after_members(std::unique_lock<std::mutex>& hold) override;
    bool is_waiting() const override { return !awaited_.empty(); }
    void note_message() override { awaited_.clear(); }  // Its sender has heard from all founders.
    void note_members(raft::node_set const& before) override;
    /// After a failed attempt, writers get their turn before the next one.
    void note_end_of_hand_over() override { steward_->listen_anew(); }
    std::string clients_of(node_id node) const override;

    std::map<group_id, node_id> recorded_replicas() const override;
    void record_groups(std::map<group_id, node_id> const& replicas) override;

    // `replica` documents these. They take the lock if they need it.
    transport& network() const { return *network_; }
    group_transport& groups() { return *groups_; }
    bool is_forgetful() const;
    std::vector<node_id> awaited_founders() const;
    void remove_member(node_id number);
    void transfer_leadership(node_id number);
    void announce_stop();
    bool sheds_sessions() const { return sheds_sessions_.load(std::memory_order_relaxed); }

private:
    using clock = std::chrono::steady_clock;

    replica_options const& options() const { return replica_->options; }
    static steward::moment steward_time() {
        return std::chrono::duration_cast<steward::moment>(clock::now().time_since_epoch());
    }

    transport_handlers make_handlers();
    std::string judge_greeting(hello const& said);
    void hear_refusal(refusal why);
    void hear(node_message const& message);
    void hear_report(node_id from, std::string_view bytes);
    void notice_loss();
    void meet(std::string const& address, hello_reply const& who);
    bool has_connected_predecessor(node_id node) const;

    void disconnect_removed_nodes();
    void change_members_if_due();
    void require_leadership() const;
    void require_fit_to_lead(node_id node) const;
    std::vector<node_id> members_called(node_id number) const;
    bool can_spare(std::vector<node_id> const& leaving, transport_statistics const& connections) const;

    replica::state* replica_ = nullptr;
    env::native environment_;
    node_file self_;
    // These three exist once the log is open.
    std::unique_ptr<transport> network_;
    std::optional<group_transport> groups_;
    std::optional<steward> steward_;

    clock::time_point next_report_;
    std::optional<raft::log_index> goals_read_;  // It is the applied index at that time.
    std::atomic<bool> sheds_sessions_{false};
    bool is_forgetful_ = false;
    /// These founders have yet to say that they are new too. Until none is left, this node founds no cluster.
    std::set<node_id> awaited_;
    std::set<node_id> removed_;  // Their connections are still open.
    clock::time_point removed_told_;
    std::set<node_id> joiners_;               // They have asked to be admitted.
    std::map<node_id, std::string> clients_;  // It has the addresses at which clients reach the other nodes.
};

}  // namespace phantomdb::cluster
