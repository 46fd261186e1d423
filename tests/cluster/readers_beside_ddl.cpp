/// @file Readers do not wait for the commit of DDL. A disk that does not answer keeps the commit open for as long as the test needs.
#include <chrono>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "cluster/real_cluster.hpp"
#include "support/catch.hpp"
#include "support/paths.hpp"
#include "support/phantomd.hpp"

using namespace phantomdb;
using namespace std::chrono_literals;

namespace {

/// The limit only ends a test that fails: a statement that waits for the disk never returns.
std::string answer_of(test::sql_client& client, std::string const& query,
                      std::vector<std::optional<std::string>> const& parameters = {}) {
    auto const answer = client.query_within(30s, query, parameters);
    INFO(query);
    REQUIRE(answer.has_value());
    REQUIRE(answer->message == "");
    return answer->rows.empty() ? "" : answer->value();
}

/// `definer` changes a table, with rows in another form, while disks stall. All of `servers` are read meanwhile.
void read_during_commit(std::string const& definer, std::vector<std::string> const& servers,
                        std::function<void(bool)> const& set_stalled) {
    test::sql_client writer(definer), observer(definer);
    answer_of(writer, "create table t (id int primary key, k int); insert into t values (1, 7)");
    std::string const row = "select pg_typeof(k) || ' ' || k from t",
                      pid = answer_of(writer, "select pg_backend_pid()");
    std::vector<test::sql_client> in_transaction;
    for (std::string const& server : servers) answer_of(in_transaction.emplace_back(server), "begin; " + row);
    answer_of(writer, "begin; alter table t alter k type text using 'number ' || k");

    set_stalled(true);
    writer.send("commit");
    while (answer_of(observer,
                     "select count(*) from pg_stat_activity where wait_event in ('WALSync', 'SyncRep') and pid = " +
                         pid) != "1") {
        REQUIRE_FALSE(writer.receive(1ms).has_value());
    }
    for (std::size_t i = 0; i < servers.size(); ++i) {
        test::sql_client reader(servers[i]);
        CHECK(answer_of(reader, "select 1") == "1");
        CHECK(answer_of(reader, row) == "integer 7");
        CHECK(answer_of(reader, "begin isolation level repeatable read; " + row) == "integer 7");
        CHECK(answer_of(in_transaction[i], row + " where id = $1", {"1"}) == "integer 7");
    }
    set_stalled(false);

    auto const committed = writer.receive(60s);
    REQUIRE(committed.has_value());
    REQUIRE(committed->message == "");
    for (test::sql_client& reader : in_transaction) CHECK(answer_of(reader, row) == "text number 7");
}

}  // namespace

TEST_CASE("one server answers readers while DDL waits for the disk") {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    PHANTOMDB_SKIP("sanitizers don't let anything be loaded before them");
#endif
    test::temporary_folder folder;
    std::string const stall = folder / "stall";
    std::string const preload = "LD_PRELOAD=" + test::build_path("tests/libstalling_disk.so");
    test::phantomd_server const server(folder / "data", {}, "127.0.0.1:0",
                                       {"env", preload, "PHANTOMDB_STALL=" + stall});
    read_during_commit(server.connection(), {server.connection()}, [&](bool is_stalled) {
        if (is_stalled) test::write_file(stall, "");
        else std::filesystem::remove(stall);
    });
}

TEST_CASE("all nodes answer readers while DDL waits for the disks of the followers") {
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
    PHANTOMDB_SKIP("sanitizers don't let anything be loaded before them");
#endif
    test::real_cluster cluster(3, {"-c", "phantomdb.election_timeout=1500"}, test::network::relayed,
                               test::disks::stalling);
    int const leader = cluster.leader();
    int definer = leader;
    SECTION("DDL on the leader") {}
    SECTION("DDL on a follower") { definer = leader % 3 + 1; }
    read_during_commit(cluster.connection(definer) + " options=-cphantomdb.on_follower=serve", cluster.connections(),
                       [&](bool is_stalled) {
                           // A leader whose own disk stalls would resign.
                           for (int node : {leader % 3 + 1, (leader + 1) % 3 + 1})
                               is_stalled ? cluster.stall_disk(node) : cluster.answer_again(node);
                       });
}
