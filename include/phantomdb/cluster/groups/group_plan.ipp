/// @file Implements the rules of cluster/groups/group_plan.hpp.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/cluster/groups/group_plan.hpp>
#include <phantomdb/cluster/incarnation.hpp>

#include <algorithm>
#include <deque>
#include <limits>
#include <ranges>
#include <tuple>
#include <utility>

namespace phantomdb::cluster {

namespace {

class group_planner {
public:
    explicit group_planner(groups_state const& picture)
        : picture_(picture), groups_(picture.groups), last_group_(picture.last_group) {
        for (node_picture const& node : picture.nodes) {
            if (node.state != node_state::gone) nodes_[node.node] = &node;
        }
        auto const staying = std::ranges::count_if(nodes_, [&](auto const& entry) { return stays(entry.first); });
        copies_ = wanted_replicas(picture.goals, static_cast<std::size_t>(staying));
    }

    group_records plan() && {
        remove_groups();
        adjust_groups("", picture_.wanted_groups);
        std::set<std::string> regions = picture_.regions;
        for (auto const& [group, record] : groups_) regions.insert(record.region);
        regions.erase("");
        for (std::string const& region : regions) adjust_groups(region, picture_.regions.count(region));

        for (auto& [group, record] : groups_) {
            if (facts_of(group).has_leader && picture_.may_change_ready) record.is_ready = true;
            forget_former_members(record, facts_of(group));
            hosts_[group] = voting_nodes(record);
            count_hosts(group, 1);
        }
        for (auto const& [group, record] : groups_) {
            if (is_new(group) || facts_of(group).has_leader) repair(group);
        }
        improve_all();
        for (auto& [group, record] : groups_) {
            if (is_new(group) || facts_of(group).has_leader) write_hosts(group, record);
        }
        spread_leaders();
        return std::move(groups_);
    }

private:
    using node_id = raft::node_id;
    using node_set = std::set<node_id>;

    group_facts const& facts_of(group_id group) const {
        static group_facts const none;
        auto const found = picture_.facts.find(group);
        return found != picture_.facts.end() ? found->second : none;
    }
    bool is_new(group_id group) const { return !picture_.groups.contains(group); }
    node_state state_of(node_id node) const {
        auto const found = nodes_.find(node);
        return found != nodes_.end() ? found->second->state : node_state::gone;
    }
    bool stays(node_id node) const { return state_of(node) < node_state::overdue && !nodes_.at(node)->is_draining; }
    bool takes_replicas(node_id node) const { return stays(node) && state_of(node) == node_state::ready; }
    bool is_in_region(group_id group, node_id node) const {
        std::string const& own = groups_.at(group).region;
        std::string const& region = own.empty() ? picture_.goals.home_region : own;
        return !region.empty() && nodes_.at(node)->where.region == region;
    }

    // ---- which groups exist ----

    void remove_groups() {
        std::erase_if(groups_, [&](auto const& entry) {
            group_record const& record = entry.second;
            group_facts const& facts = facts_of(entry.first);
            if (record.is_ready) return record.is_surplus && facts.is_unused && picture_.may_change_ready;
            auto const can_run = [&](auto const& replica) {
                return state_of(replica.second) < node_state::overdue && !facts.lost.contains(replica.first);
            };
            auto const running = static_cast<std::size_t>(std::ranges::count_if(record.replicas, can_run));
            return record.is_surplus || (!facts.has_leader && 2 * running <= record.replicas.size());
        });
    }

    /// The oldest groups stay. New ones wait until no node is catching up, so that they begin where they will stay.
    void adjust_groups(std::string const& region, std::size_t wanted) {
        auto const is_used = [&](auto const& entry) {
            return entry.second.region == region && !entry.second.is_surplus;
        };
        auto count = static_cast<std::size_t>(std::ranges::count_if(groups_, is_used));
        for (auto& entry : groups_ | std::views::reverse) {
            if (count <= wanted || !is_used(entry)) continue;
            entry.second.is_surplus = true;
            --count;
        }
        for (auto& [group, record] : groups_) {
            if (count >= wanted || record.region != region || !record.is_surplus) continue;
            record.is_surplus = false;
            ++count;
        }
        auto const ids = nodes_ | std::views::keys;
        if (std::ranges::none_of(ids, [&](node_id node) { return takes_replicas(node); }) ||
            std::ranges::any_of(ids,
                                [&](node_id node) { return state_of(node) == node_state::slow && groups_.empty(); }))
            return;
        for (; count < wanted; ++count) groups_[++last_group_].region = region;
    }

    // ---- where replicas are ----

    static void forget_former_members(group_record& record, group_facts const& facts) {
        for (auto const& [id, node] : record.replicas) {
            if (facts.actual && !record.voters.contains(id) && !facts.actual->members.contains(id))
                record.retired.insert(id);
        }
        std::erase_if(record.replicas, [&](auto const& replica) {
            return !facts.retained.contains(replica.first) && record.retired.erase(replica.first) > 0;
        });
    }

    void count_hosts(group_id group, int change) {
        if (groups_.at(group).is_surplus) return;
        for (node_id const node : hosts_.at(group)) replicas_on_[node] += change;
    }
    void set_hosts(group_id group, node_set hosts) {
        count_hosts(group, -1);
        hosts_[group] = std::move(hosts);
        count_hosts(group, 1);
    }
    static node_set changed(node_set hosts, node_id removed, node_id added) {
        hosts.erase(removed);
        if (added != raft::nobody) hosts.insert(added);
        return hosts;
    }

    /// A greater result is better. Nodes without a place count as one zone.
    std::tuple<int, int, int> merit_of(group_id group, node_set const& hosts) const {
        failure_domain const domain = picture_.goals.domain();
        int largest = 0, in_region = 0, neighbours = 0;
        for (node_id const node : hosts) {
            auto const shares_domain = [&](node_id other) {
                place const &a = nodes_.at(node)->where, &b = nodes_.at(other)->where;
                return domain == failure_domain::node
                           ? node == other
                           : a.region == b.region && (domain == failure_domain::region || a == b);
            };
            auto const together = static_cast<int>(std::ranges::count_if(hosts, shares_domain));
            largest = std::max(largest, together);
            neighbours += together;
            in_region += is_in_region(group, node) ? 1 : 0;
        }
        int const spare = std::max((static_cast<int>(copies_) - 1) / 2, 1);
        return {-std::max(largest - spare, 0), in_region, -neighbours};
    }

    /// Returns `raft::nobody` if no other node can take a replica.
    node_id best_addition(group_id group, node_set const& hosts) {
        std::optional<std::tuple<std::tuple<int, int, int>, int>> best;
        node_id chosen = raft::nobody;
        for (node_id const node : nodes_ | std::views::keys) {
            if (hosts.contains(node) || !takes_replicas(node)) continue;
            std::tuple const merit(merit_of(group, changed(hosts, raft::nobody, node)), -replicas_on_[node]);
            if (best && merit <= *best) continue;
            best = merit;
            chosen = node;
        }
        return chosen;
    }

    void repair(group_id group) {
        node_set kept, leaving;
        for (node_id const node : hosts_.at(group)) {
            if (state_of(node) != node_state::gone) (stays(node) ? kept : leaving).insert(node);
        }
        while (kept.size() < copies_) {
            node_id const added = best_addition(group, kept);
            if (added == raft::nobody) break;
            kept.insert(added);
        }
        // A replica that nothing replaces is better than none.
        for (node_id const node : leaving) {
            if (kept.size() < copies_ && state_of(node) < node_state::overdue) kept.insert(node);
        }
        for (node_id const node : leaving) {
            if (kept.size() < copies_) kept.insert(node);
        }
        while (kept.size() > copies_) {
            kept.erase(std::ranges::max(kept, {}, [&](node_id node) {
                return std::tuple(state_of(node) >= node_state::silent,
                                  merit_of(group, changed(kept, node, raft::nobody)), replicas_on_[node]);
            }));
        }
        if (!kept.empty()) set_hosts(group, std::move(kept));
    }

    bool is_settled(group_id group) const {
        group_record const& record = groups_.at(group);
        group_facts const& facts = facts_of(group);
        return facts.has_leader && facts.actual && facts.actual->voters == record.voters && facts.lost.empty() &&
               !record.has_leaving_members() && hosts_.at(group) == voting_nodes(record);
    }

    /// Moves one replica if that helps, and returns whether it did.
    bool improve(group_id group) {
        node_set const& hosts = hosts_.at(group);
        if (std::ranges::any_of(hosts, [&](node_id node) { return state_of(node) != node_state::ready; })) return false;
        // A move that meets no goal better must go to a node that has at least two replicas fewer.
        std::tuple best(merit_of(group, hosts), facts_of(group).is_pinned ? std::numeric_limits<int>::max() : 1);
        node_set chosen;
        for (node_id const from : hosts) {
            node_id const to = best_addition(group, changed(hosts, from, raft::nobody));
            if (to == raft::nobody || to == from) continue;
            node_set next = changed(hosts, from, to);
            std::tuple const merit(merit_of(group, next), replicas_on_[from] - replicas_on_[to]);
            if (merit <= best) continue;
            best = merit;
            chosen = std::move(next);
        }
        if (chosen.empty()) return false;
        set_hosts(group, std::move(chosen));
        return true;
    }

    /// Only a few groups copy their rows at once. New groups have none.
    void improve_all() {
        auto const ids = groups_ | std::views::keys;
        for (bool has_moved = true; std::exchange(has_moved, false);) {
            for (group_id const group : ids) has_moved = (is_new(group) && improve(group)) || has_moved;
        }
        auto const is_copying = [&](group_id group) { return facts_of(group).has_leader && !is_settled(group); };
        auto copying = static_cast<std::size_t>(std::ranges::count_if(ids, is_copying));
        std::size_t const most_copying = std::max<std::size_t>(nodes_.size() / 4, 2);
        for (auto const& [group, record] : groups_) {
            // A move back to its node would delete a retired replica.
            if (copying < most_copying && !record.is_surplus && is_settled(group) && record.retired.empty() &&
                improve(group))
                ++copying;
        }
    }

    void write_hosts(group_id group, group_record& record) const {
        node_set replaced = facts_of(group).lost;
        std::erase_if(replaced, [&](node_id id) {
            return !record.replicas.contains(id) || !takes_replicas(record.replicas.at(id));
        });
        // A replaced replica is deleted. Without a majority of others, its files may be the only copy of some commits.
        auto const is_intact = [&](node_id id) { return !facts_of(group).lost.contains(id); };
        if (!record.voters.empty() && !record.has_leaving_members() &&
            2 * static_cast<std::size_t>(std::ranges::count_if(record.voters, is_intact)) <= record.voters.size())
            replaced.clear();
        set_voting_nodes(record, hosts_.at(group), replaced);
        if (is_new(group)) record.founders = record.voters;
    }

    // ---- who leads ----

    /// Returns the Raft IDs of the voters that are best placed to lead, by their nodes.
    std::map<node_id, node_id> possible_leaders(group_id group) const {
        group_record const& record = groups_.at(group);
        std::map<std::pair<bool, bool>, std::map<node_id, node_id>> ranked;
        for (node_id const id : record.voters) {
            node_id const node = record.replicas.at(id);
            if (state_of(node) > node_state::slow || facts_of(group).lost.contains(id)) continue;
            ranked[{!stays(node), !is_in_region(group, node)}][node] = id;
        }
        return ranked.empty() ? std::map<node_id, node_id>() : ranked.begin()->second;
    }

    void set_leader(group_id group, node_id node) {
        groups_.at(group).leader = candidates_.at(group).at(node);
        if (!groups_.at(group).is_surplus) led_by_[node].insert(group);
    }
    int leader_load(node_id node) {
        return 2 * static_cast<int>(led_by_[node].size()) + (node == picture_.root_leader ? 1 : 0);
    }

    /// Passes leaderships along a chain of nodes from `first` to one that leads fewer. Returns false if there is none.
    bool relieve(node_id first) {
        std::map<node_id, std::pair<node_id, group_id>> reached_from{{first, {}}};
        for (std::deque<node_id> queue{first}; !queue.empty(); queue.pop_front()) {
            for (group_id const group : led_by_[queue.front()]) {
                for (node_id const node : candidates_.at(group) | std::views::keys) {
                    if (state_of(node) != node_state::ready) continue;
                    if (reached_from.try_emplace(node, queue.front(), group).second) queue.push_back(node);
                }
            }
            if (leader_load(first) - leader_load(queue.front()) <= 2) continue;
            for (node_id node = queue.front(); node != first; node = reached_from.at(node).first) {
                auto const [giver, group] = reached_from.at(node);
                led_by_[giver].erase(group);
                set_leader(group, node);
            }
            return true;
        }
        return false;
    }

    void spread_leaders() {
        std::vector<group_id> vacant;
        for (auto const& [group, record] : groups_) {
            auto const& candidates = candidates_[group] = possible_leaders(group);
            auto const kept =
                std::ranges::find(candidates, record.leader, [](auto const& entry) { return entry.second; });
            if (kept != candidates.end()) set_leader(group, kept->first);
            else if (!candidates.empty()) vacant.push_back(group);
        }
        for (group_id const group : vacant) {
            set_leader(group, std::ranges::min(candidates_.at(group) | std::views::keys, {},
                                               [&](node_id node) { return leader_load(node); }));
        }
        for (bool has_moved = true; std::exchange(has_moved, false);) {
            for (node_id const node : nodes_ | std::views::keys) has_moved = relieve(node) || has_moved;
        }
    }

    groups_state const& picture_;
    group_records groups_;
    group_id last_group_;
    std::map<node_id, node_picture const*> nodes_;
    std::size_t copies_ = 0;
    std::map<group_id, node_set> hosts_;  // These nodes should have the group's voters.
    std::map<node_id, int> replicas_on_;  // Surplus groups count neither here nor in `led_by_`.
    std::map<group_id, std::map<node_id, node_id>> candidates_;
    std::map<node_id, std::set<group_id>> led_by_;
};

}  // namespace

std::size_t wanted_replicas(placement_goals const& goals, std::size_t nodes) {
    constexpr std::size_t usual = 3;
    std::size_t const copies = goals.copies.value_or(usual);
    return copies == 1 ? 1 : std::max(copies == 0 ? nodes : copies, usual);
}

std::set<raft::node_id> voting_nodes(group_record const& record) {
    std::set<raft::node_id> nodes;
    for (raft::node_id const id : record.voters) nodes.insert(record.replicas.at(id));
    return nodes;
}

void set_voting_nodes(group_record& record, std::set<raft::node_id> const& nodes,
                      std::set<raft::node_id> const& replaced) {
    std::map<raft::node_id, raft::node_id> latest;  // A node runs only its latest replica of a group.
    for (auto const& [id, node] : record.replicas) latest[node] = id;
    record.voters.clear();
    for (raft::node_id const node : nodes) {
        raft::node_id& id = latest[node];
        if (id == raft::nobody || replaced.contains(id) || record.retired.contains(id)) {
            id = raft::node_id{++record.last_replica} << 32 | number_of(node);
            PHANTOMDB_ASSERT(!record.replicas.contains(id));  // No Raft ID is used twice.
            record.replicas[id] = node;
        }
        record.voters.insert(id);
    }
}

group_records plan_groups(groups_state const& picture) { return group_planner(picture).plan(); }

}  // namespace phantomdb::cluster
