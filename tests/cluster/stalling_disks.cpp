/// @file Real nodes whose disks do not answer for a while: no reason for an election, unless it lasts.
#include <chrono>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "cluster/real_cluster.hpp"
#include "cluster/recorder.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using namespace std::chrono_literals;

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define PHANTOMDB_NEEDS_PRELOADING() PHANTOMDB_SKIP("sanitizers don't let anything be loaded before them")
#else
#define PHANTOMDB_NEEDS_PRELOADING() static_cast<void>(0)
#endif

namespace {

/// An election begins between one and two seconds after the leader was last heard; it may be silent for four.
std::vector<std::string> const slow_elections{"-c", "phantomdb.election_timeout=1000"};

std::string term_of(test::real_cluster& cluster, int node) {
    return cluster.ask(node, "set phantomdb.read_consistency = 'local'; select max(term) from phantom.cluster")
        ->value();
}

/// A client that has had the leader to itself for so long that its commits count as alone.
struct lone_client {
    lone_client() {
        REQUIRE(client.query("create table t (a int)").ok());
        insert_ten_rows();
    }
    void insert_ten_rows() {
        for (int row = 0; row < 10; ++row) REQUIRE(client.query("insert into t values (1)").ok());
    }

    test::real_cluster cluster{3, slow_elections, test::network::relayed, test::disks::stalling};
    int const leader = cluster.leader();
    test::sql_client client{cluster.connection(leader)};
};

}  // namespace

TEST_CASE("a disk that stalls for longer than an election takes to begin costs no leadership") {
    PHANTOMDB_NEEDS_PRELOADING();
    test::real_cluster cluster(3, slow_elections, test::network::relayed, test::disks::stalling);
    REQUIRE(cluster.on_leader("create table t (a int)").ok());
    bool kept = false;
    for (int attempt = 0; attempt < 3 && !kept; ++attempt) {  // a machine that stalls as a whole proves nothing
        int const leader = cluster.leader();
        std::string const term = term_of(cluster, leader);
        cluster.stall_disk(leader);
        std::thread writer([&] { CHECK(cluster.ask(leader, "insert into t values (1)").has_value()); });
        std::this_thread::sleep_for(2500ms);
        cluster.answer_again(leader);
        writer.join();
        kept = cluster.leader() == leader && term_of(cluster, leader) == term;
    }
    CHECK(kept);
}

TEST_CASE("a leader whose disk does not come back is replaced, and follows when it does") {
    PHANTOMDB_NEEDS_PRELOADING();
    test::real_cluster cluster(3, {}, test::network::relayed, test::disks::stalling);
    REQUIRE(cluster.on_leader(test::register_recorder::schema).ok());
    std::vector<test::register_recorder> some;
    for (std::uint64_t client = 1; client <= 3; ++client) some.emplace_back(client, cluster.connections(), 3);
    test::recording<test::register_recorder> clients(std::move(some));
    REQUIRE(clients.goes_on(100));
    int const leader = cluster.leader();
    cluster.stall_disk(leader);
    std::vector<int> others;
    for (int node = 1; node <= 3; ++node) {
        if (node != leader) others.push_back(node);
    }
    CHECK(cluster.leader(others) != leader);
    CHECK(clients.goes_on(100));
    cluster.answer_again(leader);
    CHECK(clients.goes_on(100));
    clients.stop();
    auto const said = testing::check_linearizability(clients.history());
    INFO(said.explanation);
    CHECK(said.outcome == testing::verdict::holds);
    CHECK_FALSE(cluster.settled("select string_agg(k || v, ',' order by k) from registers").empty());
}

TEST_CASE("a client that has the leader to itself gets an answer while the disk hangs") {
    PHANTOMDB_NEEDS_PRELOADING();
    lone_client stage;
    stage.cluster.stall_disk(stage.leader);
    auto const answer = stage.client.query_within(60s, "insert into t values (2)");
    stage.cluster.answer_again(stage.leader);
    REQUIRE(answer.has_value());
    CHECK(answer->sqlstate == "08007");
    CHECK(stage.cluster.settled("select count(*) from t where a = 1") == "10");
}

TEST_CASE("a definition that is given up while its own session notes the commit is applied all the same") {
    PHANTOMDB_NEEDS_PRELOADING();
    lone_client stage;
    stage.cluster.slow(stage.leader, 200ms);  // so that the loop has synced, and rests, when the others agree
    stage.cluster.stall_short_writes(stage.leader);
    std::optional<test::sql_result> answer;
    std::thread definer([&] { answer = stage.client.query_within(100s, "alter table t add b int default 2"); });
    CHECK(stage.cluster.leader({stage.leader % 3 + 1, (stage.leader + 1) % 3 + 1}) != stage.leader);
    std::this_thread::sleep_for(6s);  // the fate of a commit is awaited for five
    stage.cluster.answer_again(stage.leader);
    definer.join();
    CHECK(answer.has_value());
    CHECK(stage.cluster.settled("select sum(b) from t") == "20");
}

TEST_CASE("a client that has the leader to itself loses nothing to a disk that is full now and then") {
    PHANTOMDB_NEEDS_PRELOADING();
    lone_client stage;
    stage.cluster.tighten_disk(stage.leader);
    stage.insert_ten_rows();
    CHECK(stage.cluster.settled("select count(*) from t") == "20");
}
