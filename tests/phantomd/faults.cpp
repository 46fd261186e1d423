// phantomd --faults: each fault is what it claims to be, a seed repeats them, and real data is kept away.

#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

#include <optional>
#include <string>
#include <vector>

namespace {

using namespace phantomdb::test;

std::string stream_of(std::string const& name, std::string const& database = "postgres") {
    return "dbname=" + database + " options='-c phantomdb.faults=" + name + "'";
}

/// Runs transactions that each insert their number. A letter for each: Committed, Refused, Dropped, or committed with the answer Lost.
std::string fates_of(phantomd_server const& server, std::string const& database, std::string const& stream,
                     bool extended) {
    sql_client(server.connection(stream_of("off"))).query("create database " + database);
    sql_client judge(server.connection(stream_of("off", database)));
    REQUIRE(judge.query("create table t (n int primary key)").ok());
    std::optional<sql_client> client;
    std::string fates;
    for (int n = 0; n < 60; ++n) {
        if (!client) client.emplace(server.connection(stream_of(stream, database)));
        std::string const number = std::to_string(n);
        char fate = 'C';
        for (std::string const& text :
             {std::string("begin"), "insert into t values (" + number + ")", std::string("/* now */ COMMIT")}) {
            auto const result = extended ? client->query(text, {}) : client->query(text);
            if (result.ok()) continue;
            fate = result.sqlstate == "40001" ? 'R' : 'D';
            if (fate == 'R') {
                CHECK(PQtransactionStatus(client->handle()) ==
                      (text.ends_with("COMMIT") ? PQTRANS_IDLE : PQTRANS_INERROR));
                REQUIRE(client->query("rollback").ok());
            } else {
                CHECK(PQstatus(client->handle()) == CONNECTION_BAD);
                client.reset();
            }
            break;
        }
        bool const is_there = judge.query("select count(*) from t where n = " + number).value() == "1";
        if (fate != 'D') CHECK(is_there == (fate == 'C'));
        fates += fate == 'D' && is_there ? 'L' : fate;
    }
    return fates;
}

/// Sends `texts` with one Sync at their end. Whether all were answered without an error.
bool passes_as_batch(sql_client& client, std::vector<std::string> const& texts) {
    PGconn* const connection = client.handle();
    PQenterPipelineMode(connection);
    for (std::string const& text : texts)
        PQsendQueryParams(connection, text.c_str(), 0, nullptr, nullptr, nullptr, nullptr, 0);
    PQpipelineSync(connection);
    while (PQstatus(connection) == CONNECTION_OK) {
        PGresult* const result = PQgetResult(connection);
        if (result == nullptr) continue;
        ExecStatusType const status = PQresultStatus(result);
        PQclear(result);
        if (status == PGRES_PIPELINE_SYNC) return PQexitPipelineMode(connection) == 1;
        if (status == PGRES_FATAL_ERROR) break;
    }
    return false;
}

}  // namespace

TEST_CASE("faults: a stream has all kinds, and the same ones in either protocol") {
    temporary_folder folder;
    phantomd_server const server(folder / "data", {"--faults", "5", "--http", "", "-c", "fsync=off"});
    std::string const fates = fates_of(server, "a", "17.1", false);
    for (std::string const letter : {"C", "R", "D", "L"}) CHECK_THAT(fates, contains(letter));
    CHECK(fates_of(server, "b", "17.1", true) == fates);
    CHECK(fates_of(server, "c", "17.2", false) != fates);
    CHECK(fates_of(server, "d", "off", false) == std::string(60, 'C'));
    CHECK_THAT(read_file(folder / "data/phantomdb.faults"),
               contains("client 17.1: FAULT: that fails with 40001") && contains(" ms late"));

    CHECK_THROWS_WITH(sql_client(server.connection(stream_of("often"))), contains("Specify off, a seed"));
    CHECK(std::string(PQparameterStatus(sql_client(server.connection()).handle(), "phantomdb.faults")) == "5.1");
}

TEST_CASE("faults: a transaction has one fate, however it is sent") {
    temporary_folder folder;
    phantomd_server const server(folder / "data", {"--faults", "5", "--http", "", "-c", "fsync=off", "--fault-kinds",
                                                   "dropped_connection,lost_answer"});
    std::string const insert = "insert into t values (1)", set = "set application_name = 'a;b'; ";
    int databases = 0;
    // For each of 40 attempts: Committed, Dropped, or committed with the answer Lost.
    auto const fates = [&](auto attempt) {
        std::string const database = "d" + std::to_string(++databases);
        sql_client(server.connection(stream_of("off"))).query("create database " + database);
        sql_client judge(server.connection(stream_of("off", database)));
        REQUIRE(judge.query("create table t (n int)").ok());
        std::optional<sql_client> client;
        std::string letters;
        while (letters.size() < 40) {
            if (!client) client.emplace(server.connection(stream_of("17.1", database)));
            if (!attempt(*client)) client.reset();
            letters += client ? 'C' : judge.query("select count(*) from t").value() == "0" ? 'D' : 'L';
            REQUIRE(judge.query("delete from t").ok());
        }
        return letters;
    };
    std::string const alone = fates([&](sql_client& client) { return client.query(insert).ok(); });
    for (std::string const letter : {"C", "D", "L"}) CHECK_THAT(alone, contains(letter));

    std::vector<std::string> batch(20, insert);
    batch.emplace_back("select 1");
    CHECK(fates([&](sql_client& client) { return passes_as_batch(client, batch); }) == alone);
    CHECK(fates([&](sql_client& client) { return client.query(set + insert).ok(); }) == alone);
    CHECK(fates([&](sql_client& client) {
              return client.query(set + "begin").ok() && client.query(insert).ok() && client.query("commit").ok();
          }) == alone);
    CHECK(fates([&](sql_client& client) {
              return client.query(set + "show timezone;").ok() && passes_as_batch(client, {"begin", insert, "commit"});
          }) == alone);
}

TEST_CASE("faults: kinds can be chosen") {
    temporary_folder folder;
    phantomd_server const server(folder / "data", {"--faults", "5", "--http", "", "--fault-kinds", "lost_answer"});
    CHECK_THAT(fates_of(server, "a", "17.1", false), contains("L") && !contains("R") && !contains("D"));
    CHECK_THAT(read_file(folder / "data/phantomdb.faults"), !contains(" ms late"));
}

TEST_CASE("faults: only in a directory that nothing but such servers have served") {
    temporary_folder folder;
    std::vector<std::string> const faulty{"--faults", "1", "--http", ""};
    for (int start = 0; start < 2; ++start) CHECK(phantomd_server(folder / "data", faulty).stop() == 0);
    {
        phantomd_server server(folder / "data", {"--http", ""});
        CHECK(PQparameterStatus(sql_client(server.connection()).handle(), "phantomdb.faults") == nullptr);
        CHECK_THROWS(sql_client(server.connection(stream_of("1"))));
        CHECK(server.stop() == 0);
    }
    CHECK_THROWS_WITH(phantomd_server(folder / "data", faulty), contains("did not make"));
    CHECK(phantomd_server(folder / "shell", faulty).stop() == 0);
    CHECK(process({tool("phantomsql"), folder / "shell", "-qc", "create table t ()"}, {})
              .wait_for(std::chrono::seconds(30)) == 0);
    CHECK_THROWS_WITH(phantomd_server(folder / "shell", faulty), contains("did not make"));
    CHECK_THROWS_WITH(phantomd_server(folder / "new", {"--faults", "-1"}), contains("whole number"));
    CHECK_THROWS_WITH(phantomd_server(folder / "new", {"--fault-kinds", "conflict"}), contains("--faults"));
}

TEST_CASE("faults: a server that is told so stops with its input") {
    temporary_folder folder;
    process server(
        {"/bin/sh", "-c", R"(exec "$0" -D "$1" --faults 1 --stop-at-eof --listen 127.0.0.1:0 --http '' </dev/null)",
         tool("phantomd"), folder / "data"},
        {});
    CHECK(server.wait_for(std::chrono::seconds(30)) == 0);
}
