/// @file Defines `cost_model`, which predicts a cluster's capacity from its placement. It is a model, not a measurement.
///
/// It charges each message to its sender and its receiver, and each row and sync to the replicas of its group. Sessions
/// are spread evenly over the nodes. The capacity is the commit rate at which the first node has no processor time left.
#pragma once

#include <phantomdb/cluster/groups/map.hpp>

#include "cluster/balance/cost_constants.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <numeric>
#include <stdexcept>
#include <vector>

namespace phantomdb::test {

/// Each transaction writes one row.
enum class modeled_work : std::uint8_t {
    updates,   ///< An autocommit update by key.
    inserts,   ///< An autocommit insert with a serial key.
    snapshots  ///< An update by key under REPEATABLE READ, which asks the oracle.
};

/// Nodes are numbered from 0, and node 0 leads the root group.
struct modeled_placement {
    struct group {
        std::size_t leader = 0;
        std::vector<std::size_t> followers;
        std::size_t shards = 0;
        double share = 0;  ///< It gets this share of the commits.
    };
    std::size_t nodes = 0;
    std::vector<group> groups;

    /// Each node leads one group, which has the same load as the others and two followers.
    static modeled_placement even(std::size_t nodes) {
        modeled_placement placement{nodes, {}};
        for (std::size_t node = 0; node < nodes; ++node)
            placement.groups.push_back(
                {node, {(node + 1) % nodes, (node + 2) % nodes}, 1, 1 / static_cast<double>(nodes)});
        return placement;
    }

    /// The node IDs in `map` are 1 to `nodes`, and the root group has no load.
    static modeled_placement of(std::size_t nodes, cluster::group_map const& map,
                                std::map<cluster::group_id, double> rates) {
        double total = 0;
        for (auto const& [id, rate] : rates) total += rate;
        modeled_placement placement{nodes, {}};
        for (auto const& [id, record] : map.groups()) {
            group& added = placement.groups.emplace_back();
            for (auto const& [replica, node] : record.replicas) {
                if (replica == record.leader) added.leader = node - 1;
                else added.followers.push_back(node - 1);
            }
            added.shards = static_cast<std::size_t>(std::ranges::count(map.shards(), id, &cluster::group_shard::group));
            added.share = rates[id] / total;
        }
        return placement;
    }
};

/// These are microseconds of processor time. A message costs its sender and its receiver `message` each.
struct unit_costs {
    double message = 0, statement = 0, row = 0, sync = 0;
    double batch = 1;  ///< So many commits of a busy group share an append and the cost of a row.
    double idle = 0;   ///< Each node spends this in a second, whatever the size of the cluster.
};

/// Adds up the processor time that each node spends in one second.
class cost_ledger {
public:
    cost_ledger(modeled_placement const& placement, unit_costs const& costs)
        : placement_(placement),
          costs_(costs),
          nodes_(static_cast<double>(placement.nodes)),
          spent_(placement.nodes, costs.idle) {}

    std::vector<double> const& spent() const { return spent_; }

    /// Charges what the nodes send without any load. Times need no messages, because they travel with all others.
    cost_ledger& add_background() {
        std::size_t const learners = spent_.size() - std::min(spent_.size(), costs::root_voters);
        std::size_t const stride =
            std::min(learners / costs::learners_per_heartbeat + 1, costs::greatest_learner_stride);
        for (std::size_t node = 0; node < spent_.size(); ++node) {
            // A status lists the nodes that its sender reaches, and the root leader's also their places and addresses.
            broadcast(node, costs::status_rate, (node == root_leader ? 3 : 1) * nodes_);
            broadcast(node, 2 * costs::lanes * costs::ping_rate);
            if (node == root_leader) continue;
            call(root_leader, node,
                 costs::heartbeat_rate / static_cast<double>(node < costs::root_voters ? 1 : stride));
            call(root_leader, node, costs::replica_poll_rate);
            // The root's leader merges the reports of all nodes for each reply.
            call(node, root_leader, costs::snapshot_report_rate, nodes_);
            spent_[root_leader] += costs::snapshot_report_rate * nodes_ * costs::list_element_us;
        }
        for (modeled_placement::group const& group : placement_.groups) {
            broadcast(group.leader, costs::announcement_rate);
            for (std::size_t const follower : group.followers) call(group.leader, follower, costs::heartbeat_rate);
            call(root_leader, group.leader, costs::load_poll_rate);
        }
        return *this;
    }

    cost_ledger& add_work(modeled_work work, double rate) {
        for (double& own : spent_) own += rate / nodes_ * costs_.statement;
        for (modeled_placement::group const& group : placement_.groups) add_group_work(group, work, rate * group.share);
        if (work == modeled_work::inserts) add_sequence(rate / nodes_);
        if (work == modeled_work::snapshots) add_oracle(rate / nodes_);
        return *this;
    }

private:
    static constexpr std::size_t root_leader = 0;

    void send(std::size_t from, std::size_t to, double rate) {
        spent_[from] += rate * costs_.message;
        spent_[to] += rate * costs_.message;
    }
    /// A node calls itself without messages.
    void call(std::size_t from, std::size_t to, double rate, double elements = 0) {
        if (from == to) return;
        send(from, to, 2 * rate);
        for (std::size_t const node : {from, to}) spent_[node] += rate * elements * costs::list_element_us;
    }
    void broadcast(std::size_t from, double rate, double elements = 0) {
        for (std::size_t to = 0; to < spent_.size(); ++to) {
            if (to != from) send(from, to, rate);
            spent_[to] += rate * elements * costs::list_element_us;
        }
    }

    /// Charges appends and their replies. A commit index travels with the next message.
    void commit(std::size_t leader, std::vector<std::size_t> const& followers, double rate) {
        double const stored = rate * costs_.row + std::min(rate, 1e6 / costs::sync_duration_us) * costs_.sync;
        spent_[leader] += stored;
        for (std::size_t const follower : followers) {
            call(leader, follower, rate);
            spent_[follower] += stored;
        }
    }
    void read_barriers(std::size_t leader, std::vector<std::size_t> const& voters, double rate) {
        for (std::size_t const voter : voters) call(leader, voter, std::min(rate, 1e6 / costs::round_trip_us));
    }

    void add_group_work(modeled_placement::group const& group, modeled_work work, double rate) {
        if (rate == 0) return;
        for (std::size_t node = 0; node < spent_.size(); ++node) {
            // An attempt reads at the leader unless its node has a replica. A transaction reads, locks and commits.
            bool const has_replica = std::ranges::count(group.followers, node) > 0;
            double const calls = work == modeled_work::snapshots ? 3 : has_replica ? 1 : 2;
            call(node, group.leader, calls * rate / nodes_ + costs::roll_call_rate);
        }
        commit(group.leader, group.followers, rate / costs_.batch);
        if (work == modeled_work::snapshots) read_barriers(group.leader, group.followers, rate);
        // The rebalancer fetches the samples, measures each shard, and plans.
        call(root_leader, group.leader, costs::load_poll_rate * static_cast<double>(group.shards),
             costs::samples_per_group / static_cast<double>(group.shards));
        spent_[root_leader] +=
            costs::load_poll_rate * costs::sampled_periods * costs::samples_per_group * costs::list_element_us;
    }

    /// Returns the nodes from 1 up to `end`.
    std::vector<std::size_t> root_followers(std::size_t end) const {
        std::vector<std::size_t> nodes(std::min(end, spent_.size()) - 1);
        std::iota(nodes.begin(), nodes.end(), 1);
        return nodes;
    }

    /// Every node receives the root group's commits that reserve values.
    void add_sequence(double rate_per_node) {
        double const blocks = std::min(rate_per_node, costs::sequence_block_rate);
        for (std::size_t node = 0; node < spent_.size(); ++node) call(node, root_leader, blocks);
        commit(root_leader, root_followers(spent_.size()), std::min(rate_per_node, costs::reservation_rate));
    }

    void add_oracle(double rate_per_node) {
        for (std::size_t node = 0; node < spent_.size(); ++node) call(node, root_leader, rate_per_node);
        read_barriers(root_leader, root_followers(costs::root_voters), rate_per_node * nodes_);
        commit(root_leader, root_followers(spent_.size()), std::min(rate_per_node * nodes_, costs::oracle_bound_rate));
    }

    modeled_placement const& placement_;
    unit_costs costs_;
    double nodes_;
    std::vector<double> spent_;
};

struct predicted_capacity {
    double commit_rate = 0;
    double root_idle_share = 0;  ///< The root group's leader spends this share of its processor time without any load.
    bool is_root_limit = false;  ///< It is the first node that has no time left.
};

class cost_model {
public:
    /// Fits the unit costs to the measurements in cost_constants.hpp. The snapshots' are those of updates.
    explicit cost_model(modeled_work work) : work_(work) {
        auto const idle_cost = [](std::size_t nodes, unit_costs const& costs) {
            return cost_ledger(modeled_placement::even(nodes), costs).add_background().spent().front();
        };
        auto const growth = [&](unit_costs const& costs) {
            return idle_cost(costs::larger_idle.nodes, costs) - idle_cost(costs::smaller_idle.nodes, costs);
        };
        double const measured_growth = costs::larger_idle.root_leader_us - costs::smaller_idle.root_leader_us;
        costs_.message = (measured_growth - growth({})) / (growth({.message = 1}) - growth({}));
        costs_.idle = costs::smaller_idle.root_leader_us - idle_cost(costs::smaller_idle.nodes, costs_);

        modeled_work const fitted = work == modeled_work::inserts ? work : modeled_work::updates;
        costs::measured_commit const measured = work == modeled_work::inserts ? costs::insert : costs::update;
        costs_.statement = measured.one_node_us;
        auto const with = [&](std::size_t nodes, double row, double batch) {
            return busiest_us(nodes, fitted, {costs_.message, costs_.statement, row, 0, batch});
        };
        costs_.row = (measured.twelve_nodes_us - with(12, 0, 1)) / (with(12, 1, 1) - with(12, 0, 1));
        // The cost is linear in the inverse of the batch.
        double const unbatched = with(3, costs_.row, 1), shared = 2 * (unbatched - with(3, costs_.row, 2));
        costs_.batch = shared / (measured.three_nodes_us - (unbatched - shared));
        if (costs_.message <= 0 || costs_.row <= 0 || costs_.batch < 1)
            throw std::runtime_error("the cost model does not fit the measurements in cost_constants.hpp");
        costs_.sync = costs::sync_us;  // The measured runs do not sync.
    }

    unit_costs const& costs() const { return costs_; }

    predicted_capacity capacity(modeled_placement const& placement) const {
        constexpr double budget = costs::cores * 1e6;
        cost_ledger idle(placement, costs_);
        idle.add_background();
        predicted_capacity result{0, idle.spent().front() / budget, true};
        for (int step = 1 << 26; step >= 1; step /= 2) {
            std::vector<double> const spent = cost_ledger(idle).add_work(work_, result.commit_rate + step).spent();
            if (std::ranges::max(spent) <= budget) result.commit_rate += step;
            else result.is_root_limit = spent.front() > budget;
        }
        return result;
    }

private:
    /// Returns the busiest node's cost for a commit as the benchmark would measure it.
    static double busiest_us(std::size_t nodes, modeled_work work, unit_costs const& costs) {
        constexpr double rate = 3000;  // The benchmark's machine commits about so much.
        return std::ranges::max(cost_ledger(modeled_placement::even(nodes), costs).add_work(work, rate).spent()) / rate;
    }

    modeled_work work_;
    unit_costs costs_;
};

}  // namespace phantomdb::test
