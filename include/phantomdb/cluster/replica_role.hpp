/// @file Defines `replica_role`: all that differs between a replica of the root group and one of another group.
/// Private to the library.
#pragma once

#include <phantomdb/cluster/entry_log.hpp>
#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/env/native.hpp>

#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace phantomdb::cluster {

using replica_log = entry_log<env::native>;

/// Gives a replica its identity, its network and its membership policy. The replica owns it. The implementations are
/// `root_role` and `group_role`.
class replica_role {
public:
    virtual ~replica_role() = default;

    virtual group_id group() const = 0;

    // The replica calls these in this order, without its lock.

    virtual void bind(replica::state& replica) = 0;
    /// The directory is locked, and the store is not open yet.
    virtual void before_opening() {}
    /// Returns the replica's Raft ID. The store has applied the log up to `applied`.
    virtual node_id identify(storage::lsn_type applied) = 0;
    /// Checks the log that was just opened, and writes the beginning of a new one.
    virtual void prepare(replica_log& log) = 0;
    /// Passes messages to the replica from now on.
    virtual void connect(replica_log const& log) = 0;
    /// The replica gets no message once this returns. It may be called at any step, and more than once.
    virtual void disconnect() = 0;

    // Any thread may call these, without the lock. What is sent may get lost.

    virtual void send(std::vector<raft::message> messages) = 0;
    virtual bool send(image_piece piece) = 0;
    virtual bool send(image_piece_reply reply) = 0;
    virtual replica_status status() const = 0;

    // The replica calls these with its lock held.

    /// Runs on the loop's thread once per tick. It changes the membership and the leader, and must call
    /// `go_on_with_hand_over`.
    virtual void look_after_members(std::unique_lock<std::mutex>& hold) = 0;
    /// Returns whether the Raft core's clock must stand still.
    virtual bool is_waiting() const { return false; }
    /// A Raft message has arrived.
    virtual void note_message() {}
    /// A change of the membership was applied. An exception makes the replica fail.
    virtual void note_members(raft::node_set const& /*before*/) {}
    /// A planned change of leader has succeeded or failed.
    virtual void note_end_of_hand_over() {}
    /// Returns where clients reach a member, or nothing if that is not known.
    virtual std::string clients_of(node_id /*member*/) const { return {}; }
};

/// All founders of a group begin with this entry, which stands for an empty database. It is durable on return.
inline void write_first_entry(replica_log& log, raft::membership const& founders) {
    auto const beginning = std::make_shared<raft::image const>(raft::image{{1, 1}, founders, {}});
    log.sync(log.write(raft::hard_state{1, raft::nobody, 1}, beginning, {}));
}

}  // namespace phantomdb::cluster
