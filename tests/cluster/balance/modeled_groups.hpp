/// @file Defines `modeled_groups`: nodes and Raft groups that follow the plans of `plan_groups`, and check each change.
#pragma once

#include <phantomdb/cluster/groups/group_plan.hpp>
#include <phantomdb/sim/random.hpp>

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <utility>

namespace phantomdb::test {

inline void require_of_balance(bool holds, char const* violation) {
    if (!holds) throw std::runtime_error(violation);
}

/// It does what `group_placer` and the leaders of the groups do. Node 1 leads the root group.
class modeled_groups {
public:
    using node_id = raft::node_id;
    using group_id = cluster::group_id;

    explicit modeled_groups(cluster::placement_goals goals) {
        picture_.goals = std::move(goals);
        picture_.root_leader = 1;
    }

    cluster::groups_state const& picture() const { return picture_; }
    cluster::node_picture& node(node_id id) { return picture_.nodes.at(id - 1); }
    cluster::node_picture const& node(node_id id) const { return picture_.nodes.at(id - 1); }

    /// The nodes are spread over six zones in two regions.
    void join() {
        std::size_t const index = picture_.nodes.size();
        picture_.nodes.push_back({index + 1, {index % 2 == 0 ? "eu" : "us", std::to_string(index % 3)}});
    }
    static bool stays(cluster::node_picture const& one) {
        return one.state < cluster::node_state::overdue && !one.is_draining;
    }
    std::size_t staying_nodes() const { return static_cast<std::size_t>(std::ranges::count_if(picture_.nodes, stays)); }
    std::size_t copies() const { return cluster::wanted_replicas(picture_.goals, staying_nodes()); }

    /// Returns the number of failure domains that these nodes are in.
    std::size_t domains_of(std::set<node_id> const& nodes) const {
        std::set<std::string> domains;
        bool const by_zone = picture_.goals.domain() == cluster::failure_domain::zone;
        for (node_id const id : nodes) domains.insert(by_zone ? node(id).where.text() : std::to_string(id));
        return domains.size();
    }

    /// Returns the number of replicas that were copied since the last call. A replica may then return to a node.
    std::size_t begin_event() {
        left_.clear();
        return std::exchange(copied_, 0);
    }

    /// Applies a plan, and lets each group's leader take a step toward its record. Returns whether anything is going on.
    bool round(cluster::group_map const& map, cluster::rebalance_plan const& request, sim::random_source& random) {
        if (request.retired) picture_.groups.at(*request.retired).is_surplus = true;
        auto const open =
            std::ranges::count_if(picture_.groups, [](auto const& one) { return !one.second.is_surplus; });
        picture_.wanted_groups = picture_.goals.groups > 0U
                                     ? *picture_.goals.groups
                                     : std::max(static_cast<std::size_t>(open), request.wanted_groups);
        // Another number of groups is a new event, because it changes which nodes have too many replicas.
        if (std::exchange(last_wanted_, picture_.wanted_groups) != picture_.wanted_groups) left_.clear();
        gather_facts(map);
        if (picture_ == at_rest_ && !is_stepping_) return false;

        cluster::group_records planned = picture_ == at_rest_ ? picture_.groups : cluster::plan_groups(picture_);
        bool const has_changes = planned != picture_.groups;
        if (!has_changes) at_rest_ = picture_;
        is_stepping_ = false;
        for (auto const& [group, record] : planned) {
            check_change(group, record);
            is_stepping_ = step(group, record, random) || is_stepping_;
        }
        picture_.groups = std::move(planned);
        return has_changes || is_stepping_;
    }

private:
    std::set<node_id> running(cluster::group_record const& record, std::set<node_id> const& replicas) const {
        std::set<node_id> nodes;
        for (node_id const id : replicas) {
            if (node(record.replicas.at(id)).state == cluster::node_state::ready) nodes.insert(record.replicas.at(id));
        }
        return nodes;
    }
    bool has_majority(cluster::group_record const& record, std::set<node_id> const& voters) const {
        return 2 * running(record, voters).size() > voters.size();
    }

    void gather_facts(cluster::group_map const& map) {
        picture_.facts.clear();
        for (auto const& [group, record] : picture_.groups) {
            cluster::group_facts& facts = picture_.facts[group];
            facts.has_leader = has_majority(record, voters_.at(group));
            facts.is_unused =
                record.is_surplus && std::ranges::count(map.shards(), group, &cluster::group_shard::group) == 0;
            if (facts.has_leader) facts.actual = {voters_.at(group), voters_.at(group)};
        }
    }

    void check_change(group_id group, cluster::group_record const& record) {
        auto const old = picture_.groups.find(group);
        if (old == picture_.groups.end()) {
            picture_.last_group = group;
            voters_[group] = record.founders;
            return;
        }
        if (record == old->second) return;
        for (node_id const id : voters_.at(group))
            require_of_balance(record.replicas.contains(id), "a replica is deleted while it votes");
        std::set<node_id> const before = cluster::voting_nodes(old->second), after = cluster::voting_nodes(record);
        require_of_balance(after.size() >= std::min(before.size(), copies()), "a needed replica is dropped");
        require_of_balance(domains_of(after) >= std::min(domains_of(before), copies()) ||
                               picture_.goals.domain() == cluster::failure_domain::node,
                           "a change breaks the goal survive");
        for (node_id const id : after) {
            if (before.contains(id)) continue;
            require_of_balance(stays(node(id)) && node(id).state == cluster::node_state::ready,
                               "a replica is added on an unfit node");
            require_of_balance(!left_.contains({group, id}), "a replica returns to a node that it has left");
        }
        for (node_id const id : before) {
            if (!after.contains(id)) left_.emplace(group, id);
        }
    }

    /// Returns whether the leader can still do something for the record.
    bool step(group_id group, cluster::group_record const& record, sim::random_source& random) {
        std::set<node_id>& voters = voters_.at(group);
        if (voters == record.voters || !has_majority(record, voters)) return false;
        for (node_id const id : record.voters) {
            if (voters.contains(id) || running(record, {id}).empty()) continue;
            if (!random.chance(3, 4)) return true;
            ++copied_;
            return voters.insert(id).second;
        }
        if (!std::ranges::includes(voters, record.voters)) return false;
        for (node_id const id : voters) {
            std::set<node_id> rest = voters;
            rest.erase(id);
            if (record.voters.contains(id) || !has_majority(record, rest)) continue;
            voters = std::move(rest);
            return true;
        }
        return false;
    }

    cluster::groups_state picture_;
    std::optional<cluster::groups_state> at_rest_;  // The plan for this picture changes nothing.
    std::map<group_id, std::set<node_id>> voters_;  // These Raft IDs really vote.
    std::set<std::pair<group_id, node_id>> left_;
    std::size_t copied_ = 0, last_wanted_ = 0;
    bool is_stepping_ = false;
};

}  // namespace phantomdb::test
