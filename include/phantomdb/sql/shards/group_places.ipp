/// @file Implements sql/shards/group_places.hpp.
#pragma once

#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/schema/engine_records.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/families.hpp>
#include <phantomdb/sql/shards/group_places.hpp>
#include <phantomdb/sql/shards/object_rules.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <optional>
#include <set>
#include <thread>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

/// Edits the map of groups in a DDL transaction. It lives for one statement.
class object_placer {
public:
    object_placer(instance::shared_state& node, exec::sql_transaction& transaction, schema::catalog const& catalog)
        : node_(node), groups_(node.replicated->groups()), transaction_(transaction), catalog_(catalog) {}

    std::optional<cluster::object_rule> rule_of(schema::object_id object) const {
        auto const stored = groups_.is_active() ? transaction_.latest(cluster::object_rule_key(object)) : std::nullopt;
        return stored ? std::optional(codec::unpack<cluster::object_rule>(*stored)) : std::nullopt;
    }
    cluster::object_rule wanted_rule(schema::table_descriptor const& table) const {
        return rule_for_table(catalog_, table, [&](schema::object_id object) { return rule_of(object); });
    }

    void forget(schema::object_id object) {
        if (rule_of(object)) transaction_.erase(cluster::object_rule_key(object));
    }

    void place_table(schema::table_descriptor const& table) {
        if (!may_be_placed(table) || has_rows_in_root(table.id)) return;
        cluster::object_rule const rule = wanted_rule(table);
        if (rule.family != table.id) return put_rule(table.id, rule);
        cluster::placement_goals const goals = read_goals(node_.shard->view());
        bool const is_hashed = goals.groups == automatic_groups && table.shards_by_hash;
        if (!is_hashed && !places_all_tables(goals)) return;
        await_groups(goals, table);
        if (found_family(table.id, table)) put_rule(table.id, rule);
    }

    void place_index(schema::table_descriptor const& table, schema::index_descriptor const& index) {
        auto const table_rule = rule_of(table.id);
        if (!table_rule || has_rows_in_root(index.id)) return;
        cluster::object_rule const rule = rule_for_index(table, *table_rule, index);
        if (rule.family != index.id || found_family(index.id, table, true)) put_rule(index.id, rule);
    }

    bool is_misplaced(schema::table_descriptor const& table) const {
        auto const rule = rule_of(table.id);
        if (!rule) return false;
        cluster::object_rule const wanted = wanted_rule(table);
        return wanted.columns != rule->columns || (wanted.family != table.id && wanted.family != rule->family) ||
               (wanted.family == table.id && is_cut_by_region(rule->family) != wants_regions(table));
    }

    void renew(schema::table_descriptor const& table) {
        if (!rule_of(table.id)) return;
        if (is_misplaced(table)) {
            cluster::object_rule rule = wanted_rule(table);
            if (rule.family == table.id) rule.family = fresh_family(table);
            put_rule(table.id, rule);
        }
        for (schema::index_descriptor const& index : table.indexes) {
            if (index.primary) continue;
            cluster::object_rule const rule = rule_for_index(table, *rule_of(table.id), index);
            if (rule == rule_of(index.id)) continue;
            if (rule.family != index.id || found_family(index.id, table, true)) put_rule(index.id, rule);
        }
    }

private:
    /// Large new objects are committed ahead of their definitions: sql/define/index_build.hpp.
    bool has_rows_in_root(schema::object_id object) const {
        std::string const record = exec::unfinished_index_key(object);
        return transaction_.has_written(record) || transaction_.is_committed(record);
    }

    void put_rule(schema::object_id object, cluster::object_rule const& rule) {
        transaction_.put(cluster::object_rule_key(object), codec::pack(rule));
    }

    /// Returns the family's shards, with the transaction's own.
    std::vector<cluster::group_shard> shards_of(schema::object_id family) const {
        auto const map = groups_.map();
        std::vector<cluster::group_shard> shards(map->shards_of(family).begin(), map->shards_of(family).end());
        // A family without objects keeps its shards until the commit.
        if (!shards.empty() || !transaction_.has_writes()) return shards;
        std::string const prefix = cluster::group_map_key(cluster::map_entry::shard);
        auto const view = transaction_.untracked_view();
        auto scan = view.scan(prefix, codec::prefix_end(prefix));
        for (storage::slice record; scan.next(record);) {
            if (!transaction_.has_written(record.key)) continue;
            auto shard = codec::unpack<cluster::group_shard>(record.value);
            if (shard.family == family) shards.push_back(std::move(shard));
        }
        return shards;
    }
    bool is_cut_by_region(schema::object_id family) const {
        return std::ranges::any_of(shards_of(family), [](auto const& shard) { return !shard.region.empty(); });
    }
    bool wants_regions(schema::table_descriptor const& table) const {
        return table.place == schema::table_place::by_region && !regions().empty();
    }
    std::set<std::string> regions() const {
        std::set<std::string> names;
        for (cluster::member_picture const& member : node_.replica->status().picture.members) {
            if (member.has_place()) names.insert(member.where->region);
        }
        return names;
    }

    /// New shards keep the old ones from being copied or split meanwhile, so a family with another name is preferred.
    schema::object_id fresh_family(schema::table_descriptor const& table) {
        if (table.place == schema::table_place::by_region) await_groups(read_goals(node_.shard->view()), table);
        for (schema::object_id const name : {table.id, table.primary_key() ? table.primary_key()->id : table.id}) {
            if (shards_of(name).empty() && found_family(name, table)) return name;
        }
        return rule_of(table.id)->family;
    }

    /// With only the goal `copies`, a table begins as one shard, which is split as it grows.
    static bool begins_whole(cluster::placement_goals const& goals, schema::table_descriptor const& table) {
        return goals.copies && goals.groups == automatic_groups && !table.shards_by_hash &&
               table.place != schema::table_place::by_region;
    }
    /// Returns the open group that has the table's first shard, or else the one with the fewest shards.
    cluster::group_id first_group(cluster::group_map const& map, schema::table_descriptor const& table) const {
        std::vector<cluster::group_id> const open = open_groups(map);
        if (auto const rule = rule_of(table.id)) {
            std::vector<cluster::group_shard> const own = shards_of(rule->family);
            if (!own.empty() && std::ranges::count(open, own.front().group) > 0) return own.front().group;
        }
        std::map<cluster::group_id, std::size_t> counts;
        for (cluster::group_shard const& shard : map.shards()) ++counts[shard.group];
        return std::ranges::min(open, {}, [&](cluster::group_id group) { return counts[group]; });
    }

    /// Returns false if the family has no shards and no group can take them.
    bool found_family(schema::object_id family, schema::table_descriptor const& table, bool is_index = false) {
        if (!groups_.is_active()) return false;
        if (!shards_of(family).empty()) return true;
        if (open_groups(*groups_.map()).empty()) return false;
        transaction_.lock(cluster::group_key(cluster::group_key_kind::group_list), mvcc::lock_mode::key_share);
        auto const map = groups_.map();
        if (open_groups(*map).empty()) return false;
        std::vector<cluster::group_shard> shards(1);
        if (begins_whole(read_goals(node_.shard->view()), table)) {
            shards.front().family = family;
            shards.front().group = first_group(*map, table);
        } else {
            shards = first_shards(*map, family, !is_index && table.place == schema::table_place::by_region);
        }
        mvcc::transaction_options options;
        options.may_be_remote = transaction_.is_remote();
        options.leader_timeout_ms = transaction_.options().leader_timeout_ms;
        options.cancel = transaction_.options().cancel;
        std::uint64_t number = cluster::take_shard_numbers(node_.shard->begin(options), shards.size());
        for (cluster::group_shard& shard : shards) {
            shard.number = number++;
            shard.generation = groups_.unique_number();
            transaction_.put(cluster::group_shard_key(shard.number), codec::pack(shard));
        }
        return true;
    }

    /// Waits a little for the groups that a new table should use. If they do not come, the balancer moves it later.
    void await_groups(cluster::placement_goals const& goals, schema::table_descriptor const& table) const {
        constexpr std::chrono::milliseconds patience{5000}, pause{20};
        cluster::group_picture const root = node_.replica->status().picture;
        // No group can become ready while this transaction shares the list of groups.
        if (transaction_.holds_in_root(cluster::group_key(cluster::group_key_kind::group_list),
                                       mvcc::lock_mode::key_share))
            return;
        // The upgrade of the other nodes may take hours.
        if (!node_.replicated->legacy_shards().map()->empty()) return;
        placement_demand demand;
        if (table.place == schema::table_place::by_region) demand.regions = regions();
        auto const stays = [&](cluster::member_picture const& member) {
            return !member.is_overdue && !root.drains(member);
        };
        auto const nodes = static_cast<std::uint32_t>(std::ranges::count_if(root.members, stays));
        bool const has_groups = groups_.is_active() && !open_groups(*groups_.map()).empty();
        if (goals.groups == automatic_groups && !has_groups) {
            if (nodes < 2 && !goals.copies) return;
            demand.groups = begins_whole(goals, table) ? 1 : nodes;
        }
        std::size_t const count = goals.groups > 1U ? *goals.groups : demand.groups;
        auto const are_ready = [&] {
            if (!groups_.is_active()) return false;
            auto const map = groups_.map();
            auto const has_group = [&](std::string const& region) { return !open_groups(*map, region).empty(); };
            return open_groups(*map).size() >= count && std::ranges::all_of(demand.regions, has_group);
        };
        for (auto const until = std::chrono::steady_clock::now() + patience;
             !are_ready() && std::chrono::steady_clock::now() < until; std::this_thread::sleep_for(pause)) {
            if (transaction_.options().cancel != nullptr) transaction_.options().cancel->check();
            send_placement_demand(node_, demand);
        }
    }

    instance::shared_state& node_;
    cluster::group_node& groups_;
    exec::sql_transaction& transaction_;
    schema::catalog const& catalog_;
};

}  // namespace

void update_group_map(instance::shared_state& node, exec::sql_transaction& transaction, schema::catalog const& before,
                      schema::catalog const& after, schema::changed_objects const& changes) {
    object_placer placer(node, transaction, after);
    std::set<schema::object_id> unplaced;
    for (auto const& [kind, id] : changes) {
        if (kind != schema::record_kind::table) continue;
        auto const table = after.table(id), old = before.table(id);
        if (table && !old) unplaced.insert(id);
        if (!old || !may_be_placed(*old)) continue;
        auto const kept = table ? schema::engines_of(*table) : std::map<schema::object_id, schema::engine>();
        for (auto const& [object, engine] : schema::engines_of(*old)) {
            if (!kept.contains(object)) placer.forget(object);
        }
    }
    // A migration makes several tables at once, and a child needs the rule of its parent.
    while (!unplaced.empty()) {
        auto const next = std::ranges::find_if(
            unplaced, [&](schema::object_id id) { return !unplaced.contains(parent_of(after, *after.table(id))); });
        placer.place_table(*after.table(unplaced.extract(next != unplaced.end() ? next : unplaced.begin()).value()));
    }
    for (auto const& [kind, id] : changes) {
        auto const table = kind == schema::record_kind::table ? after.table(id) : nullptr;
        if (!table || !may_be_placed(*table)) continue;
        auto const old = before.table(id);
        auto const known = old ? schema::engines_of(*old) : std::map<schema::object_id, schema::engine>();
        for (schema::index_descriptor const& index : table->indexes) {
            if (!index.primary && !known.contains(index.id)) placer.place_index(*table, index);
        }
    }
}

void note_rewrite(instance::shared_state& node, exec::sql_transaction& transaction, schema::object_id object) {
    if (node.replicated && node.replicated->groups().map()->rule_of(object) != nullptr)
        transaction.put(cluster::rewrite_key(object), cluster::big_endian(0));  // The commit fills in the version.
}

void renew_group_rules(instance::shared_state& node, exec::sql_transaction& transaction, schema::catalog const& catalog,
                       schema::table_descriptor const& table) {
    if (node.replicated) object_placer(node, transaction, catalog).renew(table);
}

}  // namespace phantomdb::sql::ddl
