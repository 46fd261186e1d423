/// @file When answers go out, and which statement a cancellation is for.
#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"
#include "wire_client.hpp"

using namespace phantomdb::test;

TEST_CASE("an answer does not wait for the statement behind it") {
    temporary_folder folder;
    phantomd_server const server(folder / "data");
    std::string const sleep = "select pg_sleep(600)", quick = "select pg_backend_pid()";
    for (bool extended : {false, true}) {
        INFO((extended ? "extended protocol" : "simple protocol"));
        auto const ask = [&](std::string const& text) {
            return extended ? parse("", text) + bind("", "") + execute("") + sync_point() : query(text);
        };
        wire_client client(server.port());
        client.start();
        client.send(ask(quick) + ask(sleep));
        auto const first = client.until('Z');
        REQUIRE(types_of(first) == (extended ? "12DCZ" : "TDCZ"));
        std::string const& row = first[extended ? 2 : 1].body;  // two bytes count columns, four the first one's length
        std::optional<reply> second;
        sql_client other(server.connection());
        for (int attempt = 0; attempt < 100 && !second;
             ++attempt) {  // it may not have begun, and then there is nothing to cancel
            other.query("select pg_cancel_backend(" + row.substr(6) + ")");
            second = client.next(std::chrono::milliseconds(200));
        }
        REQUIRE(second);
        // In the extended protocol, the cancellation can reach the statement while it is parsed, bound or executed.
        while (extended && (second->type == '1' || second->type == '2')) {
            second = client.next(std::chrono::seconds(60));
            REQUIRE(second);
        }
        CHECK(second->type == 'E');
        CHECK(second->body.find("57014") != std::string::npos);
    }
}

TEST_CASE("a cancellation that finds nothing running is for nothing") {
    temporary_folder folder;
    phantomd_server const server(folder / "data");
    sql_client client(server.connection()), other(server.connection());
    std::string const cancel = "select pg_cancel_backend(" + client.query("select pg_backend_pid()").value() + ")";
    CHECK(client.query("begin").ok());
    CHECK(client.query("create table t (a int)").ok());
    CHECK(other.query(cancel).value() == "t");
    CHECK(client.query("insert into t values ($1)", {"1"}).message == "");
    CHECK(other.query(cancel).value() == "t");
    CHECK(client.query("insert into t values (2)").message == "");
    CHECK(other.query(cancel).value() == "t");
    CHECK(client.query("commit").message == "");
    CHECK(other.query("select count(*) from t").value() == "2");
}
