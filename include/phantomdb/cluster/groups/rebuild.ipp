/// @file Runs the steps of a rebuild.
#pragma once

#include <phantomdb/cluster/groups/rebuild.hpp>

#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/rebuild_repair.hpp>
#include <phantomdb/cluster/groups/shard_salvage.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

namespace {

error unfinished_rebuild(std::string message, std::string hint) {
    return error(errc::object_not_in_prerequisite_state, std::move(message)).with_hint(std::move(hint));
}

/// One thread runs the steps that rebuild.hpp lists.
class group_rebuild {
public:
    group_rebuild(group_node& node, rebuild_host& host, rebuild_plan plan, rebuild_options const& options,
                  mvcc::interrupt const& cancel)
        : node_(node),
          host_(host),
          options_(options),
          cancel_(cancel),
          epoch_(node.root().shard().epoch()),
          plan_(std::move(plan)) {}

    std::string run() {
        store_records({});
        for (raft::node_id const number : options_.lost_nodes) {
            if (plan_.members.contains(number)) host_.remove_node(number);
        }
        auto const is_fencing = [](auto const& entry) { return entry.second.record.stage == rebuild_stage::fencing; };
        if (std::ranges::any_of(plan_.steps, is_fencing)) {
            await_fences();
            recover_outcomes();
        }
        repair();
        await_outcomes();
        std::string report = host_.write_report(find_gaps());
        finish(report);
        return report;
    }

private:
    using traces = std::map<group_id, commit_trace>;

    std::chrono::milliseconds now() const { return node_.around().now(); }

    template <class Predicate>
    void await(std::string const& what, Predicate const& is_done) const {
        auto const deadline = now() + 2 * options_.lease + options_.patience;
        for (; !is_done(); node_.pause(std::chrono::milliseconds(100))) {
            cancel_.check();
            if (now() < deadline && node_.root().shard().epoch() == epoch_) continue;
            throw unfinished_rebuild("the rebuild was interrupted while it waited for " + what,
                                     "phantom.rebuild_plan() shows how to continue it.");
        }
    }

    void store_records(storage::write_batch batch) const {
        for (auto const& [group, step] : plan_.steps) batch.put(rebuild_key(group), codec::pack(step.record));
        node_.root().commit_records(std::move(batch), epoch_);
    }

    void await_fences() const {
        host_.show_progress("fencing the other replicas, which takes at least " +
                            std::to_string(options_.lease / std::chrono::seconds(1)) + " seconds");
        await("the surviving replicas", [&] {
            replica_reports reports = host_.gather_reports();
            return std::ranges::all_of(plan_.steps, [&](auto const& entry) {
                auto const& replicas = reports[entry.second.host];
                auto const report = std::ranges::find(replicas, entry.first, &replica_report::group);
                return report != replicas.end() && report->log.rebuild_term == entry.second.record.term;
            });
        });
        // The margin allows for messages in flight, for read leases, and for clocks that run at different rates.
        await("the leases to expire", [this, end = now() + options_.lease * 6 / 5] { return now() > end; });
    }

    commit_trace trace(group_id group, trace_request request) const {
        auto const step = plan_.steps.find(group);
        request.needs_leader = is_repaired_ || step == plan_.steps.end();
        std::optional<commit_trace> result;
        await("the log of Raft group " + std::to_string(group), [&] {
            if (!request.needs_leader) result = ask_for_trace(node_, step->second.host, group, request, cancel_);
            if (!result && node_.has_leader(group))
                result = ask_for_trace(node_, node_.leader_of(group), group, request, cancel_);
            if (!result && was_removed(node_.root().shard().stored(), group)) result.emplace();
            return result.has_value();
        });
        return *std::move(result);
    }

    /// Returns the commits that fall into the gap of some rebuilt group.
    traces trace_all_groups() const {
        trace_request request{{}, newest_time, 0};
        for (auto const& [group, step] : plan_.steps) {
            request.groups.insert(group);
            request.from = std::min(request.from, step.record.gap_from);
            request.to = std::max(request.to, step.record.gap_to);
        }
        traces all;
        for (group_id const group : node_.map()->ready_groups()) {
            if (!plan_.without_survivor.contains(group)) all[group] = trace(group, request);
        }
        return all;
    }

    void recover_outcomes() {
        group_time const gap_to = node_.times().issue().time;
        for (auto& [group, step] : plan_.steps) {
            if (step.record.stage != rebuild_stage::fencing) continue;
            commit_trace const survivor = trace(group, {});
            step.record.gap_from = std::min({step.record.gap_from, survivor.last_entry, survivor.oldest_undecided});
            step.record.gap_to = gap_to;
            step.record.schema_version = std::min(step.record.schema_version, survivor.schema_version);
            step.record.last_entry = survivor.last_entry;
            step.record.stage = rebuild_stage::forcing;
        }
        storage::write_batch outcomes;
        for (auto const& [group, log] : trace_all_groups()) {
            for (auto const& [id, commit] : log.commits)
                outcomes.put(recovered_outcome_prefix() + id.bytes(), big_endian(commit.time));
        }
        store_records(std::move(outcomes));
    }

    void salvage_shards() {
        shard_salvage const salvage(node_, plan_, [&] { cancel_.check(); });
        for (auto const& [group, step] : plan_.steps) {
            auto const erased = salvage.erase_outdated(group);
            for (std::uint32_t const object : erased.objects) host_.note_erased_object(group, object, erased.raw_copy);
        }
        for (auto const& [group, shards] : salvage.run()) host_.note_unknown_shards(group, shards);
    }

    void repair() {
        host_.show_progress("starting the groups from their surviving replicas");
        if (!plan_.without_survivor.empty()) {
            throw unfinished_rebuild("the rebuild cannot finish while Raft group " +
                                         std::to_string(*plan_.without_survivor.begin()) + " has no replica",
                                     "Give up its rows with phantom.reset_lost_shard. Then call "
                                     "phantom.rebuild_groups() again.");
        }
        bool has_salvaged = false;
        await("the leaders of all Raft groups, and for open DDL transactions", [&] {
            try {
                if (!has_salvaged) salvage_shards();
                has_salvaged = true;
                rebuild_repair(node_, host_).commit(plan_);
                return true;
            } catch (error const& failure) {
                if (!is_passing_failure(failure) && failure.code != outcome_unknown) throw;
                return false;
            }
        });
        is_repaired_ = true;
    }

    /// An intact group can also have prepared a commit whose other part is lost. It needs the recovered outcomes too.
    void await_outcomes() const {
        group_time gap_to = 0;
        for (auto const& [group, step] : plan_.steps) gap_to = std::max(gap_to, step.record.gap_to);
        for (group_id const group : node_.map()->ready_groups()) {
            await("the outcomes of the commits that were under way",
                  [&] { return trace(group, {}).oldest_undecided >= gap_to; });
        }
    }

    /// Returns the commits that other groups have applied, and the rebuilt group has not, in the order of their times.
    static auto find_incomplete(traces const& all, group_id rebuilt, rebuild_record const& record) {
        std::map<std::pair<group_time, commit_id>, std::vector<std::string>> incomplete;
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

    std::vector<rebuild_gap> find_gaps() const {
        traces const all = trace_all_groups();
        std::vector<rebuild_gap> gaps;
        for (auto const& [group, step] : plan_.steps) {
            if (!all.contains(group)) continue;
            group_time const certain_from = std::min(all.at(group).complete_from, step.record.last_entry + 1);
            gaps.push_back({group, step, find_incomplete(all, group, step.record), certain_from, {}});
            for (auto const& [other, log] : all) {
                if (other != group && log.complete_from > step.record.gap_from)
                    gaps.back().short_logs[other] = log.complete_from;
            }
        }
        return gaps;
    }

    void finish(std::string_view report) {
        group_time const after_repair = node_.times().issue().time;
        for (auto& [group, step] : plan_.steps) {
            step.record.stage = rebuild_stage::finished;
            step.record.gap_to = after_repair;  // The group refuses earlier snapshots.
        }
        storage::write_batch batch;
        batch.erase_span(recovered_outcome_prefix(), codec::prefix_end(recovered_outcome_prefix()));
        constexpr std::size_t most_bytes = std::size_t{16} << 20;
        batch.put(rebuild_report_key(),
                  report.size() <= most_bytes
                      ? std::string(report)
                      : std::string(report.substr(0, report.rfind('\n', most_bytes))) + "\nThe rest was not stored.");
        store_records(std::move(batch));
    }

    group_node& node_;
    rebuild_host& host_;
    rebuild_options const& options_;
    mvcc::interrupt const& cancel_;
    std::uint64_t const epoch_;
    rebuild_plan plan_;
    bool is_repaired_ = false;
};

}  // namespace

std::optional<commit_trace> ask_for_trace(group_node& node, raft::node_id host, group_id group,
                                          trace_request const& request, mvcc::interrupt const& cancel) {
    if (host == raft::nobody) return std::nullopt;
    pending_call call = node.send(host, group, group_request_kind::trace, codec::pack(request));
    auto const reply = node.await(call, &cancel);
    return reply ? std::optional(codec::unpack<commit_trace>(*reply)) : std::nullopt;
}

std::string run_rebuild(group_node& node, rebuild_host& host, rebuild_plan plan, rebuild_options const& options,
                        mvcc::interrupt const& cancel) {
    return group_rebuild(node, host, std::move(plan), options, cancel).run();
}

}  // namespace phantomdb::cluster
