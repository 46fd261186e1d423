/// @file Defines `saga`, work in several transactions that is either finished or undone, and `saga_runner`. Not part of phantomdb.hpp.
///
///     using trip = pdb::saga<"trip", booking, pdb::step<"seat", take_seat, free_seat>,
///                            pdb::outside<pdb::step<"money", charge, refund>>, pdb::last_step<"ticket", issue_ticket>>;
///     auto trips = pdb::run_saga<trip>(db);                  // takes over those that are not over
///     trips.start(booking{…}, {.key = "order 17", .within = 1h});
///
/// A step is a function or a lambda without captures: `(transaction&, State&)`, or with a `saga_call const&` behind. It runs on a
/// thread of the runner in a SERIALIZABLE transaction, which also stores the state and the saga's progress. What it throws undoes the
/// transaction: `saga_refusal` and errors of the classes 22, 23 and P0 turn the saga back, anything else is tried again. docs/guides/sagas.md
/// is the manual.
#pragma once

#pragma GCC diagnostic push
#pragma GCC diagnostic ignored "-Wsign-conversion"  // as in phantomdb.hpp

#include <phantomdb/base/fixed_string.hpp>
#include <phantomdb/database/database.hpp>
#include <phantomdb/database/untyped_saga.hpp>
#include <phantomdb/schema/document.hpp>

#pragma GCC diagnostic pop

#include <array>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

namespace phantomdb {

/// A step and what takes it back. The names of steps are stored: keep them while sagas run.
template <fixed_string Name, auto Work, auto Undo = nullptr>
struct step {
    static constexpr std::string_view name = Name.view();
    static constexpr auto work = Work;
    static constexpr auto undo = Undo;
    static constexpr bool has_undo = !std::is_null_pointer_v<decltype(Undo)>;
    static constexpr bool is_outside = false;
};

/// A step without an undo.
template <fixed_string Name, auto Work>
using last_step = step<Name, Work>;

/// Marks a step that calls something outside of the database. Such a call may have arrived although the step failed, so the step's own
/// undo runs, too (`saga_call::is_in_doubt`). Without an undo, it is tried beyond the deadline and the limit of attempts.
template <class Step>
struct outside : Step {
    static constexpr bool is_outside = true;
};

namespace detail {

template <class... Steps>
constexpr bool only_last_lacks_undo() {
    std::array<bool, sizeof...(Steps)> const has_undo{Steps::has_undo...};
    for (std::size_t i = 0; i + 1 < has_undo.size(); ++i) {
        if (!has_undo[i]) return false;
    }
    return true;
}

template <class... Steps>
constexpr bool have_own_names() {
    std::array<std::string_view, sizeof...(Steps)> const names{Steps::name...};
    for (std::size_t i = 0; i < names.size(); ++i) {
        for (std::size_t j = 0; j < i; ++j) {
            if (names[i] == names[j]) return false;
        }
    }
    return true;
}

/// `saga_step_shape::function` for one function of a program.
template <class Schema, class State, auto Function>
std::string call_step(untyped_work& work, std::string_view stored, saga_call const& call) {
    using transaction = unit_of_work<Schema>;
    struct borrowing {
        untyped_work& owner;
        transaction tx;
        ~borrowing() { owner = std::move(tx.untyped()); }
    } borrowed{work, transaction(std::move(work))};
    auto state = document<State>::decode(stored);
    if constexpr (std::is_invocable_v<decltype(Function), transaction&, State&, saga_call const&>) {
        static_assert(std::is_void_v<decltype(Function(borrowed.tx, *state, call))>,
                      "phantomdb: a step returns nothing: it changes the state, and throws to fail");
        Function(borrowed.tx, *state, call);
    } else if constexpr (std::is_invocable_v<decltype(Function), transaction&, State&>) {
        static_assert(std::is_void_v<decltype(Function(borrowed.tx, *state))>,
                      "phantomdb: a step returns nothing: it changes the state, and throws to fail");
        Function(borrowed.tx, *state);
    } else {
        static_assert(
            sizeof(State) == 0,
            "phantomdb: a step takes the database's transaction&, the saga's state&, and perhaps a saga_call const&");
    }
    return state.encode();
}

template <class Schema, class State, class Step>
constexpr saga_step_shape shape_of_step() {
    saga_step_shape shape{Step::name, &call_step<Schema, State, Step::work>, nullptr, Step::is_outside};
    if constexpr (Step::has_undo) shape.undo = &call_step<Schema, State, Step::undo>;
    return shape;
}

}  // namespace detail

/// The type of a saga. `State` is a struct that a `document` can hold; it is stored as jsonb after each step.
template <fixed_string Name, class State, class... Steps>
struct saga {
    static_assert(sizeof...(Steps) > 0, "phantomdb: a saga needs at least one step");
    static_assert(detail::only_last_lacks_undo<Steps...>(),
                  "phantomdb: a step without its undo can only be the last one of a saga");
    static_assert(detail::have_own_names<Steps...>(), "phantomdb: two steps of a saga have the same name");

    using state_type = State;

    template <class Schema>
    static saga_shape shape() {
        static constexpr std::array<saga_step_shape, sizeof...(Steps)> steps{
            detail::shape_of_step<Schema, State, Steps>()...};
        return {
            Name.view(), {steps.data(), steps.size()}, [](std::string_view state) { document<State>::decode(state); }};
    }
};

/// Where a saga stands, with its state after the last step that committed.
template <class State>
struct saga_progress : saga_position {
    State state;
};

/// Runs the sagas of one type for as long as it lives, and keeps the database open. Thread-safe; movable. It has no thread while there
/// is no saga. Its destructor waits for the steps that run; what is not over then is taken over by the next runner.
template <class Saga, class Schema>
class saga_runner {
public:
    using state_type = typename Saga::state_type;
    using transaction = unit_of_work<Schema>;
    using progress = saga_progress<state_type>;

    /// Throws 55006 where sagas are not over that this type cannot continue: it lacks steps that they have begun, or cannot read their
    /// state. 42710 where SQL has defined the name, 22023 for bad options.
    explicit saga_runner(database<Schema> const& db, saga_options const& options = {})
        : db_(db),
          runner_([db] { return std::move(db.begin(mvcc::isolation::serializable).untyped()); },
                  Saga::template shape<Schema>(), options) {}

    /// Starts a saga and returns its key. Where one has that key already, nothing happens. 22023 for a bad key or time limit.
    std::string start(state_type state, saga_start const& how = {}) const {
        return alone([&](transaction& tx) { return start(tx, state, how); });
    }
    /// The same in the caller's transaction: the saga begins if and when that commits.
    std::string start(transaction& tx, state_type state, saga_start const& how = {}) const {
        return runner_.start(tx.untyped(), document<state_type>(std::move(state)).encode(), how);
    }

    /// As it is committed now. Nothing for an unknown key.
    std::optional<progress> find(std::string_view key) const { return wait(key, time_limit()); }
    /// The same once the saga is over, or the timeout has passed.
    std::optional<progress> wait(std::string_view key, std::optional<time_limit> timeout = {}) const {
        auto report = runner_.wait(key, timeout);
        if (!report) return std::nullopt;
        return progress{std::move(report->position), *document<state_type>::decode(report->state)};
    }

    // These wait for the step that runs now, and return false where the key is unknown or there is nothing to do.

    /// Turns a running saga back.
    bool cancel(std::string_view key) const { return steer(key, order::cancel); }
    /// Ends the pause after a failed attempt.
    bool retry(std::string_view key) const { return steer(key, order::retry); }
    /// Goes on as if the undo that has failed had been done.
    bool skip_undo(std::string_view key) const { return steer(key, order::skip_undo); }
    /// Erases a saga, so that its key is free. 55006 unless it is over or `force` is set; then nothing is undone.
    bool forget(std::string_view key, bool force = false) const {
        return steer(key, force ? order::forget_by_force : order::forget);
    }

private:
    using order = untyped_saga::order;

    template <class Work>
    auto alone(Work&& work) const {
        return db_.transact(std::forward<Work>(work), mvcc::isolation::read_committed);
    }
    bool steer(std::string_view key, order what) const {
        return alone([&](transaction& tx) { return runner_.steer(tx.untyped(), key, what); });
    }

    database<Schema> db_;
    untyped_saga runner_;
};

/// A `saga_runner` for `Saga` over the schema of `db`.
template <class Saga, class Schema>
[[nodiscard]] saga_runner<Saga, Schema> run_saga(database<Schema> const& db, saga_options const& options = {}) {
    return saga_runner<Saga, Schema>(db, options);
}

}  // namespace phantomdb
