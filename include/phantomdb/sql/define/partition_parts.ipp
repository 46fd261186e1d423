/// @file Implements how partitions get the indexes, foreign keys and row triggers of their parents.
#pragma once

#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>

#include <algorithm>
#include <tuple>

namespace phantomdb::sql::ddl {

namespace {

auto& index_with_id(auto& table, schema::object_id id) {
    return *std::ranges::find(table.indexes, id, &schema::index_descriptor::id);
}

bool is_same_index(session_context& session, schema::table_descriptor const& parent,
                   schema::index_descriptor const& wanted, schema::table_descriptor const& table,
                   schema::index_descriptor const& own) {
    auto const is_same_text = [&](std::string const& a, std::string const& b) {
        return a.empty() == b.empty() && is_same_stored_text(session, &table, a, b);
    };
    return own.unique == wanted.unique && own.nulls_not_distinct == wanted.nulls_not_distinct &&
           own.deferrable == wanted.deferrable && !own.is_exclusion() &&
           own.included == schema::ordinals_in(table, parent, wanted.included) &&
           schema::have_same_keys(parent, wanted, table, own, is_same_text);
}

/// An index is valid once each partition has a valid one attached.
void update_validity(session_context& session, schema::object_id id, schema::object_id index) {
    std::size_t valid = 0;
    each_attached_index(session, id, index,
                        [&](schema::object_id, schema::index_descriptor const& own) { valid += own.is_valid ? 1 : 0; });
    auto const table = session.edit().now().table(id);
    bool const is_valid = valid == table->children.size();
    if (index_with_id(*table, index).is_valid == is_valid) return;
    change_table(session, id, [&](schema::table_descriptor& next) { index_with_id(next, index).is_valid = is_valid; });
    if (schema::object_id const above = index_with_id(*table, index).parent_index)
        update_validity(session, table->parents.front(), above);
}

void give_index(session_context& session, schema::table_descriptor const& parent,
                schema::index_descriptor const& wanted, schema::object_id id,
                partition_origin origin = partition_origin::attached) {
    session.lock_for_definition(id);
    auto const table = session.edit().now().table(id);
    auto const own = std::ranges::find_if(table->indexes, [&](schema::index_descriptor const& index) {
        return origin == partition_origin::attached && index.parent_index == 0 && index.is_valid &&
               (index.constraint || !wanted.constraint) && is_same_index(session, parent, wanted, *table, index);
    });
    schema::object_id const index =
        own != table->indexes.end() ? own->id : table_alteration(session, {}, id).copy_index(parent, wanted);
    change_table(session, id,
                 [&](schema::table_descriptor& next) { index_with_id(next, index).parent_index = wanted.id; });
    if (own == table->indexes.end()) pass_index_down(session, id, index, false);
}

void give_foreign_key(session_context& session, schema::table_descriptor const& parent,
                      schema::foreign_key_descriptor key, schema::object_id id) {
    auto const table = session.edit().now().table(id);
    key.parent_key = key.name;
    key.columns = schema::ordinals_in(*table, parent, key.columns);
    key.cleared_columns = schema::ordinals_in(*table, parent, key.cleared_columns);
    key.comment.clear();
    auto const meaning = [](schema::foreign_key_descriptor const& k) {
        return std::tie(k.columns, k.referenced_table, k.referenced_columns, k.on_delete, k.on_update, k.deferrable,
                        k.initially_deferred, k.match_full, k.validated, k.cleared_columns);
    };
    for (std::size_t i = 0; i < table->foreign_keys.size(); ++i) {
        if (!table->foreign_keys[i].parent_key.empty() || meaning(table->foreign_keys[i]) != meaning(key)) continue;
        change_table(session, id, [&](schema::table_descriptor& next) { next.foreign_keys[i].parent_key = key.name; });
        return;
    }
    key.name = table_builder(session, {}, *table, false).free_key_name(key);
    change_table(session, id, [&](schema::table_descriptor& next) { next.foreign_keys.push_back(key); });
    change_table(session, key.referenced_table, [&](schema::table_descriptor& target) {
        if (std::ranges::count(target.referenced_by, id) == 0) target.referenced_by.push_back(id);
    });
    session.finish_edit();
    verify_foreign_key(session, *table, key);
    pass_foreign_key_down(session, id, key.name);
}

void give_trigger(session_context& session, schema::table_descriptor const& parent, schema::trigger_descriptor trigger,
                  schema::object_id id, bool replaces) {
    change_table(session, id, [&](schema::table_descriptor& table) {
        auto const place =
            std::ranges::lower_bound(table.triggers, trigger.name, {}, &schema::trigger_descriptor::name);
        bool const exists = place != table.triggers.end() && place->name == trigger.name;
        if (exists && !replaces)
            throw error(errc::duplicate_object,
                        "trigger \"" + trigger.name + "\" for relation \"" + table.name + "\" already exists");
        trigger.parent_trigger = std::exchange(trigger.id, exists ? place->id : session.new_id());
        trigger.columns = schema::ordinals_in(table, parent, trigger.columns);
        trigger.comment.clear();
        if (exists) *place = trigger;
        else table.triggers.insert(place, trigger);
    });
    pass_trigger_down(session, id, trigger, replaces);
}

}  // namespace

void copy_parts_to_partition(session_context& session, schema::object_id partition, partition_origin origin) {
    auto const parent = schema::partition_parent(session.edit().now(), *session.edit().now().table(partition));
    for (auto const& index : parent->indexes) give_index(session, *parent, index, partition, origin);
    for (auto const& key : parent->foreign_keys) {
        invalidate_writers(session, key.referenced_table);  // Its deletes must find the rows of the new partition.
        give_foreign_key(session, *parent, key, partition);
    }
    for (auto const& trigger : parent->triggers) {
        if (trigger.each_row) give_trigger(session, *parent, trigger, partition, false);
    }
}

void pass_index_down(session_context& session, schema::object_id table, schema::object_id index, bool only) {
    auto const parent = session.edit().now().table(table);
    if (!parent->is_partitioned()) return;
    if (only) return update_validity(session, table, index);
    for (schema::object_id const id : parent->children) give_index(session, *parent, index_with_id(*parent, index), id);
}

void pass_foreign_key_down(session_context& session, schema::object_id table, std::string const& name) {
    auto const parent = session.edit().now().table(table);
    if (!parent->is_partitioned()) return;
    auto const& key = *std::ranges::find(parent->foreign_keys, name, &schema::foreign_key_descriptor::name);
    for (schema::object_id const id : parent->children) give_foreign_key(session, *parent, key, id);
}

void pass_trigger_down(session_context& session, schema::object_id table, schema::trigger_descriptor const& trigger,
                       bool replaces) {
    auto const parent = session.edit().now().table(table);
    if (!parent->is_partitioned() || !trigger.each_row) return;
    for (schema::object_id const id : parent->children) {
        schema::catalog const& catalog = session.edit().now();
        if (replaces)
            require_any_right(catalog, session.role, guarded_object_of(catalog, *catalog.table(id)),
                              schema::rights::trigger);
        give_trigger(session, *parent, trigger, id, replaces);
    }
}

void attach_index(session_context& session, schema::relation_reference parent, ast range) {
    written_name const name = name_of(range);
    auto const above = session.edit().now().table(parent.table);
    schema::index_descriptor const& wanted = index_with_id(*above, parent.id);
    if (!above->is_partitioned())
        throw error(errc::wrong_object_type,
                    "ALTER action ATTACH PARTITION cannot be performed on relation \"" + wanted.name + "\"");
    auto const named = find(session, name);
    if (!named) throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
    if (named->type != schema::relation_type::index)
        throw error(errc::invalid_object_definition, "\"" + name.name + "\" is not an index");
    session.lock_for_definition(above->id);
    auto const table = session.edit().now().table(named->table);
    schema::index_descriptor const& own = index_with_id(*table, named->id);
    auto const refuse_if = [&](bool is_wrong, sqlstate code, std::string const& detail) {
        if (is_wrong && own.parent_index != wanted.id)
            throw error(code,
                        "cannot attach index \"" + own.name + "\" as a partition of index \"" + wanted.name + "\"")
                .with_detail(detail);
    };
    refuse_if(std::ranges::count(table->indexes, wanted.id, &schema::index_descriptor::parent_index) > 0,
              errc::object_not_in_prerequisite_state,
              "Another index is already attached for partition \"" + table->name + "\".");
    refuse_if(own.parent_index != 0, errc::object_not_in_prerequisite_state,
              "Index \"" + own.name + "\" is already attached to another index.");
    refuse_if(std::ranges::count(above->children, table->id) == 0, errc::object_not_in_prerequisite_state,
              "Index \"" + own.name + "\" is not an index on any partition of table \"" + above->name + "\".");
    refuse_if(!is_same_index(session, *above, wanted, *table, own), errc::invalid_object_definition,
              "The index definitions do not match.");
    refuse_if(wanted.constraint && !own.constraint, errc::invalid_object_definition,
              "The index \"" + wanted.name + "\" belongs to a constraint in table \"" + above->name +
                  "\" but no constraint exists for index \"" + own.name + "\".");
    change_table(session, table->id,
                 [&](schema::table_descriptor& next) { index_with_id(next, own.id).parent_index = wanted.id; });
    update_validity(session, above->id, wanted.id);
}

}  // namespace phantomdb::sql::ddl
