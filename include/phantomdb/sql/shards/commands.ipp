/// @file Defines what sql/shards/commands.hpp declares.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/cluster/shards/map_editor.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/commands.hpp>
#include <phantomdb/sql/shards/families.hpp>
#include <phantomdb/sql/shards/group_commands.hpp>
#include <phantomdb/sql/shards/stored_objects.hpp>
#include <phantomdb/value/text_io.hpp>

#include <chrono>
#include <thread>

namespace phantomdb::sql {

namespace {

using session_map_editor = cluster::map_editor<exec::sql_transaction>;

error shard_refusal(std::string text, std::string hint) {
    return error(errc::object_not_in_prerequisite_state, std::move(text)).with_hint(std::move(hint));
}

cluster::group_picture group_of(session_core& session) {
    cluster::group_picture group = session.shared.replica->status().picture;
    group.goals = read_goals(session.shared.shard->view());
    return group;
}

/// The map with the transaction's own changes, once `holds` for it. The leader may be about to make it so.
template <class Predicate>
cluster::shard_map await_map(session_core& session, Predicate const& holds) {
    if (!read_goals(session.shared.shard->view()).copies)
        throw shard_refusal("the cluster has no shards",
                            "Turn them on with select phantom.set_goal('copies', '3'), and commit.");
    auto const until =
        std::chrono::steady_clock::now() + std::chrono::milliseconds(session.settings.active().cluster_timeout_ms);
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(10))) {
        auto map = cluster::shard_map::read(session.transaction()->latest_view());
        if (!map.empty() && !map.shards().front().is_everywhere && holds(map)) return map;
        session.cancel.check();
        if (std::chrono::steady_clock::now() > until)
            throw shard_refusal("shards are being copied",
                                "Try again once phantom.shards shows that they are no longer being copied.");
    }
}
cluster::shard_map await_map(session_core& session) {
    return await_map(session, [](auto const&) { return true; });
}

session_map_editor edit_map(session_core& session) {
    if (session.read_only) throw session.refuse_writing("cannot change a cluster in a read-only transaction");
    await_map(session);
    return session_map_editor(*session.transaction());
}

/// What the balancer has begun gives way to what a user asks for. It begins again afterwards, if it still has to.
void give_up_fills(session_map_editor& editor, cluster::placed_shard const& shard) {
    if (shard.is_placed_by_hand && !shard.fillers.empty() && shard.holders.contains(shard.leaving)) {
        throw shard_refusal("shard " + std::to_string(shard.number) + " is being moved",
                            "Try again once phantom.shards shows that it is no longer being copied.");
    }
    for (auto const& [node, fill] : shard.fillers) editor.remove_copy(shard.number, node);
}

stored_object object_of_key(session_core& session, written_key const& key) {
    auto const objects = stored_objects(session.catalog());
    auto const found = objects.find(key.relation);
    if (found == objects.end()) throw error(errc::wrong_object_type, "only tables and indexes of users have shards");
    return found->second;
}

std::string bytes_of_key(stored_object const& object, written_key const& key) {
    auto const parts = object.key_parts();
    if (key.values.size() > parts.size()) {
        throw error(errc::invalid_parameter_value, "too many values for the key of \"" + object.name() + '"')
            .with_detail(parts.empty() ? "It is not stored in the order of any columns."
                                       : "It has " + std::to_string(parts.size()) + '.');
    }
    std::string bytes = storage::object_prefix(object.id());
    for (std::size_t i = 0; i < key.values.size(); ++i) {
        sql_type const type = object.table->columns[static_cast<std::size_t>(parts[i].column)].type;
        datum const value = parse_text(type, key.values[i].value.t, key.context.memory, key.context.settings);
        codec::append_key(bytes, parts[i].type, value, parts[i].order);
    }
    return bytes;
}

/// Without the goal `copies`, a cluster with Raft groups has no other shards.
bool is_group_shard(session_core& session, std::uint64_t number) {
    auto const groups = own_group_map(session);
    return groups->find(number) != nullptr || (!groups->empty() && !read_goals(session.shared.shard->view()).copies);
}

std::string node_name(raft::node_id node) { return "node " + std::to_string(cluster::number_of(node)); }

/// The incarnation of a node that can take a copy.
raft::node_id copy_target(session_core& session, cluster::group_picture const& group, raft::node_id number) {
    auto const reports = session.shared.replicated->shards().reports();
    bool is_member = false;
    for (cluster::member_picture const& member : group.members) {
        if (cluster::number_of(member.node) != number) continue;
        is_member = true;
        if (group.drains(member))
            throw shard_refusal(node_name(number) + " drains", "Call phantom.undrain_node first.");
        if (member.is_heard && reports.contains(member.node) && reports.at(member.node).said.has_map)
            return member.node;
    }
    if (is_member)
        throw shard_refusal(node_name(number) + " cannot take a shard now", "Start it, and let it catch up.");
    throw error(errc::undefined_object, "there is no node " + std::to_string(number) + " in this cluster")
        .with_hint("select * from phantom.cluster shows who is in it.");
}

}  // namespace

std::optional<std::uint64_t> shard_of_key(session_core& session, written_key const& key) {
    stored_object const object = object_of_key(session, key);
    require_all_rows(session.catalog(), session.role, *object.table);
    std::string const bytes = bytes_of_key(object, key);
    if (auto const groups = own_group_map(session); groups->rule_of(object.id()) != nullptr)
        return groups->shard_of(bytes)->number;
    auto const number = [&](cluster::shard_map const& map) {
        cluster::placed_shard const* const shard = map.span_of(bytes).shard;
        return shard != nullptr ? std::optional(shard->number) : std::nullopt;
    };
    auto const committed = session.shared.replicated->shards().map();
    if (session.shared.replicated->groups().is_active() && !read_goals(session.shared.shard->view()).copies)
        return std::nullopt;
    return committed->empty() || session.transaction()->has_writes() ? number(await_map(session)) : number(*committed);
}

std::uint64_t split_shard(session_core& session, written_key const& key) {
    stored_object const object = object_of_key(session, key);
    std::string const bytes = bytes_of_key(object, key);
    if (own_group_map(session)->rule_of(object.id()) != nullptr)
        return split_group_shard(session, object, bytes, key.values.size());
    session_map_editor editor = edit_map(session);
    // Children that the balancer has not put beside their parents yet cannot go there after the split.
    cluster::wish_steps families = cluster::unmet_wishes(editor.map(), wishes_of(session.catalog(), editor.map(), {}));
    for (auto const& [child, parent] : families.parents) editor.put_beside(child, parent);

    schema::object_id const root = editor.map().root_of(object.id());
    if (root == 0) throw shard_refusal('"' + object.name() + "\" is everywhere", "Such a table has no shards.");
    auto const homes = home_columns(session.catalog(), editor.map());
    if (auto const home = homes.find(root); home != homes.end() && key.values.size() > home->second.size()) {
        throw error(errc::invalid_parameter_value, "this split would separate colocated rows")
            .with_detail("Rows stay with their parent, and with those that have the same values in shard_by.")
            .with_hint("Give values for at most " + std::to_string(home->second.size()) + " of the columns.");
    }
    std::string const home = editor.map().home_of(bytes);
    if (cluster::placed_shard const whole = editor.shard_of_home(home); whole.from != home)
        give_up_fills(editor, whole);
    std::uint64_t const upper = editor.split(home);
    editor.set_marks(upper, true, editor.known(upper).is_placed_by_hand);
    return upper;
}

void move_shard(session_core& session, std::uint64_t number, raft::node_id from, raft::node_id to) {
    if (is_group_shard(session, number)) return move_group_shard(session, number, from, to);
    // With a surplus copy left, the balancer could not tell which one is meant to go.
    await_map(session, [&](cluster::shard_map const& map) {
        cluster::placed_shard const* const shard = map.find(number);
        return shard == nullptr || shard->holders.size() <= cluster::wanted_copies(group_of(session));
    });
    session_map_editor editor = edit_map(session);
    cluster::group_picture const group = group_of(session);
    cluster::placed_shard const shard = editor.known(number);
    std::string const name = "shard " + std::to_string(number),
                      hint = "select * from phantom.shards shows where it is.";
    auto const source = std::ranges::find(shard.holders, from, cluster::number_of);
    if (source == shard.holders.end()) throw shard_refusal(node_name(from) + " has no copy of " + name, hint);
    raft::node_id const target = copy_target(session, group, to);
    if (shard.holders.contains(target))
        throw shard_refusal(node_name(to) + " has a copy of " + name + " already", hint);
    std::set<raft::node_id> after = shard.holders;
    after.erase(*source);
    after.insert(target);
    if (cluster::spread_of(group, after, shard.region) < cluster::spread_of(group, shard.holders, shard.region)) {
        throw shard_refusal(
            "this move would take " + name + " out of its region, or out of a " + name_of(group.goals.domain()),
            "Name another node, or change the goal survive.");
    }
    give_up_fills(editor, shard);
    editor.begin_move(number, *source, target);
    editor.set_marks(number, shard.is_cut_by_hand, true);
}

void unpin_shard(session_core& session, std::uint64_t shard) {
    if (is_group_shard(session, shard)) return unpin_group_shard(session, shard);
    edit_map(session).set_marks(shard, false, false);
}

void reset_lost_shard(session_core& session, std::uint64_t shard) {
    if (is_group_shard(session, shard)) return reset_lost_group_shard(session, shard);
    edit_map(session).reset_lost(shard, session.shared.replica->id());
}

namespace {

/// A node that was drained still has its rows as they were, for snapshots from before. Waits a while for those to end.
void await_last_readers(session_core& session, raft::node_id number) {
    auto const& shards = session.shared.replicated->shards();
    auto const is_leaving = [&](raft::node_id node) { return cluster::number_of(node) == number; };
    storage::lsn_type const now = session.shared.shard->newest().lsn();
    auto const until =
        std::chrono::steady_clock::now() + std::chrono::milliseconds(session.settings.active().cluster_timeout_ms);
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(10))) {
        auto reports = shards.reports();
        std::erase_if(reports, [](auto const& one) { return one.second.age > cluster::shard_limits{}.silence; });
        if (std::erase_if(reports, [&](auto const& one) { return is_leaving(one.first); }) == 0) return;
        auto const reader = std::ranges::find_if(
            reports, [&](auto const& one) { return std::ranges::any_of(one.second.said.former_holders, is_leaving); });
        auto const is_current = [&](auto const& one) { return one.second.said.newest >= now; };
        bool const is_late = std::chrono::steady_clock::now() > until;
        if (reader == reports.end() && (is_late || std::ranges::all_of(reports, is_current))) return;
        if (is_late) {
            throw error(errc::object_in_use, "transactions on " + node_name(cluster::number_of(reader->first)) +
                                                 " may still read from " + node_name(number))
                .with_detail("They began before its shards were moved; pg_stat_activity there shows them.")
                .with_hint("Wait until they have ended, or let them fail by phantom.remove_node(" +
                           std::to_string(number) + ", true).");
        }
        session.cancel.check();
    }
}

void require_spare_copies(session_core& session, raft::node_id number, bool accepts_loss) {
    if (session.shared.replicated->shards().map()->empty()) return;
    session_map_editor editor(*session.transaction());
    cluster::group_picture const group = group_of(session);
    auto const is_leaving = [&](raft::node_id node) { return cluster::number_of(node) == number; };
    auto const is_running = [&](raft::node_id node) {
        return is_leaving(node) && group.find(node) && group.find(node)->is_heard;
    };
    std::string const held = cluster::detail::shards_where(editor.map(), [&](cluster::placed_shard const& shard) {
        return !shard.is_everywhere && std::ranges::any_of(shard.holders, is_running);
    });
    if (!held.empty()) {
        throw shard_refusal(node_name(number) + " still has " + held,
                            "Call phantom.drain_node, and wait until phantom.shards does not name the node any more.");
    }
    std::string const alone = cluster::detail::shards_where(editor.map(), [&](cluster::placed_shard const& shard) {
        auto const stays = [&](raft::node_id node) { return !is_leaving(node) && group.find(node) != nullptr; };
        return !shard.is_everywhere && std::ranges::any_of(shard.holders, is_leaving) &&
               std::ranges::none_of(shard.holders, stays);
    });
    if (accepts_loss) return;
    if (alone.empty()) return await_last_readers(session, number);
    throw shard_refusal(node_name(number) + " has the only copy of " + alone,
                        "Start it, and call phantom.drain_node. If it is gone for good, phantom.remove_node(" +
                            std::to_string(number) + ", true) accepts the loss of these rows.");
}

}  // namespace

void require_removable(session_core& session, raft::node_id number, bool accepts_loss) {
    require_spare_copies(session, number, accepts_loss);
    release_group_replicas(session, number, accepts_loss);
}

}  // namespace phantomdb::sql
