/// @file Defines `world` and `for_seeds`: a program's own transactions on three simulated nodes, under faults (docs/guides/testing.md).
///
///     pdb::testing::for_seeds(200, [](pdb::testing::world<shop>& world) {
///         world.db().insert(concert{1, 100});                             // no faults yet
///         world.client([](auto& db) { buy_ticket(db, "Ada"); });          // db is a pdb::database<shop>&
///         world.client([](auto& db) { buy_ticket(db, "Linus"); });
///         world.always("no seat is sold twice", [](auto& tx) { return tx.template run<sold_twice>().empty(); });
///     });
///
/// Link `phantomdb::testing`. Linux only.
#pragma once

#include <phantomdb/database/database.hpp>
#include <phantomdb/testing/untyped_world.hpp>

#include <chrono>
#include <concepts>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace phantomdb::testing {

/// One run: an empty database with the tables of `Schema`, its clients, and what has to hold.
///
/// Simulated clients share one thread, and take turns at each call of the database and at `sleep`. They may share variables; they must
/// not hold a mutex over such a call. On a real directory they are threads.
template <class Schema>
class world {
public:
    using schema_type = Schema;

    world(untyped_world& untyped, open_options options)
        : untyped_(untyped), db_(untyped.directory(), std::move(options)) {}
    world(world const&) = delete;
    world& operator=(world const&) = delete;

    /// Before and after `run`, calls on it meet no faults. Throws 55000 once the scenario is over.
    database<Schema>& db() { return db_; }

    // ---- before `run`; by a client, these throw 55000 ----

    /// Adds a client, which calls `work(db)`. It gives up if that throws what faults cause (`40001`, `40P01`, `08007`, `25006`,
    /// `57P03`); any other exception fails the run.
    template <std::invocable<database<Schema>&> Work>
    void client(std::string name, Work work) {
        idle().clients.push_back({std::move(name), [db = db_, work = std::move(work)]() mutable { work(db); }});
    }
    template <std::invocable<database<Schema>&> Work>
    void client(Work work) {
        client("client " + std::to_string(untyped_.clients.size() + 1), std::move(work));
    }

    /// `holds(tx)` has to be true, or else not to throw, of every committed state from the start of `run` on. `tx` is a transaction
    /// that is rolled back. On a real directory it sees only some of the states.
    template <std::invocable<unit_of_work<Schema>&> Holds>
    void always(std::string name, Holds holds) {
        add_invariant(std::move(name), std::move(holds), false);
    }
    template <std::invocable<unit_of_work<Schema>&> Holds>
    void always(Holds holds) {
        always(next_invariant(), std::move(holds));
    }
    /// The same for the state after all clients have ended.
    template <std::invocable<unit_of_work<Schema>&> Holds>
    void at_end(std::string name, Holds holds) {
        add_invariant(std::move(name), std::move(holds), true);
    }
    template <std::invocable<unit_of_work<Schema>&> Holds>
    void at_end(Holds holds) {
        at_end(next_invariant(), std::move(holds));
    }

    /// Chooses faults; all are on at first. `only()` leaves nothing but the order in which clients take turns.
    void only(std::same_as<fault> auto... kinds) {
        idle().faults.reset();
        (untyped_.faults.set(static_cast<std::size_t>(kinds)), ...);
    }
    void without(std::same_as<fault> auto... kinds) { (idle().faults.reset(static_cast<std::size_t>(kinds)), ...); }

    /// Runs the clients that were added, side by side, until all have ended. It is called after the scenario unless it was called
    /// after the last client and invariant were added. Call it yourself if clients or invariants refer to the scenario's local variables.
    void run() {
        has_run_ = true;
        idle().run();
    }
    bool has_work_left() const { return !has_run_ || !untyped_.clients.empty(); }

    // ---- at any time: what a replay needs in the place of the machine's ----

    void sleep(std::chrono::milliseconds time) { untyped_.sleep(time); }
    /// The calling client's clock, which `fault::wrong_clock` moves.
    std::chrono::system_clock::time_point now() { return untyped_.now(); }
    /// A number below `limit`, or 0 if that is 0.
    std::uint64_t random(std::uint64_t limit) { return limit == 0 ? 0 : untyped_.random() % limit; }
    std::uint64_t seed() const { return untyped_.seed(); }
    /// Adds a line to what a failure prints.
    void note(std::string_view text) { untyped_.note(text); }

private:
    untyped_world& idle() {
        if (!untyped_.is_running) return untyped_;
        throw error(errc::object_not_in_prerequisite_state, "a world cannot be changed while its clients run")
            .with_hint("Add clients and invariants in the scenario, before run().");
    }
    std::string next_invariant() const { return "invariant " + std::to_string(untyped_.invariants.size() + 1); }

    template <class Holds>
    void add_invariant(std::string name, Holds holds, bool is_for_the_end) {
        auto check = [db = db_, holds = std::move(holds)]() mutable {
            auto tx = db.begin(mvcc::isolation::repeatable_read);
            if constexpr (std::is_void_v<decltype(holds(tx))>) return holds(tx), true;
            else return static_cast<bool>(holds(tx));
        };
        idle().invariants.push_back({std::move(name), std::move(check), is_for_the_end});
        has_run_ = false;
    }

    untyped_world& untyped_;
    database<Schema> db_;
    bool has_run_ = false;
};

namespace detail {

template <class Result, class Schema>
Schema schema_of_scenario(std::function<Result(world<Schema>&)>);

/// `Schema` is void where the scenario's parameter names it.
template <class Schema, class Scenario>
void play(untyped_world& untyped, Scenario& scenario, open_options const& options) {
    if constexpr (std::is_void_v<Schema>) {
        play<decltype(schema_of_scenario(std::function(scenario)))>(untyped, scenario, options);
    } else {
        world<Schema> typed(untyped, options);
        scenario(typed);
        if (typed.has_work_left()) typed.run();
    }
}

}  // namespace detail

/// Calls `scenario(world)` once for each seed, with new simulated nodes. The first run that goes wrong throws `failure`; if a test
/// framework's own exception ended it, the same text goes to standard error and that exception goes on.
template <class Schema = void, class Scenario>
report for_seeds(seeds const& which, Scenario scenario, open_options const& options = {}) {
    return run_simulated(which, [&](untyped_world& untyped) { detail::play<Schema>(untyped, scenario, options); });
}
template <class Schema = void, class Scenario>
report for_seeds(std::integral auto count, Scenario scenario, open_options const& options = {}) {
    return for_seeds<Schema>(seeds{.count = count > 0 ? static_cast<std::uint64_t>(count) : 0}, std::move(scenario),
                             options);
}

/// Calls `scenario(world)` once, on a real directory, with a thread for each client and without faults. Throws as `for_seeds`.
template <class Schema = void, class Scenario>
void on_directory(std::string const& directory, Scenario scenario, open_options const& options = {}) {
    run_on_directory(directory, [&](untyped_world& untyped) { detail::play<Schema>(untyped, scenario, options); });
}

}  // namespace phantomdb::testing
