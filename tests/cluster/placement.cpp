// Which members vote and who leads: examples, then made-up clusters from seeds, and that a planner's mistakes are found.

#include "cluster/placement_model.hpp"
#include "support/catch.hpp"

#include <cstdlib>
#include <initializer_list>
#include <map>
#include <string>

using namespace phantomdb;
using cluster::failure_domain, cluster::group_picture;

namespace {

/// Nodes 1, 2, … at these places, all well; the first `voters` vote, and node 1 leads.
group_picture group_at(std::initializer_list<char const*> places, std::size_t voters) {
    group_picture group{1, {}, {}};
    for (char const* where : places) {
        std::size_t const before = group.members.size();
        group.members.push_back({before + 1, cluster::parse_place(where), before < voters, true, false, true, true});
    }
    return group;
}

void silence(group_picture& group, raft::node_id node, bool is_overdue) {
    cluster::member_picture& member = group.members.at(node - 1);
    member.is_heard = member.is_caught_up = member.can_lead = false;
    member.is_overdue = is_overdue;
}

/// The leader and the voters after each step, as in "1 (1 2 3); 2 (1 2 3)".
std::string steps_of(group_picture group) {
    std::string text;
    while (auto const step = cluster::next_step(group)) {
        group = cluster::after_step(group, step);
        text += (text.empty() ? "" : "; ") + std::to_string(group.leader) + ' ' + describe(cluster::voters_of(group));
    }
    return text;
}

}  // namespace

TEST_CASE("placement: without goals up to five members vote, and the leader stays") {
    CHECK(steps_of(group_at({"", ""}, 1)) == "1 (1 2)");
    CHECK(steps_of(group_at({"", "", "", ""}, 3)) == "1 (1 2 3 4)");
    CHECK(steps_of(group_at({"", "", "", "", "", ""}, 5)) == "");
    auto seven = group_at({"", "", "", "", "", "", ""}, 7);
    seven.leader = 7;
    CHECK(steps_of(seven) == "7 (1 2 3 4 7)");
    seven.members[2].where.reset();  // not upgraded yet
    CHECK(steps_of(seven) == "");
}

TEST_CASE("placement: voters and leader move to the home region without an election") {
    auto group = group_at({"us/a", "us/b", "us/c", "eu/a", "eu/b", "eu/c", "ap/a"}, 3);
    group.goals.home_region = "eu";
    group.goals.survive = failure_domain::zone;
    CHECK(steps_of(group) == "1 (1 5 6); 5 (1 5 6); 5 (4 5 6)");
    group.goals.survive = failure_domain::region;
    CHECK(steps_of(group) == "1 (1 2 4 5 7); 4 (1 2 4 5 7)");
}

TEST_CASE("placement: an overdue voter gives its vote to a learner that keeps the goal") {
    auto group = group_at({"eu/a", "eu/b", "eu/c", "eu/a", "eu/c"}, 3);
    group.goals.survive = failure_domain::zone;
    group.members[4].is_caught_up = false;
    silence(group, 3, false);
    CHECK(steps_of(group) == "");
    silence(group, 3, true);
    group.members[4].is_caught_up = true;
    CHECK(steps_of(group) == "1 (1 2 5)");
}

TEST_CASE("placement: a node that drains keeps its vote only while the goal needs it") {
    auto three = group_at({"", "", ""}, 3), four = group_at({"", "", "", ""}, 4);
    three.goals.draining = four.goals.draining = {1};
    CHECK(steps_of(three) == "2 (1 2 3)");
    CHECK(steps_of(four) == "2 (1 2 3 4); 2 (2 3 4)");
    CHECK(cluster::can_spare_draining(three));
    silence(three, 3, false);
    CHECK_FALSE(cluster::can_spare_draining(three));
}

TEST_CASE("placement: a new incarnation takes the old one's place, as voter or as learner") {
    for (raft::node_id const number : {2u, 6u}) {
        auto group = group_at({"", "", "", "", "", ""}, 5);
        raft::node_id const heir = raft::node_id{7} << 32 | number;
        silence(group, number, false);
        group.members.push_back({heir, cluster::place{}, false, true, false, true, true});
        group = cluster::outlook(group);
        CHECK(group.find(number) == nullptr);
        CHECK(group.find(heir)->is_voter == (number == 2));
    }
}

TEST_CASE("placement: a goal that is not met says why, and what to do") {
    auto group = group_at({"eu/a", "eu/b", ""}, 3);
    auto const said = [&](std::size_t goal) {
        auto const verdict = cluster::judge_goals(group).at(goal);
        return verdict.problem + ' ' + verdict.advice;
    };
    group.goals = {"ue", failure_domain::zone, 90'000, {}};
    CHECK_THAT(said(0), test::contains("No node is in region ue. Start nodes with --place ue/ZONE"));
    CHECK(said(1) == "Surviving the loss of a zone takes 3 zones; there are 2. Restart node 3 with --place.");
    group.members[2].where = cluster::parse_place("us/a");
    group.goals.home_region = "us";
    CHECK(said(0) == "Node 1 is the leader, outside region us. Add a node in another zone of region us.");
    CHECK(said(1) == " ");
    silence(group, 2, true);
    CHECK_THAT(said(1), test::contains("Bring back node 2"));
    CHECK_THAT(said(2), test::contains("After 90s of silence, no learner has taken the vote of node 2."));
}

TEST_CASE("placement: made-up clusters settle at the best placement, by safe steps") {
    char const* const wanted = std::getenv("PHANTOMDB_RAFT_SEEDS");  // more of them
    std::uint64_t const seeds = wanted != nullptr ? std::strtoull(wanted, nullptr, 10) : 500;
    std::uint64_t steps = 0;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        test::placement_model model(seed, cluster::next_step);
        auto const violation = model.run();
        INFO("seed " << seed << ": " << violation.value_or(""));
        REQUIRE_FALSE(violation.has_value());
        steps += model.steps;
    }
    CHECK(steps > 3 * seeds);
}

TEST_CASE("placement: each mistake of a planner is found within 200 seeds") {
    // Each one misreads the members.
    std::map<std::string, void (*)(cluster::member_picture&)> const mistakes{
        {"takes silent nodes for heard", [](auto& m) { m.is_heard = true; }},
        {"replaces at the first silence", [](auto& m) { m.is_overdue = !m.is_heard; }},
        {"never replaces", [](auto& m) { m.is_overdue = false; }},
        {"does not wait for learners", [](auto& m) { m.is_caught_up = m.is_heard; }},
        {"hands over to anybody", [](auto& m) { m.can_lead = true; }},
        {"never hands over", [](auto& m) { m.can_lead = false; }},
        {"takes zones of one name for one zone", [](auto& m) { m.where->region = m.where->empty() ? "" : "p"; }},
        {"takes each node for a zone", [](auto& m) { m.where->zone = std::to_string(m.node); }},
        {"prefers learners", [](auto& m) { m.is_overdue = m.is_voter; }},
    };
    for (auto const& mistake : mistakes) {
        auto const plan = [&](group_picture group) {
            std::ranges::for_each(group.members, mistake.second);
            return cluster::next_step(group);
        };
        std::uint64_t seed = 1;
        while (seed <= 200 && !test::placement_model(seed, plan).run()) ++seed;
        INFO(mistake.first);
        CHECK(seed <= 200);
    }
}
