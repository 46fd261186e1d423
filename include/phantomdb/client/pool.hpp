/// @file Defines `client::pool`, the client without a schema: SQL text in transactions that are applied once.
///
///     pdb::client::pool servers("postgresql://app@db1,db2,db3/shop");
///     servers.transact([](pdb::client::transaction& tx) { tx.query("update stock set n = n - $1", 2); });
#pragma once

#include <phantomdb/client/errors.hpp>
#include <phantomdb/database/database.hpp>
#include <phantomdb/database/sql_rows.hpp>

#include <array>
#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::client {

class connection_pool;
class server_transaction;

struct transaction_options {
    std::optional<mvcc::isolation> isolation{};  ///< Without it, the server's default applies.
    bool read_only = false;
    time_limit deadline{};  ///< It covers all attempts. Zero stands for the pool's deadline.
};

/// One attempt of `pool::transact`. One thread uses it at a time. Afterwards, its copies throw `no_active_sql_transaction`.
class transaction {
public:
    explicit transaction(std::shared_ptr<server_transaction> attempt) : attempt_(std::move(attempt)) {}

    /// Runs one statement with the parameters $1, $2 and so on. As in PostgreSQL, an error aborts the transaction.
    template <class... Arguments>
    sql_rows query(std::string_view text, Arguments const&... arguments) {
        std::array<sql_argument, sizeof...(Arguments)> const given{sql_argument(arguments)...};
        return query(text, std::span<sql_argument const>(given));
    }
    sql_rows query(std::string_view text, std::span<sql_argument const> arguments);

private:
    std::shared_ptr<server_transaction> attempt_;
};

enum class transaction_outcome { committed, aborted, in_progress, unknown };

struct health_report {
    struct node {
        std::int64_t id = 0;
        std::string role, address;
        std::optional<bool> reachable;
        std::optional<std::int64_t> lag;
    };
    std::vector<node> nodes;  ///< A single server has no nodes and no leader.
    std::optional<std::int64_t> leader;
    std::size_t connections = 0, idle = 0;
    std::optional<error> failure;  ///< It is empty if a server that takes writes has replied.
};

/// Connections to the node that is the leader. It is thread-safe. Copies share them, and the last one closes them.
class pool {
public:
    /// Throws `invalid_parameter_value` for a wrong URL, 08001 if no host can be reached, and the error of a failed login.
    explicit pool(std::string_view url, client_options options = {});
    /// Shares the connections of a typed database. Throws `feature_not_supported` unless that was opened by a URL.
    template <class Schema>
    explicit pool(database<Schema> const& db) : pool(db.untyped()) {}
    explicit pool(untyped_database const& db);

    /// Calls `work(tx)`, commits at most once, and returns the result of `work`. It calls `work` again after a conflict or
    /// a lost server. Throws `outcome_unknown`, or 2D000 if `work` has ended the transaction itself. After any other
    /// exception, nothing was committed.
    template <class Work>
    auto transact(Work&& work, transaction_options const& options = {}) const {
        using result_type = std::decay_t<decltype(work(std::declval<transaction&>()))>;
        if constexpr (std::is_void_v<result_type>) {
            repeat(work, options);
        } else {
            std::optional<result_type> result;
            repeat([&](transaction& tx) { result.emplace(work(tx)); }, options);
            return *std::move(result);
        }
    }

    /// Looks up the id of an `outcome_unknown`. Servers keep outcomes for a day.
    transaction_outcome outcome(std::string_view transaction_id) const;
    health_report health(time_limit deadline = time_limit(5000)) const;

    /// For the other classes of the client.
    std::shared_ptr<connection_pool> const& connections() const { return connections_; }

private:
    void repeat(function_ref<void(transaction&)> work, transaction_options const& options) const;

    std::shared_ptr<connection_pool> connections_;
    bool resets_sessions_ = false;  // Typed queries rely on the settings of the connections.
};

}  // namespace phantomdb::client
