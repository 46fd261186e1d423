/// @file Runs the steps of a rebuild, and words its reports.
#pragma once

#include <phantomdb/sql/shards/group_rebuild.hpp>

#include <phantomdb/cluster/groups/commit_trace.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/replica_fence.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/rebuild_labels.hpp>
#include <phantomdb/sql/shards/rebuild_repair.hpp>
#include <phantomdb/sql/shards/shard_salvage.hpp>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <chrono>
#include <mutex>
#include <thread>
#include <vector>

namespace phantomdb::sql {

namespace {

error rebuild_refusal(std::string message, std::string hint) {
    return error(errc::object_not_in_prerequisite_state, std::move(message)).with_hint(std::move(hint));
}

/// Returns nothing while the replica on `host` does not run.
std::optional<cluster::commit_trace> ask_for_trace(session_core& session, raft::node_id host, cluster::group_id group,
                                                   cluster::trace_request const& request) {
    cluster::group_node& node = session.shared.replicated->groups();
    if (host == raft::nobody) return std::nullopt;
    cluster::pending_call call = node.send(host, group, cluster::group_request_kind::trace, codec::pack(request));
    auto const reply = node.await(call, &session.cancel);
    return reply ? std::optional(codec::unpack<cluster::commit_trace>(*reply)) : std::nullopt;
}

std::vector<std::string> describe_lost_groups(rebuild_plan const& plan) {
    std::vector<std::string> lines;
    lines.reserve(plan.without_survivor.size());
    for (cluster::group_id const group : plan.without_survivor)
        lines.push_back(fmt::format("Raft group {} has no replica on a running node, and cannot be rebuilt.", group));
    return lines;
}

/// The session's thread runs the steps that group_rebuild.hpp lists.
class group_rebuild {
public:
    group_rebuild(session_core& session, rebuild_plan plan)
        : session_(session),
          shared_(session.shared),
          node_(shared_.replicated->groups()),
          epoch_(shared_.shard->epoch()),
          plan_(std::move(plan)),
          report_(describe_lost_groups(plan_)) {}

    std::string run(std::set<raft::node_id> const& lost_nodes) {
        store_records({});
        for (raft::node_id const number : lost_nodes) {
            if (plan_.members.contains(number)) shared_.replica->remove_member(number);
        }
        auto const is_fencing = [](auto const& entry) {
            return entry.second.record.stage == cluster::rebuild_stage::fencing;
        };
        if (std::ranges::any_of(plan_.steps, is_fencing)) {
            await_fences();
            recover_outcomes();
        }
        repair();
        report_gaps();
        if (shared_.replicated->archiver() != nullptr)
            report_.emplace_back(
                "The WAL archive may no longer continue. Start all nodes with an empty one, and take a backup.");
        std::string report = fmt::to_string(fmt::join(report_, "\n"));
        finish(report);
        return report;
    }

private:
    using clock = std::chrono::steady_clock;
    using traces = std::map<cluster::group_id, cluster::commit_trace>;

    clock::duration lease() const {
        return cluster::replica_fence::lease_length(shared_.replica->options().election_ticks *
                                                    shared_.replica->options().tick);
    }

    void show_progress(std::string const& text) const {
        session_.note(severity::notice, sqlstate{"00000"}, text, {}, {});
        shared_.replica->tell_trouble("rebuild: " + text);
    }

    template <class Predicate>
    void await(std::string const& what, Predicate const& is_done) const {
        auto const deadline =
            clock::now() + 2 * lease() + std::chrono::milliseconds(session_.settings.active().cluster_timeout_ms);
        for (; !is_done(); std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
            session_.cancel.check();
            if (clock::now() < deadline && shared_.shard->epoch() == epoch_) continue;
            throw rebuild_refusal("the rebuild was interrupted while it waited for " + what,
                                  "phantom.rebuild_plan() shows how to continue it.");
        }
    }

    void store_records(storage::write_batch batch) const {
        for (auto const& [group, step] : plan_.steps) batch.put(cluster::rebuild_key(group), codec::pack(step.record));
        node_.root().commit_records(std::move(batch), epoch_);
    }

    void await_fences() const {
        show_progress(fmt::format("fencing the other replicas, which takes at least {} seconds",
                                  lease() / std::chrono::seconds(1)));
        await("the surviving replicas", [&] {
            replica_reports reports = gather_replica_reports(shared_, true);
            return std::ranges::all_of(plan_.steps, [&](auto const& entry) {
                auto const& replicas = reports[entry.second.host];
                auto const report = std::ranges::find(replicas, entry.first, &cluster::replica_report::group);
                return report != replicas.end() && report->log.rebuild_term == entry.second.record.term;
            });
        });
        // The margin allows for messages in flight, for read leases, and for clocks that run at different rates.
        await("the leases to expire", [end = clock::now() + lease() * 6 / 5] { return clock::now() > end; });
    }

    cluster::commit_trace trace(cluster::group_id group, cluster::trace_request const& request) const {
        auto const step = plan_.steps.find(group);
        std::optional<cluster::commit_trace> result;
        await(fmt::format("the log of Raft group {}", group), [&] {
            if (step != plan_.steps.end()) result = ask_for_trace(session_, step->second.host, group, request);
            if (!result && node_.has_leader(group))
                result = ask_for_trace(session_, node_.leader_of(group), group, request);
            if (!result && cluster::was_removed(shared_.shard->stored(), group)) result.emplace();
            return result.has_value();
        });
        return *std::move(result);
    }

    /// Returns the commits that fall into the gap of some rebuilt group.
    traces trace_all_groups() const {
        cluster::trace_request request{{}, cluster::newest_time, 0};
        for (auto const& [group, step] : plan_.steps) {
            request.groups.insert(group);
            request.from = std::min(request.from, step.record.gap_from);
            request.to = std::max(request.to, step.record.gap_to);
        }
        traces all;
        for (cluster::group_id const group : node_.map()->ready_groups()) {
            if (!plan_.without_survivor.contains(group)) all[group] = trace(group, request);
        }
        return all;
    }

    void recover_outcomes() {
        cluster::group_time const now = node_.times().issue().time;
        for (auto& [group, step] : plan_.steps) {
            if (step.record.stage != cluster::rebuild_stage::fencing) continue;
            cluster::commit_trace const survivor = trace(group, {});
            step.record.gap_from = std::min({step.record.gap_from, survivor.last_entry, survivor.oldest_undecided});
            step.record.gap_to = now;
            step.record.schema_version = std::min(step.record.schema_version, survivor.schema_version);
            step.record.last_entry = survivor.last_entry;
            step.record.stage = cluster::rebuild_stage::forcing;
        }
        storage::write_batch outcomes;
        for (auto const& [group, log] : trace_all_groups()) {
            for (auto const& [id, commit] : log.commits)
                outcomes.put(cluster::recovered_outcome_prefix() + id.bytes(), cluster::big_endian(commit.time));
        }
        store_records(std::move(outcomes));
    }

    void salvage_shards() {
        shard_salvage const salvage(node_, plan_, [&] { session_.cancel.check(); });
        rebuild_labels const labels(shared_.catalog.current());
        for (auto const& [group, step] : plan_.steps) {
            auto const erased = salvage.erase_outdated(group);
            for (std::uint32_t const object : erased.objects) {
                report_.push_back(fmt::format(
                    "Raft group {} had missed a truncation or rewrite of {}, and now has none of its rows. The file {} "
                    "on node {} has a raw copy.",
                    group, labels.object_name(object), erased.raw_copy, cluster::number_of(node_.leader_of(group))));
                shared_.replica->tell_trouble("rebuild: " + report_.back());
            }
        }
        for (auto const& [group, shards] : salvage.run()) {
            report_.push_back(
                fmt::format("The survivor of Raft group {} predates these shards, which may lack rows of any age if "
                            "they were moved there: {}.",
                            group, fmt::join(shards, ", ")));
            shared_.replica->tell_trouble("rebuild: " + report_.back());
        }
    }

    void repair() {
        show_progress("starting the groups from their surviving replicas");
        if (!plan_.without_survivor.empty()) {
            throw rebuild_refusal(fmt::format("the rebuild cannot finish while Raft group {} has no replica",
                                              *plan_.without_survivor.begin()),
                                  "Give up its rows with phantom.reset_lost_shard. Then call "
                                  "phantom.rebuild_groups() again.");
        }
        bool has_salvaged = false;
        await("the leaders of all Raft groups, and for open DDL transactions", [&] {
            try {
                if (!has_salvaged) salvage_shards();
                has_salvaged = true;
                rebuild_repair(shared_).commit(plan_);
                return true;
            } catch (error const& failure) {
                if (!cluster::is_passing_failure(failure) && failure.code != cluster::outcome_unknown) throw;
                return false;
            }
        });
        await("the outcomes of the commits that were under way", [&] {
            return std::ranges::all_of(plan_.steps, [&](auto const& entry) {
                return trace(entry.first, {}).oldest_undecided >= entry.second.record.gap_to;
            });
        });
    }

    /// Returns the commits that other groups have applied, and the rebuilt group has not, in the order of their times.
    static auto find_incomplete(traces const& all, cluster::group_id rebuilt, cluster::rebuild_record const& record) {
        std::map<std::pair<cluster::group_time, cluster::commit_id>, std::vector<std::string>> incomplete;
        for (auto const& [group, log] : all) {
            for (auto const& [id, commit] : log.commits) {
                bool const is_in_gap = commit.time >= record.gap_from && commit.time < record.gap_to;
                if (!is_in_gap || std::ranges::count(commit.participants, rebuilt) == 0 ||
                    all.at(rebuilt).commits.contains(id))
                    continue;
                auto& keys = incomplete[{commit.time, id}];
                keys.insert(keys.end(), commit.keys.begin(), commit.keys.end());
            }
        }
        return incomplete;
    }

    void report_gaps() {
        traces const all = trace_all_groups();
        rebuild_labels const labels(shared_.catalog.current());
        for (auto const& [group, step] : plan_.steps) {
            if (!all.contains(group)) continue;
            auto incomplete = find_incomplete(all, group, step.record);
            report_.push_back(fmt::format(
                "Raft group {} was rebuilt from node {}. Its commits since {} may be missing. Incomplete commits in "
                "several groups: {}.",
                group, cluster::number_of(step.host), group_time_text(step.record.gap_from), incomplete.size()));
            shared_.replica->tell_trouble("rebuild: " + report_.back());
            // A survivor that began with a Raft snapshot may have older commits that are not in its log.
            auto const certain_from = std::min(all.at(group).complete_from, step.record.last_entry + 1);
            for (auto& [commit, keys] : incomplete) {
                report_.push_back(fmt::format("  The commit at {} {} its part in group {}. Elsewhere it wrote {}.",
                                              group_time_text(commit.first),
                                              commit.first >= certain_from ? "lacks" : "may lack", group,
                                              fmt::join(labels.describe(keys), ", ")));
            }
            for (auto const& [other, log] : all) {
                if (other == group || log.complete_from <= step.record.gap_from) continue;
                report_.push_back(
                    fmt::format("  The log of group {} begins at {}, so earlier commits may not be listed.", other,
                                group_time_text(log.complete_from)));
            }
        }
    }

    void finish(std::string_view report) {
        for (auto& [group, step] : plan_.steps) step.record.stage = cluster::rebuild_stage::finished;
        storage::write_batch batch;
        batch.erase_span(cluster::recovered_outcome_prefix(), codec::prefix_end(cluster::recovered_outcome_prefix()));
        constexpr std::size_t most_bytes = std::size_t{16} << 20;
        batch.put(cluster::rebuild_report_key(),
                  report.size() <= most_bytes
                      ? std::string(report)
                      : std::string(report.substr(0, report.rfind('\n', most_bytes))) + "\nThe rest was not stored.");
        store_records(std::move(batch));
    }

    session_core& session_;
    instance::shared_state& shared_;
    cluster::group_node& node_;
    std::uint64_t const epoch_;
    rebuild_plan plan_;
    std::vector<std::string> report_;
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
    rebuild_plan const plan(session.shared);
    rebuild_labels const labels(session.shared.catalog.current());
    std::vector<std::string> lines = describe_lost_groups(plan);
    for (auto const& [group, step] : plan.steps) {
        lines.push_back(
            fmt::format("Raft group {} can be rebuilt from node {}.", group, cluster::number_of(step.host)));
        auto const survivor = ask_for_trace(session, step.host, group, {});
        if (!survivor) continue;
        lines.back() += fmt::format(
            " Its commits since {} may be missing.",
            group_time_text(std::min({step.record.gap_from, survivor->last_entry, survivor->oldest_undecided})));
        for (auto const& [object, version] :
             rewrites_since(session.shared.replicated->groups(), survivor->schema_version))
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

    rebuild_plan plan(session.shared);
    require_lost_nodes(plan, lost_nodes);
    if (plan.steps.empty()) return describe_rebuild(session);
    return group_rebuild(session, std::move(plan)).run(lost_nodes);
}

}  // namespace phantomdb::sql
