/// @file Defines the options and reports of typed sagas, and `untyped_saga`: what of a `saga_runner` does not depend on types.
/// See database/saga.hpp.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/chrono_shape.hpp>
#include <phantomdb/base/error.hpp>
#include <phantomdb/database/untyped_work.hpp>
#include <phantomdb/instance/data_directory.hpp>

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb {

/// Thrown by a step that will never succeed: the undo begins at once. SQLSTATE P0001, as RAISE EXCEPTION has.
struct saga_refusal : error {
    explicit saga_refusal(std::string why) : error("P0001", std::move(why)) {}
};

/// What a step is told besides the state; borrowed during the call.
struct saga_call {
    std::string_view key;
    /// The same for every attempt at this step and at its undo, and for nothing else. Send it with outside calls, so that the other
    /// side can tell a repetition.
    std::string_view token;
    std::int64_t attempt = 1;  ///< from 1; those that a crash or a conflict ended are not counted
    /// For the undo of an outside step: the step never committed. Its call may have arrived; its changes to database and state are gone.
    bool is_in_doubt = false;
};

/// Durations are any of chrono's, down to milliseconds.
struct saga_options {
    std::size_t workers = 4;                  ///< steps that may run at once; 0: this program only starts and steers
    time_limit first_pause{1000};             ///< after a failed attempt; doubled with each further one
    time_limit longest_pause{300'000};        ///< where the doubling ends
    std::int64_t attempts = 0;                ///< at one step before the saga turns back; 0: no limit
    time_limit within{};                      ///< from start to deadline; 0: none
    time_limit keep{7 * 24 * 3600 * 1000LL};  ///< how long a saga that is over is remembered, and so its key
};

struct saga_start {
    std::optional<std::string>
        key{};            ///< a second start with the same key starts nothing; without one, a new key is made
    time_limit within{};  ///< 0: as the options say
};

enum class saga_status : std::uint8_t { running, undoing, done, undone };

/// Where a saga stands.
struct saga_position {
    saga_status status = saga_status::running;
    std::string step;           ///< that is being done or undone; empty at the end
    std::int64_t attempts = 0;  ///< at that step, that have failed
    std::string error;          ///< of the last of them
    std::string reason;         ///< why the saga turned back

    bool is_over() const { return status == saga_status::done || status == saga_status::undone; }
};

/// A step, without types. The functions return the new state; both states are jsonb.
struct saga_step_shape {
    using function = std::string (*)(untyped_work&, std::string_view state, saga_call const&);
    std::string_view name;
    function work = nullptr, undo = nullptr;
    bool is_outside = false;
};

struct saga_shape {
    std::string_view name;
    array_view<saga_step_shape> steps;
    void (*read_state)(std::string_view) = nullptr;  ///< throws where the state is of another type
};

/// Thread-safe. `saga_runner` has the contract of each call.
class untyped_saga {
public:
    enum class order : std::uint8_t { cancel, retry, skip_undo, forget, forget_by_force };
    struct report {
        saga_position position;
        std::string state;
    };

    /// `begin` makes the transaction of a step and keeps the database open. What `shape` refers to must stay.
    untyped_saga(std::function<untyped_work()> begin, saga_shape shape, saga_options const& options);
    untyped_saga(untyped_saga&&) noexcept;
    untyped_saga& operator=(untyped_saga&&) noexcept;
    ~untyped_saga();

    std::string start(untyped_work& work, std::string state, saga_start const& how) const;
    bool steer(untyped_work& work, std::string_view key, order what) const;
    /// Without a timeout it waits until the saga is over.
    std::optional<report> wait(std::string_view key, std::optional<time_limit> timeout) const;

private:
    struct engine;
    std::unique_ptr<engine> engine_;
};

}  // namespace phantomdb
