/// @file Defines `server_transaction` and `apply_once`, the loop behind every `transact`. Private to the client.
///
/// 1. BEGIN returns an id, under which the server records the transaction's outcome.
/// 2. If COMMIT fails in any way, the client requests that outcome from the current leader.
/// 3. Only a transaction that surely has not committed runs again. If that stays open, the caller gets `outcome_unknown`.
#pragma once

#include <phantomdb/client/connection_pool.hpp>
#include <phantomdb/client/pool.hpp>

#include <memory>
#include <optional>
#include <string>

namespace phantomdb::client {

/// Queues statements on a connection and reads their replies.
using round_trip = function_ref<void(server_connection&)>;

/// One transaction, which holds a pooled connection until it ends. One thread uses it at a time.
class server_transaction {
public:
    server_transaction(std::shared_ptr<connection_pool> pool, transaction_options const& options, retry_timer& timer);
    server_transaction(server_transaction const&) = delete;
    server_transaction& operator=(server_transaction const&) = delete;
    ~server_transaction() { rollback(); }

    /// An error in `step` aborts the transaction. Throws `no_active_sql_transaction` after its end.
    void run(round_trip step);
    /// An error in `step`, also one of the client, undoes only that step. Its savepoint needs no further round trip.
    void run_guarded(round_trip step);
    /// Surrounds the steps that run a program's SQL text. Throws 2D000 if that text has ended the transaction.
    void run_sql(std::string_view text, function_ref<void()> steps);

    /// Returns if the transaction has committed. Otherwise it throws the cause, or `outcome_unknown`.
    void commit();
    void rollback() noexcept;
    /// Commits, unless the program has called one of these two.
    void finish() {
        if (is_active() || ended_by_sql_) commit();
    }
    /// It stays true after the connection is lost, so that `commit` reports the loss.
    bool is_active() const { return connection_ != nullptr; }
    bool may_have_committed() const { return may_have_committed_; }
    /// Whether this is the error of the transaction's own connection, and not that of some other service.
    bool has_raised(error const& failure) const { return last_error_ == failure.code; }

    /// The session's settings, temporary tables, cursors and advisory locks end with the transaction.
    bool resets_session = false;

private:
    server_connection& connection();
    void note(error const& failure);
    void release() noexcept;
    bool has_committed_after_all(bool was_answered);

    std::shared_ptr<connection_pool> pool_;
    connection_pool::lease connection_;
    std::string id_;
    bool is_read_only_;
    retry_timer timer_;
    bool may_have_committed_ = false, has_guard_ = false;
    std::size_t guards_ = 0;
    std::optional<sqlstate> last_error_;
    std::exception_ptr ended_by_sql_;
};

/// Calls `work` with a new transaction and commits that, unless `work` has ended it. It repeats both after a conflict or a lost server.
void apply_once(std::shared_ptr<connection_pool> const& pool, transaction_options const& options,
                function_ref<void(std::shared_ptr<server_transaction> const&)> work);

transaction_outcome request_outcome(connection_pool& pool, retry_timer& timer, std::string_view id);

}  // namespace phantomdb::client
