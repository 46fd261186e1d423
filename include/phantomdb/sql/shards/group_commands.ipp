/// @file Implements sql/shards/group_commands.hpp.
#pragma once

#include <phantomdb/cluster/groups/prepared.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/feed_keeper.hpp>
#include <phantomdb/sql/shards/group_commands.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>
#include <phantomdb/sql/shards/object_rules.hpp>

#include <algorithm>
#include <chrono>
#include <ranges>
#include <thread>
#include <utility>
#include <vector>

namespace phantomdb::sql {

namespace {

error group_refusal(std::string text, std::string hint) {
    return error(errc::object_not_in_prerequisite_state, std::move(text)).with_hint(std::move(hint));
}

std::string node_called(raft::node_id number) { return "node " + std::to_string(number); }

/// Locks the map, and writes records of it.
class group_map_edit {
public:
    explicit group_map_edit(session_core& session, bool removes_group = false) : session_(session) {
        require_writes(session);
        if (removes_group) session.transaction()->lock(cluster::group_key(cluster::group_key_kind::group_list));
        session.transaction()->lock(cluster::group_key(cluster::group_key_kind::schema_version));
        session.shared.replicated->groups().root().catch_up();
        map_ = own_group_map(session);
    }

    static void require_writes(session_core& session) {
        if (session.modes.read_only) throw session.refuse_writing("cannot change a cluster in a read-only transaction");
    }

    /// It lacks the changes that this object has made.
    cluster::group_map const& map() const { return *map_; }
    cluster::group_shard const& known(std::uint64_t number) const {
        if (cluster::group_shard const* const shard = map_->find(number)) return *shard;
        throw error(errc::undefined_object, "there is no shard " + std::to_string(number))
            .with_hint("select * from phantom.shards lists them.");
    }
    void put(cluster::group_shard const& shard) const {
        session_.transaction()->put(cluster::group_shard_key(shard.number), codec::pack(shard));
    }
    /// Writes a shard whose keys or group have changed. A move that was under way fails.
    void put_changed(cluster::group_shard shard) const {
        shard.generation = session_.shared.replicated->groups().unique_number();
        shard.is_moving = false;
        put(shard);
    }

private:
    session_core& session_;
    std::shared_ptr<cluster::group_map const> map_;
};

/// A split's commit waits for the writers of its shards, and a writer's DDL waits for the lock of the map. The split
/// therefore lets the open writers end before it locks the map, and is the victim of a deadlock with a later one.
void yield_to_writers(session_core& session, std::string const& key) {
    group_map_edit::require_writes(session);
    exec::sql_transaction& transaction = *session.transaction();
    auto* const groups = cluster::distributed_transaction::of(transaction);
    PHANTOMDB_ASSERT(groups != nullptr);
    groups->give_way();
    groups->take_table_locks(transaction);
    std::size_t const mark = transaction.locks();
    auto const map = session.shared.replicated->groups().map();
    for (cluster::group_shard const& shard : map->span_of(key).shards) {
        groups->lock_in(transaction, shard.group, {cluster::ownership_key(shard.number), mvcc::lock_mode::update},
                        mvcc::lock_wait::block);
        transaction.release_locks_since(mark);
    }
}

raft::node_id replica_target(cluster::group_picture const& root, raft::node_id number) {
    bool is_member = false;
    for (cluster::member_picture const& member : root.members) {
        if (cluster::number_of(member.node) != number) continue;
        is_member = true;
        if (root.drains(member))
            throw group_refusal(node_called(number) + " is draining", "Call phantom.undrain_node first.");
        if (member.is_heard) return member.node;
    }
    if (is_member)
        throw group_refusal(node_called(number) + " cannot take a shard now", "Start it, and let it catch up.");
    throw error(errc::undefined_object, "there is no node " + std::to_string(number) + " in this cluster")
        .with_hint("select * from phantom.cluster shows who is in it.");
}

/// Returns whether the map no longer wants the node in the group, and the other voters are a reachable majority.
bool can_spare_node(cluster::group_picture const& root, cluster::group_record const& record,
                    cluster::group_facts const& facts, raft::node_id number) {
    if (!facts.actual || std::ranges::count(record.voters, number, cluster::number_of) > 0) return false;
    auto const remains = [&](raft::node_id node) {
        return cluster::number_of(node) != number && root.find(node) != nullptr && root.find(node)->is_heard;
    };
    auto const remaining = std::ranges::count_if(cluster::holding_nodes(record, facts), remains);
    return 2 * static_cast<std::size_t>(remaining) > facts.actual->voters.size();
}

void require_no_survivor(group_survey const& survey, cluster::group_id group) {
    cluster::group_facts const& facts = survey.facts.at(group);
    for (auto const& [id, voters] : facts.known_voters) {
        if (voters.empty() || facts.lost.contains(id) || !survey.map->groups().at(group).replicas.contains(id) ||
            survey.map->groups().at(group).retired.contains(id))
            continue;
        throw group_refusal("the reset would delete the replica of Raft group " + std::to_string(group) +
                                " that has survived on " + node_called(cluster::number_of(id)),
                            "phantom.rebuild_plan() shows how to keep its rows.");
    }
}

/// A transaction that is prepared in several groups prevents the removal of any group until a client finishes it.
void require_no_prepared_groups(name_context& session) {
    session.shared.replicated->groups().root().catch_up();
    mvcc::read_view<storage::database_store> const root(session.shared.shard->stored(), {}, nullptr);
    for (mvcc::held_label const& label : mvcc::held_labels(root)) {
        if (!root.get(cluster::prepared_groups_key(label.name))) continue;
        throw group_refusal("cannot reset the shard while transaction \"" + label.name + "\" is prepared",
                            "COMMIT PREPARED and ROLLBACK PREPARED now work without the lost Raft group. Finish the "
                            "transactions in pg_prepared_xacts, and reset the shard again.");
    }
}

}  // namespace

std::shared_ptr<cluster::group_map const> own_group_map(session_context const& session) {
    cluster::group_node const& groups = session.shared.replicated->groups();
    if (!groups.is_active()) return std::make_shared<cluster::group_map const>();
    auto committed = groups.map();
    if (!session.transaction() || !session.transaction()->has_writes()) return committed;
    cluster::group_map::records_type records;
    std::string const prefix = cluster::group_key(cluster::group_key_kind::map);
    auto const view = session.transaction()->latest_view();
    auto scan = view.scan(prefix, codec::prefix_end(prefix));
    for (storage::slice record; scan.next(record);) records.emplace_hint(records.end(), record.key, record.value);
    if (records == committed->records()) return committed;
    return std::make_shared<cluster::group_map const>(std::move(records));
}

std::uint64_t split_group_shard(session_core& session, stored_object const& object, std::string const& key,
                                std::size_t columns) {
    yield_to_writers(session, key);
    group_map_edit const edit(session);
    cluster::group_span const& span = edit.map().span_of(key);
    if (span.rule == nullptr) throw group_refusal('"' + object.name() + "\" has no shards", "Try again.");
    auto const is_relative = [&](auto const& entry) { return entry.second.family == span.rule->family; };
    bool const is_alone = object.index != nullptr && std::ranges::count_if(edit.map().objects(), is_relative) == 1;
    if (columns > span.rule->columns.size() && !is_alone) {
        throw error(errc::invalid_parameter_value, "this split would separate colocated rows")
            .with_detail("Rows stay with their parent, and with those that have the same values in shard_by.")
            .with_hint("Give values for at most " + std::to_string(span.rule->columns.size()) + " of the columns.");
    }
    std::string const home = cluster::home_of_key(*span.rule, key);
    bool const is_cut = span.shards.front().from == home;
    std::uint64_t next = is_cut ? 0 : cluster::take_shard_numbers(session.begin_apart(), span.shards.size());
    std::uint64_t result = 0;
    for (cluster::group_shard const& whole : span.shards) {
        cluster::group_shard lower = whole, upper = whole;
        upper.is_cut_by_hand = true;
        if (is_cut) {
            edit.put(upper);
        } else {
            lower.to = upper.from = home;
            upper.number = next++;
            upper.is_placed_by_hand = false;
            edit.put_changed(lower);
            edit.put_changed(upper);
        }
        if (&whole == span.shard_of(key)) result = upper.number;
    }
    return result;
}

void move_group_shard(session_core& session, std::uint64_t number, raft::node_id from, raft::node_id to) {
    group_map_edit const edit(session);
    cluster::group_shard shard = edit.known(number);
    std::string const name = "shard " + std::to_string(number),
                      hint = "select * from phantom.shards shows where it is.";
    cluster::group_picture root = session.shared.replica->status().picture;
    root.goals = read_goals(session.transaction()->latest_view());
    if (shard.group == cluster::root_group) throw group_refusal(name + " is in the root Raft group", hint);
    if (shard.destination != cluster::root_group)
        throw group_refusal(name + " is being moved", "Try again once phantom.shards shows that it is settled.");
    cluster::group_record record = edit.map().groups().at(shard.group);
    std::set<raft::node_id> const before = cluster::voting_nodes(record);
    auto const source = std::ranges::find(before, from, cluster::number_of);
    if (source == before.end()) throw group_refusal(node_called(from) + " has no copy of " + name, hint);
    raft::node_id const target = replica_target(root, to);
    if (before.contains(target)) throw group_refusal(node_called(to) + " has a copy of " + name + " already", hint);
    std::set<raft::node_id> after = before;
    after.erase(*source);
    after.insert(target);
    std::string const& region = record.region.empty() ? root.goals.home_region : record.region;
    if (cluster::spread_of(root, after, region) < cluster::spread_of(root, before, region)) {
        throw group_refusal(
            "this move would take " + name + " out of its region, or out of a " + name_of(root.goals.domain()),
            "Name another node, or change the goal survive.");
    }
    shard.is_placed_by_hand = true;
    for (cluster::group_id const group : open_groups(edit.map(), record.region)) {
        if (cluster::voting_nodes(edit.map().groups().at(group)) == after) shard.destination = group;
    }
    edit.put(shard);
    if (shard.destination != cluster::root_group) return;
    session.note(severity::notice, sqlstate{"00000"},
                 "all shards of Raft group " + std::to_string(shard.group) + " move with " + name,
                 "No other group has its replicas on those nodes.", {});
    cluster::set_voting_nodes(record, after, {});
    session.transaction()->put(cluster::group_record_key(shard.group), codec::pack(record));
}

void unpin_group_shard(session_core& session, std::uint64_t number) {
    group_map_edit const edit(session);
    cluster::group_shard shard = edit.known(number);
    shard.is_cut_by_hand = shard.is_placed_by_hand = false;
    edit.put(shard);
}

void reset_lost_group_shard(session_core& session, std::uint64_t number) {
    group_map_edit::require_writes(session);
    group_survey const survey(session.shared);
    cluster::group_shard const* const committed = survey.map->find(number);
    cluster::group_id const group = committed != nullptr ? committed->group : cluster::root_group;
    if (group == cluster::root_group ||
        cluster::health_of(session.shared.replica->status().picture, survey.map->groups().at(group),
                           survey.facts.at(group)) != cluster::group_health::lost)
        throw error(errc::object_not_in_prerequisite_state, "shard " + std::to_string(number) + " is not lost");
    require_no_survivor(survey, group);
    cluster::give_up_group(session.begin_apart(), group);
    require_no_prepared_groups(session);
    group_map_edit const edit(session, true);
    for (cluster::group_shard shard : edit.map().shards()) {
        if (std::exchange(shard.group, cluster::root_group) != group) continue;
        shard.is_placed_by_hand = false;
        shard.destination = cluster::root_group;
        edit.put_changed(shard);
    }
    give_up_feeds(session.shared, *session.transaction(), group);
    session.transaction()->erase(cluster::group_record_key(group));
    session.transaction()->erase(cluster::retired_replicas_key(group));
}

void release_group_replicas(session_context& session, raft::node_id number, bool accepts_loss) {
    constexpr std::chrono::milliseconds pause{50};
    std::chrono::milliseconds const patience(session.settings.active().cluster_timeout_ms),
        election(4 * session.shared.configuration.number("phantomdb.election_timeout"));
    auto const start = std::chrono::steady_clock::now();
    for (;; std::this_thread::sleep_for(pause)) {
        session.cancel.check();
        cluster::group_picture const root = session.shared.replica->status().picture;
        if (root.leader != session.shared.replica->id()) return;  // The removal will be refused.
        bool const is_running = std::ranges::any_of(root.members, [&](cluster::member_picture const& member) {
            return member.is_heard && cluster::number_of(member.node) == number;
        });
        auto const waited = std::chrono::steady_clock::now() - start;
        bool const is_late = waited > patience;
        group_survey const survey(session.shared);
        auto const only_serves_readers = [&](cluster::group_id group) {
            cluster::group_record const& record = survey.map->groups().at(group);
            return std::ranges::all_of(record.replicas | std::views::keys, [&](raft::node_id id) {
                return cluster::number_of(id) != number || record.retired.contains(id);
            });
        };
        auto const holds_up = [&](auto const& entry) {
            auto const& [group, record] = entry;
            cluster::group_facts const& facts = survey.facts.at(group);
            if (std::ranges::count(record.replicas | std::views::keys, number, cluster::number_of) == 0) return false;
            if (!is_running && accepts_loss && !facts.has_leader) return false;
            if (only_serves_readers(group)) return is_running && !accepts_loss;
            return (is_running && !is_late) || !can_spare_node(root, record, facts, number);
        };
        auto const needy = std::ranges::find_if(survey.map->groups(), holds_up);
        if (needy == survey.map->groups().end()) return;
        if (is_late && only_serves_readers(needy->first)) {
            throw error(errc::object_in_use, "open transactions may still read rows on " + node_called(number))
                .with_hint(
                    "End the transactions that began before the node was drained, including this one. "
                    "phantom.remove_node(" +
                    std::to_string(number) + ", true) does not wait for them.");
        }
        if (is_late || (!survey.facts.at(needy->first).has_leader && waited > election)) {
            std::string const hint =
                is_running
                    ? "Call phantom.drain_node, and wait until phantom.groups does not "
                      "name the node any more."
                    : "Start the nodes that are down. If they are gone for good, "
                      "phantom.remove_node(" +
                          std::to_string(number) +
                          ", true) accepts the loss of its rows. phantom.rebuild_plan() shows what can be saved.";
            throw group_refusal("without " + node_called(number) + ", Raft group " + std::to_string(needy->first) +
                                    " would have no majority",
                                hint);
        }
        send_placement_demand(session.shared, {.leaving = {number}});
    }
}

}  // namespace phantomdb::sql
