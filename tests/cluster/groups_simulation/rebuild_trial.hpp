/// @file Defines `rebuild_trial`, in which groups lose their majority and an operator rebuilds them amid other faults.
#pragma once

#include "cluster/groups_simulation/history.hpp"
#include "cluster/groups_simulation/simulated_cluster.hpp"

#include <phantomdb/cluster/groups/rebuild.hpp>

#include <map>
#include <set>
#include <vector>

namespace phantomdb::test::groups {

/// The simulation keeps the trial until all tasks have ended.
class rebuild_trial {
public:
    rebuild_trial(world& context, simulated_cluster& cluster) : world_(context), cluster_(cluster) {}

    /// Lets one replica of an intact group fall behind, and destroys the others a moment later.
    void plan_loss();
    /// One survivor's log ends with an undecided commit. That of another group has its whole log, but applied little.
    void plan_losses_after_long_lag();
    void lose_now(group_id group);
    bool is_finished() const;
    /// Calls the rebuild once, and aims faults at its steps. A task of the root group's leader runs this.
    void rebuild(node_process& process);

    /// Throws `violation` unless the reports name all that was lost, and no refused transaction has taken effect.
    void judge(history const& told, replayed_logs const& logs) const;
    /// Sends the requests of a node that has missed the rebuild or an election. Few runs delay a real one for so long.
    void probe_late_requests(node_process& process) const;

private:
    class host;

    node_id any_member(group_id group);
    /// Returns the replica's state without commits, or an empty one if the replica does not run.
    cluster::commit_trace state_of(group_id group, node_id node) const;
    void stall_until(group_id group, node_id node, std::uint64_t time_ms);
    /// With `needs_later_entry`, the commit must be older than the replica's last entry.
    void stall_when_undecided(group_id group, node_id node, bool needs_later_entry, std::uint64_t until_ms);
    void lose_majority(group_id group, node_id survivor, simulated_cluster::survivor_log log);
    /// It first waits up to `patience_ms` until the survivor has an undecided commit that is older than its last entry.
    void isolate_survivor(group_id group, node_id node, std::uint64_t patience_ms);
    void judge_reports(replayed_logs const& logs) const;
    void judge_accounts() const;

    world& world_;
    simulated_cluster& cluster_;
    std::set<group_id> victims_;
    std::map<group_id, replayed_logs> logs_at_loss_;
    std::uint64_t last_loss_ = 0;  // This is a `world::next_moment`.
    std::map<group_id, cluster::rebuild_gap> gaps_;
    std::set<row_key> rows_in_unknown_shards_;
};

}  // namespace phantomdb::test::groups
