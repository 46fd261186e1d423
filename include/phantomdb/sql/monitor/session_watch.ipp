/// @file Defines the members of `session_watch`.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/session/command_class.hpp>
#include <phantomdb/sql/session/compiled_query.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/explain.hpp>
#include <phantomdb/sql/session/plan_observer.hpp>
#include <phantomdb/sql/session/prepared_statement.hpp>
#include <phantomdb/sql/session/visible_counts.hpp>

#include <algorithm>
#include <charconv>

namespace phantomdb::sql::monitor {

namespace {

/// Whether an operator does so little that reading a clock would show.
bool is_point_operator(plan::plan_node const& node) {
    using kind = plan::operator_kind;
    switch (node.kind) {
        case kind::table_scan:
            return node.access == plan::access::primary_equal || node.access == plan::access::index_equal;
        case kind::one_row:
        case kind::values:
        case kind::filter:
        case kind::project:
        case kind::limit:
        case kind::lock_rows:
        case kind::insert:
        case kind::update:
        case kind::erase: return true;
        default: return false;
    }
}

bool only_looks_up(plan::plan const& plan) {
    auto const passes_all = [](plan::plan_node const& node) {
        using kind = plan::operator_kind;
        return node.filter.count == 0 && (node.kind == kind::project || node.kind == kind::table_scan);
    };
    return plan.subplans.size() == 0 && std::all_of(plan.nodes.begin(), plan.nodes.end(), passes_all);
}

/// Whether plans are wanted of runs that last only a few ticks of the coarse clock.
bool wants_short_plans(session_settings::active_values const& settings) {
    auto const is_short = [](std::int64_t ms) { return ms >= 0 && ms < 50; };
    return is_short(settings.slow_plan_ms) || is_short(settings.logged_plan_ms);
}

}  // namespace

statement_kind classify(prepared_statement const& statement) {
    switch (class_of(statement.node())) {
        case command_class::select: return statement_kind::select;
        case command_class::insert: return statement_kind::insert;
        case command_class::update: return statement_kind::update;
        case command_class::erase: return statement_kind::erase;
        case command_class::transaction: return statement_kind::transaction;
        case command_class::copy_from:
        case command_class::other: return statement_kind::other;
        default: return statement_kind::definition;
    }
}

std::uint64_t rows_in_tag(std::string_view tag) {
    std::uint64_t rows = 0;
    std::from_chars(tag.data() + (tag.rfind(' ') + 1), tag.data() + tag.size(), rows);
    return rows;
}

void session_watch::turn_to(std::string_view text) {
    if (run_.identity) return;
    if (auto const parent = find_trace_parent(text); parent != trace_.value) trace_.value = parent;
    run_.rows = 0;
    statement_id_.store(0, std::memory_order_relaxed);
}

void session_watch::begin_message(std::string_view text) {
    if (run_.identity) return;  // a program runs this while it is given the rows of another statement
    auto const& settings = session_.settings.active();
    message_ = text;
    wait_.store(wait_kind::nothing, std::memory_order_relaxed);  // a commit that ran out of memory leaves its wait
    turn_to(text);
    clock_ns_ = unix_ns();
    is_clock_fresh_ = false;
    std::lock_guard const hold(mutex_);
    status_.phase = session_phase::active;
    status_.text = cut_text(text, activity_text_bytes);
    status_.query_start = status_.state_change = moment_at(clock_ns_);
    status_.logged_lock_wait_ms = settings.logs_lock_waits ? settings.deadlock_timeout_ms : -1;
}

void session_watch::become_idle() noexcept {
    if (run_.identity) return;
    if (!std::exchange(is_clock_fresh_, false)) clock_ns_ = unix_ns();
    std::lock_guard const hold(mutex_);
    status_.phase = session_.current.block == block_state::idle     ? session_phase::idle
                    : session_.current.block == block_state::failed ? session_phase::aborted
                                                                    : session_phase::in_transaction;
    status_.state_change = moment_at(clock_ns_);
}

bool session_watch::begin_statement(prepared_statement const& prepared, bool is_later_fetch) {
    if (run_.identity) return false;
    bool const follows_untimed = session_.running.in_script && !std::exchange(is_clock_fresh_, false);
    if (!session_.settings.active().tracks_statements) return false;
    if (follows_untimed) clock_ns_ = unix_ns();
    if (!prepared.identity) {
        statement_identity identity = identify(prepared.script.text(*prepared.parsed), classify(prepared));
        identity.has_plan = is_query(prepared.node()) || prepared.node().is("ExecuteStmt");
        prepared.identity = std::make_shared<statement_identity const>(std::move(identity));
    }
    // A cached statement has the constants of its first run in its own text.
    statement_text_ = session_.running.in_script ? prepared.script.text(*prepared.parsed) : message_;
    statement_began_ns_ = clock_ns_;
    run_ = {.identity = prepared.identity,
            .at = moment_at(clock_ns_),
            .role = session_.role,
            .is_later_fetch = is_later_fetch};
    statement_id_.store(prepared.identity->id, std::memory_order_relaxed);
    lock_wait_us_.store(0, std::memory_order_relaxed);
    return true;
}

std::uint64_t session_watch::run_plan(std::shared_ptr<compiled_query const> const& query, exec::statement_state& state,
                                      exec::call_context const& call, exec::chunk_sink sink) {
    if (state.counters != nullptr) return run_measured(query, state, call, sink);
    if (is_counting_ || !run_.identity || !run_.identity->has_plan || session_.routines.innermost != nullptr)
        return query->run(state, call, sink);
    hide_plan();  // of a statement that starts over
    if (!query->is_timed) {
        query->is_timed = !std::all_of(query->plan.nodes.begin(), query->plan.nodes.end(), is_point_operator);
        query->is_lookup = only_looks_up(query->plan);
    }
    timing_ = wants_short_plans(session_.settings.active()) ? exec::operator_clock::exact
              : *query->is_timed                            ? exec::operator_clock::coarse
                                                            : exec::operator_clock::stopped;
    query_ = query;
    counters_.clear();
    if (timing_ != exec::operator_clock::stopped || !query->is_lookup) {
        counters_.resize(query->plan.nodes.size());
        state.counters = &counters_;
        state.timing = timing_;
        shown_counters_.store(&counters_, std::memory_order_release);
    }
    // Also after an error: a statement that always runs out of time needs its index most.
    struct ending {
        session_watch& watch;
        parameter_values parameters;
        ~ending() {
            watch.is_counting_ = false;
            if (!*watch.query_->is_timed) return;
            statement_key const key{watch.statement_id(), watch.run_.role, watch.session_.database};
            watch.session_.shared.monitored->large_scans.offer(key, *watch.query_, watch.counters_, parameters);
        }
    } const at_the_end{*this, state.parameters};
    is_counting_ = true;
    return query->run(state, call, sink);
}

/// For EXPLAIN ANALYZE and the debugger.
std::uint64_t session_watch::run_measured(std::shared_ptr<compiled_query const> const& query,
                                          exec::statement_state& state, exec::call_context const& call,
                                          exec::chunk_sink sink) {
    // A statement that starts over may have another plan.
    state.counters->assign(std::max(state.counters->size(), query->plan.nodes.size()), {});
    struct ending {
        session_watch& watch;
        plan_observer* observer;
        bool is_shown;
        ~ending() {
            watch.observer = observer;
            if (!is_shown) return;
            watch.hide_plan();
            watch.query_.reset();
        }
    } const run{*this, std::exchange(observer, nullptr), !query_ && session_.routines.innermost == nullptr};
    if (run.is_shown) {
        query_ = query;
        shown_counters_.store(state.counters, std::memory_order_release);
    }
    state.observer = run.observer;
    if (run.observer != nullptr && run.observer->reads_rows()) state.view.read_all_values();
    if (run.observer != nullptr) run.observer->begin_plan(query);
    return query->run(state, call, sink);
}

void session_watch::hide_plan() noexcept {
    if (shown_counters_.load(std::memory_order_relaxed) == nullptr) return;
    std::lock_guard const hold(mutex_);
    shown_counters_.store(nullptr, std::memory_order_relaxed);
}

plan_progress session_watch::progress() const {
    std::lock_guard const hold(mutex_);
    auto const* const counters = shown_counters_.load(std::memory_order_acquire);
    if (counters == nullptr) return {};
    plan_progress now{query_, {}};
    for (exec::operator_counters const& one : *counters) now.counters.push_back(one.progress());
    keep_visible_counts(*query_, now.counters);
    return now;
}

void session_watch::end_statement(std::string_view failure) noexcept {
    clock_ns_ = unix_ns();
    is_clock_fresh_ = true;
    run_.duration_ns = std::max<std::int64_t>(clock_ns_ - statement_began_ns_, 0);
    run_.has_failed = !failure.empty();
    auto const& settings = session_.settings.active();
    auto const took = [&](std::int64_t ms) { return ms >= 0 && run_.duration_ns >= ms * 1'000'000; };
    bool const is_slow = took(settings.slow_plan_ms), logs_plan = query_ && took(settings.logged_plan_ms);
    try {
        if (is_slow || logs_plan || settings.logs_durations || trace_.is_sampled()) [[unlikely]]
            report(failure, is_slow, logs_plan);
        keep(std::move(run_));
    } catch (std::exception const&) {  // the statement's own outcome counts
    }
    hide_plan();  // unless `keep` has
    run_.identity.reset();
    query_.reset();
}

void session_watch::report(std::string_view failure, bool is_slow, bool logs_plan) {
    cancellable const to_its_end(nullptr);
    records& kept = *session_.shared.monitored;
    reported_run entry;
    entry.run = run_;
    entry.database = session_.database;
    entry.who = {session_.number(), session_.facts.user, session_.options.database,
                 session_.settings.raw("application_name")};
    entry.lock_wait_ns = std::min(lock_wait_us_.load(std::memory_order_relaxed) * 1000, run_.duration_ns);
    entry.failure = failure;
    entry.trace = trace_;
    if (trace_.is_sampled() && !session_.settings.raw("phantomdb.otlp_endpoint").empty()) kept.spans.add(entry);
    if (session_.settings.active().logs_durations)
        kept.tell([&](server_facts& server) { server.log_run("duration", entry); });
    if (!is_slow && !logs_plan) return;
    entry.text = shown_statement(statement_text_);
    if (query_) {
        query_->is_timed = true;
        if (counters_.empty()) counters_.assign(query_->plan.nodes.size(), {.rows = run_.rows, .loops = 1});
        auto const plan = [&](bool hides_strings) {
            bool const is_timed = timing_ != exec::operator_clock::stopped;
            return plan_of_run(session_, *query_, {counters_, as_ms(run_.duration_ns), is_timed, hides_strings});
        };
        entry.plan = plan(may_hold_password(statement_text_));
        // The text of EXECUTE, or of a query of a view, does not tell what its plan compares.
        if (may_hold_password(entry.plan)) entry.plan = plan(true);
    }
    if (logs_plan) kept.tell([&](server_facts& server) { server.log_run("plan", entry); });
    if (is_slow) kept.slow_runs.add(std::move(entry));
}

void session_watch::keep(finished_run&& run) {
    constexpr std::size_t batch = 64;
    std::unique_lock hold(mutex_);
    if (run.identity) shown_counters_.store(nullptr, std::memory_order_relaxed);  // saves taking the mutex twice
    runs_.push_back(std::move(run));
    if (runs_.size() < batch) return;
    hold.unlock();
    hand_in_runs();
}

void session_watch::hand_in_runs() noexcept {
    std::lock_guard const hold(mutex_);
    if (runs_.empty()) return;
    try {
        session_.shared.monitored->statements.add(session_.database, runs_);
    } catch (std::exception const&) {  // out of memory
    }
    runs_.clear();
}

void session_watch::count_error(sqlstate code) noexcept {
    try {
        session_.shared.monitored->change_troubles([&](trouble_counts& counts) {
            ++counts.errors[std::string(code.view().substr(0, 2))];
            if (code == errc::deadlock_detected) ++counts.deadlocks[session_.database];
        });
    } catch (std::exception const&) {  // out of memory
    }
}

void session_watch::begin_commit() {
    is_committing_ = session_.transaction()->has_writes();
    if (!is_committing_) return;
    clock_ns_ = unix_ns();
    wait_.store(session_.shared.replica ? wait_kind::cluster : wait_kind::io, std::memory_order_relaxed);
}

void session_watch::end_commit(error const* failure) noexcept {
    if (!std::exchange(is_committing_, false)) return;
    wait_.store(wait_kind::nothing, std::memory_order_relaxed);
    std::int64_t const began_ns = std::exchange(clock_ns_, unix_ns());
    std::atomic<bool>& refuses = session_.shared.monitored->disk_refuses_commits;
    if (failure != nullptr) {
        if (failure->code == errc::disk_full || failure->code == errc::io_error) refuses = true;
        return;
    }
    if (refuses) refuses = false;
    if (!session_.settings.active().tracks_statements) return;
    try {
        keep({.identity = nullptr, .duration_ns = std::max<std::int64_t>(clock_ns_ - began_ns, 0)});
    } catch (std::exception const&) {  // the commit has succeeded
    }
}

session_status session_watch::status() const {
    std::lock_guard const hold(mutex_);
    session_status now = status_;
    now.wait = now.phase == session_phase::active ? wait_.load(std::memory_order_relaxed) : wait_kind::client;
    now.transaction = transaction_.load(std::memory_order_relaxed);
    // A transaction begins with the message that opens it.
    now.transaction_start = std::min(transaction_start_.load(std::memory_order_relaxed), now.query_start);
    now.statement_id = statement_id();
    return now;
}

}  // namespace phantomdb::sql::monitor
