// When a steward acts, and whom it lets lead: on a core that leads three voters, whose answers the test makes up.

#include <phantomdb/cluster/steward.hpp>
#include <phantomdb/raft/raft.hpp>

#include "support/catch.hpp"

#include <chrono>
#include <vector>

using namespace phantomdb;
using namespace std::chrono_literals;

namespace {

/// What a steward asks of a core.
struct leading_core {
    raft::peer_table table;
    raft::node_set heard{2, 3};
    raft::log_index end = 1;

    leading_core() {
        raft::membership members;
        members.voters.incoming.voters = {1, 2, 3};
        table.switch_to(members, 1);
        for (raft::peer& peer : table) peer.state.become_replicate(), peer.state.acknowledge(1);
    }
    raft::role role() const { return raft::role::leader; }
    raft::node_id leader() const { return 1; }
    raft::node_id transferee() const { return raft::nobody; }
    raft::term_number term() const { return 2; }
    raft::membership const& members() const { return table.members(); }
    raft::peer_table const& peers() const { return table; }
    bool hears(raft::node_id node) const { return heard.contains(node); }
    leading_core const& log() const { return *this; }
    raft::log_index last_index() const { return end; }
};

/// Node 1 leads in us; node 2 is at home, in eu.
struct far_leader {
    leading_core core;
    cluster::steward steward{1, {"us", "a"}, 500ms};
    cluster::node_report second{{{2, "eu/a"}}, {1, 3}, false};
    cluster::steward::moment now{};

    far_leader() { steward.goals.home_region = "eu"; }

    /// When it tries to hand over, in milliseconds; no try succeeds.
    std::vector<std::int64_t> hand_overs_until(cluster::steward::moment end) {
        std::vector<std::int64_t> times;
        for (; now < end; now += 50ms) {
            steward.hear(2, second, now);
            steward.observe(core, {2, 3}, now);
            if (steward.decide(core, now).successor == 2) times.push_back(now.count());
        }
        return times;
    }
};

}  // namespace

TEST_CASE("steward: a new leader listens first, and failed hand-overs are repeated ever more seldom") {
    far_leader group;
    CHECK(group.hand_overs_until(20s) == std::vector<std::int64_t>{500, 1500, 3500, 7500, 15'500});
    group.hand_overs_until(10min);
    CHECK(group.hand_overs_until(20min).size() <= 10);
}

TEST_CASE("steward: no hand-over to a node that is stopping, reaches no majority, or lags") {
    far_leader stopping, cut_off, lagging;
    stopping.second.is_stopping = true;
    cut_off.second.reached.clear();
    lagging.core.end = 2;
    for (far_leader* group : {&stopping, &cut_off, &lagging}) CHECK(group->hand_overs_until(5s).empty());
}

TEST_CASE("steward: a node that stays a round trip behind a busy leader has caught up") {
    far_leader group;
    while (group.now < 1s) {
        group.core.end += 1000;
        if (group.core.end > 4000) group.core.table.find(2)->acknowledge(group.core.end - 4000);
        group.hand_overs_until(group.now + 50ms);
    }
    auto const picture = group.steward.picture(group.core, group.now);
    CHECK(picture.find(2)->is_caught_up);
    CHECK_FALSE(picture.find(3)->is_caught_up);
}

TEST_CASE("steward: a voter is overdue after ten minutes of silence, or never") {
    far_leader group;
    auto const is_overdue = [&] { return group.steward.picture(group.core, group.now).find(3)->is_overdue; };
    group.core.heard = {2};
    group.hand_overs_until(599s);
    CHECK_FALSE(is_overdue());
    group.hand_overs_until(601s);
    CHECK(is_overdue());
    group.steward.goals.replace_after_ms = 0;
    CHECK_FALSE(is_overdue());
}

TEST_CASE("steward: a node's own word about its place wins over hearsay") {
    cluster::steward steward(1, {}, 500ms);
    CHECK(steward.hear(2, {{{3, "eu/a"}}, {}, false}, 0ms));
    CHECK(steward.hear(3, {{{3, "eu/b"}}, {}, false}, 0ms));
    CHECK_FALSE(steward.hear(2, {{{1, "us/a"}, {2, "no place"}, {3, "eu/a"}}, {}, false}, 0ms));
    CHECK(steward.places().at(3).text() == "eu/b");
    CHECK(steward.places().at(1).empty());
}
