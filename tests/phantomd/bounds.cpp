/// @file Statements and clients that would take all there is: each is refused in time, and the server goes on for everybody else.
#include "support/catch.hpp"
#include "support/phantomd.hpp"
#include "support/postgres.hpp"
#include "wire_client.hpp"

#include <memory>

using namespace phantomdb::test;
using namespace std::chrono_literals;

namespace {

std::string sum_of_ones(int terms) {
    std::string text = "select 1";
    for (int i = 1; i < terms; ++i) text += "+1";
    return text;
}

}  // namespace

TEST_CASE("a value that needs more than query_memory is refused, and others go on") {
    temporary_folder folder;
    phantomd_server const server(folder / "data",
                                 {"--set", "phantomdb.query_memory=256", "--set", "shared_buffers=4096"});
    sql_client greedy(server.connection()), modest(server.connection());
    for (char const* const text : {"select length(string_agg(repeat('x', 1000), '')) from generate_series(1, 1000000)",
                                   "select length(repeat('x', 300000000))"}) {
        INFO(text);
        auto const refused = greedy.query(text);
        CHECK(refused.sqlstate == "53200");
        CHECK(modest.query("select count(*) from generate_series(1, 100000)").value() == "100000");
        CHECK(greedy.query("select count(*) from (select g from generate_series(1, 100000) g order by g desc) t")
                  .value() == "100000");
    }
}

TEST_CASE("a long statement counts by what its parser takes") {
    temporary_folder folder;
    phantomd_server const server(folder / "data",
                                 {"--set", "phantomdb.query_memory=400", "--set", "shared_buffers=4096"});
    sql_client client(server.connection());
    std::string numbers = "select 0 where 1 in (1";
    for (int i = 0; i < 1'500'000; ++i) numbers += ",1";
    CHECK(client.query(numbers + ")").sqlstate == "53200");
    CHECK(client.query("select length('" + std::string(10'000'000, 'x') + "')").value() == "10000000");
}

TEST_CASE("clients that have gone take none of the memory with them") {
    temporary_folder folder;
    phantomd_server const server(folder / "data", {"--set", "phantomdb.query_memory=60"});
    for (int i = 0; i < 500; ++i) {
        REQUIRE(sql_client(server.connection()).query("select length(repeat('x', 300000))").message == "");
    }
}

TEST_CASE("what is in the log is applied, whatever memory that takes") {
    temporary_folder folder;
    phantomd_server const server(folder / "data", {"--set", "phantomdb.query_memory=100"});
    sql_client client(server.connection());
    REQUIRE(client.query("create table t (a bigint primary key, b text) using lsm").ok());
    int last = 0;
    for (int rows : {30000, 50000, 70000, 90000}) {
        std::string const from = std::to_string(last + 1), to = std::to_string(last + rows);
        auto const done =
            client.query("insert into t select g, repeat('x', 300) from generate_series(" + from + ", " + to + ") g");
        REQUIRE(done.message == "");
        last += rows;
        CHECK(client.query("insert into t values (" + std::to_string(++last) + ", 'after')").message == "");
        CHECK(client.query("select count(*) from t").value() == std::to_string(last));
    }
}

TEST_CASE("statements that find nothing can be ended in time") {
    temporary_folder folder;
    phantomd_server const server(folder / "data");
    sql_client client(server.connection());
    REQUIRE(
        client
            .query("create table t (a int, b int); insert into t select g % 10, g from generate_series(1, 200000) g;"
                   "create index on t (a); set statement_timeout = 100")
            .ok());
    for (char const* const text :
         {"select count(*) from t x join t y on x.b + y.b < 0",
          "select count(*) from t x join t y on x.a = y.a and x.b + y.b < 0",
          "select count(*) from t x where not exists (select from t y where y.a = x.a and y.b + x.b < 0)",
          "select count(*) from t x, t y, t z where x.b + y.b + z.b < 0",
          "select sum(b) over (order by b rows between 100000 preceding and current row exclude ties) from t"}) {
        INFO(text);
        auto const begun = std::chrono::steady_clock::now();
        auto const ended = client.query(text);
        CHECK(ended.sqlstate == "57014");
        CHECK(ended.message == "canceling statement due to statement timeout");
        CHECK(std::chrono::steady_clock::now() - begun < 5s);  // they would take minutes
    }
}

TEST_CASE("an expression as deep as one likes is an answer or an error, whatever size stacks have") {
    std::string const limit = GENERATE("1024", "2048", "unlimited");
    INFO("ulimit -s " << limit);
    temporary_folder folder;
    phantomd_server server(folder / "data", {}, "127.0.0.1:0",
                           {"sh", "-c", "ulimit -s " + limit + "; exec \"$@\"", "sh"});
    sql_client client(server.connection());
    for (int terms : {1000, 5000, 10'000, 19'000, 50'000}) {
        auto const answer = client.query(sum_of_ones(terms));
        INFO(terms << " terms: " << answer.sqlstate << " " << answer.message);
        REQUIRE((answer.ok() ? answer.value() == std::to_string(terms) : answer.sqlstate == "54001"));
        REQUIRE(client.query(std::string(static_cast<std::size_t>(terms), '(') + "1").sqlstate != "08006");
    }
    CHECK(server.handle().running());
}

TEST_CASE("clients that say nothing keep nobody out, and who is refused is told why") {
    temporary_folder folder;
    phantomd_server const server(folder / "data", {"--max-connections", "1"});
    std::vector<std::unique_ptr<wire_client>> silent;
    std::optional<reply> refused;
    for (int attempt = 0; attempt < 20 && !refused;
         ++attempt) {  // on a slow machine the first may already make room for others
        silent.clear();
        for (int i = 0; i < 65; ++i) silent.push_back(std::make_unique<wire_client>(server.port()));
        std::this_thread::sleep_for(100ms);
        refused = wire_client(server.port()).next(300ms);
    }
    REQUIRE(refused);
    CHECK(refused->field('C') == "53300");
    CHECK(refused->field('M') == "sorry, too many clients already");
    std::this_thread::sleep_for(1s);
    CHECK(sql_client(server.connection()).query("select 1").ok());
}

TEST_CASE("after a clean stop there is nothing to replay") {
    temporary_folder folder;
    auto const replays = [](phantomd_server const& server) {
        return server.log().find("log replayed") != std::string::npos;
    };
    {
        phantomd_server server(folder / "data");
        REQUIRE(sql_client(server.connection()).query("create table t (a int); insert into t values (1)").ok());
        server.handle().kill(SIGKILL);
        server.handle().wait();
    }
    {
        phantomd_server server(folder / "data");
        CHECK(replays(server));
        CHECK(server.stop() == 0);
    }
    phantomd_server const server(folder / "data");
    CHECK_FALSE(replays(server));
    CHECK(sql_client(server.connection()).query("select a from t").value() == "1");
}
