/// @file Defines `simulated_world`: one run of a program's clients on a `simulated_group`. Private to the library.
///
/// 1. A client is a fiber. The typed API hands over before each transaction, statement and commit (database/simulation_hooks.hpp);
///    there the client rests for a random time, and a fault may be planned. So faults fall where the program works, however short it is.
/// 2. The scenario itself is no fiber. When it waits, it turns the nodes' time itself.
/// 3. So does a client that waits for a commit that is not its own, such as a sequence's: it holds a mutex then.
/// 4. The first node that applies a commit lends its state to the invariants.
/// 5. After a failure the faults end and the clients finish, so that their destructors find a database.
#pragma once

#include <phantomdb/schema/table.hpp>
#include <phantomdb/sim/fiber.hpp>
#include <phantomdb/testing/simulation/group.hpp>
#include <phantomdb/testing/simulation/referee.hpp>
#include <phantomdb/testing/untyped_world.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::testing {

/// Owned by a `shared_ptr`: handles of the database keep it. One thread.
class simulated_world final : public untyped_world,
                              public simulation_hooks,
                              public std::enable_shared_from_this<simulated_world>,
                              private typed_surroundings {
public:
    /// `totals` and `judge` live until `end`.
    simulated_world(std::uint64_t seed, std::uint64_t time_limit_ms, report& totals, referee& judge);
    /// Stops the nodes. Handles throw from now on.
    void end();

    // ---- untyped_world ----
    std::shared_ptr<data_directory> directory() override;
    void run() override;
    void sleep(std::chrono::milliseconds time) override;
    std::chrono::system_clock::time_point now() override;
    std::uint64_t random() override { return program_random_(); }
    void note(std::string_view text) override { tell(text); }
    std::uint64_t seed() const override { return seed_; }

    // ---- simulation_hooks ----
    std::shared_ptr<data_directory> choose_node(purpose why) override;
    void before_read(array_view<table_shape const*> tables, array_view<nullable_datum> key) override;
    void before_change(table_shape const& table) override;
    void end_transaction(bool has_writes, function_ref<void()> commit, function_ref<void()> roll_back) override;
    void pause_before(int attempt) override;
    std::uint64_t random_seed() override { return program_random_(); }

private:
    static constexpr std::uint64_t never = ~std::uint64_t{0};

    struct running_client {
        std::string name;
        std::unique_ptr<sim::fiber> fiber{};
        std::uint64_t wakes_at = 0;
        std::function<bool()> until{};  // looked at beside the time
        std::int64_t clock_error_ms = 0;
        bool is_committing = false, waits_for_lock = false;
        int refusals = 0;  // calls since the run has ended
    };

    // ---- typed_surroundings ----
    void wait_for_commit(std::function<bool()> done) override;
    void announce(raft::node_id node, std::string const& event) override;
    std::shared_ptr<simulation_hooks> hooks() override { return shared_from_this(); }
    void wait_for_lock(std::function<bool()> is_granted, std::chrono::milliseconds timeout) override;
    void commit_applied(typed_node& node, storage::lsn_type lsn) override;

    node_surroundings& around() { return *this; }
    void tell(std::string_view what);
    void wait(std::function<bool()> done, std::uint64_t deadline, bool may_pause = true);
    void take_turn();
    bool has_caught_up(typed_node& node);
    void refuse_if_over();

    void choose_faults();
    bool strikes(fault kind, std::uint64_t once_in);
    void live(running_client& self, std::function<void()> const& work);
    void resume(running_client& one);
    void run_clients(std::vector<running_client>& all);
    void check(typed_node& node, bool at_the_end);
    typed_node& calm_leader();

    std::uint64_t const seed_, time_limit_ms_;
    report& totals_;
    referee& referee_;
    sim::random_source program_random_;
    std::unique_ptr<simulated_group> group_;
    running_client* client_ = nullptr;  // that runs now
    typed_node* inspected_ = nullptr;   // by an invariant
    storage::lsn_type checked_ = 0;
    std::bitset<fault_kinds> active_;  // in this run
    std::uint64_t fault_distance_ = 1, faults_so_far_ = 0;
    bool has_run_ = false, has_faults_ = false, is_checking_ = false, is_over_ = false;
};

}  // namespace phantomdb::testing
