/// @file Defines what `simulated_world` does for sagas: the threads of nodes, kills within steps, and the wait for the last saga.
#pragma once

#include <phantomdb/testing/simulation/simulated_world.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::testing {

// ---- threads of nodes ----

std::shared_ptr<void> simulated_world::run_on_every_node(node_program program) {
    auto const running = programs_.add(std::move(program));
    return {running.get(), [self = shared_from_this(), running](void*) {
                self->programs_.stop(running);
                self->join([&] { return running->main_threads == 0; });
            }};
}

std::function<void()> simulated_world::start_thread(data_directory::engine& node, std::function<void()> work) {
    auto const has_ended = std::make_shared<bool>(false);
    programs_.start_thread(node, [has_ended, work = std::move(work)] { work(), *has_ended = true; });
    return [this, has_ended] { join([&] { return *has_ended; }); };
}

/// For destructors, so it throws nothing. A thread has to wait to the end, as it owns what the other one uses.
void simulated_world::join(std::function<bool()> const& has_ended) noexcept {
    if (is_on_thread()) {
        while (!has_ended()) wait(has_ended, never);
        return;
    }
    if (is_over_ || has_ended()) return;
    try {
        wait(has_ended, around().now + time_limit_ms_);
        if (!has_ended() && !is_over_) referee_.fail("a step of a saga does not return, so its runner cannot end");
    } catch (...) {
        referee_.fail_by_exception("a node");
    }
}

void simulated_world::wait_until(std::function<bool()> done, std::chrono::microseconds longest) {
    if (inspected_) throw error(errc::object_not_in_prerequisite_state, "an invariant cannot wait");
    auto const time = std::max<std::int64_t>(std::chrono::ceil<std::chrono::milliseconds>(longest).count(), 1);
    wait(std::move(done), around().now + static_cast<std::uint64_t>(time));
    if (is_on_thread()) return;
    refuse_if_over();
    if (client_ != nullptr || around().now < last_run_ended_at_ + time_limit_ms_) return;
    referee_.fail("the scenario still waits for a saga after " + std::to_string(time_limit_ms_) + " simulated ms");
    throw run_ended();
}

void simulated_world::run_threads() {
    for (raft::node_id id = 1; id <= group_->size() && !programs_.empty() && !is_opening_; ++id) {
        typed_node& node = group_->node(id);
        if (node.answers() && node.member().applied() >= defined_at_) programs_.start_on(node);
    }
    programs_.take_turns(around(), [this](actor& one) { resume(one); });
}

/// A thread's transaction begins on its own node, once that has caught up.
std::shared_ptr<data_directory> simulated_world::own_node(std::uint64_t deadline) {
    node_life const& life = *client_->life;
    for (; around().now < deadline; refuse_if_over()) {
        if (has_caught_up(*life.node) && !life.has_ended()) return life.directory;
    }
    return nullptr;
}

// ---- kills within steps ----

/// Kills in a step get rarer with each one, so that sagas end, and undos are hit as often as first steps.
void simulated_world::before_step(std::string const& step, std::string const& key) {
    client_->kill.reset();
    take_turn();
    tell("runs " + step + " of \"" + key + '"');
    if (!has_faults_ || !active_[static_cast<std::size_t>(fault::crash)]) return;
    std::uint64_t& kills = kills_so_far_[step];
    if (!around().random.chance(1, 2 + 8 * kills)) return;
    client_->kill = {step, static_cast<step_moment>(around().random.below(step_moments))};
    pass(step_moment::before);
    refuse_if_over();
}

bool simulated_world::is_killed_at(step_moment moment) const {
    return has_faults_ && !inspected_ && is_on_thread() && client_->kill && client_->kill->moment == moment &&
           !client_->life->has_ended();
}

/// Kills the node of the calling thread, if that is planned for this moment.
void simulated_world::pass(step_moment moment) {
    if (!is_killed_at(moment)) return;
    if (moment == step_moment::within && around().random.chance(1, 2)) return;  // perhaps at the step's next call
    ++kills_so_far_[client_->kill->step];
    ++totals_.faults[static_cast<std::size_t>(fault::crash)];
    ++totals_.kills_in_steps[client_->kill->step][static_cast<std::size_t>(moment)];
    bool const loses_power = active_[static_cast<std::size_t>(fault::power_loss)] && around().random.chance(1, 2);
    client_->life->node->go_down(loses_power ? typed_node::ending::power : typed_node::ending::killed);
}

// ---- the end of a run ----

/// Lets time pass until the leader has no saga that is not over.
void simulated_world::finish_sagas(std::uint64_t deadline) {
    constexpr std::uint64_t interval_ms = 50;
    std::string work = "no node leads";
    while (!programs_.empty() && !referee_.has_failed()) {
        if (typed_node* const leader = has_faults_ ? group_->some_node(true) : &calm_leader())
            work = programs_.unfinished_work(*leader);
        if (work.empty()) return;
        if (around().now >= deadline)
            return referee_.fail("after " + std::to_string(time_limit_ms_) + " simulated ms, " + work);
        wait({}, around().now + interval_ms);
    }
}

}  // namespace phantomdb::testing
