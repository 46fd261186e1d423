/// @file Defines `replica_report`: the state of a node's replica of a Raft group other than the root.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/raft/ids.hpp>
#include <phantomdb/raft/ready.hpp>

#include <cstdint>
#include <set>

namespace phantomdb::cluster {

/// A rebuild chooses its survivor by these.
struct log_report {
    raft::entry_id last{};  ///< A fenced replica has a last entry too, but a damaged one has none.
    raft::term_number rebuild_term =
        0;  ///< The replica no longer answers those that the rebuild of this term has fenced.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & last.term & last.index & rebuild_term;
    }
};

/// All IDs are Raft IDs of the group.
struct replica_report {
    group_id group = root_group;
    raft::node_id id = raft::nobody;
    /// The replica's files are missing or damaged, or it has failed. It takes no part, and must be replaced by one with
    /// a new Raft ID. The other fields mean nothing then.
    bool is_lost = false;

    raft::role role = raft::role::follower;
    raft::term_number term = 0;
    raft::node_id leader = raft::nobody;
    /// It is the leader, has applied all earlier terms, and has no change of the membership under way. Only then may
    /// a replica that is not in `members` be deleted.
    bool has_final_members = false;
    std::set<raft::node_id> members, voters;
    std::set<raft::node_id> caught_up;  ///< Only the leader knows them. It is one of them.

    raft::log_index applied = 0;
    std::uint64_t log_bytes = 0;    ///< These were written to the log since the replica was opened.
    std::uint64_t store_bytes = 0;  ///< The store uses these in its files.
    std::uint64_t commits = 0;      ///< This replica has made them as the leader since it was opened.
    log_report log{};  ///< Earlier releases cannot read this part, so it travels separately and only on request.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & group & id & is_lost & role & term & leader & has_final_members & members & voters & caught_up;
        archive & applied & log_bytes & store_bytes & commits;
    }
};

}  // namespace phantomdb::cluster
