/// @file Rebuilds the Raft groups that have lost their majority from their most current surviving replicas.
///
/// 1. The root group records each survivor, which *fences* all other replicas. The lost nodes leave the cluster.
/// 2. The leases of the fenced replicas run out (replica_fence.hpp).
/// 3. The root group records the outcomes that a survivor may lack, from the logs of the other groups.
/// 4. Each survivor becomes its group's only voter. The group then gets new replicas as usual.
/// 5. The groups get the shards of the map again (shard_salvage.hpp, rebuild_repair.hpp).
/// 6. The logs show which commits in several groups are now incomplete.
///
/// Each step can be repeated, so another call continues an interrupted one.
#pragma once

#include <phantomdb/cluster/groups/commit_trace.hpp>
#include <phantomdb/cluster/groups/rebuild_plan.hpp>

#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace phantomdb::cluster {

/// Describes the commits that a rebuilt group may lack.
struct rebuild_gap {
    group_id group = root_group;
    rebuild_plan::step step;
    /// Other groups have applied these commits, and have written these keys. The rebuilt group's log lacks them.
    std::map<std::pair<group_time, commit_id>, std::vector<std::string>> incomplete;
    /// A survivor that began with a Raft snapshot may have older commits that are not in its log.
    group_time certain_from = 0;
    /// The logs of these groups begin only at these times, so `incomplete` may lack earlier commits.
    std::map<group_id, group_time> short_logs;
};

/// A rebuild needs these services of the SQL layer, or of a simulation. Only the rebuild's thread calls them.
class rebuild_host {
public:
    virtual replica_reports gather_reports() = 0;
    virtual void remove_node(raft::node_id number) = 0;
    virtual void give_up_feeds(mvcc::local_transaction& transaction, group_id group) = 0;

    virtual void show_progress(std::string const& text) = 0;
    /// The group had missed a rewrite of the object. Its keys are now only in the file `raw_copy`.
    virtual void note_erased_object(group_id group, std::uint32_t object, std::string const& raw_copy) = 0;
    virtual void note_unknown_shards(group_id group, std::set<std::uint64_t> const& shards) = 0;
    /// Returns the text that the root group stores when the rebuild finishes.
    virtual std::string write_report(std::vector<rebuild_gap> const& gaps) = 0;

protected:
    ~rebuild_host() = default;
};

struct rebuild_options {
    std::set<raft::node_id> lost_nodes;    ///< The members with these numbers leave the cluster.
    std::chrono::milliseconds lease{};     ///< This is the `replica_fence::lease_length` of all nodes.
    std::chrono::milliseconds patience{};  ///< Each wait may take two leases and this time.
};

/// Returns nothing while the replica on `host` does not run.
std::optional<commit_trace> ask_for_trace(group_node& node, raft::node_id host, group_id group,
                                          trace_request const& request, mvcc::interrupt const& cancel);

/// Returns the host's report. `node` must lead the root group, and run no other rebuild. Throws
/// `object_not_in_prerequisite_state` if a step times out, and the errors of a commit if the leader changes.
std::string run_rebuild(group_node& node, rebuild_host& host, rebuild_plan plan, rebuild_options const& options,
                        mvcc::interrupt const& cancel);

}  // namespace phantomdb::cluster
