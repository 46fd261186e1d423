/// @file Gives SQL text on a server the behaviour that `connection` has over a directory.
#pragma once

#include <phantomdb/client/sessions.hpp>
#include <phantomdb/client/text_statement.hpp>

namespace phantomdb::client {

namespace {

/// The derived classes decide which connection runs a text, and what its failure undoes.
class text_session : public remote_session {
public:
    sql_rows query(std::string_view text, std::span<sql_argument const> arguments) final {
        std::optional<sql_rows> rows;
        auto const step = [&](server_connection& connection) { rows = query_rows(connection, text, arguments); };
        try {
            start(text, [&](round_trip_runner runner) { runner(step); });
        } catch (error const& failure) {
            // An error with a context comes from a routine, which may have committed a part.
            if (!is_stale_statement(failure) || !failure.context.empty() || !survives_errors()) throw;
            start(text, [&](round_trip_runner runner) { runner(step); });
        }
        return *std::move(rows);
    }
    void each(std::string_view text, std::span<sql_argument const> arguments,
              function_ref<bool(sql_row const&)> use) final {
        start(text, [&](round_trip_runner runner) { stream_rows(runner, text, arguments, use); });
    }
    void run(std::string_view script) final {
        start(script, [&](round_trip_runner runner) {
            runner([&](server_connection& connection) { connection.run_script(script); });
        });
    }
    void cancel() final { is_cancelled_ = true; }

protected:
    using steps = function_ref<void(round_trip_runner)>;
    virtual void execute(std::string_view text, steps work) = 0;
    virtual bool survives_errors() const = 0;

    void between_savepoints(function_ref<void()> work) {
        run("savepoint phantomdb_transact");
        try {
            work();
        } catch (...) {
            run("rollback to phantomdb_transact; release phantomdb_transact");
            throw;
        }
        run("release phantomdb_transact");
    }

private:
    struct flag_scope {
        server_connection& connection;
        ~flag_scope() { connection.cancel_flag = nullptr; }
    };

    void start(std::string_view text, steps work) {
        is_cancelled_ = false;
        execute(text, [&](round_trip_runner runner) {
            work([&](round_trip step) {
                runner([&](server_connection& connection) {
                    flag_scope const scope{connection};
                    connection.cancel_flag = &is_cancelled_;
                    step(connection);
                });
            });
        });
    }

    std::atomic<bool> is_cancelled_{false};
};

class transaction_session final : public text_session {
public:
    explicit transaction_session(std::shared_ptr<server_transaction> transaction)
        : transaction_(std::move(transaction)) {
        transaction_->resets_session = true;
    }
    void transact(function_ref<void()> work) override { between_savepoints(work); }

private:
    bool survives_errors() const override { return true; }
    void execute(std::string_view text, steps work) override {
        transaction_control const control = control_of(text);
        if (control == transaction_control::ends) {
            throw error(invalid_transaction_termination, "SQL cannot end the transaction of the program")
                .with_hint("Call commit or rollback of the transaction.");
        }
        transaction_->run_sql(text, [&] {
            work([&](round_trip step) {  // Releasing a guard would also release the program's savepoint.
                if (control == transaction_control::none) transaction_->run_guarded(step);
                else transaction_->run(step);
            });
        });
    }

    std::shared_ptr<server_transaction> transaction_;
};

class own_session final : public text_session {
public:
    explicit own_session(connection_pool const& pool) : pool_(std::make_shared<connection_pool>(pool, 1)) {}

    void transact(function_ref<void()> work) override {
        if (is_in_transaction()) return between_savepoints(work);
        connection_.reset();
        apply_once(pool_, {}, [&](std::shared_ptr<server_transaction> const& attempt) {
            attempt_ = attempt;
            work();
            attempt->run([](server_connection const& connection) {
                if (connection.has_failed_transaction())
                    throw error(errc::in_failed_sql_transaction,
                                "the transaction cannot commit, as a statement in it has failed");
            });
        });
    }

private:
    bool is_in_transaction() const {
        return !attempt_.expired() || has_lost_transaction_ || (connection_ && !connection_->is_idle());
    }
    bool survives_errors() const override { return !is_in_transaction(); }

    void execute(std::string_view text, steps work) override {
        if (auto const attempt = attempt_.lock())
            return attempt->run_sql(text, [&] { work([&](round_trip step) { attempt->run(step); }); });
        retry_timer timer(pool_->options());
        if (!connection_) connection_ = pool_->run(timer, [&](server_connection& fresh) { resume(fresh); });
        auto const connection = connection_;
        bool const is_nested = connection.use_count() > 2;  // A callback of `each` runs this statement.
        if (is_nested && !began_in_block_) {
            throw error(errc::object_not_in_prerequisite_state,
                        "the connection is still streaming the rows of a statement")
                .with_hint("Call each within a transaction, or use a second connection.");
        }
        if (!is_nested) began_in_block_ = !connection->is_idle();
        connection->deadline = timer.deadline();
        try {
            work([&](round_trip step) { step(*connection); });
        } catch (error const& failure) {
            if (connection->is_open() || is_nested) throw;
            has_lost_transaction_ = began_in_block_ && control_of(text) != transaction_control::ends;
            connection_.reset();
            if (has_lost_transaction_) throw;
            throw outcome_unknown("", failure.message);
        }
    }

    /// The rest of a lost transaction must not commit statement by statement, so the new session begins in a failed one.
    void resume(server_connection& connection) {
        try {
            if (has_lost_transaction_) connection.run_script("begin; select 1 / 0");
        } catch (error const& failure) {
            if (failure.code != errc::division_by_zero) throw;
        }
        has_lost_transaction_ = false;
    }

    std::shared_ptr<connection_pool> pool_;
    std::shared_ptr<server_connection> connection_;  // It is the pool's lease, except during `transact`.
    std::weak_ptr<server_transaction> attempt_;
    bool began_in_block_ = false, has_lost_transaction_ = false;
};

}  // namespace

std::unique_ptr<remote_session> session_within(std::shared_ptr<server_transaction> transaction) {
    return std::make_unique<transaction_session>(std::move(transaction));
}
std::unique_ptr<remote_session> session_beside(connection_pool const& pool) {
    return std::make_unique<own_session>(pool);
}

}  // namespace phantomdb::client
