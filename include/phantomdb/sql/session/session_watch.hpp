/// @file Defines `session_watch`: what a session notes of its own work. Start here; docs/internals/server.md has the reasons.
///
/// 1. `begin_message` publishes the text that the client sent.
/// 2. `statement` times each statement of it. `run_plan` has the operators of the outermost query count their rows.
/// 3. The run goes into a list of the session's own, which joins the shared statistics when it is full or somebody reads them.
/// 4. Only a slow or traced run does more: it writes down its plan or its span.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/exec/vector/operator_clock.hpp>
#include <phantomdb/exec/vector/operator_counters.hpp>
#include <phantomdb/sql/session/statement_text.hpp>

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

namespace phantomdb::exec {
class chunk_sink;
struct call_context;
struct statement_state;
}  // namespace phantomdb::exec

namespace phantomdb::sql {
struct compiled_query;
class prepared_statement;
class session_core;
}  // namespace phantomdb::sql

namespace phantomdb::sql::monitor {

class plan_observer;

enum class session_phase : std::uint8_t { idle, active, in_transaction, aborted };
enum class wait_kind : std::uint8_t { nothing, client, lock, io, cluster, sleep };

struct finished_run {
    std::shared_ptr<statement_identity const> identity;  ///< null: a commit's wait for the log
    std::int64_t at = 0, duration_ns = 0;
    std::uint64_t rows = 0, hits = 0, reads = 0;
    std::uint32_t role = 0;
    bool has_failed = false;
    bool is_later_fetch = false;  ///< of a portal that was suspended: no call of its own
};

/// What a session does at one moment.
struct session_status {
    session_phase phase = session_phase::idle;
    wait_kind wait = wait_kind::nothing;  ///< waits for locks are known to the lock table alone
    std::string text;                     ///< as it was sent
    std::int64_t query_start = 0, state_change = 0, transaction_start = 0, statement_id = 0;
    std::uint64_t transaction = 0;
    std::int64_t logged_lock_wait_ms = -1;  ///< negative: log_lock_waits is off
};

/// The plan that a session runs, and how far its operators have come.
struct plan_progress {
    std::shared_ptr<compiled_query const> query;    ///< null: none
    std::vector<exec::operator_counters> counters;  ///< by plan node, without times
};

statement_kind classify(prepared_statement const& statement);
/// The number in a command tag: 3 of "INSERT 0 3".
std::uint64_t rows_in_tag(std::string_view tag);

/// Used by the session's thread, unless it says otherwise. What cannot be noted for lack of memory is dropped.
class session_watch {
public:
    static constexpr std::size_t activity_text_bytes = 1024;

    explicit session_watch(session_core& owner) : session_(owner) {}

    /// What is logged from now on is about this text.
    void turn_to(std::string_view text);
    /// `text` has to last until the last `statement` of the message has returned.
    void begin_message(std::string_view text);
    void become_idle() noexcept;
    /// Calls `work`, which runs `prepared` and returns the number of its rows.
    template <class Work>
    void statement(prepared_statement const& prepared, bool is_later_fetch, Work const& work) {
        if (!begin_statement(prepared, is_later_fetch)) return static_cast<void>(work());
        try {
            run_.rows = work();
        } catch (error const& failure) {
            end_statement(failure.code.view());
            throw;
        } catch (...) {
            end_statement(errc::internal_error.view());
            throw;
        }
        end_statement({});
    }
    /// `compiled_query::run`, with counters if this is the outermost query of a statement.
    std::uint64_t run_plan(std::shared_ptr<compiled_query const> const& query, exec::statement_state& state,
                           exec::call_context const& call, exec::chunk_sink sink);
    /// Follows the queries that bring their own counters to `run_plan`, but not those nested in them. Null: nobody.
    plan_observer* observer = nullptr;
    void count_blocks(std::uint64_t hits, std::uint64_t reads) { run_.hits += hits, run_.reads += reads; }
    void count_error(sqlstate code) noexcept;

    /// 0 for what there is not, or not yet.
    void show_transaction(std::int64_t start, std::uint64_t id) {
        transaction_start_.store(start, std::memory_order_relaxed);
        transaction_.store(id, std::memory_order_relaxed);
    }
    /// Around the wait for the log. `failure` is null if the commit succeeded.
    void begin_commit();
    void end_commit(error const* failure) noexcept;

    /// Shows a wait for as long as it lives.
    class waiting {
    public:
        waiting(session_watch const& watch, wait_kind what) : shown_(watch.wait_) {
            shown_.store(what, std::memory_order_relaxed);
        }
        waiting(waiting const&) = delete;
        ~waiting() { shown_.store(wait_kind::nothing, std::memory_order_relaxed); }

    private:
        std::atomic<wait_kind>& shown_;
    };

    // Of the running or last statement, for the log.
    std::int64_t statement_id() const { return statement_id_.load(std::memory_order_relaxed); }
    /// Returns the text that the client sent. It is empty unless a statement is running.
    std::string_view message() const { return run_.identity ? message_ : std::string_view(); }
    std::string_view trace_id() const { return trace_.trace_id(); }
    std::uint64_t rows() const { return run_.rows; }

    // From any thread.
    session_status status() const;
    /// Nothing for a read by key, which has no counters.
    plan_progress progress() const;
    void hand_in_runs() noexcept;
    void add_lock_wait(std::int64_t us) { lock_wait_us_.fetch_add(us, std::memory_order_relaxed); }

private:
    bool begin_statement(prepared_statement const& prepared, bool is_later_fetch);
    void end_statement(std::string_view failure) noexcept;
    std::uint64_t run_measured(std::shared_ptr<compiled_query const> const& query, exec::statement_state& state,
                               exec::call_context const& call, exec::chunk_sink sink);
    void hide_plan() noexcept;
    void keep(finished_run&& run);
    void report(std::string_view failure, bool is_slow, bool logs_plan);

    session_core& session_;
    std::string_view message_, statement_text_;
    trace_parent trace_;
    std::int64_t clock_ns_ = 0;  ///< as last read: the end of one step is the beginning of the next
    std::int64_t statement_began_ns_ = 0;
    finished_run run_;  ///< has an identity while a statement is watched
    std::shared_ptr<compiled_query const> query_;
    std::vector<exec::operator_counters> counters_;
    exec::operator_clock timing_ = exec::operator_clock::stopped;
    bool is_counting_ = false, is_committing_ = false, is_clock_fresh_ = false;

    mutable std::atomic<wait_kind> wait_{wait_kind::nothing};
    std::atomic<std::int64_t> transaction_start_{0}, statement_id_{0}, lock_wait_us_{0};
    std::atomic<std::uint64_t> transaction_{0};
    /// The counters of `query_`, while others may read both under `mutex_`. Set without the mutex, and cleared with it.
    std::atomic<std::vector<exec::operator_counters> const*> shown_counters_{nullptr};
    mutable std::mutex mutex_;  ///< guards what follows; taken after `sessions_mutex`, before that of the statistics
    session_status status_;
    std::vector<finished_run> runs_;
};

}  // namespace phantomdb::sql::monitor
