#include <cstdlib>
#include <string>
#include <vector>

#include "cluster/real_cluster.hpp"
#include "compare/workloads/workload.hpp"
#include "support/catch.hpp"
#include "support/phantomd.hpp"

using namespace phantomdb;

namespace {

/// Runs every workload at every isolation level. `short_run` is the number of transactions of a session.
void check_workloads(std::vector<std::string> const& connections, int short_run) {
    char const* const long_run = std::getenv("PHANTOMDB_WORKLOAD_TRANSACTIONS");
    for (compare::workload const& load : compare::workloads()) {
        for (std::string_view const isolation : compare::isolation_levels) {
            // Only READ COMMITTED goes on after a wait for a changed row, so it has the most cases to reach.
            int const weight = isolation == "read committed" ? 4 : 1;
            int const transactions = long_run ? std::stoi(long_run) : short_run * weight;
            INFO(load.name << ", " << isolation);
            CHECK(compare::run_workload(load, connections, isolation, transactions) == "");
        }
    }
}

}  // namespace

TEST_CASE("workloads keep their invariants on PostgreSQL") {
    if (!test::private_postgres::shared()) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    check_workloads({test::private_postgres::shared()->connection()}, 5);
}

TEST_CASE("workloads keep their invariants on one server") {
    test::temporary_folder const folder;
    test::phantomd_server const server(folder / "data", {"--set", "fsync=off"});
    check_workloads({server.connection()}, 10);
}

TEST_CASE("workloads keep their invariants in a cluster, with sessions on every node") {
    // The long election timeout keeps a busy machine from changing the leader, which would end transactions.
    test::real_cluster nodes(
        3, {"--set", "fsync=off", "--set", "phantomdb.on_follower=serve", "--set", "phantomdb.election_timeout=2000"});
    nodes.leader();
    bool const has_shards = GENERATE(false, true);
    CAPTURE(has_shards);
    if (has_shards) {
        // With one replica, the sessions of two nodes read every row from the third.
        REQUIRE(nodes.on_leader("select phantom.set_goal('copies', '1')").ok());
        REQUIRE(nodes.settled("select 'yes' from phantom.shards having max(cardinality(nodes)) = 1") == "yes");
    }
    check_workloads(nodes.connections(), 4);
}
