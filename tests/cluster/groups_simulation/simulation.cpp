// Runs the clients of one seed in a few bursts, lets the cluster settle, and has the run judged.
#include "cluster/groups_simulation/simulation.hpp"

#include "cluster/groups_simulation/judge.hpp"
#include "cluster/groups_simulation/lost_participant.hpp"
#include "cluster/groups_simulation/moves.hpp"
#include "cluster/groups_simulation/rebuild_trial.hpp"
#include "cluster/groups_simulation/simulated_cluster.hpp"
#include "cluster/groups_simulation/slow_prepare.hpp"
#include "cluster/groups_simulation/workload.hpp"

namespace phantomdb::test::groups {

namespace {

using std::chrono::milliseconds;

scenario draw_scenario(world& context) {
    sim::random_source& random = context.random;
    scenario plan;
    plan.nodes = context.pick<node_id>({3, 3, 4, 5});
    plan.groups = context.pick<group_id>({2, 3, 3, 4, 5, 6});
    plan.rows = context.pick({2U, 3U, 4U, 6U});
    plan.has_faults = random.chance(3, 4);
    plan.clients = !plan.has_faults && random.chance(1, 5) ? 1 : context.pick({2U, 3U, 4U, 6U});
    plan.levels = context.pick({level_mix::read_committed, level_mix::read_committed, level_mix::repeatable_read,
                                level_mix::serializable, level_mix::serializable, level_mix::mixed});
    plan.has_moves = plan.clients > 1 && random.chance(1, 2);
    plan.has_ddl = random.chance(1, 2);
    plan.prefers_short_paths = random.chance(1, 2);
    plan.delay_ms = context.pick<std::uint64_t>({1, 3, 3, 12});
    plan.slow_percent = context.pick({0U, 2U, 8U});
    // Reports spread the time to all nodes, which hides the omission of other rules.
    if (plan.has_faults && random.chance(1, 2)) plan.limits.report_interval = milliseconds(900);
    plan.limits.stretch_bytes = context.pick<std::size_t>({100, 1000, plan.limits.stretch_bytes});
    if (plan.has_faults) plan.limits.recover_after = milliseconds(context.pick({5, 100, 1000}));
    if (random.chance(1, 6)) plan.limits.abandon_after = milliseconds(3000);
    if (random.chance(1, 2)) plan.limits.pages.first_page_bytes = plan.limits.pages.page_bytes = 20;
    plan.limits.pages.write_slots = 1;
    plan.has_fast_timers = plan.has_faults && random.chance(1, 6);
    plan.has_long_fault = plan.has_faults && random.chance(1, 25);
    plan.has_feeds = random.chance(1, 4);
    plan.has_rebuild = plan.has_faults && random.chance(1, 4);
    return plan;
}

class simulation {
public:
    explicit simulation(world& context) : world_(context), cluster_(context) {}

    void run(run_options options) {
        run_for(20 + 10 * world_.plan.delay_ms);
        world_.is_faulty = world_.plan.has_faults;
        fault_percent_ = world_.pick({2U, 6U, 15U});
        if (options.is_only_rebuild) return run_any_rebuild();
        std::uint64_t const bursts = 1 + world_.random.below(3);
        for (std::uint64_t burst = 0; burst < bursts; ++burst) {
            if (burst > 0) run_for(world_.random.below(world_.pick<std::uint64_t>({100, 1000, 2500})));
            run_burst(static_cast<std::int64_t>(40 / bursts / world_.plan.clients));
        }
        if (world_.plan.clients > 1 && world_.plan.levels == level_mix::mixed) probe_real_time_order();
        if (world_.is_faulty && world_.plan.levels == level_mix::read_committed) probe_deposed_leader();
        if (world_.plan.has_long_fault) run_through_long_fault();
        world_.is_faulty = false;
        settle(false);
        commit_again();
        settle(world_.plan.limits.abandon_after < cluster::group_limits().abandon_after);
        replayed_logs const logs = replay(world_, cluster_.groups());
        if (!logs.missing_parts.empty()) throw violation("a transaction is committed in only some of its participants");
        judge(world_, history_, logs);
        cluster_.compare_stores(logs);
        if (world_.plan.has_rebuild) return run_through_rebuild();
        if (world_.plan.has_faults) return;
        node_process& process = *cluster_.any_running_process();
        if (world_.plan.groups > 3) {
            run_task(process, [&] { race_outcome_with_loss(world_, cluster_, process); });
        } else if (world_.plan.limits.abandon_after == cluster::group_limits().abandon_after &&
                   world_.random.chance(1, 3)) {
            run_task(process, [&] { commit_over_slow_link(world_, process); });
        }
    }

    /// Returns false if a task does not end although its process has stopped.
    bool shut_down() {
        world_.is_faulty = false;
        is_over_ = true;
        cluster_.shut_down();
        std::uint64_t const until = world_.clock.now() + longest_wait_ms;
        while (world_.clock.tasks() > 0 && world_.clock.now() < until && world_.clock.step()) {
        }
        return world_.clock.tasks() == 0;
    }

private:
    static constexpr std::uint64_t longest_wait_ms = 200'000, most_events = 2'000'000;

    /// Returns false if `is_done` does not come true in time.
    bool run_until(std::function<bool()> const& is_done, std::uint64_t limit_ms = longest_wait_ms) {
        for (std::uint64_t const until = world_.clock.now() + limit_ms; !is_done(); world_.clock.step()) {
            if (failure_) throw violation(*failure_);
            if (world_.clock.events() > most_events) throw violation("the run makes no progress");
            if (world_.clock.now() >= until) return false;
        }
        if (failure_) throw violation(*failure_);
        return true;
    }

    void run_for(std::uint64_t duration_ms) {
        run_until([] { return false; }, duration_ms);
    }

    void settle(bool with_records) {
        constexpr std::uint64_t limit_ms = 40'000, poll_ms = 20;
        std::uint64_t const until = world_.clock.now() + limit_ms;
        while (auto const work = cluster_.unfinished_work(with_records)) {
            if (world_.clock.now() > until) throw violation(*work);
            run_for(poll_ms);
        }
    }

    void run_burst(std::int64_t transactions) {
        start_burst(transactions);
        await_burst();
    }

    void start_burst(std::int64_t transactions) {
        for (unsigned client = 0; client < world_.plan.clients; ++client) start_client(client, transactions);
        if (world_.plan.has_moves) start_mover();
        if (world_.plan.has_moves && world_.plan.has_faults && world_.random.chance(1, 8)) start_mover();
        plan_fault(nullptr, static_cast<group_id>(world_.random.below(world_.plan.groups)), 200);
    }

    void await_burst() {
        if (!run_until([&] { return busy_clients_ + busy_movers_ == 0; }))
            throw violation(busy_clients_ > 0 ? "a client does not finish" : "a move does not finish");
    }

    /// This runs without other clients, because their messages would carry the reader's time to all leaders.
    void probe_real_time_order() {
        constexpr int probes = 6;
        for (int probe = 0; probe < probes; ++probe) {
            row_key const first = any_account();
            if (auto* const process = cluster_.any_running_process())
                read_around_two_writes(*process, first, any_account());
            if (!run_until([&] { return busy_clients_ == 0; })) throw violation("a client does not finish");
        }
    }

    /// A transaction on a deposed leader locks a key that the new leader has written, and commits without writes.
    void probe_deposed_leader() {
        constexpr std::uint64_t unnoticed_ms = 300;
        node_process const* const process = cluster_.any_running_process();
        if (process == nullptr) return;
        row_key const key = any_account();
        group_id const group = process->node().map()->group_of(key.bytes());
        node_process* const deposed = cluster_.leader_of(group);
        node_process* const leader = cluster_.elect(group, unnoticed_ms);
        if (leader != nullptr && deposed != nullptr && leader != deposed)
            world_.cut(leader->id(), deposed->id(), unnoticed_ms);
        auto const lock = [key](session& client) {
            return client.write({key.of}, short_path::none, [&] { client.lock_key(key); }), true;
        };
        start_transaction(
            world_.plan.clients, [key](session& client) { return overwrite_row(client, key), true; },
            [=, this] { start_transaction(world_.plan.clients, lock, [] {}, deposed); }, leader);
        await_burst();
    }

    void run_task(node_process& process, std::function<void()> const& work) {
        is_task_over_ = false;
        process.run([=, this] {
            catch_violations(work);
            is_task_over_ = true;
        });
        if (!run_until([&] { return is_task_over_; })) throw violation("a task does not finish");
    }

    void run_any_rebuild() {
        if (world_.random.chance(1, 4)) return rebuild_after_long_lag();
        bool const has_usual_timers =
            !world_.plan.has_fast_timers && world_.plan.limits.recover_after == cluster::group_limits().recover_after;
        if (world_.plan.groups > 3 && has_usual_timers && world_.random.chance(1, 3)) return rebuild_amid_commit();
        run_through_rebuild();
    }

    void rebuild_amid_commit() {
        world_.is_faulty = false;
        settle(false);
        rebuilds_.lose_now(3);
        run_until([&] {
            return std::ranges::all_of(cluster_.processes(),
                                       [](auto const& entry) { return entry.second->is_running(); });
        });
        run_for(2000);
        node_process* const process = cluster_.any_running_process();
        if (world_.random.chance(1, 2)) {
            run_task(*process, [&] { send_outcome_during_recovery(world_, *process); });
        } else {
            ++busy_clients_;
            process->run([=, this] {
                catch_violations([&] { commit_with_lost_vote(world_, *process); });
                --busy_clients_;
            });
        }
        await_rebuild();
    }

    void run_through_rebuild() {
        world_.is_faulty = true;
        start_burst(6);
        run_for(world_.random.below(50 * world_.plan.delay_ms));  // The survivor may then have prepared commits.
        do rebuilds_.plan_loss();
        while (world_.random.chance(1, 4));
        await_rebuild();
    }

    /// Without other faults, the commits that the survivors miss finish, and their records are deleted.
    void rebuild_after_long_lag() {
        world_.is_faulty = false;
        start_burst(20);
        rebuilds_.plan_losses_after_long_lag();
        await_rebuild();
    }

    /// The operator repeats the call until all groups are rebuilt. Clients, moves and faults go on meanwhile.
    void await_rebuild() {
        constexpr std::uint64_t faults_ms = 20'000, limit_ms = 120'000;
        for (std::uint64_t const start = world_.clock.now(); !rebuilds_.is_finished(); run_for(100)) {
            if (world_.clock.now() > start + faults_ms) world_.is_faulty = false;
            if (world_.clock.now() > start + limit_ms) throw violation("a rebuild does not finish");
            if (node_process* const leader = cluster_.leader_of(cluster::root_group))
                run_task(*leader, [=, this] { rebuilds_.rebuild(*leader); });
        }
        world_.is_faulty = false;
        await_burst();
        settle(false);
        rebuilds_.judge(history_, replay(world_, cluster_.groups()));
        node_process& asker = *cluster_.any_running_process();
        run_task(asker, [&] { rebuilds_.probe_late_requests(asker); });
        commit_again();
    }

    /// The fault begins amid one burst, and a second one runs after the records of silent processes have expired.
    void run_through_long_fault() {
        constexpr std::uint64_t duration_ms = 130'000, second_burst_ms = 70'000, latest_start_ms = 50;
        std::uint64_t const start = world_.clock.now() + world_.random.below(latest_start_ms);
        world_.clock.after(nullptr, start - world_.clock.now(), [this] { cluster_.inject_long_fault(duration_ms); });
        for (std::uint64_t const end : {start + second_burst_ms, start + duration_ms}) {
            run_burst(3);
            run_for(end - std::min(end, world_.clock.now()));
        }
    }

    /// It makes one move after another while clients run.
    void start_mover(int moves = 2) {
        node_process* const process = cluster_.any_running_process();
        if (process == nullptr || moves == 0 || busy_clients_ == 0 || is_over_) return;
        ++busy_movers_;
        process->run([=, this] {
            auto const on_step = [&] {
                if (world_.random.chance(1, 3)) plan_fault(process, cluster::root_group, 8 * world_.plan.delay_ms);
            };
            catch_violations([&] { change_shards(world_, *process, std::nullopt, on_step); });
            --busy_movers_;
            start_mover(moves - 1);
        });
    }

    /// A task must end in order, even if it finds a violation.
    void catch_violations(std::function<void()> const& work) {
        try {
            work();
        } catch (std::exception const& failure) {
            if (!failure_) failure_ = failure.what();
        }
    }

    /// Once the faults have ended, a transaction that uses all groups must soon succeed.
    void commit_again() {
        constexpr int most_attempts = 12;
        for (int attempt = 0; attempt < most_attempts; ++attempt) {
            std::size_t const number = history_.transactions.size();
            start_transaction(0, [&](session& client) { return touch_all_rows(world_, client), true; }, [] {});
            if (!run_until([&] { return busy_clients_ == 0; })) break;
            if (history_.transactions[number].result == outcome::committed) return;
            run_for(500);
        }
        throw violation("no transaction succeeds although all faults have ended");
    }

    void plan_fault(node_process* victim, group_id group, std::uint64_t within_ms) {
        if (!world_.is_faulty || !world_.random.chance(fault_percent_, 100)) return;
        world_.clock.after(nullptr, world_.random.below(within_ms + 1), [this, victim, group] {
            if (!is_over_) cluster_.inject_fault(victim, group);
        });
    }

    // ---- clients ----

    using statement_list = std::function<bool(session&)>;

    /// Half of the clients go on for a while if a move is under way, so that its hand-over meets transactions.
    void start_client(unsigned client, std::int64_t transactions) {
        constexpr std::int64_t most_extra_transactions = 5;
        if (transactions <= (busy_movers_ > 0 && client % 2 == 0 ? -most_extra_transactions : 0)) return;
        start_transaction(
            client, [this](session& current) { return run_random_statements(world_, current); },
            [this, client, transactions] { start_client(client, transactions - 1); });
    }

    /// Runs the transaction, usually on the client's last node, and then `next`.
    void start_transaction(unsigned client, statement_list const& statements, std::function<void()> const& next,
                           node_process* preferred = nullptr, std::optional<mvcc::isolation> level = std::nullopt) {
        if (is_over_) return;
        ++busy_clients_;
        node_process*& last = last_processes_[client];
        if (last == nullptr || !last->is_running() || client == world_.plan.clients || world_.random.chance(1, 4))
            last = cluster_.any_running_process();
        node_process* const process = preferred != nullptr && preferred->is_running() ? preferred : last;
        if (process == nullptr) {
            return world_.clock.after(nullptr, 100, [=, this] {
                --busy_clients_;
                start_transaction(client, statements, next, nullptr, level);
            });
        }
        process->run([=, this] {
            catch_violations([&] { run_transaction(*process, client, statements, level ? *level : draw_level()); });
            --busy_clients_;
            next();
        });
    }

    mvcc::isolation draw_level() {
        using enum mvcc::isolation;
        switch (world_.plan.levels) {
            case level_mix::read_committed: return read_committed;
            case level_mix::repeatable_read: return repeatable_read;
            case level_mix::serializable: return serializable;
            case level_mix::mixed: break;
        }
        return world_.pick({read_committed, repeatable_read, serializable});
    }

    void run_transaction(node_process& process, unsigned client, statement_list const& statements,
                         mvcc::isolation level) {
        recorded_transaction& record = history_.transactions.emplace_back();
        record.number = history_.transactions.size() - 1;
        record.client = client;
        record.process = process.node().process();
        record.level = level;
        record.began = world_.next_moment();
        world_.trace("T", record.number, " begins on node ", process.id(), " at level ",
                     static_cast<int>(record.level));
        try {
            session current(world_, process, history_, record, [&](row_key key) { on_step(process, record, key); });
            if (statements(current)) {
                current.commit();
                record.result = outcome::committed;
            }
        } catch (error const& failure) {
            world_.trace("T", record.number, " fails: ", failure.code.view(), ' ', failure.message, ' ',
                         failure.detail);
            if (failure.code == cluster::outcome_unknown) record.result = outcome::unknown;
            if (process.is_running()) check_error(record, failure);
        }
        if (!process.is_running()) {
            record.result = record.commit_began != 0 ? outcome::unknown : outcome::aborted;
            if (record.commit_began != 0) world_.count(event::crash_in_commit);
        }
        record.ended = world_.next_moment();
        world_.trace("T", record.number, " ends with outcome ", static_cast<int>(record.result));
        if (record.result == outcome::committed) tell_another_client(record);
    }

    /// Faults at random times would seldom hit a group just while a transaction depends on it.
    void on_step(node_process& process, recorded_transaction const& record, row_key key) {
        group_id const group = process.node().map()->group_of(key.bytes());
        plan_fault(&process, group, (record.commit_began != 0 ? 4 : 1) * world_.plan.delay_ms);
        if (record.commit_began != 0) maybe_lose_answers(process.id());
        if (record.commit_began != 0) return plan_fault(&process, group, 4 * world_.plan.delay_ms);
        if (!world_.is_faulty || key.of == table::catalog || !record.effects.locked_versions.empty() ||
            !world_.random.chance(1, world_.plan.levels == level_mix::serializable ? 20 : 60))
            return;
        if (world_.plan.has_moves) overwrite_after_move(process, key);
        else overwrite_after_election(group, key);
    }

    /// The node's prepares arrive, but it gets no answer until the others have decided and expired their records.
    void maybe_lose_answers(node_id node) {
        if (!world_.is_faulty || !world_.plan.has_fast_timers || node != scenario::slow_node) return;
        if (!world_.random.chance(1, 4)) return;
        std::uint64_t const duration_ms = 3000 + world_.random.below(5000);
        for (node_id peer = 1; peer <= world_.plan.nodes; ++peer) {
            if (peer != node) world_.cut(peer, node, duration_ms);
        }
    }

    // In these two, a transaction that has read the key waits while another one writes it in a new place.

    void overwrite_after_election(group_id group, row_key key) {
        node_process* const leader = cluster_.elect(group);
        world_.clock.sleep(4 + world_.plan.delay_ms);
        start_overwriting(key, leader);
    }

    void overwrite_after_move(node_process& process, row_key key) {
        node_process* const laggard = cluster_.any_running_process();
        if (laggard != nullptr && laggard != &process)
            laggard->replicas().at(cluster::root_group)->stall(200 + 80 * world_.plan.delay_ms);
        change_shards(world_, process, key, [] {});
        start_looking(key, laggard);
        start_overwriting(key, &process);
    }

    void start_overwriting(row_key key, node_process* preferred) {
        start_transaction(
            world_.plan.clients, [key](session& client) { return overwrite_row(client, key), true; }, [] {}, preferred);
        world_.clock.sleep(20 * world_.plan.delay_ms);
    }

    /// While a SERIALIZABLE reader waits, its own node writes one row, and then the leader of another row writes that.
    /// The writers use READ COMMITTED, because its short path does not ask the other leaders for their times.
    void read_around_two_writes(node_process& process, row_key first, row_key second) {
        auto const overwrite = [this](row_key key, node_process* writer, std::function<void()> const& next) {
            auto const statement = [key](session& client) { return overwrite_row(client, key), true; };
            start_transaction(world_.plan.clients, statement, next, writer, mvcc::isolation::read_committed);
        };
        group_id const second_group = process.node().map()->group_of(second.bytes());
        auto const reader = [=, this, &process](session& client) {
            client.read(first.of, short_path::none, [&] { client.get(first); });
            overwrite(first, &process, [=, this] { overwrite(second, cluster_.leader_of(second_group), [] {}); });
            world_.clock.sleep(40 * world_.plan.delay_ms);
            client.read(second.of, short_path::none, [&] { client.get(second); });
            return true;
        };
        start_transaction(world_.plan.clients, reader, [] {}, &process, mvcc::isolation::serializable);
    }

    row_key any_account() { return {table::accounts, static_cast<unsigned>(world_.random.below(world_.plan.rows))}; }

    void start_looking(row_key key, node_process* preferred) {
        start_transaction(
            world_.plan.clients, [this, key](session& client) { return look_at_row(world_, client, key), true; }, [] {},
            preferred);
    }

    void tell_another_client(recorded_transaction const& record) {
        auto const& writes = record.effects.writes;
        if (writes.empty() || world_.plan.clients == 1 || !world_.random.chance(1, 3)) return;
        row_key key = std::next(writes.begin(), static_cast<std::ptrdiff_t>(world_.random.below(writes.size())))->first;
        if (key.of == table::catalog) key = {static_cast<table>(key.row), 0};
        start_looking(key, nullptr);
    }

    void check_error(recorded_transaction const& record, error const& failure) {
        bool const has_rivals = world_.plan.clients > 1;
        bool is_allowed = world_.plan.has_faults;
        if (failure.code == errc::deadlock_detected) {
            bool const spans_groups = failure.detail.find("several Raft groups") != std::string::npos;
            world_.count(spans_groups ? event::distributed_deadlock : event::local_deadlock);
            is_allowed = is_allowed || has_rivals;
        } else if (failure.code == errc::serialization_failure) {
            world_.count(event::serialization_failure);
            is_allowed = is_allowed || (has_rivals && record.level != mvcc::isolation::read_committed);
        } else if (failure.code == cluster::no_leader_answers) {
            world_.count(event::no_leader);
        } else if (failure.code != cluster::outcome_unknown || record.commit_began == 0) {
            is_allowed = false;
        }
        if (is_allowed) return;
        throw violation("T" + std::to_string(record.number) + " fails without a reason: " +
                        std::string(failure.code.view()) + ' ' + failure.message + ". " + failure.detail);
    }

    world& world_;
    simulated_cluster cluster_;
    rebuild_trial rebuilds_{world_, cluster_};
    history history_;
    std::map<unsigned, node_process*> last_processes_;
    unsigned busy_clients_ = 0, busy_movers_ = 0, fault_percent_ = 0;
    bool is_over_ = false, is_task_over_ = false;
    std::optional<std::string> failure_;
};

}  // namespace

run_result run_seed(scheduler& tasks, event_counts& counts, std::string const& folder, std::uint64_t seed,
                    run_options options) {
    world context(tasks, counts, folder, seed, options.is_traced);
    do context.plan = draw_scenario(context);
    while (options.is_only_rebuild && (!context.plan.has_rebuild || context.plan.clients < 4));
    scenario const& plan = context.plan;
    tasks.reset(sim::mix(seed, 2), context.pick<std::uint64_t>({0, 2, 10}));
    context.trace(plan.nodes, " nodes, ", plan.groups, " groups, ", plan.clients, " clients, faults ", plan.has_faults);
    auto current = std::make_unique<simulation>(context);
    run_result result;
    try {
        current->run(options);
    } catch (violation const& found) {
        result.violation = found.what();
    }
    result.digest = sim::mix(context.random(), tasks.events());
    if (current->shut_down()) return result;
    [[maybe_unused]] simulation const* const leaked = current.release();  // Its tasks still use it.
    throw violation(result.violation.value_or("a task does not end when its node stops"));
}

}  // namespace phantomdb::test::groups
