/// @file Begins, guards and ends transactions on a server, and resolves interrupted commits.
#pragma once

#include <phantomdb/client/server_transaction.hpp>
#include <phantomdb/client/text_statement.hpp>

namespace phantomdb::client {

namespace {

error transaction_ended() {
    return {invalid_transaction_termination,
            "the program's SQL ended the transaction, or the program ignored an error that aborted it"};
}

/// The SELECT takes the snapshot. With its timeouts, a server frees the locks of a client that it no longer hears.
std::string opening_text(transaction_options const& options, bool has_id, instant deadline) {
    constexpr char const* levels[] = {"read committed", "repeatable read", "serializable"};
    std::string text = "begin";
    if (options.isolation) text += std::string(" isolation level ") + levels[static_cast<int>(*options.isolation)];
    if (options.read_only) text += " read only";
    text += has_id ? "; select phantom.transaction_id()" : "; select ''";
    if (deadline == never) return text;
    std::string const limit = "', '" + std::to_string(std::max<std::int64_t>(1, ms_until(deadline))) + "', true)";
    return text + ", set_config('statement_timeout" + limit + ", set_config('idle_in_transaction_session_timeout" +
           limit;
}

/// Two names alternate. If SAVEPOINT itself is cancelled, ROLLBACK TO must not find the previous step's savepoint.
std::string guard_name(std::size_t number) { return number % 2 == 0 ? "phantomdb_even" : "phantomdb_odd"; }

}  // namespace

server_transaction::server_transaction(std::shared_ptr<connection_pool> pool, transaction_options const& options,
                                       retry_timer& timer)
    : pool_(std::move(pool)), is_read_only_(options.read_only), timer_(timer) {
    connection_ = pool_->run(timer, [&](server_connection& connection) {
        id_ = connection.run_script(opening_text(options, pool_->is_phantomdb() && !is_read_only_, timer.deadline()));
    });
}

server_connection& server_transaction::connection() {
    if (!connection_)
        throw error(errc::no_active_sql_transaction, "the transaction has ended").with_hint("Begin another one.");
    return *connection_;
}

void server_transaction::note(error const& failure) {
    if (is_read_only_ && failure.code == errc::read_only_sql_transaction) return;
    last_error_ = failure.code;
    if (pool_->is_transient(failure)) pool_->drain();
}

void server_transaction::run(round_trip step) {
    if (ended_by_sql_) std::rethrow_exception(ended_by_sql_);
    server_connection& server = connection();
    check_cancelled();
    try {
        if (std::exchange(has_guard_, false)) server.queue(statement("release " + guard_name(guards_)));
        step(server);
    } catch (error const& failure) {
        note(failure);
        throw;
    }
}

void server_transaction::run_guarded(round_trip step) {
    run([&](server_connection& server) {
        std::string const name = guard_name(++guards_);
        server.queue(statement("savepoint " + name));
        try {
            step(server);
            has_guard_ = true;
        } catch (...) {
            try {
                cancellable const must_finish(nullptr);
                if (!server.is_idle()) server.run_script("rollback to " + name + "; release " + name);
            } catch (std::exception const&) {
                server.close();
            }
            throw;
        }
    });
}

void server_transaction::run_sql(std::string_view text, function_ref<void()> steps) {
    if (ended_by_sql_) std::rethrow_exception(ended_by_sql_);
    std::uint64_t const commits = connection().commits();
    std::exception_ptr failure;
    try {
        steps();
    } catch (...) {
        failure = std::current_exception();
    }
    bool const is_end_reported = connection_ && (connection_->is_idle() || connection_->commits() != commits);
    if (is_end_reported || (connection_ && control_of(text) == transaction_control::ends)) {
        bool const has_ended =
            is_end_reported || connection_->is_open();  // The replies do not show ROLLBACK AND CHAIN.
        rollback();
        try {
            may_have_committed_ = has_ended || has_committed_after_all(false);
            ended_by_sql_ = may_have_committed_ ? std::make_exception_ptr(transaction_ended()) : failure;
        } catch (outcome_unknown const&) {
            ended_by_sql_ = std::current_exception();
        }
        failure = ended_by_sql_;
    }
    if (failure) std::rethrow_exception(failure);
}

void server_transaction::commit() {
    try {
        has_guard_ = false;
        run([&](server_connection& server) {
            if (has_passed(timer_.deadline())) throw deadline_exceeded();
            if (!server.is_open()) throw error(errc::connection_failure, "the connection to the server has been lost");
            if (server.has_failed_transaction()) throw transaction_ended();
        });
    } catch (...) {
        rollback();
        throw;
    }
    cancellable const must_finish(nullptr);
    may_have_committed_ = true;
    try {
        connection_->run_script("commit");
        release();
    } catch (error const& failure) {
        bool const was_answered = connection_->is_open();
        note(failure);
        if (!was_answered) pool_->drain();
        release();
        may_have_committed_ = has_committed_after_all(was_answered);
        if (!may_have_committed_) throw;
    }
}

/// The connection must have been returned, because it may be the only one of the pool.
bool server_transaction::has_committed_after_all(bool was_answered) {
    if (is_read_only_ || (id_.empty() && was_answered)) return false;
    may_have_committed_ = true;
    cancellable const must_finish(nullptr);
    timer_.restart();
    retry_timer timer(pool_->options(), time_limit(std::max<std::int64_t>(1, ms_until(timer_.end_of_waiting()))));
    auto outcome = id_.empty() ? transaction_outcome::unknown : transaction_outcome::in_progress;
    try {
        while (outcome == transaction_outcome::in_progress) {
            timer.pause(outcome_unknown(id_));
            outcome = request_outcome(*pool_, timer, id_);
        }
    } catch (std::exception const&) {  // Any other error would tell the caller that nothing was committed.
        outcome = transaction_outcome::unknown;
    }
    if (outcome == transaction_outcome::unknown) throw outcome_unknown(id_);
    return outcome == transaction_outcome::committed;
}

void server_transaction::rollback() noexcept {
    if (!connection_) return;
    try {
        cancellable const must_finish(nullptr);
        timer_.restart();
        connection_->deadline = timer_.end_of_waiting();
        if (!connection_->is_idle()) connection_->run_script("rollback");
    } catch (std::exception const&) {
        connection_->close();
    }
    release();
}

void server_transaction::release() noexcept {
    try {
        cancellable const must_finish(nullptr);
        if (resets_session) {  // DISCARD ALL would also drop the prepared statements.
            connection_->run_script(
                "close all; reset session authorization; reset all; unlisten *; select pg_advisory_unlock_all(); "
                "discard temp; discard sequences");
        }
    } catch (std::exception const&) {
        connection_->close();
    }
    connection_.reset();
}

void apply_once(std::shared_ptr<connection_pool> const& pool, transaction_options const& options,
                function_ref<void(std::shared_ptr<server_transaction> const&)> work) {
    constexpr int most_conflicts = 100;  // With a deadline, only the time counts.
    retry_timer timer(pool->options(), options.deadline);
    retry_timer outage = timer;
    for (int conflicts = 0;;) {
        timer.restart();
        auto const attempt = std::make_shared<server_transaction>(pool, options, timer);
        try {
            work(attempt);
            return attempt->finish();
        } catch (error const& failure) {
            attempt->rollback();
            if (attempt->may_have_committed()) throw;
            bool const is_own = attempt->has_raised(failure);
            bool const is_conflict =
                kind_of(failure) == error_kind::conflict || (is_own && is_stale_statement(failure));
            if (!is_conflict && !(is_own && pool->is_transient(failure))) throw;
            timer.pause(failure);
            if (is_conflict ? timer.deadline() == never && ++conflicts > most_conflicts
                            : has_passed(outage.end_of_waiting()))
                throw;
        } catch (...) {
            attempt->rollback();
            throw;
        }
    }
}

transaction_outcome request_outcome(connection_pool& pool, retry_timer& timer, std::string_view id) {
    std::string status;
    pool.run(timer, [&](server_connection& connection) {
        status = query_rows(connection, "select phantom.transaction_status($1)", {id})[0][0].text();
    });
    using enum transaction_outcome;
    return status == "committed"     ? committed
           : status == "aborted"     ? aborted
           : status == "in progress" ? in_progress
                                     : unknown;
}

}  // namespace phantomdb::client
