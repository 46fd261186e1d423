/// @file Gathers what `plan_groups` needs to know, and commits its plans.
#pragma once

#include <phantomdb/cluster/frame.hpp>
#include <phantomdb/cluster/groups/group_health.hpp>
#include <phantomdb/cluster/groups/group_transport.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/snapshot_reports.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/feed_keeper.hpp>
#include <phantomdb/sql/shards/group_placer.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

namespace {

std::set<cluster::group_id> ready_among(cluster::group_records const& records) {
    std::set<cluster::group_id> ready;
    for (auto const& [group, record] : records) {
        if (record.is_ready) ready.insert(group);
    }
    return ready;
}

/// Returns whether another participant of a commit may still ask `group` for its outcome.
bool keeps_commit_records(cluster::group_node& node, cluster::group_id group) {
    std::string const prefix = cluster::group_key(cluster::group_key_kind::commit_record);
    cluster::read_request request;
    request.range.emplace(prefix, codec::prefix_end(prefix));
    request.page_bytes = 1;
    try {
        auto result = codec::unpack<cluster::read_result>(node.ask(
            group, cluster::group_request_kind::read, codec::pack(request), nullptr, node.limits().report_interval));
        return !cluster::fetched_page(*request.range, std::move(result.page), false).rows.empty();
    } catch (error const&) {
        return true;
    }
}

/// A node that has replaced its root replica has a new ID, but still has its replicas of the other groups.
void adopt_replicas(cluster::group_records& records, replica_reports const& reports) {
    for (auto const& [node, replicas] : reports) {
        for (cluster::replica_report const& report : replicas) {
            auto const record = records.find(report.group);
            if (record != records.end() && record->second.replicas.contains(report.id))
                record->second.replicas[report.id] = node;
        }
    }
}

}  // namespace

void group_placer::want_groups(std::size_t count) { wanted_ = std::max(wanted_, count); }

bool group_placer::round(cluster::group_picture const& root) {
    auto const listening = std::chrono::milliseconds(shared_.configuration.number("phantomdb.election_timeout"));
    cluster::group_node& node = shared_.replicated->groups();
    auto const map = node.is_active() ? node.map() : std::make_shared<cluster::group_map const>();
    if (!root.goals.groups && map->empty()) return false;

    placement_demand const demand = shared_.replicated->placement_demands().take();
    want_groups(demand.groups);
    cluster::groups_state picture;
    picture.nodes = picture_nodes(root, demand.leaving);
    // A new leader has heard of nobody yet.
    bool const are_all_heard = std::ranges::all_of(root.members, &cluster::member_picture::is_caught_up);
    if (!are_all_heard && clock::now() < started_at_ + listening) return false;
    picture.root_leader = root.leader;
    picture.goals = root.goals;
    picture.groups = map->groups();
    add_demand(picture, *map, demand);
    if (picture.groups.empty() && picture.wanted_groups == 0 && picture.regions.empty()) return false;
    if (ready_among(picture.groups).empty() && !may_start_groups(root)) return false;
    picture.last_group =
        static_cast<cluster::group_id>(cluster::stored_number(shared_.shard->stored(), cluster::last_group_key()));
    picture.may_change_ready = clock::now() >= may_change_ready_at_;
    add_facts(picture, *map, root);
    retain_read_replicas(picture, root);

    cluster::group_records const planned = picture == at_rest_ ? map->groups() : cluster::plan_groups(picture);
    bool const has_changes = planned != map->groups();
    if (has_changes) commit(map->groups(), planned);
    else at_rest_ = std::move(picture);
    retired_.clear();
    wanted_ = 0;
    is_changing_ = std::ranges::any_of(
        planned, [](auto const& entry) { return !entry.second.is_ready || entry.second.has_leaving_members(); });
    return has_changes;
}

std::vector<cluster::node_picture> group_placer::picture_nodes(cluster::group_picture const& root,
                                                               std::set<raft::node_id> const& leaving) {
    using enum cluster::node_state;
    constexpr std::chrono::seconds short_silence{2};
    std::vector<cluster::node_picture> nodes;
    std::erase_if(heard_at_, [&](auto const& entry) { return root.find(entry.first) == nullptr; });
    for (cluster::member_picture const& member : root.members) {
        clock::time_point& heard_at = heard_at_.try_emplace(member.node, started_at_).first->second;
        if (member.is_heard) heard_at = clock::now();
        auto const succeeds = [&](cluster::member_picture const& other) {
            return other.is_heard && cluster::number_of(other.node) == cluster::number_of(member.node);
        };
        cluster::node_state state = clock::now() < heard_at + short_silence ? slow : silent;
        if (member.is_caught_up) state = ready;
        if (member.is_overdue) state = overdue;
        if (!member.is_heard && std::ranges::any_of(root.members, succeeds)) state = gone;
        if (leaving.contains(cluster::number_of(member.node))) state = gone;
        nodes.push_back({member.node, member.where.value_or(cluster::place()), state, root.drains(member)});
    }
    return nodes;
}

void group_placer::add_demand(cluster::groups_state& picture, cluster::group_map const& map,
                              placement_demand const& demand) {
    auto const catalog = shared_.catalog.settled();
    if (std::exchange(catalog_version_, catalog->version()) != catalog->version()) {
        has_regional_table_ = has_hashed_table_ = false;
        for (auto const& [id, table] : catalog->tables()) {
            if (schema::is_temporary(*table)) continue;
            has_regional_table_ = has_regional_table_ || table->place == schema::table_place::by_region;
            has_hashed_table_ = has_hashed_table_ || table->shards_by_hash;
        }
    }
    std::optional<std::uint32_t> const goal = picture.goals.groups;
    bool const is_automatic = goal == 0U;
    for (auto& [group, record] : picture.groups) {
        if (is_automatic && retired_.contains(group) && record.region.empty()) record.is_surplus = true;
        if (!record.is_surplus && record.region.empty()) ++picture.wanted_groups;
    }
    if (is_automatic) {
        auto const stays = [](cluster::node_picture const& one) {
            return one.state < cluster::node_state::overdue && !one.is_draining;
        };
        auto const staying = static_cast<std::size_t>(std::ranges::count_if(picture.nodes, stays));
        if (has_hashed_table_ && picture.wanted_groups == 0 && staying > 1) want_groups(staying);
        if (picture.goals.copies) {
            // Without spare nodes, more groups would spread nothing, and only cause two-phase commits.
            bool const spreads = has_hashed_table_ || staying > cluster::wanted_replicas(picture.goals, staying);
            want_groups(spreads ? staying : 1);
        }
        picture.wanted_groups = std::max(picture.wanted_groups, wanted_);
    } else if (goal) {
        picture.wanted_groups = *goal > 1 ? *goal : 0;
    }
    if (goal == 1U || picture.wanted_groups == 0) return;
    picture.regions = demand.regions;
    for (cluster::group_shard const& shard : map.shards()) picture.regions.insert(shard.region);
    std::set<std::string> present;
    for (cluster::node_picture const& one : picture.nodes) present.insert(one.where.region);
    if (has_regional_table_) picture.regions = present;
    std::erase_if(picture.regions,
                  [&](std::string const& region) { return region.empty() || !present.contains(region); });
}

void group_placer::add_facts(cluster::groups_state& picture, cluster::group_map const& map,
                             cluster::group_picture const& root) {
    constexpr std::chrono::milliseconds busy_interval{100}, idle_interval{1000};
    if (map.groups().empty()) return;
    if (reported_for_ != map.groups() || clock::now() > reported_at_ + (is_changing_ ? busy_interval : idle_interval)) {
        reports_ = gather_replica_reports(shared_);
        reported_for_ = map.groups();
        reported_at_ = clock::now();
    }
    adopt_replicas(picture.groups, reports_);
    picture.facts = group_survey::facts_of(shared_.replicated->groups(), map, reports_);
    // A leader counts for a while after its node has stopped. That node may come back with the only replica.
    for (auto& [group, facts] : picture.facts) {
        cluster::member_picture const* const leader = root.find(facts.leader);
        facts.has_leader = facts.has_leader && leader != nullptr && leader->is_heard;
        // The plan would replace a leader's replica that the record still has under an earlier ID of its node.
        if (auto const record = picture.groups.find(group); record != picture.groups.end())
            facts.has_leader =
                facts.has_leader && std::ranges::count(record->second.replicas | std::views::values, facts.leader) > 0;
    }
    // After a shard has left a group, a lagging replica there may have the last copy of its rows.
    bool const may_need_old_rows = std::ranges::any_of(map.shards(), [&](cluster::group_shard const& shard) {
        cluster::group_facts const& facts = picture.facts[shard.group];
        return shard.group != cluster::root_group && (!facts.has_leader || facts.rebuilt_from != raft::nobody);
    });
    cluster::group_records empty = map.groups();
    for (cluster::group_shard const& shard : map.shards()) empty.erase(shard.group);
    std::erase_if(emptied_, [&](auto const& entry) { return !empty.contains(entry.first); });
    for (auto const& [group, record] : empty) {
        cluster::group_facts& facts = picture.facts[group];
        if (facts.rebuilt_from != raft::nobody ||
            (may_need_old_rows && !facts.has_leader && !facts.known_voters.empty()))
            continue;
        bool const is_lost = cluster::health_of(root, record, facts) == cluster::group_health::lost;
        if (is_lost) picture.groups.at(group).is_surplus = true;  // It would make all DDL fail.
        if (record.is_ready && !is_lost && !map.is_drained(group)) {
            emptied_.erase(group);  // Snapshots read its change feeds until it is drained.
            continue;
        }
        if (is_lost && !cluster::was_removed(shared_.shard->stored(), group))
            cluster::give_up_group(shared_.shard->begin(), group);
        // The map does not have a lost group as surplus while the cluster needs that many groups.
        if (!record.is_surplus && !is_lost) emptied_.erase(group);
        if ((!record.is_surplus && !is_lost) || !is_unused(group)) continue;
        facts.is_unused = is_lost || !record.is_ready ||
                          (facts.has_leader && !keeps_commit_records(shared_.replicated->groups(), group));
    }
}

/// A new replica begins with a Raft snapshot, which has no earlier states. So the replicas that leave a group stay for as
/// long as a snapshot is open that is older than all its voters.
void group_placer::retain_read_replicas(cluster::groups_state& picture, cluster::group_picture const& root) {
    cluster::group_node& node = shared_.replicated->groups();
    std::erase_if(votes_since_, [&](auto const& entry) {
        auto const record = picture.groups.find(entry.first.first);
        return record == picture.groups.end() || !record->second.voters.contains(entry.first.second);
    });
    std::optional<cluster::group_time> now;
    for (auto const& [group, record] : picture.groups) {
        cluster::group_facts& facts = picture.facts[group];
        // Without a retired or leaving replica, the voters that this leader inherits can serve all open snapshots.
        bool const is_inherited = facts.actual && seen_groups_.insert(group).second && record.retired.empty() &&
                                  !record.has_leaving_members() && record.voters.size() > 1;
        cluster::group_time oldest = cluster::newest_time;
        for (raft::node_id const id : record.voters) {
            bool const is_known = votes_since_.contains({group, id});
            if (!is_known && (!facts.actual || !facts.actual->voters.contains(id))) continue;
            if (is_inherited) votes_since_[{group, id}] = 0;
            else if (!is_known && !now) now = node.times().issue().time;
            oldest = std::min(oldest, votes_since_.try_emplace({group, id}, now.value_or(0)).first->second);
        }
        for (auto const& [id, host] : record.replicas) {
            bool const may_serve = root.find(host) != nullptr && !root.find(host)->is_overdue &&
                                   !facts.lost.contains(id) && !facts.missing.contains(id);
            if (may_serve && oldest != 0 && !record.voters.contains(id) &&
                node.reports().may_read(std::nullopt, oldest))
                facts.retained.insert(id);
        }
    }
}

/// The group is empty. The delay lets the statements finish that had chosen it for their table locks.
bool group_placer::is_unused(cluster::group_id group) {
    constexpr std::chrono::seconds delay{2};
    cluster::group_node& node = shared_.replicated->groups();
    if (!emptied_.contains(group)) emptied_.emplace(group, emptying{clock::now(), node.times().issue().time});
    emptying const& since = emptied_.at(group);
    return clock::now() > since.at + delay && !node.reports().may_read(group, since.time);
}

/// An older node cannot run a second group, and a prepared transaction may commit DDL that the others would not see.
bool group_placer::may_start_groups(cluster::group_picture const& root) const {
    auto const is_upgraded = [&](cluster::member_picture const& member) {
        return member.node == root.leader ||
               shared_.replica->groups().network().protocol_of(member.node) >= cluster::first_protocol_with_groups;
    };
    return std::ranges::all_of(root.members, is_upgraded) && mvcc::held_labels(shared_.shard->view()).empty();
}

void group_placer::commit(cluster::group_records const& before, cluster::group_records const& after) {
    constexpr std::chrono::milliseconds lock_timeout{250};
    constexpr std::chrono::seconds pause_after_timeout{1};
    cluster::group_node& node = shared_.replicated->groups();
    mvcc::transaction_options options;
    options.lock_timeout = lock_timeout;
    auto transaction = shared_.shard->begin(options);
    std::set<cluster::group_id> const were_ready = ready_among(before), are_ready = ready_among(after);
    if (were_ready != are_ready) {
        // An open DDL transaction may hold this lock for long, and repairs must not wait for it.
        may_change_ready_at_ = clock::now() + pause_after_timeout;
        transaction.lock(cluster::group_key(cluster::group_key_kind::group_list));
    }
    std::string const version_key = cluster::group_key(cluster::group_key_kind::schema_version);
    transaction.lock(version_key);
    if (node.is_active() && node.map()->groups() != before) return;
    if (!std::ranges::includes(are_ready, were_ready)) {
        // A group that is undecided about the last DDL commit might have to ask the one that is removed.
        auto* const all = cluster::distributed_transaction::of(transaction);
        for (cluster::group_id const group : are_ready) {
            if (were_ready.contains(group) && !cluster::was_removed(shared_.shard->stored(), group))
                all->lock_in(transaction, group, {version_key, mvcc::lock_mode::update}, mvcc::lock_wait::block);
        }
    }
    for (auto const& [group, record] : before) {
        if (after.contains(group)) continue;
        give_up_feeds(shared_, transaction, group);  // Unless the group is lost, it is drained and this does nothing.
        transaction.erase(cluster::group_record_key(group));
        transaction.erase(cluster::retired_replicas_key(group));
    }
    for (auto const& [group, record] : after) {
        auto const old = before.find(group);
        if (old == before.end()) transaction.put(cluster::last_group_key(), cluster::big_endian(group));
        if (old != before.end() && old->second == record) continue;
        transaction.put(cluster::group_record_key(group), codec::pack(record));
        if (record.retired.empty()) transaction.erase(cluster::retired_replicas_key(group));
        else transaction.put(cluster::retired_replicas_key(group), codec::pack(record.retired));
    }
    transaction.commit();
    if (were_ready != are_ready) may_change_ready_at_ = {};
}

}  // namespace phantomdb::sql
