/// @file Defines `simulated_world`: one run of a program's clients on a `simulated_group`. Private to the library.
///
/// 1. A client is a fiber. The typed API hands over before each transaction, statement and commit (instance/simulation_hooks.hpp);
///    there the client rests for a random time, and a fault may be planned. So faults fall where the program works, however short it is.
/// 2. The scenario itself is no fiber. When it waits, it turns the nodes' time itself.
/// 3. So does a client that waits for a commit that is not its own, such as a sequence's: it holds a mutex then.
/// 4. The first node that applies a commit lends its state to the invariants.
/// 5. After a failure the faults end and the clients finish, so that their destructors find a database.
/// 6. Sagas run on threads of the nodes (`node_programs`). These are fibers, too, and meet faults as clients do.
#pragma once

#include <phantomdb/schema/table.hpp>
#include <phantomdb/sim/fiber.hpp>
#include <phantomdb/testing/simulation/group.hpp>
#include <phantomdb/testing/simulation/node_programs.hpp>
#include <phantomdb/testing/simulation/referee.hpp>
#include <phantomdb/testing/untyped_world.hpp>

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::testing {

/// Owned by a `shared_ptr`: handles of the database keep it. One thread.
class simulated_world final : public untyped_world,
                              public simulation_hooks,
                              public std::enable_shared_from_this<simulated_world>,
                              private simulated_threads,
                              private typed_surroundings {
public:
    /// `totals` and `judge` live until `end`.
    simulated_world(std::uint64_t seed, seeds const& options, report& totals, referee& judge);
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
    simulated_threads& threads() override { return *this; }

private:
    static constexpr std::uint64_t never = ~std::uint64_t{0};

    // ---- simulated_threads, and what else sagas need: simulated_sagas.ipp ----
    std::shared_ptr<void> run_on_every_node(node_program program) override;
    std::function<void()> start_thread(data_directory::engine& node, std::function<void()> work) override;
    void wait_until(std::function<bool()> done, std::chrono::microseconds longest) override;
    std::chrono::microseconds steady_time() override { return std::chrono::microseconds(true_time_us()); }
    void before_step(std::string const& step, std::string const& key) override;
    void step_throws() override { pass(step_moment::thrown), client_->kill.reset(); }

    bool is_on_thread() const { return client_ != nullptr && client_->life; }
    void join(std::function<bool()> const& has_ended) noexcept;
    void run_threads();
    std::shared_ptr<data_directory> own_node(std::uint64_t deadline);
    bool is_killed_at(step_moment moment) const;
    void pass(step_moment moment);
    void finish_sagas(std::uint64_t deadline);

    // ---- typed_surroundings ----
    void wait_for_commit(std::function<bool()> done) override;
    void announce(raft::node_id node, std::string const& event) override;
    std::shared_ptr<simulation_hooks> hooks() override { return shared_from_this(); }
    void wait_for_lock(std::function<bool()> is_granted, std::chrono::milliseconds timeout) override;
    void commit_applied(typed_node& node, storage::lsn_type lsn) override;

    node_surroundings& around() { return *this; }
    void tell(std::string_view what);
    void wait(std::function<bool()> done, std::uint64_t deadline, bool may_pause = true);
    void step();
    void take_turn();
    bool has_caught_up(typed_node& node);
    void refuse_if_over();
    void shut_down();

    void choose_faults();
    bool strikes(fault kind, std::uint64_t once_in);
    void live(actor& self, std::function<void()> const& work);
    void resume(actor& one);
    void run_clients(std::vector<actor>& all, std::uint64_t deadline);
    void check(typed_node& node, bool at_the_end);
    typed_node& calm_leader();

    std::uint64_t const seed_, time_limit_ms_;
    report& totals_;
    referee& referee_;
    sim::random_source program_random_;
    std::unique_ptr<simulated_group> group_;
    node_programs programs_{*this, referee_};
    actor* client_ = nullptr;          // that runs now: a client, or a thread of a node
    typed_node* inspected_ = nullptr;  // by an invariant
    storage::lsn_type checked_ = 0;
    storage::lsn_type defined_at_ = 0;  // a node that has applied this has all tables
    std::bitset<fault_kinds> active_;   // in this run
    std::uint64_t fault_distance_ = 1, faults_so_far_ = 0, last_run_ended_at_ = 0;
    std::map<std::string, std::uint64_t> kills_so_far_;  // by step
    bool has_run_ = false, has_faults_ = false, is_checking_ = false, is_over_ = false, is_opening_ = false;
};

}  // namespace phantomdb::testing
