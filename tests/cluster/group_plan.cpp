/// @file Tests `plan_groups` on a model of a cluster whose nodes and goals change at random.
#include <phantomdb/cluster/groups/group_plan.hpp>
#include <phantomdb/cluster/incarnation.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <random>
#include <ranges>
#include <set>
#include <string>
#include <vector>

#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::cluster;

namespace {

using raft::node_id;

/// Each round applies a plan, and then lets the leader of each group take one step toward its record.
class planned_cluster {
public:
    groups_state picture;
    std::size_t copied_replicas = 0;

    explicit planned_cluster(std::vector<std::string> const& places) {
        for (std::string const& text : places) join(text);
        picture.root_leader = 1;
    }

    void join(std::string const& where) { picture.nodes.push_back({++last_node_, *parse_place(where)}); }
    node_picture* find(node_id node) {
        auto const found = std::ranges::find(picture.nodes, node, &node_picture::node);
        return found != picture.nodes.end() ? &*found : nullptr;
    }

    /// Returns whether anything has changed.
    bool round() {
        for (auto const& [group, record] : picture.groups) report(group, record);
        group_records const planned = plan_groups(picture);
        bool has_changed = planned != picture.groups;
        for (auto const& [group, record] : planned) {
            check_change(group, record);
            has_changed = step(group, record) || has_changed;
        }
        picture.groups = planned;
        return has_changed;
    }
    void settle() {
        for (int rounds = 0; round() || round(); ++rounds) REQUIRE(rounds < 500);
    }

    std::map<node_id, int> count_by_node(bool counts_leaders) const {
        std::map<node_id, int> counts;
        for (node_picture const& node : picture.nodes) {
            if (node.state == node_state::ready && !node.is_draining) counts[node.node] = 0;
        }
        for (auto const& [group, record] : picture.groups) {
            for (auto const& [id, node] : record.replicas)
                counts[node] += !counts_leaders || id == record.leader ? 1 : 0;
        }
        return counts;
    }
    std::multiset<std::string> regions_of(group_record const& record) {
        std::multiset<std::string> regions;
        for (node_id const node : voting_nodes(record)) regions.insert(find(node)->where.region);
        return regions;
    }
    std::string leading_region(group_record const& record) {
        return find(record.replicas.at(record.leader))->where.region;
    }

private:
    bool runs(group_id group, group_record const& record, node_id id) {
        node_picture const* const node = find(record.replicas.at(id));
        return node != nullptr && node->state <= node_state::slow && !picture.facts[group].lost.contains(id);
    }
    bool has_majority(group_id group, group_record const& record, std::set<node_id> const& voters) {
        auto const running = std::ranges::count_if(voters, [&](node_id id) { return runs(group, record, id); });
        return 2 * static_cast<std::size_t>(running) > voters.size();
    }

    void report(group_id group, group_record const& record) {
        group_facts& facts = picture.facts[group];
        facts.has_leader = has_majority(group, record, voters_.at(group));
        facts.is_unused = record.is_surplus;
        facts.actual.reset();
        if (facts.has_leader) facts.actual = {voters_.at(group), voters_.at(group)};
        std::erase_if(facts.lost, [&](node_id id) { return !record.replicas.contains(id); });
    }

    void check_change(group_id group, group_record const& record) {
        auto const old = picture.groups.find(group);
        if (old == picture.groups.end()) {
            REQUIRE(group > picture.last_group);
            REQUIRE(!record.is_ready);
            picture.last_group = group;
            voters_[group] = record.founders;
            return;
        }
        for (node_id const id : voters_.at(group)) REQUIRE(record.replicas.contains(id));
        if (!picture.facts[group].has_leader) REQUIRE(record.replicas == old->second.replicas);
        for (auto const& [id, node] : record.replicas) {
            if (old->second.replicas.contains(id)) continue;
            REQUIRE(id >> 32 > old->second.last_replica);
            // It would take the place of the earlier replica on its node.
            for (auto const& [other, host] : old->second.replicas)
                REQUIRE(
                    (host != node || !record.replicas.contains(other) || picture.facts[group].lost.contains(other)));
        }
    }

    bool step(group_id group, group_record const& record) {
        std::set<node_id>& voters = voters_.at(group);
        if (!has_majority(group, record, voters)) return false;
        for (node_id const id : record.voters) {
            if (voters.contains(id) || !runs(group, record, id)) continue;
            ++copied_replicas;
            return voters.insert(id).second;
        }
        if (!std::ranges::includes(voters, record.voters)) return false;
        for (node_id const id : voters) {
            std::set<node_id> rest = voters;
            rest.erase(id);
            if (record.voters.contains(id) || !has_majority(group, record, rest)) continue;
            voters = rest;
            return true;
        }
        return false;
    }

    node_id last_node_ = 0;
    std::map<group_id, std::set<node_id>> voters_;
};

int spread_of_counts(std::map<node_id, int> const& counts) {
    auto const [least, most] = std::ranges::minmax(counts | std::views::values);
    return most - least;
}

/// Keeps at least four nodes that do not drain.
void change_planned_cluster(planned_cluster& cluster, std::mt19937& random) {
    groups_state& picture = cluster.picture;
    node_picture& node = picture.nodes[random() % picture.nodes.size()];
    bool const has_spare = std::ranges::count(picture.nodes, false, &node_picture::is_draining) > 4;
    switch (random() % 7) {
        case 0: return cluster.join("");
        case 1: node.is_draining = has_spare && !node.is_draining; return;
        case 2: picture.wanted_groups = 2 + random() % 12; return;
        case 3: picture.root_leader = node.node; return;
        case 4:
            cluster.settle();
            for (auto const& [group, record] : picture.groups) {
                for (auto const& [id, host] : record.replicas) {
                    if (host == node.node) picture.facts[group].lost.insert(id);
                }
            }
            return cluster.settle();
        default:
            cluster.settle();
            node.state = node_state::overdue;
            cluster.settle();
            node.state = node_state::ready;
            if (has_spare && random() % 2 == 0)
                picture.nodes.erase(picture.nodes.begin() + (&node - picture.nodes.data()));
    }
}

}  // namespace

TEST_CASE("new Raft groups begin evenly spread, and copy nothing") {
    for (std::size_t const nodes : {1U, 3U, 4U, 6U, 7U, 12U, 40U}) {
        for (std::size_t const groups : {std::size_t{2}, std::size_t{3}, nodes, 2 * nodes + 1}) {
            CAPTURE(nodes, groups);
            planned_cluster cluster{std::vector<std::string>(nodes)};
            cluster.picture.wanted_groups = groups;
            cluster.settle();
            REQUIRE(cluster.picture.groups.size() == groups);
            CHECK(cluster.copied_replicas == 0);
            CHECK(spread_of_counts(cluster.count_by_node(false)) <= 1);
            CHECK(spread_of_counts(cluster.count_by_node(true)) <= 1);
            CHECK(cluster.count_by_node(true).at(1) == static_cast<int>(groups / nodes));
            for (auto const& [group, record] : cluster.picture.groups) {
                CHECK(record.is_ready);
                CHECK(record.voters.size() == std::min<std::size_t>(nodes, 3));
            }
        }
    }
}

TEST_CASE("Raft groups follow joins, drains, failures and goals, and come to rest") {
    for (unsigned seed = 0; seed < 60; ++seed) {
        CAPTURE(seed);
        std::mt19937 random(seed);
        planned_cluster cluster{std::vector<std::string>(4 + random() % 5)};
        cluster.picture.wanted_groups = 5;
        for (int event = 0; event < 20; ++event) {
            change_planned_cluster(cluster, random);
            for (auto rounds = random() % 4; rounds > 0; --rounds) cluster.round();
        }
        cluster.settle();
        REQUIRE(cluster.picture.groups.size() == cluster.picture.wanted_groups);
        for (auto const& [group, record] : cluster.picture.groups) {
            REQUIRE(record.replicas.size() == 3);
            REQUIRE(cluster.picture.facts.at(group).lost.empty());
            for (node_id const node : voting_nodes(record))
                REQUIRE((cluster.find(node) && !cluster.find(node)->is_draining));
        }
        CHECK(spread_of_counts(cluster.count_by_node(false)) <= 1);
        CHECK(spread_of_counts(cluster.count_by_node(true)) <= 1);
    }
}

TEST_CASE("Raft groups meet the goals of regions") {
    planned_cluster cluster({"eu/a", "eu/a", "eu/b", "eu/c", "us/a", "us/b", "us/c", "ap/a", "ap/b"});
    groups_state& picture = cluster.picture;
    picture.wanted_groups = 4;
    picture.regions = {"us"};
    picture.goals.home_region = "eu";
    picture.goals.survive = failure_domain::zone;
    cluster.settle();
    for (auto const& [group, record] : picture.groups) {
        std::string const home = record.region.empty() ? "eu" : "us";
        CHECK(cluster.regions_of(record).count(home) == 3);
        CHECK(!std::ranges::includes(voting_nodes(record), std::set<node_id>{1, 2}));
    }

    picture.goals.survive = failure_domain::region;
    for (std::uint32_t const copies : {3U, 5U, 2U}) {
        picture.goals.copies = copies;
        cluster.settle();
        for (auto const& [group, record] : picture.groups) {
            std::string const home = record.region.empty() ? "eu" : "us";
            auto const regions = cluster.regions_of(record);
            CHECK(regions.size() == std::max(copies, 3U));
            CHECK(regions.count(home) == regions.size() / 2);
            for (std::string const& region : regions) CHECK(2 * regions.count(region) < regions.size());
            CHECK(cluster.leading_region(record) == home);
        }
    }

    picture.regions.clear();
    cluster.settle();
    CHECK(picture.groups.size() == 4);
}

TEST_CASE("a failed replica is not replaced while it has the only copy") {
    planned_cluster cluster({"", "", ""});
    cluster.picture.wanted_groups = 3;
    cluster.picture.goals.copies = 1;
    cluster.settle();
    group_records const before = cluster.picture.groups;
    REQUIRE(before.at(1).voters.size() == 1);
    cluster.picture.facts.at(1).lost = before.at(1).voters;  // Its node still announces that it leads.
    CHECK(plan_groups(cluster.picture).at(1).replicas == before.at(1).replicas);
}

TEST_CASE("Raft groups keep replicas that nothing can replace, or that a user has placed") {
    planned_cluster cluster({"", "", ""});
    cluster.picture.wanted_groups = 4;
    cluster.settle();
    cluster.find(3)->is_draining = true;
    cluster.settle();
    CHECK(cluster.count_by_node(false).at(3) == 4);
    CHECK(cluster.count_by_node(true).at(3) == 0);

    cluster.find(3)->is_draining = false;
    for (auto& [group, facts] : cluster.picture.facts) facts.is_pinned = true;
    cluster.join("");
    cluster.settle();
    CHECK(cluster.copied_replicas == 0);

    cluster.find(1)->state = cluster.find(2)->state = node_state::overdue;
    cluster.settle();
    CHECK(cluster.count_by_node(false).at(4) == 0);
}
