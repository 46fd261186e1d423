/// @file Defines the servers and helpers that the client's tests share.
#pragma once

#include <phantomdb/client.hpp>

#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

#include <string>

namespace client_tests {

namespace pdb = phantomdb;

inline std::string url_at(int port, std::string const& login = "postgres", std::string const& rest = "postgres") {
    return "postgresql://" + login + "@127.0.0.1:" + std::to_string(port) + "/" + rest;
}

/// Returns the SQLSTATE and the message of the error that `work` throws.
inline std::string failure_of(pdb::function_ref<void()> work) {
    try {
        work();
    } catch (pdb::error const& failure) {
        return std::string(failure.code.view()) + " " + failure.message;
    }
    return "no error";
}
inline std::string code_of(pdb::function_ref<void()> work) { return failure_of(work).substr(0, 5); }

/// An empty database, and a libpq connection that looks at it.
struct empty_server {
    explicit empty_server(int port = phantomd_port()) : url(url_at(port)), observer(url) {
        sql("drop schema public cascade; create schema public");
    }

    static int phantomd_port() {
        static pdb::test::temporary_folder const folder;
        static pdb::test::phantomd_server const server(folder / "data", {"--set", "fsync=off", "--http", ""});
        return server.port();
    }
    /// Returns the first value of the result, if it has one.
    std::string sql(std::string const& text) {
        pdb::test::sql_result const result = observer.query(text);
        REQUIRE(result.message == "");
        return result.rows.empty() ? "" : result.rows[0][0].value_or("null");
    }
    void await(std::string const& condition) {
        while (sql("select " + condition) != "t") std::this_thread::sleep_for(std::chrono::milliseconds(5));
    }
    void end_sessions() {
        std::string const others =
            " from pg_stat_activity where pid <> pg_backend_pid() and backend_type = 'client backend'";
        sql("select pg_terminate_backend(pid)" + others);
        await("count(*) = 0" + others);
    }

    std::string url;
    pdb::test::sql_client observer;
};

inline void on_both_servers(pdb::function_ref<void(empty_server&)> test) {
    SECTION("phantomd") {
        empty_server server;
        test(server);
    }
    SECTION("PostgreSQL") {
        auto const* const postgres = pdb::test::private_postgres::shared();
        if (postgres == nullptr) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
        empty_server server(postgres->port());
        test(server);
    }
}

}  // namespace client_tests
