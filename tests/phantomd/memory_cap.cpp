/// @file A server that the system gives only so much memory: what needs more is refused, everybody else is served, nothing is lost.
#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"

#include <atomic>
#include <memory>
#include <thread>
#include <vector>

using namespace phantomdb::test;

TEST_CASE("under a limit of address space statements are refused with 53200, and nothing is lost") {
    temporary_folder folder;
    std::vector<std::string> const capped{"prlimit", "--as=" + std::to_string(std::size_t{1600} << 20)};
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    PHANTOMDB_SKIP("sanitizers need all the address space");
#endif
    if (run_program({"sh", "-c", "command -v prlimit"}).status != 0) PHANTOMDB_SKIP("prlimit is not installed");
    std::atomic<int> kept = 0;
    {
        // Its own limit is out of reach, so that it is the system that refuses.
        phantomd_server server(folder / "data",
                               {"--set", "phantomdb.query_memory=1000000", "--set", "shared_buffers=4096"},
                               "127.0.0.1:0", capped);
        REQUIRE(sql_client(server.connection()).query("create table t (a int primary key, b text)").ok());
        std::atomic<bool> done = false;
        std::string trouble;
        sql_client client(server.connection());  // Later there may be no memory for a connection.
        std::thread modest([&] {
            while (!done) {
                auto const answer =
                    client.query("insert into t values (" + std::to_string(kept) + ", repeat('x', 100))");
                if (answer.ok()) ++kept;
                else if (answer.sqlstate != "53200") trouble = answer.sqlstate + " " + answer.message;
                if (!trouble.empty()) return;
            }
        });
        sql_client greedy(server.connection());
        for (char const* const text :
             {"select count(*) from (select g, g::text from generate_series(1, 100000000) g order by 2 limit 99999999) "
              "t",
              "select count(*) from (select distinct g, g::text from generate_series(1, 100000000) g) t",
              "select length(string_agg(repeat('x', 100000), '')) from generate_series(1, 100000)",
              "select length(repeat('x', 1000000000) || repeat('y', 70000000))",
              "insert into t select -g, repeat('x', 1000) from generate_series(1, 100000000) g",
              "select jsonb_agg(g) from generate_series(1, 100000000) g"}) {
            INFO(text);
            auto const refused = greedy.query(text);
            INFO(refused.message << "\n" << server.log());
            CHECK(refused.sqlstate == "53200");
            REQUIRE(server.handle().running());
            int const before = kept;
            CHECK(sql_client(server.connection()).query("select count(*) from generate_series(1, 100000)").value() ==
                  "100000");
            CHECK(comes_true([&] { return kept > before; }));
        }
        done = true;
        modest.join();
        CHECK(trouble.empty());
        server.handle().kill(SIGKILL);
        server.handle().wait();
    }
    phantomd_server const server(folder / "data", {}, "127.0.0.1:0", capped);
    auto const found = sql_client(server.connection()).query("select count(*) from t").value();
    INFO(found << " rows of " << kept);
    CHECK(std::stoi(found) >= kept);
    CHECK(std::stoi(found) <= kept + 1);  // an answer may not have arrived
}
