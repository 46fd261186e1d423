/// @file Tests the pure rules behind the cluster's clock, the check before a node stops, and the lease of a replica.
#include <phantomdb/cluster/cluster_clock.hpp>
#include <phantomdb/cluster/groups/replica_fence.hpp>
#include <phantomdb/cluster/groups/stop_check.hpp>

#include <chrono>
#include <initializer_list>

#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;
using namespace std::chrono_literals;

namespace {

/// Returns by how many days the cluster's clock is ahead of this machine's, if the peers are ahead by these.
int days_ahead(std::initializer_list<int> peers) {
    cluster_clock clock;
    auto const start = clock.now();
    for (std::uint64_t peer = 0; int const days : peers) clock.add_sample(++peer, start + std::chrono::days(days), 1ms);
    return static_cast<int>(std::chrono::round<std::chrono::days>(clock.now() - start).count());
}

constexpr raft::node_id replica_id(raft::node_id serial, raft::node_id node) { return serial << 32 | node; }

}  // namespace

TEST_CASE("cluster clock: the median counts, and the earlier clock wins a tie") {
    CHECK(days_ahead({}) == 0);
    CHECK(days_ahead({0, 30}) == 0);
    CHECK(days_ahead({0, -30}) == 0);
    CHECK(days_ahead({30, 30}) == 30);
    CHECK(days_ahead({-30, -30}) == -30);
    CHECK(days_ahead({30}) == 0);
    CHECK(days_ahead({-30}) == -30);
    CHECK(days_ahead({30, 30, 30}) == 30);
    CHECK(days_ahead({0, 0, -30}) == 0);
    CHECK(days_ahead({9, 2, 5, -4}) == 2);
}

TEST_CASE("stop check: the other voters must be a healthy majority, before and after a change of members") {
    group_quorum quorum{7, true, {1, 2, 3}, {}, {1, 2, 3}};
    CHECK(why_group_needs(quorum, 1).empty());
    quorum.healthy.erase(3);
    CHECK(why_group_needs(quorum, 1) ==
          "Raft group 7 would lose its majority, because its replica on node 3 is down or is still catching up.");
    CHECK(why_group_needs(quorum, 3).empty());
    CHECK(why_group_needs(quorum, 4).empty());
    quorum.joining = {4};
    quorum.healthy.insert(4);
    CHECK_FALSE(why_group_needs(quorum, 4).empty());
    CHECK_FALSE(why_group_needs(quorum, 1).empty());
    CHECK(why_group_needs(quorum, 3).empty());
    quorum.has_leader = false;
    CHECK(why_group_needs(quorum, 3) == "Raft group 7 has no leader.");
    CHECK(why_group_needs({7, true, {1}, {}, {1}}, 1).ends_with("too few voters."));
}

TEST_CASE("replica fence: replies need a recent read of the root group, or answers from all peers") {
    replica_fence fence;
    replica_fence::clock::time_point const start(1h);
    auto const admits = [&](raft::node_id from, std::chrono::seconds after,
                            raft::message_kind kind = raft::message_kind::append_reply) {
        raft::message message = raft::message_to(1, kind);
        message.from = from;
        return fence.admits(message, start + after, 500ms);
    };
    fence.set_peers({2, 3});
    CHECK_FALSE(admits(2, 0s));
    fence.follow(std::nullopt, start);
    CHECK(admits(2, 9s));
    CHECK_FALSE(admits(2, 11s));
    CHECK(admits(2, 11s, raft::message_kind::append));
    CHECK(admits(3, 12s));
    CHECK(admits(2, 21s));
    CHECK_FALSE(admits(2, 23s));

    fence.follow(rebuild_record{.survivor = replica_id(2, 5), .last_replica = 3}, start);
    CHECK(fence.is_fenced(replica_id(3, 1)));
    CHECK_FALSE(fence.is_fenced(replica_id(2, 5)));
    CHECK_FALSE(fence.is_fenced(replica_id(4, 1)));
}
