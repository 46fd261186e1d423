/// @file Keeps legacy shards from holding up the log, and ends their conversion.
#pragma once

#include <phantomdb/cluster/groups/shard_loads.hpp>
#include <phantomdb/cluster/shards/legacy/map_editor.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/index/abandoned_builds.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/legacy/conversion.hpp>

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

namespace phantomdb::sql {

// ---- until the conversion ----

bool legacy_keeper::round() {
    constexpr std::chrono::seconds short_silence{2};
    auto& shards = shared_.replicated->legacy_shards();
    auto const map = shards.map();
    if (map->empty()) {
        shards.refuse_rows_for(raft::nobody);
        return false;
    }
    // It is read after the map, so a node that it lacks has left the cluster.
    cluster::replica_status const status = shared_.replica->status();
    cluster::group_picture const& root = status.picture;
    // A new leader has heard of nobody yet.
    std::chrono::milliseconds const listening(shared_.configuration.number("phantomdb.election_timeout"));
    if (root.leader != shared_.replica->id() || clock::now() < started_at_ + listening) return false;

    auto const reports = shards.reports();
    std::set<raft::node_id> gone, sound, late = shards.laggards();
    late.merge(limit_log(status));
    for (raft::node_id const node : map->listed_nodes()) {
        cluster::member_picture const* const member = root.find(node);
        auto const succeeds = [&](cluster::member_picture const& other) {
            return other.is_heard && cluster::number_of(other.node) == cluster::number_of(node);
        };
        bool const has_reported = reports.contains(node) && reports.at(node).age < short_silence;
        if (member != nullptr && member->is_heard) sound.insert(node);
        else if (member == nullptr || (!has_reported && std::ranges::any_of(root.members, succeeds))) gone.insert(node);
    }
    if (gone.empty() && late.empty()) return false;
    auto transaction = shared_.shard->begin();
    cluster::legacy_map_editor editor(transaction, mvcc::lock_wait::nowait);
    if (editor.map().records() != map->records()) return false;
    editor.release(gone, late, sound);
    if (!transaction.has_writes()) return false;
    transaction.commit();
    return true;
}

/// The log cannot wait for a node for ever. Returns the nodes that should leave the map for that reason. If the log
/// goes on growing, one of them has the only replica of a shard, and rows are refused.
std::set<raft::node_id> legacy_keeper::limit_log(cluster::replica_status const& status) {
    constexpr std::chrono::seconds allowed_lag{2};
    if (clock::now() >= marked_at_ + allowed_lag) {
        due_ = std::exchange(next_due_, status.applied);
        marked_at_ = clock::now();
    }
    auto const bytes_of = [&](char const* name) {
        return static_cast<std::uint64_t>(std::max<std::int64_t>(shared_.configuration.number(name), 1)) << 20;
    };
    std::uint64_t const usual = bytes_of("max_wal_size"), allowance = 16 * bytes_of("wal_keep_size");
    auto& shards = shared_.replicated->legacy_shards();
    auto late = status.log_bytes > usual + allowance ? shards.behind(due_) : std::set<raft::node_id>();
    bool const is_full = !late.empty() && status.log_bytes > usual + 2 * allowance;
    shards.refuse_rows_for(is_full ? *late.begin() : raft::nobody);
    return late;
}

// ---- the conversion ----

namespace {

/// Returns where a legacy shard begins among the homes of its table, which `map` places by `rule`.
std::string inherited_home(cluster::placed_shard const& legacy, cluster::group_map const& map,
                           cluster::object_rule const& rule) {
    return cluster::split_point_of(map, legacy.from).value_or(cluster::home_of_key(rule, legacy.from));
}

/// Returns whether the root group owns keys of a permanent table or its indexes that not every node stores.
bool has_table_in_legacy_shards(instance::shared_state& node, cluster::shard_map const& legacy) {
    if (legacy.shards().front().is_everywhere) return false;
    auto const groups = node.replicated->groups().map();
    auto const catalog = node.catalog.settled();
    for (auto const& [id, table] : catalog->tables()) {
        if (id < schema::first_user_id || schema::is_temporary(*table)) continue;
        for (auto const& [object, engine] : schema::engines_of(*table)) {
            if (legacy.root_of(object) != 0 &&
                groups->groups_in(storage::object_prefix(object), storage::object_end(object))
                    .contains(cluster::root_group))
                return true;
        }
    }
    return false;
}

/// A temporary table that is still in the shards has lost its session in the upgrade. The catalog keeps it until the next
/// session of its database starts, which may be never.
void erase_abandoned_temporary_rows(instance::shared_state& node, cluster::shard_map const& legacy) {
    if (legacy.shards().front().is_everywhere) return;
    auto const catalog = node.catalog.settled();
    auto transaction = node.shard->begin();
    for (auto const& [id, table] : catalog->tables()) {
        if (!schema::is_temporary(*table)) continue;
        for (auto const& [object, engine] : schema::engines_of(*table)) {
            // The map in memory may be older than the catalog.
            if (transaction.latest(cluster::place_key(object)) == storage::object_prefix(0)) continue;
            for (std::uint32_t const prefix : {object, object | codec::chunk_object_bit})
                transaction.erase_span(storage::object_prefix(prefix), storage::object_end(prefix));
        }
    }
    transaction.commit();
}

/// Rows that a failed move or index build has left would differ between the nodes once there is no map.
void require_empty_legacy_shards(mvcc::local_shard const& root, cluster::shard_map const& legacy) {
    exec::sql_view const view(root.with_staged(root.stored()), {}, nullptr);
    for (cluster::map_span const& span : legacy.spans()) {
        if (span.shard == nullptr || span.shard->is_everywhere || span.shard->is_lost()) continue;
        auto scan = view.scan(span.from, span.to, codec::wanted_values::raw());
        if (storage::slice row; scan.next(row)) {
            throw error(errc::object_not_in_prerequisite_state, "shard " + std::to_string(span.shard->number) +
                                                                    " still has rows of object " +
                                                                    std::to_string(storage::object_of(row.key)));
        }
    }
}

}  // namespace

bool is_split_point_inherited(cluster::placed_shard const& legacy, cluster::group_map const& map) {
    cluster::object_rule const* const rule = map.rule_of(storage::object_of(legacy.from));
    if (!legacy.is_cut_by_hand || rule == nullptr) return false;
    std::string const home = inherited_home(legacy, map, *rule);
    return std::ranges::any_of(map.shards_of(rule->family), [&](cluster::group_shard const& shard) {
        return shard.is_cut_by_hand && shard.from == home;
    });
}

std::optional<cluster::shard_step> inherit_split_points(cluster::shard_map const& legacy,
                                                        cluster::rebalance_state const& picture) {
    std::optional<cluster::shard_step> step;
    for (cluster::placed_shard const& old : legacy.shards()) {
        cluster::object_rule const* const rule = picture.map->rule_of(storage::object_of(old.from));
        if (!old.is_cut_by_hand || rule == nullptr || rule->columns.empty()) continue;
        if (picture.blocked_families.contains(rule->family) || (step && step->family != rule->family)) continue;
        std::string const home = inherited_home(old, *picture.map, *rule);
        auto const is_inside = [&](cluster::group_shard const& shard) {
            return shard.from < home && (shard.to.empty() || home < shard.to);
        };
        if (std::ranges::none_of(picture.map->shards_of(rule->family), is_inside)) continue;
        if (!step) {
            step = {cluster::shard_step_kind::split,
                    rule->family,
                    {picture.map},
                    "table " + std::to_string(rule->family) + " gets its earlier split points"};
        }
        std::vector<cluster::group_shard>& shards = step->change.shards_of(rule->family);
        for (std::size_t i = 0, count = shards.size(); i < count; ++i) {
            if (!is_inside(shards[i])) continue;
            cluster::group_shard upper = shards[i];
            upper.number = 0;
            upper.is_cut_by_hand = true;
            upper.from = shards[i].to = home;
            shards.push_back(std::move(upper));
        }
    }
    return step;
}

/// No commit can add a row to the shards meanwhile, because every new object is stored on all nodes.
bool drop_legacy_shards(instance::shared_state& node) {
    constexpr std::chrono::milliseconds lock_timeout{250};
    auto const known = node.replicated->legacy_shards().map();
    cluster::group_node& groups = node.replicated->groups();
    // Once a group is ready, no node of an earlier release can return and make a new map.
    if (known->empty() || !groups.is_active() || groups.map()->ready_groups().size() < 2) return false;
    if (has_table_in_legacy_shards(node, *known)) return false;

    mvcc::transaction_options options;
    options.lock_timeout = lock_timeout;
    auto transaction = node.shard->begin(options);
    cluster::legacy_map_editor editor(transaction);
    if (editor.map().empty()) return false;
    erase_unfinished(node.shard->begin(options));
    erase_abandoned_temporary_rows(node, editor.map());
    require_empty_legacy_shards(*node.shard, editor.map());
    // The reset of a lost group gives its shards to the root group, and takes this lock.
    transaction.lock(cluster::group_key(cluster::group_key_kind::schema_version));
    groups.root().catch_up();
    if (has_table_in_legacy_shards(node, editor.map())) return false;
    editor.drop();
    transaction.commit();
    return true;
}

}  // namespace phantomdb::sql
