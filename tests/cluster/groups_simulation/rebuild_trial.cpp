// Destroys majorities, runs the real steps of a rebuild, and compares its reports with the logs.
#include "cluster/groups_simulation/rebuild_trial.hpp"

#include <phantomdb/cluster/groups/move_fence.hpp>

#include <algorithm>

namespace phantomdb::test::groups {

namespace {

bool has_version(replayed_logs const& logs, row_key key, std::uint64_t version) {
    return std::ranges::any_of(logs.rows.at(key),
                               [&](row_change const& change) { return change.value.version == version; });
}

}  // namespace

class rebuild_trial::host final : public cluster::rebuild_host {
public:
    host(rebuild_trial& trial, node_process& process) : trial_(trial), world_(trial.world_), process_(process) {}

    cluster::replica_reports gather_reports() override {
        cluster::replica_reports reports;
        for (auto const& [node, process] : trial_.cluster_.processes()) {
            if (!process->is_running() || world_.is_cut(node, process_.id())) continue;
            for (auto const& [group, replica] : process->replicas()) reports[node].push_back(replica->report());
        }
        return reports;
    }
    void remove_node(node_id) override { throw violation("a rebuild removes a node that the operator has not named"); }
    void give_up_feeds(mvcc::local_transaction&, group_id) override { plan_fault(10 * world_.plan.delay_ms); }

    void show_progress(std::string const& text) override {
        world_.trace("node ", process_.id(), " is ", text);
        plan_fault(400);
    }
    void note_erased_object(group_id, std::uint32_t, std::string const&) override {
        throw violation("a rebuild erases a table that was not rewritten");
    }
    void note_unknown_shards(group_id, std::set<std::uint64_t> const& shards) override {
        auto const map = process_.node().map();
        for (table const of : {table::accounts, table::reserves}) {
            for (row_key key{of, 0}; key.row < world_.plan.rows; ++key.row) {
                cluster::group_shard const* const shard = map->shard_of(key.bytes());
                if (shard != nullptr && shards.contains(shard->number)) trial_.rows_in_unknown_shards_.insert(key);
            }
        }
    }
    std::string write_report(std::vector<cluster::rebuild_gap> const& gaps) override {
        for (cluster::rebuild_gap const& gap : gaps) {
            world_.trace("group ", gap.group, " has a gap from ", gap.step.record.gap_from, " to ",
                         gap.step.record.gap_to);
            trial_.gaps_[gap.group] = gap;
        }
        plan_fault(world_.plan.delay_ms);
        return "report";
    }

private:
    void plan_fault(std::uint64_t within_ms) {
        if (!world_.is_faulty || !world_.random.chance(1, 3)) return;
        world_.clock.after(nullptr, world_.random.below(within_ms + 1), [&trial = trial_, &process = process_] {
            world& context = trial.world_;
            if (!context.is_faulty || trial.is_finished()) return;
            if (context.random.chance(2, 3))
                return trial.cluster_.inject_fault(&process,
                                                   context.pick({cluster::root_group, *trial.victims_.begin()}));
            std::size_t const victims = trial.victims_.size();
            trial.plan_loss();
            context.count(event::second_loss, trial.victims_.size() - victims);
        });
    }

    rebuild_trial& trial_;
    world& world_;
    node_process& process_;
};

node_id rebuild_trial::any_member(group_id group) {
    auto const& members = cluster_.groups().at(group).members();
    return std::next(members.begin(), static_cast<std::ptrdiff_t>(world_.random.below(members.size())))->first;
}

cluster::commit_trace rebuild_trial::state_of(group_id group, node_id node) const {
    if (cluster_.groups().at(group).members().at(node) == nullptr) return {};
    auto const replica = cluster_.processes().at(node)->node().replica(group);
    return replica != nullptr && replica->has_history() ? cluster::trace_commits(*replica, {})
                                                        : cluster::commit_trace();
}

void rebuild_trial::stall_until(group_id group, node_id node, std::uint64_t time_ms) {
    if (auto* const replica = cluster_.groups().at(group).members().at(node))
        replica->stall(time_ms - world_.clock.now() + 1);
}

void rebuild_trial::lose_majority(group_id group, node_id survivor, simulated_cluster::survivor_log log) {
    logs_at_loss_[group] = replay(world_, cluster_.groups());
    last_loss_ = world_.next_moment();
    cluster_.lose_majority(group, survivor, log);
}

void rebuild_trial::lose_now(group_id group) {
    victims_.insert(group);
    lose_majority(group, any_member(group), simulated_cluster::survivor_log::whole);
}

void rebuild_trial::plan_loss() {
    auto const group = static_cast<group_id>(1 + world_.random.below(world_.plan.groups - 1));
    if (!victims_.insert(group).second) return;
    node_id const survivor = any_member(group);
    constexpr std::uint64_t patience_ms = 200;
    isolate_survivor(group, survivor, world_.random.chance(1, 3) ? patience_ms : 0);
}

void rebuild_trial::isolate_survivor(group_id group, node_id node, std::uint64_t patience_ms) {
    if (patience_ms > 0 && cluster_.groups().at(group).members().at(node) != nullptr) {
        if (auto const state = state_of(group, node); state.oldest_undecided >= state.last_entry) {
            world_.clock.after(nullptr, 1, [=, this] { isolate_survivor(group, node, patience_ms - 1); });
            return;
        }
    }
    using enum simulated_cluster::survivor_log;
    auto const log = world_.random.chance(3, 4) ? cut_anywhere : current;
    std::uint64_t const delay_ms = world_.random.below(world_.pick<std::uint64_t>({20, 150, 1000}));
    if (log != current) stall_until(group, node, world_.clock.now() + delay_ms);
    world_.clock.after(nullptr, delay_ms, [=, this] { lose_majority(group, node, log); });
}

void rebuild_trial::plan_losses_after_long_lag() {
    using enum simulated_cluster::survivor_log;
    std::uint64_t const delay_ms = 1500 + world_.random.below(2000), loss_ms = world_.clock.now() + delay_ms;
    for (group_id group = 1; group < std::min<group_id>(3, world_.plan.groups); ++group) {
        victims_.insert(group);
        node_id const node = any_member(group);
        if (group == 1) stall_when_undecided(group, node, world_.random.chance(2, 3), loss_ms);
        else stall_until(group, node, loss_ms);
        world_.clock.after(nullptr, delay_ms,
                           [=, this] { lose_majority(group, node, group == 1 ? only_applied : whole); });
        if (world_.random.chance(1, 2)) return;
    }
}

void rebuild_trial::stall_when_undecided(group_id group, node_id node, bool needs_later_entry, std::uint64_t until_ms) {
    if (world_.clock.now() >= until_ms) return;
    auto const state = state_of(group, node);
    if (state.oldest_undecided < (needs_later_entry ? state.last_entry : cluster::newest_time))
        return stall_until(group, node, until_ms);
    world_.clock.after(nullptr, 1, [=, this] { stall_when_undecided(group, node, needs_later_entry, until_ms); });
}

bool rebuild_trial::is_finished() const {
    node_process const* const leader = cluster_.leader_of(cluster::root_group);
    return leader != nullptr && std::ranges::all_of(victims_, [&](group_id group) {
               auto const record = cluster::find_rebuild(leader->root().stored(), group);
               return record && record->stage == cluster::rebuild_stage::finished;
           });
}

void rebuild_trial::rebuild(node_process& process) {
    using std::chrono::milliseconds;
    host services(*this, process);
    std::set<node_id> members;
    for (auto const& entry : cluster_.processes()) members.insert(entry.first);
    try {
        process.node().root().catch_up();
        cluster::rebuild_plan plan(process.node(), members, services.gather_reports());
        if (plan.steps.empty() || !plan.absent_nodes.empty() || process.root().epoch() == 0) return;
        // The model has no replicas that are only cut off, so short leases do no harm.
        cluster::rebuild_options const options{{}, milliseconds(200), milliseconds(2000)};
        cluster::run_rebuild(process.node(), services, std::move(plan), options, mvcc::interrupt());
    } catch (error const& failure) {
        world_.trace("node ", process.id(), " gives up a rebuild: ", failure.message, ' ', failure.detail);
        world_.count(event::interrupted_rebuild);
        bool const is_expected = cluster::is_passing_failure(failure) || failure.code == cluster::outcome_unknown ||
                                 failure.code == errc::object_not_in_prerequisite_state;
        if (!is_expected && process.is_running())
            throw violation("a rebuild fails without a reason: " + failure.message);
    }
}

void rebuild_trial::judge(history const& told, replayed_logs const& logs) const {
    judge_reports(logs);
    judge_accounts();
    for (recorded_transaction const& record : told.transactions) {
        for (auto const& [key, write] : record.effects.writes) {
            if (!write.value.is_present()) continue;
            bool const is_applied = has_version(logs, key, write.value.version);
            if (is_applied ? record.result == outcome::aborted
                           : record.result == outcome::committed && record.commit_began > last_loss_)
                throw violation("after a rebuild, " + key.name() + " contradicts the outcome of T" +
                                std::to_string(record.number));
        }
    }
}

void rebuild_trial::probe_late_requests(node_process& process) const {
    for (auto const& [group, gap] : gaps_) {
        for (auto const& [commit, keys] : gap.incomplete) {
            cluster::record_request const request{commit.second, {group}, true};
            auto const record = codec::unpack<cluster::commit_record>(
                process.node().ask(group, cluster::group_request_kind::record, codec::pack(request)));
            if (record.state == cluster::commit_state::aborted && record.time <= commit.first)
                throw violation("a rebuilt group proves the abort of a commit that other groups have applied");
        }
    }
    cluster::trace_request const for_report{{}, 0, cluster::newest_time, true};
    for (auto const& [node, other] : cluster_.processes()) {
        if (other != cluster_.leader_of(cluster::root_group) &&
            cluster::ask_for_trace(process.node(), node, cluster::root_group, for_report, mvcc::interrupt()))
            throw violation("a follower supplies a log for the report of a rebuild");
    }
}

void rebuild_trial::judge_reports(replayed_logs const& logs) const {
    std::set<std::pair<cluster::commit_id, group_id>> listed;
    for (auto const& [group, gap] : gaps_) {
        world_.count(event::rebuild);
        world_.count(event::incomplete_commit, gap.incomplete.size());
        for (auto const& [commit, keys] : gap.incomplete) listed.emplace(commit.second, group);
        for (auto const& [key, changes] : logs_at_loss_.at(group).rows) {
            for (row_change const& change : changes) {
                bool const is_in_gap = change.time >= gap.step.record.gap_from && change.time < gap.step.record.gap_to;
                if (change.group == group && change.value.is_present() && !is_in_gap &&
                    !has_version(logs, key, change.value.version))
                    throw violation("a rebuild loses a write of " + key.name() + " outside the reported gap");
            }
        }
    }
    if (!std::ranges::includes(listed, logs.missing_parts))
        throw violation("a rebuild does not list an incomplete commit");
    if (listed != logs.missing_parts) throw violation("a rebuild lists a commit that is whole");
    for (auto const& part : listed) {
        if (logs.prepared_parts.contains(part))
            throw violation("a survivor aborts a commit that other groups have applied");
    }
}

/// No client deletes an account.
void rebuild_trial::judge_accounts() const {
    auto const map = cluster_.leader_of(cluster::root_group)->node().map();
    for (table const of : {table::accounts, table::reserves}) {
        for (row_key key{of, 0}; key.row < world_.plan.rows; ++key.row) {
            raft_replica const& owner = *cluster_.groups().at(map->group_of(key.bytes())).leader();
            if (!owner.shard().stored().get(key.bytes()) && !rows_in_unknown_shards_.contains(key))
                throw violation("a rebuild loses " + key.name() + " without a report");
        }
    }
}

}  // namespace phantomdb::test::groups
