/// @file Defines `balance_simulation`: a modeled cluster whose tables grow and shrink, and whose nodes join, drain and
/// fail. After each event the rebalancer must come to rest, and the placement is then checked.
#pragma once

#include "cluster/balance/modeled_cluster.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <ranges>
#include <stdexcept>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace phantomdb::test {

/// What one event led to.
struct balance_outcome {
    std::string event;
    balance_effort effort{};
    std::size_t groups = 0, shards = 0;
    double busiest = 0, largest = 0;  ///< These are the greatest load and size of a group, where 1 is the mean.
};

class balance_simulation {
public:
    using listener = std::function<void(balance_outcome const&)>;

    /// Five tables grow until they fill about `shards`. The first one has the load. The seed also chooses the goals.
    balance_simulation(std::uint64_t seed, std::size_t nodes, std::size_t shards)
        : cluster_(seed, nodes, goals_of(seed), std::vector<modeled_table>(table_count)), shards_(shards) {}

    /// Throws `std::runtime_error` at the first violation.
    void run(listener const& tell = {}) {
        auto const after = [&](std::string const& event) {
            balance_outcome const outcome = settle(event);
            if (tell) tell(outcome);
        };
        modeled_groups& groups = cluster_.groups();
        modeled_tables& tables = cluster_.tables();
        std::size_t const tenth = std::max<std::size_t>(groups.staying_nodes() / 10, 1);
        double const rate = 1000 * static_cast<double>(groups.staying_nodes());
        tables[0].commit_rate = rate;
        after("load begins");
        tables[0].commit_rate = 0;  // Thousands of plans follow, which are much faster without samples.
        double const bytes = 0.7 * static_cast<double>(shards_) * static_cast<double>(cluster_.picture().shard_size);
        for (std::size_t i = 0; i < table_count; ++i)
            tables[i].row_bytes = bytes / table_count / static_cast<double>(tables[i].rows);
        after("load ends, and the tables grow");
        tables[0].commit_rate = rate;
        after("load returns");
        tables[0].row_bytes *= 1.5;
        after("the loaded table grows");
        for (std::size_t i = 0; i < tenth; ++i) groups.join();
        after("nodes join");
        any_node().state = state::gone;
        after("a node is lost");
        std::vector<cluster::node_picture*> drained;
        for (std::size_t i = 0; i < tenth; ++i) drained.emplace_back(&any_node())->is_draining = true;
        after("nodes drain");
        for (cluster::node_picture* const node : drained) node->is_draining = false;
        after("they are undrained");
        tables[2].row_bytes /= 10;
        after("one table shrinks");

        groups.join();
        for (int i = 0; i < 2; ++i) cluster_.round();
        cluster::node_picture& away = any_node();
        away.state = state::silent;
        for (int i = 0; i < 10; ++i) cluster_.round();
        away.state = state::overdue;
        after("a node falls silent while replicas move");
        away.state = state::ready;
        after("it returns");
    }

private:
    using state = cluster::node_state;
    static constexpr std::size_t table_count = 5;

    /// Small shards leave each group far below 64 GB, so the number of groups follows that of the nodes.
    static cluster::placement_goals goals_of(std::uint64_t seed) {
        cluster::placement_goals goals;
        goals.groups = 0;
        goals.copies = seed % 2 == 0 ? 5 : 3;
        goals.survive = seed / 2 % 2 == 0 ? cluster::failure_domain::zone : cluster::failure_domain::node;
        goals.shard_bytes = std::uint64_t{256} << 20;
        return goals;
    }

    /// It never returns the root group's leader.
    cluster::node_picture& any_node() {
        for (;;) {
            auto& node =
                cluster_.groups().node(2 + cluster_.random().below(cluster_.groups().picture().nodes.size() - 1));
            if (node.state == state::ready && !node.is_draining) return node;
        }
    }

    balance_outcome settle(std::string const& event) {
        balance_outcome outcome{event};
        try {
            outcome.effort = cluster_.settle();
            check_replicas();
            check_shards(outcome);
        } catch (std::exception const& violation) {
            throw std::runtime_error(event + ": " + violation.what());
        }
        return outcome;
    }

    void check_replicas() {
        modeled_groups const& groups = cluster_.groups();
        std::map<raft::node_id, std::size_t> replicas, leaderships;
        for (cluster::node_picture const& node : groups.picture().nodes) {
            if (modeled_groups::stays(node)) replicas[node.node] = leaderships[node.node] = 0;
        }
        require_of_balance(cluster_.map().groups().size() == replicas.size(), "there is not one group for each node");
        for (auto const& [group, record] : cluster_.map().groups()) {
            require_of_balance(record.replicas.size() == groups.copies() &&
                                   groups.domains_of(cluster::voting_nodes(record)) == groups.copies(),
                               "a group lacks replicas or failure domains");
            for (auto const& [id, node] : record.replicas) {
                require_of_balance(replicas.contains(node), "a replica stays on a node that drains or is lost");
                ++replicas[node];
                leaderships[node] += id == record.leader ? 1 : 0;
            }
        }
        // A zone that has lost nodes must still take its part of the replicas.
        std::map<std::string, std::vector<std::size_t>> by_zone;
        bool const has_zones = groups.picture().goals.domain() == cluster::failure_domain::zone;
        for (auto const& [node, count] : replicas)
            by_zone[has_zones ? groups.node(node).where.text() : ""].push_back(count);
        for (auto const& [zone, counts] : by_zone) {
            auto const [fewest, most] = std::ranges::minmax(counts);
            require_of_balance(most - fewest <= 1, "a node has two replicas more than one that could take them");
        }
        require_of_balance(std::ranges::max(leaderships | std::views::values) == 1, "a node leads two groups");
    }

    /// The limits are those of rules 5 to 7 in docs/internals/rebalancing.md.
    void check_shards(balance_outcome& outcome) {
        cluster::rebalance_state const& picture = cluster_.picture();
        std::map<cluster::group_id, double> bytes, rates = cluster_.group_rates();
        for (auto const& [group, record] : picture.map->groups()) bytes[group] = 0, rates[group] += 0;
        for (cluster::group_shard const& shard : picture.map->shards()) {
            require_of_balance(shard.group != cluster::root_group, "a shard stays in the root group");
            require_of_balance(picture.shard_bytes.at(shard.number) <= picture.shard_size, "a shard is too large");
            bytes[shard.group] += static_cast<double>(picture.shard_bytes.at(shard.number));
        }
        auto const extremes = [](std::map<cluster::group_id, double> const& values) {
            double mean = 0;
            for (auto const& [group, value] : values) mean += value / static_cast<double>(values.size());
            auto const [least, greatest] = std::ranges::minmax(values | std::views::values);
            return std::tuple(least, greatest, mean);
        };
        auto const [least_rate, greatest_rate, mean_rate] = extremes(rates);
        auto const [least_bytes, greatest_bytes, mean_bytes] = extremes(bytes);
        outcome.groups = bytes.size();
        outcome.shards = picture.map->shards().size();
        outcome.busiest = mean_rate > 0 ? greatest_rate / mean_rate : 0;
        outcome.largest = greatest_bytes / mean_bytes;
        require_of_balance(outcome.busiest <= 1.5, "a group has more than 1.5 times the mean load");
        require_of_balance(least_rate >= 0.5 * mean_rate, "a group has less than half the mean load");
        require_of_balance(
            greatest_bytes - least_bytes <= std::max(2 * static_cast<double>(picture.shard_size), greatest_bytes / 4),
            "the sizes of two groups differ by more than two shards and a quarter");
    }

    modeled_cluster cluster_;
    std::size_t shards_;
};

}  // namespace phantomdb::test
