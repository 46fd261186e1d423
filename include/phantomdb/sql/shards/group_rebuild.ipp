/// @file Checks the arguments of a rebuild, and words its reports.
#pragma once

#include <phantomdb/sql/shards/group_rebuild.hpp>

#include <phantomdb/cluster/groups/rebuild.hpp>
#include <phantomdb/cluster/groups/replica_fence.hpp>
#include <phantomdb/cluster/groups/shard_salvage.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/feed_keeper.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>
#include <phantomdb/sql/shards/rebuild_labels.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <mutex>
#include <vector>

namespace phantomdb::sql {

namespace {

error rebuild_refusal(std::string message, std::string hint) {
    return error(errc::object_not_in_prerequisite_state, std::move(message)).with_hint(std::move(hint));
}

using cluster::rebuild_plan;

rebuild_plan make_rebuild_plan(instance::shared_state& shared) {
    cluster::group_node const& node = shared.replicated->groups();
    node.root().catch_up();
    replica_reports reports = gather_replica_reports(shared, true);
    std::set<raft::node_id> members;
    for (cluster::replica_status const status = shared.replica->status(); auto const& member : status.picture.members) {
        if (member.is_heard && !reports.contains(member.node)) throw rebuild_plan::no_report(member.node);
        members.insert(member.node);
    }
    return {node, members, std::move(reports)};
}

std::vector<std::string> describe_lost_groups(rebuild_plan const& plan) {
    std::vector<std::string> lines;
    lines.reserve(plan.without_survivor.size());
    for (cluster::group_id const group : plan.without_survivor)
        lines.push_back(fmt::format("Raft group {} has no replica on a running node, and cannot be rebuilt.", group));
    return lines;
}

/// Serves the rebuild that one session runs, and collects the lines of its report.
class session_rebuild_host final : public cluster::rebuild_host {
public:
    explicit session_rebuild_host(session_core& session) : session_(session), shared_(session.shared) {}

    replica_reports gather_reports() override { return gather_replica_reports(shared_, true); }
    void remove_node(raft::node_id number) override { shared_.replica->remove_member(number); }
    void give_up_feeds(mvcc::local_transaction& transaction, cluster::group_id group) override {
        sql::give_up_feeds(shared_, transaction, group);
    }

    void show_progress(std::string const& text) override {
        session_.note(severity::notice, sqlstate{"00000"}, text, {}, {});
        shared_.replica->tell_trouble("rebuild: " + text);
    }

    void note_erased_object(cluster::group_id group, std::uint32_t object, std::string const& raw_copy) override {
        add_logged_line(fmt::format(
            "Raft group {} had missed a truncation or rewrite of {}, and now has none of its rows. The file {} "
            "on node {} has a raw copy.",
            group, rebuild_labels(shared_.catalog.current()).object_name(object), raw_copy,
            cluster::number_of(shared_.replicated->groups().leader_of(group))));
    }

    void note_unknown_shards(cluster::group_id group, std::set<std::uint64_t> const& shards) override {
        add_logged_line(
            fmt::format("The survivor of Raft group {} predates these shards, which may lack rows of any age if "
                        "they were moved there: {}.",
                        group, fmt::join(shards, ", ")));
    }

    std::string write_report(std::vector<cluster::rebuild_gap> const& gaps) override {
        rebuild_labels const labels(shared_.catalog.current());
        for (cluster::rebuild_gap const& gap : gaps) describe_gap(gap, labels);
        if (shared_.replicated->archiver() != nullptr)
            lines_.emplace_back(
                "The WAL archive may no longer continue. Start all nodes with an empty one, and take a backup.");
        return fmt::to_string(fmt::join(lines_, "\n"));
    }

private:
    void add_logged_line(std::string line) {
        shared_.replica->tell_trouble("rebuild: " + line);
        lines_.push_back(std::move(line));
    }

    void describe_gap(cluster::rebuild_gap const& gap, rebuild_labels const& labels) {
        add_logged_line(fmt::format(
            "Raft group {} was rebuilt from node {}. Its commits since {} may be missing. Incomplete commits in "
            "several groups: {}.",
            gap.group, cluster::number_of(gap.step.host), group_time_text(gap.step.record.gap_from),
            gap.incomplete.size()));
        for (auto const& [commit, keys] : gap.incomplete) {
            lines_.push_back(fmt::format("  A commit at {} or later {} its part in group {}. Elsewhere it wrote {}.",
                                         group_time_text(commit.first),
                                         commit.first >= gap.certain_from ? "lacks" : "may lack", gap.group,
                                         fmt::join(labels.describe(keys), ", ")));
        }
        for (auto const& [group, time] : gap.short_logs) {
            lines_.push_back(fmt::format("  The log of group {} begins at {}, so earlier commits may not be listed.",
                                         group, group_time_text(time)));
        }
    }

    session_core& session_;
    instance::shared_state& shared_;
    std::vector<std::string> lines_;
};

void require_lost_nodes(rebuild_plan const& plan, std::set<raft::node_id> const& lost_nodes) {
    for (raft::node_id const number : lost_nodes) {
        if (plan.running_nodes.contains(number))
            throw rebuild_refusal(fmt::format("node {} is running", number),
                                  "Name only the nodes that are gone for good.");
    }
    for (raft::node_id const number : plan.absent_nodes) {
        if (lost_nodes.contains(number)) continue;
        throw rebuild_refusal(
            fmt::format("node {} is down, and may have a more current replica", number),
            "Start it, or name it too if it is gone for good. phantom.rebuild_plan() shows the call.");
    }
}

}  // namespace

std::string describe_rebuild(session_core& session) {
    rebuild_plan const plan = make_rebuild_plan(session.shared);
    rebuild_labels const labels(session.shared.catalog.current());
    std::vector<std::string> lines = describe_lost_groups(plan);
    for (auto const& [group, step] : plan.steps) {
        lines.push_back(
            fmt::format("Raft group {} can be rebuilt from node {}.", group, cluster::number_of(step.host)));
        auto const survivor =
            cluster::ask_for_trace(session.shared.replicated->groups(), step.host, group, {}, session.cancel);
        if (!survivor) continue;
        lines.back() += fmt::format(
            " Its commits since {} may be missing.",
            group_time_text(std::min({step.record.gap_from, survivor->last_entry, survivor->oldest_undecided})));
        for (auto const& [object, version] :
             cluster::rewrites_since(session.shared.replicated->groups(), survivor->schema_version))
            lines.push_back(
                fmt::format("  {} was truncated or rewritten since then, so ALL its rows in this group may be lost.",
                            labels.object_name(object)));
    }
    if (!plan.steps.empty()) {
        if (session.shared.replicated->archiver() != nullptr)
            lines.emplace_back("The WAL archive may reach further than these replicas, so a restore may lose less.");
        lines.push_back(fmt::format("To confirm{}, run this on node {}: select phantom.rebuild_groups({});",
                                    plan.absent_nodes.empty() ? "" : ", and to remove the named nodes for good",
                                    session.shared.replica->leader().node, fmt::join(plan.absent_nodes, ", ")));
    }
    if (lines.empty()) {
        lines.emplace_back("No Raft group needs a rebuild.");
        storage::database_snapshot const root = session.shared.shard->stored();
        if (auto const report = root.get(cluster::rebuild_report_key()))
            lines.push_back("The last one reported:\n" + std::string(report->value));
    }
    return fmt::to_string(fmt::join(lines, "\n"));
}

std::string rebuild_groups(session_core& session, std::set<raft::node_id> const& lost_nodes) {
    if (!session.shared.replica->takes_writes())
        throw rebuild_refusal("this node is not the leader of its cluster",
                              session.shared.replica->not_the_leader().hint);
    if (session.modes.read_only) throw session.refuse_writing("cannot change a cluster in a read-only transaction");
    std::unique_lock const only_rebuild(session.shared.replicated->rebuild_mutex, std::try_to_lock);
    if (!only_rebuild) throw error(errc::object_in_use, "another session is rebuilding Raft groups");

    rebuild_plan plan = make_rebuild_plan(session.shared);
    require_lost_nodes(plan, lost_nodes);
    if (plan.steps.empty()) return describe_rebuild(session);
    auto const& timing = session.shared.replica->options();
    auto const lease = cluster::replica_fence::lease_length(timing.election_ticks * timing.tick);
    cluster::rebuild_options const options{lost_nodes, std::chrono::ceil<std::chrono::milliseconds>(lease),
                                           std::chrono::milliseconds(session.settings.active().cluster_timeout_ms)};
    session_rebuild_host host(session);
    return cluster::run_rebuild(session.shared.replicated->groups(), host, std::move(plan), options, session.cancel);
}

}  // namespace phantomdb::sql
