/// @file Defines `debugger`: one statement that runs a piece at a time. Private to the library; docs/internals/routines.md has the reasons.
///
/// 1. The statement gets a session and a thread of its own, with the role and the settings of its owner, and a transaction that is never committed.
/// 2. Whenever an operator passes a chunk on, the first rows are copied. If that is where the owner wanted to go, the thread waits there.
/// 3. The owner looks at the copies, or tests a condition on a copy of the whole chunk, and lets the statement go on.
/// 4. A thread that has waited for too long ends the statement by itself, and so gives back its locks and its snapshot.
#pragma once

#include <phantomdb/exec/operator_stopwatch.hpp>
#include <phantomdb/sql/debug/debugged_plan.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/plan_observer.hpp>

#include <phantomdb/env/stacked_thread.hpp>

#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql::debug {

enum class debug_phase : std::uint8_t { running, stopped, finished, failed, aborted, expired };
inline constexpr std::string_view debug_phase_names[] = {"running", "stopped", "finished",
                                                         "failed",  "aborted", "expired"};

/// The statement at its last stop, or at its end.
struct debug_status {
    debug_phase phase = debug_phase::running;
    int operator_number = 0;  ///< where it stands, or has failed; 0: at none
    std::string message;
    std::string sqlstate;                           ///< of the failure
    std::int64_t ends_at = 0;                       ///< while it is stopped: a moment
    std::vector<exec::operator_counters> counters;  ///< by plan node
    std::vector<exec::operator_times> times;
};

/// Public members are for the owner's thread. Those that move the statement wait until it stands again. They throw 55000 once it has ended,
/// and abort it if the owner is cancelled meanwhile. An error of the statement itself is not thrown: it is in the status.
class debugger final : monitor::plan_observer, result_sink {
public:
    /// Returns with the statement stopped before its first operator; throws what it throws until then.
    debugger(session_core& owner, std::string text);
    debugger(debugger const&) = delete;
    debugger& operator=(debugger const&) = delete;
    ~debugger() override;

    /// To the next chunk of any operator.
    void step();
    /// To the first chunk of the next operator that has not passed any.
    void next();
    /// To the next chunk of this operator. 22023 for a number that no operator has, or one that passes no chunks.
    void run_to(int operator_number);
    /// To its next rows for which a condition in SQL holds. An error of the condition leaves the statement stopped.
    /// If the statement expires or is cancelled while the condition runs, the owner is interrupted.
    void run_to(int operator_number, std::string const& condition);
    void finish();
    /// Does nothing to a statement that has ended.
    void abort() noexcept;

    debug_status status() const;
    debugged_plan const& operators() const { return plan_; }
    std::string const& text() const { return text_; }
    std::int32_t pid() const { return pid_; }
    /// Whether one of the calls above is under way, as it is for a condition that calls the debugger.
    bool is_busy() const { return is_busy_; }

private:
    enum class goal : std::uint8_t { any_chunk, new_operator, one_operator, end };
    class command;
    struct leaving {};  // unwinds the statement

    // The owner's thread.
    void hold_statement(std::unique_lock<std::mutex>& hold);
    template <class Work>
    void run_unheld(Work const& work);
    void go(goal where, query::node target = query::none);
    void await_stop();
    bool waits_for_owner() const;

    // The statement's thread.
    void run() noexcept;
    void begin_plan(std::shared_ptr<compiled_query const> const& running) override;
    query::node switch_to(query::node plan_node) noexcept override;
    void passes(query::node plan_node, exec::chunk const& rows) override;
    void stand_still(int operator_number, std::string message, exec::chunk const* rows);
    void begin_rows(std::vector<result_column> const&) override {}
    bool rows(row_block const&) override { return true; }
    void on_notice(notice const& said) override;

    session_core& owner_;
    std::string const text_;
    prepared_statement statement_;
    std::chrono::milliseconds stop_limit_;
    std::int32_t pid_ = 0;
    bool is_busy_ = false;

    // Only the statement's thread uses these.
    exec::operator_stopwatch* stopwatch_ = nullptr;
    std::vector<exec::operator_counters> counters_;
    query::node failed_at_ = query::none;
    bool has_expired_ = false;

    // These belong to the statement's thread while the owner waits for it, and else to the owner.
    debugged_plan plan_;
    goal goal_ = goal::any_chunk;
    query::node target_ = query::none;
    exec::chunk const* chunk_ = nullptr;  ///< at which it stands; valid within a `command`
    std::string searched_for_;  ///< the condition that the first `searched_rows_` of `chunk_` were tested with
    std::size_t searched_rows_ = 0;

    mutable std::mutex mutex_;  // guards what follows
    std::condition_variable changed_;
    std::unique_ptr<session_core> session_;  ///< null once the statement has ended
    debug_status status_;
    std::vector<notice> notices_;
    std::exception_ptr failure_;
    bool is_held_ = false;     ///< by a `command`: the statement does not end by itself
    bool is_testing_ = false;  ///< the owner runs a condition
    bool is_aborting_ = false;
    bool is_ending_ = false;  ///< it has left its last stop, and rolls back
    env::stacked_thread thread_;
};

}  // namespace phantomdb::sql::debug
