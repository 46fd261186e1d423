/// @file Defines `replica`: a node's part in a replicated database. It keeps the log that all nodes agree on, and has it applied.
///
///     cluster::replica replica(options);
///     shard_options.before_opening = [&] { replica.before_opening(); };
///     shard_options.open_log = [&](auto applied) { return replica.open_log(applied); };
///     auto shard = mvcc::local_shard::open(directory, shard_options);
///     replica.start(machine);          // from here on what the group agrees on is applied, through `machine`
///     replica.wait_for_reads(limit);   // then a snapshot shows everything that was acknowledged anywhere
///     replica.stop();                  // before the shard goes
///
/// 1. `group_member` decides: which commits are taken, what becomes of them, when reads are fresh. Here are the threads, files and
///    connections it needs. LSNs of the shard are indexes of the group's log.
/// 2. `append` proposes. It takes a commit only where this node leads, and only in the epoch in which its transaction began.
/// 3. A commit is acknowledged when a majority has it on disk and it is applied here. Where leadership is lost before, its fate is
///    known as soon as another entry is committed in its term's place (refused: 40001) or it is committed itself; if that takes
///    too long, the client gets 08007 and can ask later (phantom.transaction_status).
/// 4. Entries that are in a checkpoint of the store are forgotten, but for some that slow peers may need. Who needs older ones gets
///    an image: the content of the store in one file, in pieces; verified, then put in the place of everything, in one step.
///
/// 5. Who has lost what it had stored, or finds it damaged, begins anew (`incarnation.hpp`).
/// 6. The leader moves votes and leadership to where the goals want them (`steward.hpp`).
/// 7. A node has a replica of the root group, and may have replicas of other groups. All that differs is in `replica_role.hpp`.
///
/// Nodes are named by their numbers here, other than in `raft/`, where an id also says which incarnation.
///
/// Files, beside the shard's: phantomdb.node (who this node is, and where it met others), raft/ (cluster/entry_log.hpp), image/
/// (images on their way). All functions are thread-safe. Its definitions are in `phantomdb::sql`.
#pragma once

#include <phantomdb/cluster/goals.hpp>
#include <phantomdb/cluster/groups/group_id.hpp>
#include <phantomdb/cluster/options.hpp>
#include <phantomdb/raft/ready.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/image.hpp>
#include <phantomdb/storage/local_log.hpp>

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace phantomdb::cluster {

class log_times;
class node_time;

class group_transport;
class replica_role;

/// What a replica has applied: a shard and what is kept in memory of it. Called on the replica's threads, or on one that waits for a commit.
class state_machine {
public:
    virtual ~state_machine() = default;
    virtual void apply(std::span<storage::logged_batch const> batches) = 0;
    /// Everything before is applied, and from now on nobody but this process writes.
    virtual void begin_epoch() = 0;
    /// Replaces everything by the image in `file`, durably, as of `lsn`.
    virtual void install(std::string const& file, storage::lsn_type lsn) = 0;
    /// Writes what is there now to `file`, and returns the index that it stands for: `applied` or more. May wait for other nodes.
    virtual raft::log_index write_image(std::string const& file, raft::log_index applied) = 0;
    /// As of what is applied.
    virtual placement_goals goals() = 0;

    // For calls between nodes (cluster/calls.hpp). None of these may wait, or call the replica back but for `send_call`.

    /// Who leads now, or nobody, and this node's term.
    virtual void follow(node_id, raft::term_number) {}
    /// Everything up to `last` is applied: by these batches, or by an image that skips some.
    virtual void advanced(std::span<storage::logged_batch const>, raft::entry_id /*last*/, bool /*skips*/) {}
    /// Before a planned change of leader, and with false afterwards: new writers wait. Returns whether the others have ended.
    virtual bool hold_writers(bool) { return true; }
    virtual void hear_call(node_id /*from*/, std::string_view) {}

    // For shards, and the WAL archive. These may not wait either.

    virtual bool has_shards() const { return false; }
    /// Whether an incarnation of `node` other than that one has the only copy of a shard.
    virtual bool would_replace_last_copy(node_id) const { return false; }
    /// No entry after this may be forgotten.
    virtual raft::log_index log_floor() const { return ~raft::log_index{0}; }
    /// Now and then: the members, each with 0 for this node's zone, 1 for its region, 2 for another.
    virtual void note_distances(std::map<node_id, unsigned>) {}
};

/// Something for the log of the server.
struct replica_event {
    enum class kind : std::uint8_t {
        leads,
        follows,
        no_leader,
        stopped,
        failed,
        image_sent,
        image_installed,
        membership,
        hands_over,
        begins_anew,
        trouble
    };
    kind what = kind::trouble;
    raft::term_number term = 0;
    node_id node = raft::nobody;  ///< the leader, or whom it is about
    std::string text;
    group_id group = root_group;
};
std::string_view name_of(replica_event::kind what);

struct replica_options {
    cluster_options cluster;
    std::string directory;  ///< of the shard
    storage::local_log_options log;
    std::chrono::milliseconds tick{50};
    unsigned election_ticks = 10;  ///< a follower that hears nothing for this long, up to twice as long, asks for votes
    std::uint64_t kept_log_bytes = std::uint64_t{64} << 20;  ///< of entries for slow peers, beyond what this node needs
    bool reads_by_lease = false;                             ///< the same on all nodes
    /// It limits each of these: the entries in memory, those on their way to one follower, and those being applied.
    std::uint64_t buffer_bytes = std::uint64_t{64} << 20;
    /// Why this node cannot go on with what it has stored; empty: it can. Else that is put aside, and everything comes from the others.
    std::string begins_anew;
    std::chrono::milliseconds resolution_limit{5000};  ///< how long a commit waits for its fate once leadership is lost
    std::shared_ptr<node_time> time;       ///< All replicas of a node share it. If it is null, the replica makes one.
    std::shared_ptr<cluster_clock> clock;  ///< See `transport_options::clock`.
    std::function<void(replica_event const&)> on_event;
    std::function<void(transport_event const&)> on_transport_event;
};

struct member_status {
    node_id node = raft::nobody;
    std::string address, clients;
    bool is_self = false, is_leader = false, is_voter = false;
    bool is_reachable = false;                  ///< from here
    std::optional<raft::log_index> replicated;  ///< as the leader knows
    place where;
    bool is_draining = false, is_at_home = false;
    std::chrono::microseconds clock_offset{0};  ///< The node's clock is so far ahead of the cluster's median.
};

struct replica_status {
    node_id self = raft::nobody, leader = raft::nobody;
    raft::role role = raft::role::follower;
    raft::term_number term = 0;
    raft::log_index first = 0, last = 0, committed = 0, applied = 0;
    std::uint64_t log_bytes = 0;
    bool takes_writes = false;
    std::vector<member_status> members;
    std::set<std::pair<node_id, node_id>> relayed_links;  ///< See `relayed_link`. These are the numbers of nodes.
    group_picture picture;                                ///< its ids include the incarnation
};

/// Who leads, as this node knows.
struct leader_place {
    node_id node = raft::nobody;
    std::string clients;  ///< where clients reach it; empty if that is not known
    bool is_self = false;
};

class replica {
public:
    /// Listens for the others from now on. Throws as `transport`.
    explicit replica(replica_options options);
    /// Makes a replica whose network and membership come from `role`.
    replica(replica_options options, std::unique_ptr<replica_role> role);
    ~replica();
    replica(replica const&) = delete;
    replica& operator=(replica const&) = delete;

    /// Puts aside what cannot be used any more, and removes a store whose replacement by an image was interrupted. With the directory
    /// locked, before the store is opened.
    void before_opening();
    /// Opens the group's log for a store that has applied so far. 22023 where the directory is another node's; XX001 where the log is
    /// damaged or does not fit the store: such a node must not vote any more.
    std::unique_ptr<storage::log_kind> open_log(storage::lsn_type applied);
    /// Takes part. `machine` outlives `stop`.
    void start(state_machine& machine);
    /// Commits that wait get 57P01. Nothing is applied any more once it returns.
    void stop();

    /// Returns once this node has applied everything that was acknowledged anywhere before the call. 57P03 where that cannot be
    /// made sure of within `limit`: nobody leads, or this node does not hear from whoever does.
    /// With `max_staleness`, everything that was acknowledged so long before the call is enough: then it mostly needs to ask nobody.
    /// Returns how long before the call that moment is. With `is_cancellable`, the thread's `cancellable` flag ends the wait.
    std::chrono::microseconds wait_for_reads(std::chrono::milliseconds limit,
                                             std::chrono::milliseconds max_staleness = {}, bool is_cancellable = false);
    /// Whether transactions that begin now can write.
    bool takes_writes() const;
    /// The refusal of a write here, with whom to ask instead. 25006.
    error not_the_leader() const;

    /// This node as `state_machine::follow` and calls name it: with its incarnation. Once the log is open.
    node_id id() const;
    /// To `state_machine::hear_call` of another node. It may get lost. `needed`: what that node waits to have applied because of it.
    void send_call(node_id to, std::string bytes, raft::log_index needed);
    /// Reads the certificates again. A failure goes to the log.
    void reload_tls(net::tls_policy const& policy);
    /// For the log of the server.
    void tell_trouble(std::string text) const;
    /// False where the node that leads is known to be of a version that takes no calls.
    bool leader_takes_calls() const;
    /// Returns whether the leader is known to take the calls of cluster/groups/messages.hpp.
    bool leader_takes_group_calls() const;
    /// Returns whether the leader is known not to take them.
    bool leader_lacks_group_calls() const;
    std::shared_ptr<log_times> const& times() const { return times_; }
    /// The number of a connected node that speaks an older protocol; nobody where there is none.
    node_id outdated_node() const;

    replica_status status() const;
    leader_place leader() const;
    std::uint16_t port() const;

    /// Whether the others know this node by something it does not have any more, and it has nothing of worth since: it has to be opened
    /// again with `replica_options::begins_anew`.
    bool is_forgetful() const;

    /// The first members of a new cluster that this one has not heard of yet. It begins once all have said that they have nothing: else
    /// some that have lost their disks would begin a new one while another still has the data.
    std::vector<node_id> awaited_founders() const;

    /// 55000 where this node does not lead, and where a change is under way. 42704 where there is no such node.
    void remove_member(node_id node);
    /// Lets `node` lead. Commits that come meanwhile wait. 42704 where there is no such node, 55000 where this one does not lead, and
    /// where `node` cannot: it has no vote, was not heard of lately, or the goals would have it hand back.
    void transfer_leadership(node_id node);
    /// Tells the others not to hand over to this node any more. From now on `transfer_leadership` does not look at the goals.
    void announce_stop();
    /// Whether this node drains and has no lead to hand over any more: its clients should go elsewhere. Takes no lock.
    bool sheds_sessions() const;

    /// Returns what the node's other groups borrow from the root's replica. The log must be open.
    group_transport& groups() const;
    /// Returns the options that the replica runs with. The log must be open.
    replica_options const& options() const;

    struct state;

private:
    std::shared_ptr<log_times> const times_;
    std::shared_ptr<state> state_;
};

}  // namespace phantomdb::cluster
