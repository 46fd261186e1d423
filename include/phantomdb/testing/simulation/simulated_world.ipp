/// @file Defines what testing/simulation/simulated_world.hpp declares.
#pragma once

#include <phantomdb/testing/simulation/simulated_world.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::testing {

namespace detail {

/// Numbers and text as they are; `?` for other types.
inline std::string text_of_key(table_shape const& table, array_view<nullable_datum> key) {
    std::string text;
    for (std::size_t i = 0; i < key.size(); ++i) {
        type_id const type = table.record->members[static_cast<std::size_t>(table.keys.front().columns[i])].type.id;
        text += i == 0 ? " (" : ", ";
        if (is_integer(type)) text += std::to_string(key[i].value.i);
        else if (type == type_id::text) text += key[i].value.t;
        else text += '?';
    }
    return key.empty() ? text : text + ')';
}

}  // namespace detail

simulated_world::simulated_world(std::uint64_t seed, seeds const& options, report& totals, referee& judge)
    : typed_surroundings(seed),
      seed_(seed),
      time_limit_ms_(static_cast<std::uint64_t>(std::max<std::int64_t>(options.time_limit.count(), 0))),
      totals_(totals),
      referee_(judge),
      program_random_(sim::mix(seed, 3)) {
    is_chaos = false;
    merges_writes = true;
    group_ = std::make_unique<simulated_group>(static_cast<typed_surroundings&>(*this), seed, options.regions,
                                               static_cast<std::uint64_t>(options.region_delay.count()));
}

void simulated_world::shut_down() {
    is_over_ = true;
    group_->shut_down();
    programs_.unwind([this](actor& one) { resume(one); });
}

void simulated_world::end() {
    shut_down();
    clients.clear();
    invariants.clear();
    totals_.digest = sim::mix(totals_.digest, trace);
}

std::shared_ptr<data_directory> simulated_world::directory() {
    auto parts = std::make_unique<data_directory::engine>();
    parts->simulation = hooks();
    return std::make_shared<data_directory>(std::move(parts));
}

// ---- time ----

void simulated_world::wait(std::function<bool()> done, std::uint64_t deadline, bool may_pause) {
    if (client_ != nullptr && may_pause) {
        client_->until = std::move(done);
        client_->wakes_at = deadline;
        return sim::fiber::pause();
    }
    while (around().now < deadline && !(done && done())) may_pause ? step() : group_->step();
}

/// One millisecond for the nodes and their threads. Not on a fiber.
void simulated_world::step() {
    group_->step();
    run_threads();
}

void simulated_world::sleep(std::chrono::milliseconds time) {
    refuse_if_over();
    if (inspected_) return;
    wait({}, around().now + static_cast<std::uint64_t>(std::max<std::int64_t>(time.count(), 1)));
    pass(step_moment::within);
    if (is_on_thread()) refuse_if_over();
}

std::chrono::system_clock::time_point simulated_world::now() {
    std::int64_t error_us = 0;
    if (client_ != nullptr && !inspected_)
        error_us = is_on_thread() ? client_->life->node->clock_error_us : client_->clock_error_ms * 1000;
    return std::chrono::system_clock::time_point(std::chrono::microseconds(true_time_us() + error_us));
}

void simulated_world::wait_for_commit(std::function<bool()> done) {
    bool const may_pause = client_ != nullptr && client_->is_committing;
    if (may_pause && is_killed_at(step_moment::commit_sent)) {
        wait(done, around().now + 1 + around().random.below(3 + 2 * group_->distance()));
        if (done()) return;
        pass(step_moment::commit_sent);
    }
    wait(std::move(done), never, may_pause);
}

void simulated_world::wait_for_lock(std::function<bool()> is_granted, std::chrono::milliseconds timeout) {
    if (client_ == nullptr) {
        if (programs_.empty() || inspected_) return;  // nobody else runs, so nobody will release it
        auto const limit = timeout.count() > 0 ? static_cast<std::uint64_t>(timeout.count()) : time_limit_ms_;
        return wait(std::move(is_granted), around().now + limit);
    }
    actor& self = *client_;
    tell("waits for a lock");
    self.waits_for_lock = timeout.count() == 0;
    wait(std::move(is_granted),
         self.waits_for_lock ? never : around().now + static_cast<std::uint64_t>(timeout.count()));
    self.waits_for_lock = false;
    refuse_if_over();
}

void simulated_world::pause_before(int attempt) {
    tell("will try again");
    sleep(std::chrono::milliseconds(around().random.below(1 + (std::uint64_t{50} << std::min(attempt, 10)) / 1000)));
}

/// A client that catches everything and tries again never ends: it is left where it is, with its stack.
void simulated_world::refuse_if_over() {
    constexpr int most_refusals = 1000;
    if (is_on_thread() && !inspected_ && client_->life->has_ended()) {
        if (++client_->refusals > most_refusals) wait({}, never);
        if (std::uncaught_exceptions() == 0) throw node_ended();
        return;
    }
    if (!is_over_) return;
    if (client_ == nullptr) {
        throw error(errc::object_not_in_prerequisite_state, "the simulated nodes of this database are gone")
            .with_hint("Use a world's database only within its scenario.");
    }
    if (++client_->refusals > most_refusals || std::uncaught_exceptions() > 0) sim::fiber::pause();
    throw run_ended();
}

// ---- the story ----

void simulated_world::tell(std::string_view what) {
    if (is_over_ || inspected_ || client_ == nullptr || (is_on_thread() && client_->life->has_ended())) return;
    around().note(std::hash<std::string_view>{}(what), std::hash<std::string>{}(client_->name));
    referee_.tell(around().now, client_->name, what);
}

void simulated_world::announce(raft::node_id node, std::string const& event) {
    if (!is_over_) referee_.tell(around().now, "node " + std::to_string(node), event);
}

// ---- faults ----

/// Each run has some of the kinds, so that a fault also meets a group that is well otherwise.
void simulated_world::choose_faults() {
    sim::random_source& dice = around().random;
    auto possible = faults;
    if (!group_->has_regions()) possible.reset(static_cast<std::size_t>(fault::lost_region));
    active_ = possible & std::bitset<fault_kinds>(dice() | dice());
    if (active_.none()) active_ = possible;
    fault_distance_ = 3 + dice.below(12);
    faults_so_far_ = 0;
    kills_so_far_.clear();
    has_faults_ = true;
    network.conditions = {1, 1 + dice.below(4), 0, 0, 0, 0};
    if (!active_[static_cast<std::size_t>(fault::cut_network)]) return;
    network.conditions.lost_per_mille = static_cast<unsigned>(dice.below(30));
    network.conditions.doubled_per_mille = network.conditions.late_per_mille = static_cast<unsigned>(dice.below(30));
    network.conditions.late_max = 200;
}

bool simulated_world::strikes(fault kind, std::uint64_t once_in) {
    if (!has_faults_ || !active_[static_cast<std::size_t>(kind)] || !around().random.chance(1, once_in)) return false;
    ++totals_.faults[static_cast<std::size_t>(kind)];
    return true;
}

/// Faults of nodes get rarer as a run goes on, so that long transactions get through in the end.
void simulated_world::take_turn() {
    refuse_if_over();
    if (client_ == nullptr || inspected_) return;
    sim::random_source& dice = around().random;
    wait({}, around().now + 1 + dice.below(dice.chance(1, 8) ? 60 : 4));
    refuse_if_over();
    static_assert(static_cast<std::size_t>(fault::lost_region) == fault_kinds - 1);
    auto const kind = static_cast<fault>(dice.below(group_->has_regions() ? fault_kinds : fault_kinds - 1));
    if (kind == fault::lost_answer || kind == fault::conflict) return;
    if (!strikes(kind, fault_distance_ * (2 + faults_so_far_) / 2)) return;
    ++faults_so_far_;
    if (kind != fault::wrong_clock || is_on_thread() || dice.chance(1, 2)) return group_->plan(kind);
    client_->clock_error_ms = group_->draw_clock_error_ms();
    tell("has its clock off by " + std::to_string(client_->clock_error_ms) + " ms");
}

// ---- the typed API ----

/// Asks the group, as `replica::wait_for_reads` does.
bool simulated_world::has_caught_up(typed_node& node) {
    std::uint64_t const patience_ms = 200 + 5 * group_->distance();  // a follower needs two round trips
    struct question {
        std::shared_ptr<typed_node::member_type> member;
        typed_node::member_type::read read{};
        ~question() { member->forget(read); }
    } asked{node.shared_member()};
    asked.member->ask(asked.read);
    wait([&] { return asked.read.done || node.shared_member() != asked.member; }, around().now + patience_ms);
    return asked.read.done && node.shared_member() == asked.member;
}

std::shared_ptr<data_directory> simulated_world::choose_node(purpose why) {
    std::uint64_t const patience_ms = 2000 + 30 * group_->distance();
    if (why == purpose::opening && has_run_) {
        throw error(errc::feature_not_supported, "a simulated database cannot be opened once its clients have run")
            .with_hint("Open it in the scenario, before run(), and give clients a copy of the handle.");
    }
    take_turn();
    if (inspected_) return inspected_->directory();
    bool const to_write = why != purpose::single_read;
    std::uint64_t const deadline = around().now + patience_ms;
    if (is_on_thread()) {
        if (auto own = own_node(deadline)) return own;
    } else if (std::exchange(is_opening_, false)) {
        defined_at_ = checked_;  // opening ends with a transaction
    }
    while (client_ == nullptr || around().now < deadline) {
        typed_node* const node = group_->some_node(to_write);
        if (node != nullptr && has_caught_up(*node) && (!to_write || node->takes_writes())) {
            if (to_write) tell("begins on node " + std::to_string(node->id()));
            else tell("asks node " + std::to_string(node->id()) + ", outside any transaction");
            if (why == purpose::opening) is_opening_ = true, group_->forget_other_catalogs(*node);
            return node->directory();
        }
        sleep(std::chrono::milliseconds(5));
    }
    tell("finds no leader: 57P03");
    throw error(sqlstate{"57P03"}, "no node hears from a leader of its cluster").with_hint("Try again.");
}

void simulated_world::before_read(array_view<table_shape const*> tables, array_view<nullable_datum> key) {
    pass(step_moment::within);
    take_turn();
    if (client_ == nullptr || tables.empty()) return;
    std::string text = "reads";
    for (table_shape const* table : tables) text.append(" ").append(table->name);
    tell(text + detail::text_of_key(*tables.front(), key));
}

void simulated_world::before_change(table_shape const& table) {
    if (inspected_) throw error(errc::read_only_sql_transaction, "an invariant cannot write");
    pass(step_moment::within);
    take_turn();
    tell("writes " + std::string(table.name));
}

void simulated_world::end_transaction(bool has_writes, function_ref<void()> commit, function_ref<void()> roll_back) {
    struct ending_step {
        actor* of;
        ~ending_step() {
            if (of != nullptr) of->kill.reset();
        }
    } const at_the_end{inspected_ ? nullptr : client_};
    pass(step_moment::before_commit);
    take_turn();
    if (client_ == nullptr || inspected_) return commit();
    if (!has_writes) return commit(), tell("commits, without writes");
    if (strikes(fault::conflict, 8)) {
        roll_back();
        tell("is refused its commit, on purpose: 40001");
        throw error(errc::serialization_failure, "could not serialize access due to a fault made on purpose")
            .with_hint("Run the transaction again.");
    }
    bool const loses_answer = strikes(fault::lost_answer, 6);
    auto const unknown_outcome = [] {
        return error(typed_node::unknown_outcome, "it is not known whether the transaction was committed")
            .with_hint("Look whether its changes are there before you run it again.");
    };
    if (loses_answer && around().random.chance(1, 3)) {
        roll_back();
        tell("has not committed, and the answer is lost: 08007");
        throw unknown_outcome();
    }
    actor& self = *client_;
    tell("commits");
    self.is_committing = true;
    std::uint64_t const region_returns_at = group_->region_returns_at();
    try {
        commit();
    } catch (error const& e) {
        self.is_committing = false;
        tell("is told " + referee::text_of(e));
        throw;
    }
    self.is_committing = false;
    totals_.commits_without_a_region += around().now < region_returns_at;
    tell(loses_answer ? "has committed, but the answer is lost: 08007" : "has committed");
    if (loses_answer) throw unknown_outcome();
    if (!is_on_thread()) ++totals_.commits;
}

// ---- invariants ----

void simulated_world::commit_applied(typed_node& node, storage::lsn_type lsn) {
    if (lsn <= checked_) return;
    checked_ = lsn;
    if (is_checking_) check(node, false);
}

void simulated_world::check(typed_node& node, bool at_the_end) {
    inspected_ = &node;
    for (invariant const& each : invariants) {
        if (referee_.has_failed() || each.is_for_the_end != at_the_end) continue;
        try {
            if (!each.holds())
                referee_.fail('"' + each.name + (at_the_end ? "\" does not hold at the end" : "\" does not hold"));
        } catch (...) {
            referee_.fail_by_exception('"' + each.name + '"');
        }
    }
    inspected_ = nullptr;
}

/// Without faults: the leader, once commits of unknown outcome have theirs.
typed_node& simulated_world::calm_leader() {
    for (;; step()) {
        typed_node* const node = group_->some_node(true);
        if (node == nullptr || !has_caught_up(*node) || !node->takes_writes()) continue;
        if (node->member().applied() == node->member().core().log().last_index()) return *node;
    }
}

// ---- clients ----

void simulated_world::live(actor& self, std::function<void()> const& work) {
    ++totals_.clients;
    try {
        take_turn();
        work();
        tell("ends");
    } catch (error const& e) {
        if (!referee::comes_of_faults(e)) return referee_.fail_by_exception(self.name);
        ++totals_.clients_that_gave_up;
        tell("gives up with " + referee::text_of(e));
    } catch (...) {
        referee_.fail_by_exception(self.name);
    }
}

void simulated_world::resume(actor& one) {
    client_ = &one;
    one.until = nullptr;
    struct leaving {
        actor*& running;
        ~leaving() { running = nullptr; }
    } const at_the_end{client_};
    one.fiber->resume();
}

void simulated_world::run_clients(std::vector<actor>& all, std::uint64_t deadline) {
    for (;;) {
        actor const* busy = nullptr;
        bool all_wait_for_locks = programs_.empty();  // else a step may be about to release one
        std::uint64_t const first = around().random();
        for (std::size_t i = 0; i < all.size(); ++i) {
            actor& one = all[(first % all.size() + i) % all.size()];
            if (one.fiber->is_done()) continue;
            bool const goes_on = one.is_due(around().now);
            if (goes_on) resume(one);
            if (!one.fiber->is_done()) busy = &one;
            all_wait_for_locks = all_wait_for_locks && !goes_on && one.waits_for_lock;
        }
        if (busy == nullptr) return;
        if (all_wait_for_locks)
            return referee_.fail(busy->name + " waits for ever for a lock of a transaction that nobody ends");
        if (around().now >= deadline)
            return referee_.fail(busy->name + " has not ended after " + std::to_string(time_limit_ms_) +
                                 " simulated ms");
        if (referee_.has_failed() && std::exchange(has_faults_, false)) group_->calm_down();
        step();
    }
}

void simulated_world::run() {
    refuse_if_over();
    has_run_ = is_running = is_checking_ = true;
    auto const works = std::exchange(clients, {});
    std::vector<actor> all(works.size());
    for (std::size_t i = 0; i < all.size(); ++i) {
        all[i].name = works[i].name;
        all[i].fiber = std::make_unique<sim::fiber>([&, i] { live(all[i], works[i].work); });
    }
    try {
        check(calm_leader(), false);
        choose_faults();
        std::uint64_t const deadline = around().now + time_limit_ms_;
        run_clients(all, deadline);
        finish_sagas(deadline);
        has_faults_ = false;
        group_->calm_down();
        finish_sagas(deadline);  // those whose start was of unknown outcome
        if (!referee_.has_failed()) check(calm_leader(), true);
        if (!referee_.has_failed() && !programs_.empty()) group_->compare_nodes();
    } catch (...) {
        referee_.fail_by_exception("a node");
    }
    if (referee_.has_failed()) {
        shut_down();
        for (actor& one : all) {
            if (!one.fiber->is_done()) resume(one);
            if (!one.fiber->is_done()) static_cast<void>(one.fiber.release());
        }
    }
    is_running = is_checking_ = false;
    last_run_ended_at_ = around().now;
    if (referee_.has_failed()) throw run_ended();
}

}  // namespace phantomdb::testing
