/// @file Real nodes that have lost what they had stored, or find it damaged: they get it from the others.
#include <chrono>
#include <filesystem>
#include <fstream>
#include <string>
#include <thread>
#include <vector>

#include "cluster/real_cluster.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using namespace std::chrono_literals;

namespace {

/// Until the three that are members have these numbers and vote.
std::string members_of(test::real_cluster& cluster) {
    std::string found;
    for (int patience = 0; patience < 6000; ++patience) {
        found =
            cluster
                .on_leader(
                    "select string_agg(node || ' ' || (role <> 'learner'), ', ' order by node) from phantom.cluster")
                .value();
        if (found == "1 true, 2 true, 3 true") break;
        std::this_thread::sleep_for(10ms);
    }
    return found;
}

/// Changes a byte in the middle of what the node's log has acknowledged.
void damage_log_of(test::real_cluster& cluster, int node) {
    std::filesystem::path largest;
    for (auto const& file : std::filesystem::directory_iterator(cluster.folder_of(node) + "/raft")) {
        if (!file.path().filename().string().starts_with("log-")) continue;
        if (largest.empty() || file.path() < largest) largest = file.path();
    }
    std::fstream bytes(largest, std::ios::in | std::ios::out | std::ios::binary);
    bytes.seekg(20'000);
    char const byte = static_cast<char>(bytes.get() ^ 4);
    bytes.seekp(20'000);
    bytes.put(byte);
}

}  // namespace

TEST_CASE("a node whose log is damaged does not vote with it, and gets everything from the others") {
    test::real_cluster cluster(3, test::steady_leader());
    REQUIRE(cluster.on_leader("create table t (a int primary key, b text)").ok());
    for (int i = 0; i < 20; ++i) {
        REQUIRE(cluster
                    .on_leader("insert into t select g, repeat('x', 100) from generate_series(" +
                               std::to_string(i * 100 + 1) + ", " + std::to_string(i * 100 + 100) + ") g")
                    .ok());
    }
    REQUIRE(cluster.settled("select count(*) from t") == "2000");
    int const node = cluster.leader();
    cluster.stop(node, SIGKILL);
    damage_log_of(cluster, node);
    cluster.start(node);
    CHECK(cluster.log(node).find("reinitialized") != std::string::npos);
    CHECK(std::filesystem::exists(cluster.folder_of(node) + "/damaged-1/raft"));
    CHECK(members_of(cluster) == "1 true, 2 true, 3 true");
    REQUIRE(cluster.on_leader("insert into t values (0, '')").ok());
    CHECK(cluster.settled("select count(*) from t") == "2001");
    // It is as good as any other: the group lives with it and one more.
    int const other = node % 3 + 1;
    cluster.stop(other, SIGKILL);
    CHECK(cluster.on_leader("delete from t where a = 0").ok());
    cluster.start(other);
    CHECK(cluster.settled("select count(*) from t") == "2000");
}

TEST_CASE("a node with a new disk is started as it always was, and is taken in") {
    test::real_cluster cluster(3, test::steady_leader());
    REQUIRE(cluster.on_leader("create table t (a int primary key)").ok());
    REQUIRE(cluster.on_leader("insert into t select g from generate_series(1, 1000) g").ok());
    REQUIRE(cluster.settled("select count(*) from t") == "1000");
    for (int node = 1; node <= 3; ++node) {  // one after the other: in the end nobody has an old disk
        cluster.stop(node, SIGKILL);
        cluster.wipe(node);
        cluster.start(node);
        CHECK(members_of(cluster) == "1 true, 2 true, 3 true");
        REQUIRE(cluster.on_leader("insert into t values (" + std::to_string(1000 + node) + ")").ok());
        CHECK(cluster.settled("select count(*) from t") == std::to_string(1000 + node));
    }
    // One that was removed is welcome with nothing, too.
    int const gone = cluster.leader() % 3 + 1;
    cluster.stop(gone);
    REQUIRE(cluster.on_leader("select phantom.remove_node(" + std::to_string(gone) + ")").ok());
    cluster.wipe(gone);
    cluster.start(gone);
    CHECK(members_of(cluster) == "1 true, 2 true, 3 true");
    // All know each other after a restart.
    for (int node = 1; node <= 3; ++node) cluster.stop(node);
    cluster.start_all();
    CHECK(cluster.settled("select count(*) from t") == "1003");
}

TEST_CASE("a majority that has lost its disks begins no new cluster while another node has the data") {
    test::real_cluster cluster(3, test::steady_leader());
    REQUIRE(cluster.on_leader("create table t (a int primary key)").ok());
    REQUIRE(cluster.on_leader("insert into t select g from generate_series(1, 100) g").ok());
    REQUIRE(cluster.settled("select count(*) from t") == "100");
    for (int node = 1; node <= 3; ++node) cluster.stop(node);
    for (int node = 1; node <= 2; ++node) {
        cluster.wipe(node);
        cluster.launch_only(node);
    }
    CHECK(cluster.logs(1, "not reached yet: 3"));
    CHECK(cluster.logs(2, "not reached yet: 3"));
    cluster.start(3);
    CHECK(cluster.logs(1, "reinitialized"));
    CHECK(cluster.logs(2, "reinitialized"));
    CHECK(cluster.ask(3, "set phantomdb.read_consistency = 'local'; select count(*) from t")->value() == "100");
    for (int node = 1; node <= 2; ++node) CHECK(cluster.log(node).find("what=leads") == std::string::npos);
}
