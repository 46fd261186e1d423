/// @file What settings ask of the server that runs a session: TLS, an end to silence, statements in the log.

#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"
#include "what_servers_say.hpp"
#include "wire_client.hpp"

#include <sstream>

using namespace phantomdb::test;

namespace {

struct certificate {
    temporary_folder folder;
    std::string key = folder / "key.pem", file = folder / "certificate.pem";
    bool made = run_program({"openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj",
                             "/CN=localhost", "-keyout", key, "-out", file})
                    .status == 0;
    std::vector<std::string> options(std::vector<std::string> const& more = {}) const {
        std::vector<std::string> all{"--tls-cert", file, "--tls-key", key};
        all.insert(all.end(), more.begin(), more.end());
        return all;
    }
};

}  // namespace

TEST_CASE("TLS can be demanded") {
    certificate const tls;
    if (!tls.made) PHANTOMDB_SKIP("the openssl program is not installed");
    temporary_folder folder;
    std::string const sockets = folder / "sockets";
    std::filesystem::create_directory(sockets);
    phantomd_server server(folder / "data",
                           tls.options({"--set", "phantomdb.require_tls=all", "--socket-dir", sockets}));
    std::string const told = failure_of(server.connection("dbname=postgres sslmode=disable"));
    CHECK_THAT(told, contains("this server takes connections over TLS only"));
    CHECK_THAT(told, contains("Connect with sslmode=require."));
    CHECK(failure_of(server.connection("dbname=postgres host=" + sockets)) == "");
    wire_client clear(server.port());
    clear.send(startup({{"user", "postgres"}}));
    CHECK(clear.next()->field('C') == "28000");

    sql_client client(server.connection("dbname=postgres sslmode=require"));
    CHECK(state_of(client, "alter system set phantomdb.require_tls = 'sometimes'") == "22023");
    CHECK(server.stop() == 0);

    // Clients of this machine need none where those of others do.
    phantomd_server lenient(folder / "data", tls.options({"--set", "phantomdb.require_tls=remote"}));
    CHECK(failure_of(lenient.connection("dbname=postgres sslmode=disable")) == "");
    CHECK(lenient.stop() == 0);
    phantomd_server bare(folder / "data", {"--set", "phantomdb.require_tls=all"});
    CHECK_THAT(failure_of(bare.connection()), contains("Start the server with --tls-cert and --tls-key"));
    CHECK_THAT(bare.log(), contains("event=\"TLS is required, and there is no certificate\""));
}

TEST_CASE("a session that says nothing for too long ends, and says why, with TLS and without") {
    certificate const tls;
    std::vector<std::string> modes{"disable"};
    if (tls.made) modes.emplace_back("require");
    temporary_folder folder;
    phantomd_server server(folder / "data", tls.made ? tls.options() : std::vector<std::string>{});
    for (std::string const& mode : modes) {
        INFO("sslmode=" << mode);
        std::string const connection = server.connection("dbname=postgres sslmode=" + mode);
        sql_client root(connection);
        CHECK(state_of(root, "create table if not exists t (a int primary key)") == "");
        {
            sql_client holder(connection);
            // The limits are longer than a busy machine delays this client between two statements.
            CHECK(state_of(holder, "set idle_in_transaction_session_timeout = '1500ms'") == "");
            std::this_thread::sleep_for(std::chrono::milliseconds(1700));  // not in a transaction: nothing happens
            CHECK(state_of(holder, "begin") == "");
            CHECK(state_of(holder, "insert into t values (1)") == "");
            CHECK(state_of(holder, "select pg_sleep(1.7)") == "");  // nor while a statement runs
            CHECK(last_words(holder) == "FATAL 25P03: terminating connection due to idle-in-transaction timeout");
            CHECK(state_of(root, "set statement_timeout = '10s'; insert into t values (1); delete from t") == "");
        }
        sql_client idle(connection);
        CHECK(state_of(idle, "set idle_session_timeout = '1500ms'") == "");
        CHECK(state_of(idle, "begin") == "");
        std::this_thread::sleep_for(std::chrono::milliseconds(1700));  // of sessions outside of transactions only
        CHECK(state_of(idle, "commit") == "");
        CHECK(last_words(idle) == "FATAL 57P05: terminating connection due to idle-session timeout");

        sql_client ended(connection);
        CHECK(root.query("select pg_terminate_backend(" + std::to_string(PQbackendPID(ended.handle())) + ")").ok());
        CHECK(last_words(ended) == "FATAL 57P01: terminating connection due to administrator command");
    }
    // At the stop, too.
    sql_client last(server.connection("dbname=postgres sslmode=" + modes.back()));
    CHECK(server.stop() == 0);
    CHECK(last_words(last) == "FATAL 57P01: terminating connection due to administrator command");
}

TEST_CASE("statements are logged as log_statement and log_min_duration_statement say, and passwords never") {
    temporary_folder folder;
    phantomd_server server(folder / "data");
    {
        sql_client root(server.connection());
        CHECK(state_of(root, "create role clerk login") == "");
        CHECK(state_of(root, "set log_statement = 'ddl'") == "");
        CHECK(state_of(root, "create table logged_table (a int)") == "");
        CHECK(state_of(root, "insert into logged_table values (101)") == "");
        CHECK(state_of(root, "set log_statement = 'mod'") == "");
        CHECK(state_of(root, "insert into logged_table values (102)") == "");
        CHECK(root.query("update logged_table set a = $1 where a = 102", {"103"}).ok());
        CHECK(state_of(root, "select 104 from logged_table") == "");
        CHECK(state_of(root, "explain insert into logged_table values (105)") == "");
        CHECK(state_of(root, "prepare p as select 106; prepare q as delete from logged_table where a = 107") == "");
        CHECK(state_of(root, "execute p") == "");
        CHECK(state_of(root, "execute q") == "");
        CHECK(state_of(root, "set log_statement = 'all'") == "");
        CHECK(state_of(root, "select 108") == "");
        CHECK(root.query("select 109 + $1::int", {"1"}).ok());
        CHECK(state_of(root, "alter role clerk password 'my secret'") == "");
        CHECK(state_of(root, "alter role clerk password my_secret") == "42601");
        CHECK(root.query("alter role clerk password my_secret", {{"1"}}).sqlstate == "42601");
        CHECK(state_of(root, "reset log_statement") == "");
        CHECK(state_of(root, "set log_min_duration_statement = 200") == "");
        CHECK(state_of(root, "select 110") == "");
        // What a COPY reads takes the place of its own text in the connection's memory.
        PQclear(PQexec(root.handle(), "copy logged_table from stdin"));
        std::string lines;
        while (lines.size() < 400000) lines += "1\n";
        CHECK(PQputCopyData(root.handle(), lines.data(), static_cast<int>(lines.size())) == 1);
        std::this_thread::sleep_for(std::chrono::milliseconds(300));
        CHECK(PQputCopyEnd(root.handle(), nullptr) == 1);
        while (PGresult* const answer = PQgetResult(root.handle())) {
            CHECK(PQresultStatus(answer) == PGRES_COMMAND_OK);
            PQclear(answer);
        }
        CHECK(state_of(root, "select 111, pg_sleep(0.3)") == "");
        CHECK(root.query("select 112, pg_sleep($1)", {"0.3"}).ok());
    }
    CHECK(server.stop() == 0);
    std::string const log = server.log();
    auto const logged = [&](std::string const& event, std::string const& text) {
        std::istringstream lines(log);
        int count = 0;
        for (std::string line; std::getline(lines, line);) {
            count += line.find(" event=" + event + " ") != line.npos && line.find(text) != line.npos;
        }
        return count;
    };
    CHECK(logged("statement", "create table logged_table (a int)") == 1);
    CHECK(logged("statement", "values (101)") == 0);
    CHECK(logged("statement", "values (102)") == 1);
    CHECK(logged("statement", "set a = $1 where a = 102") == 1);
    CHECK(logged("statement", "select 104") == 0);
    CHECK(logged("statement", "values (105)") == 0);
    CHECK(logged("statement", "where a = 107") == 1);
    CHECK(logged("statement", "execute p") == 0);
    CHECK(logged("statement", "execute q") == 1);
    CHECK(logged("statement", "select 108") == 1);
    CHECK(logged("statement", "select 109 + $1::int") == 1);
    CHECK(logged("statement", "<mentions a password>") == 1);
    CHECK(logged("\"slow statement\"", "select 110") == 0);
    CHECK(logged("\"slow statement\"", "copy logged_table from stdin") == 1);
    CHECK(logged("\"slow statement\"", "select 111") == 1);
    CHECK(logged("\"slow statement\"", "select 112") == 1);
    CHECK(log.find("secret") == log.npos);
}
