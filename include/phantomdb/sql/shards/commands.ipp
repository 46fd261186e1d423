/// @file Defines what sql/shards/commands.hpp declares.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/commands.hpp>
#include <phantomdb/sql/shards/group_commands.hpp>
#include <phantomdb/sql/shards/legacy/commands.hpp>
#include <phantomdb/sql/shards/object_rules.hpp>
#include <phantomdb/sql/shards/stored_objects.hpp>
#include <phantomdb/value/text_io.hpp>

#include <chrono>
#include <thread>

namespace phantomdb::sql {

namespace {

error shard_refusal(std::string text, std::string hint) {
    return error(errc::object_not_in_prerequisite_state, std::move(text)).with_hint(std::move(hint));
}

bool awaits_shards(name_context& session) { return places_all_tables(read_goals(session.shared.shard->view())); }

error no_shards(std::string text) {
    return shard_refusal(std::move(text),
                         "Turn them on with select phantom.set_goal('copies', '3'), and commit. The goal groups must "
                         "not be 1.");
}

/// Returns the map, with the transaction's own changes, once `holds` for it. The rebalancer is about to make it so.
template <class Predicate>
std::shared_ptr<cluster::group_map const> await_map(session_context& session, Predicate const& holds) {
    auto const until =
        std::chrono::steady_clock::now() + std::chrono::milliseconds(session.settings.active().cluster_timeout_ms);
    for (;; std::this_thread::sleep_for(std::chrono::milliseconds(10))) {
        if (auto map = own_group_map(session); holds(*map)) return map;
        if (!session.shared.replicated->legacy_shards().map()->empty()) throw unconverted_shards();
        session.cancel.check();
        if (std::chrono::steady_clock::now() > until)
            throw shard_refusal("shards are being copied",
                                "Try again once phantom.shards shows that they are no longer being copied.");
    }
}

/// Returns null for an object that stays in the root group.
std::shared_ptr<cluster::group_map const> await_placement(session_context& session, stored_object const& object) {
    auto const is_placed = [&](cluster::group_map const& map) { return map.rule_of(object.id()) != nullptr; };
    if (auto map = own_group_map(session); is_placed(*map)) return map;
    return may_be_placed(*object.table) && awaits_shards(session) ? await_map(session, is_placed) : nullptr;
}

/// Throws `object_not_in_prerequisite_state` for a shard that cannot be changed by hand.
void require_group_shard(session_context& session, std::uint64_t number) {
    if (is_legacy_shard(session, number)) throw unconverted_shards();
    if (number == 0 && read_goals(session.shared.shard->view()).copies) {
        throw shard_refusal("shard 0 stands for the tables that have no shards of their own",
                            "Name a shard that phantom.shard_of returns.");
    }
    if (own_group_map(session)->empty()) throw no_shards("the cluster has no shards");
}

stored_object object_of_key(name_context& session, written_key const& key) {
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

}  // namespace

std::optional<std::uint64_t> shard_of_key(session_core& session, written_key const& key) {
    stored_object const object = object_of_key(session, key);
    require_all_rows(session.catalog(), session.role, *object.table);
    std::string const bytes = bytes_of_key(object, key);
    auto const legacy = session.shared.replicated->legacy_shards().map();
    if (!legacy->empty() && own_group_map(session)->rule_of(object.id()) == nullptr) {
        cluster::placed_shard const* const shard = legacy->span_of(bytes).shard;
        return shard != nullptr ? std::optional(shard->number) : std::nullopt;
    }
    if (auto const map = await_placement(session, object)) return map->shard_of(bytes)->number;
    if (session.shared.replicated->groups().is_active() || awaits_shards(session)) return std::nullopt;
    throw no_shards("the cluster has no shards");
}

std::uint64_t split_shard(session_core& session, written_key const& key) {
    stored_object const object = object_of_key(session, key);
    std::string const bytes = bytes_of_key(object, key), name = '"' + object.name() + '"';
    if (await_placement(session, object)) return split_group_shard(session, object, bytes, key.values.size());
    if (may_be_placed(*object.table)) throw no_shards(name + " has no shards");
    bool const is_everywhere = object.table->place == schema::table_place::everywhere;
    throw shard_refusal(name + (is_everywhere ? " is everywhere" : " is temporary"), "Such a table has no shards.");
}

void move_shard(session_core& session, std::uint64_t number, raft::node_id from, raft::node_id to) {
    require_group_shard(session, number);
    if (awaits_shards(session)) {
        await_map(session, [&](cluster::group_map const& map) {
            return map.find(number) == nullptr || map.find(number)->group != cluster::root_group;
        });
    }
    move_group_shard(session, number, from, to);
}

void unpin_shard(session_core& session, std::uint64_t shard) {
    require_group_shard(session, shard);
    unpin_group_shard(session, shard);
}

void reset_lost_shard(session_core& session, std::uint64_t shard) {
    if (is_legacy_shard(session, shard)) return reset_lost_legacy_shard(session, shard);
    require_group_shard(session, shard);
    reset_lost_group_shard(session, shard);
}

void require_removable(session_context& session, raft::node_id number, bool accepts_loss) {
    require_spare_legacy_replicas(session, number, accepts_loss);
    release_group_replicas(session, number, accepts_loss);
}

}  // namespace phantomdb::sql
