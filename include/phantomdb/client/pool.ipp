/// @file Implements the public pool over `connection_pool` and `server_transaction`.
#pragma once

#include <phantomdb/client/pool.hpp>
#include <phantomdb/client/server_transaction.hpp>
#include <phantomdb/client/text_statement.hpp>

namespace phantomdb::client {

sql_rows transaction::query(std::string_view text, std::span<sql_argument const> arguments) {
    std::optional<sql_rows> rows;
    attempt_->run_sql(text, [&] {
        attempt_->run([&](server_connection& connection) { rows = query_rows(connection, text, arguments); });
    });
    return *std::move(rows);
}

pool::pool(std::string_view url, client_options options) {
    address settings = parse_address(url);
    if (settings.startup["database"].empty()) settings.startup["database"] = open_options().database;
    connections_ = std::make_shared<connection_pool>(std::move(settings), options);
}

void pool::repeat(function_ref<void(transaction&)> work, transaction_options const& options) const {
    apply_once(connections_, options, [&](std::shared_ptr<server_transaction> const& attempt) {
        attempt->resets_session = resets_sessions_;
        transaction tx(attempt);
        work(tx);
    });
}

transaction_outcome pool::outcome(std::string_view transaction_id) const {
    retry_timer timer(connections_->options());
    return request_outcome(*connections_, timer, transaction_id);
}

health_report pool::health(time_limit deadline) const {
    health_report report;
    try {
        retry_timer timer(connections_->options(), deadline);
        connections_->run(timer, [&](server_connection& connection) {
            if (!connections_->is_phantomdb()) return connection.sync();
            for (sql_row const row : query_rows(
                     connection, "select node, role, clients, reachable, lag from phantom.cluster order by node")) {
                report.nodes.push_back({row[0].as<std::int64_t>(), row[1].text(), row[2].text(),
                                        row[3].as<std::optional<bool>>(), row[4].as<std::optional<std::int64_t>>()});
                if (report.nodes.back().role == "leader") report.leader = report.nodes.back().id;
            }
        });
    } catch (error const& failure) {
        report.failure = failure;
    }
    std::tie(report.connections, report.idle) = connections_->usage();
    return report;
}

}  // namespace phantomdb::client
