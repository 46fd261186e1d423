/// @file Implements PARTITION OF, ATTACH PARTITION and DETACH PARTITION.
#pragma once

#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/define/inheritance.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/temporary.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

void require_partition_persistence(schema::table_descriptor const& parent, schema::table_descriptor const& child,
                                   std::string const& verb) {
    if (schema::is_temporary(parent) == schema::is_temporary(child)) return;
    auto const word = [](schema::table_descriptor const& table) {
        return schema::is_temporary(table) ? "temporary" : "permanent";
    };
    throw error(errc::wrong_object_type, "cannot " + verb + " a " + word(child) + " relation as partition of " +
                                             word(parent) + " relation \"" + parent.name + "\"");
}

void require_partitioned(schema::table_descriptor const& table) {
    if (!table.is_partitioned())
        throw error(errc::invalid_object_definition, "table \"" + table.name + "\" is not partitioned");
}

/// Throws `check_violation` if a row in or below the table is now outside its bounds.
void verify_partition_rows(session_context& session, schema::object_id root, schema::object_id id, bool is_sibling) {
    auto const tree = session.partitions_of(root);
    exec::partition_node const& node = *tree->find(id);
    for (exec::partition_node const* const leaf :
         tree->leaves().subspan(node.first_leaf, node.end_leaf - node.first_leaf)) {
        schema::table_descriptor const& table = leaf->table();
        each_stored_row(session, *leaf->layout, [&](schema::row_reference row) {
            if (node.contains(session.layouts.indexed, leaf->to_root(row).reference())) return;
            throw error(errc::check_violation,
                        is_sibling ? "updated partition constraint for default partition \"" + table.name +
                                         "\" would be violated by some row"
                                   : "partition constraint of relation \"" + table.name + "\" is violated by some row")
                .on_table(table.schema_name, table.name);
        });
    }
}

void require_attachable(session_context& session, schema::table_descriptor const& parent,
                        schema::table_descriptor const& table) {
    auto const wrong_kind = [](std::string const& message) { return error(errc::wrong_object_type, message); };
    if (table.filled_by != 0) throw wrong_kind("\"" + table.name + "\" is not a table");
    if (table.is_partition()) throw wrong_kind("\"" + table.name + "\" is already a partition");
    if (!table.parents.empty()) throw wrong_kind("cannot attach inheritance child as partition");
    if (!table.children.empty() && !table.is_partitioned())
        throw wrong_kind("cannot attach inheritance parent as partition");
    auto const ancestors = schema::partition_ancestors(session.edit().now(), parent);
    if (table.id == (ancestors.empty() ? parent.id : ancestors.back()->id)) {
        throw error(errc::duplicate_table, "circular inheritance not allowed")
            .with_detail("\"" + parent.name + "\" is already a child of \"" + table.name + "\".");
    }
    require_partition_persistence(parent, table, "attach");
    for (schema::column_descriptor const& column : table.columns) {
        if (column.dropped) continue;
        int const ordinal = parent.find_column(column.name);
        if (ordinal < 0) {
            throw error(errc::datatype_mismatch, "table \"" + table.name + "\" contains column \"" + column.name +
                                                     "\" not found in parent \"" + parent.name + "\"")
                .with_detail("The new partition may contain only the columns present in parent.");
        }
        if (column.generated == schema::generation::always_stored &&
            parent.columns[static_cast<std::size_t>(ordinal)].generated != column.generated)
            throw error(errc::datatype_mismatch,
                        "column \"" + column.name + "\" in child table must not be a generated column");
    }
    require_definition_of_parent(session, table, parent);
}

/// Throws `foreign_key_violation` if a key to `ancestor` has lost a target with the detached partition.
void verify_references_to(session_context& session, schema::table_descriptor const& ancestor,
                          std::string const& detached) {
    for (schema::object_id const id : ancestor.referenced_by)
        change_table(session, id, [](schema::table_descriptor&) {});
    session.finish_edit();
    for (schema::object_id const id : ancestor.referenced_by) {
        auto const child = session.catalog().table(id);
        for (schema::foreign_key_descriptor const& key : child->foreign_keys) {
            try {
                if (key.referenced_table == ancestor.id) verify_foreign_key(session, *child, key);
            } catch (error& violation) {
                if (violation.code == errc::foreign_key_violation)
                    violation.message =
                        "removing partition \"" + detached + "\" violates foreign key constraint \"" + key.name + "\"";
                throw;
            }
        }
    }
}

}  // namespace

std::shared_ptr<schema::table_descriptor const> partitioned_parent(session_context& session, ast range,
                                                                   schema::table_descriptor const& child) {
    auto parent = table_named(session, name_of(range), {});
    require_relation_owner(session, {schema::relation_type::table, parent->id, 0});
    if (!parent->is_partitioned())
        throw error(errc::invalid_object_definition, "\"" + parent->name + "\" is not partitioned");
    require_partition_persistence(*parent, child, "create");
    refuse_other_sessions_table(session, *parent);
    session.lock_for_definition(parent->id);
    return parent;
}

void invalidate_writers(session_context& session, schema::object_id id) {
    auto const keep = [](schema::table_descriptor&) {};
    change_table(session, id, keep);
    for (auto const& partition : schema::partitions_of(session.edit().now(), *session.edit().now().table(id)))
        change_table(session, partition->id, keep);
}

void add_partition(session_context& session, schema::object_id parent, schema::object_id id,
                   schema::partition_bound bound, partition_origin origin) {
    constexpr std::size_t most_levels = 100;  // Routing and pruning recurse once for each level.
    auto const above = session.edit().now().table(parent);
    auto const fallback = schema::default_partition(session.edit().now(), *above);
    change_table(session, id, [&](schema::table_descriptor& table) {
        table.parents = {parent};
        table.bound = std::move(bound);
        for (auto& column : table.columns) column.is_local = column.dropped;
        for (auto& check : table.checks)
            check.is_local = check.origin || schema::find_check(*above, check.name) == nullptr;
    });
    add_child(session, parent, id);
    invalidate_writers(session, id);
    if (fallback) invalidate_writers(session, fallback->id);
    session.finish_edit();
    auto const below = schema::partitions_of(session.catalog(), *session.catalog().table(id));
    auto const ancestors =
        schema::partition_ancestors(session.catalog(), below.empty() ? *session.catalog().table(id) : *below.back());
    if (ancestors.size() > most_levels)
        throw error(errc::program_limit_exceeded, "partitions can be nested at most 100 levels deep");
    if (fallback) verify_partition_rows(session, parent, fallback->id, true);
    verify_partition_rows(session, ancestors.back()->id, id, false);
    copy_parts_to_partition(session, id, origin);
}

void attach_partition(session_context& session, schema::object_id id, ast command, std::string_view text) {
    auto const parent = session.edit().now().table(id);
    require_partitioned(*parent);
    auto const table = table_named(session, name_of(command["name"]), {});
    require_relation_owner(session, {schema::relation_type::table, table->id, 0});
    refuse_other_sessions_table(session, *table);
    session.lock_for_definition(table->id);
    require_attachable(session, *parent, *table);
    run_pending_checks(session, *table);
    add_partition(session, id, table->id, read_partition_bound(session, *parent, table->name, command["bound"], text),
                  partition_origin::attached);
}

void detach_partition(session_context& session, schema::object_id id, ast command) {
    auto const parent = session.edit().now().table(id);
    require_partitioned(*parent);
    if (command.flag("concurrent")) {
        if (session.current.block == block_state::block)
            throw error(errc::active_sql_transaction,
                        "ALTER TABLE ... DETACH CONCURRENTLY cannot run inside a transaction block");
        if (schema::default_partition(session.edit().now(), *parent))
            throw error(errc::object_not_in_prerequisite_state,
                        "cannot detach partitions concurrently when a default partition exists");
        session.note(severity::warning, errc::warning, "CONCURRENTLY is accepted, but writes to the table still block");
    }
    auto const table = table_named(session, name_of(command["name"]), {});
    if (!table->is_partition() || table->parents.front() != id)
        throw error(errc::undefined_table,
                    "relation \"" + table->name + "\" is not a partition of relation \"" + parent->name + "\"");
    auto const ancestors = schema::partition_ancestors(session.edit().now(), *table);
    // A pending check of an ancestor's key would no longer read the rows of this partition.
    for (schema::foreign_key_descriptor const& key : parent->foreign_keys)
        run_pending_checks(session, *session.catalog().table(key.referenced_table));
    for (schema::trigger_descriptor const& trigger : table->triggers) {
        if (trigger.parent_trigger != 0) remove_trigger(session, table->id, trigger.name);
    }
    change_table(session, table->id, [](schema::table_descriptor& detached) {
        detached.parents.clear();
        detached.bound.reset();
        for (auto& index : detached.indexes) index.parent_index = 0;
        for (auto& key : detached.foreign_keys) key.parent_key.clear();
    });
    remove_child(session, id, table->id);
    adopt_orphans(session, table->id);
    invalidate_writers(session, table->id);
    for (schema::foreign_key_descriptor const& key : parent->foreign_keys)
        invalidate_writers(session, key.referenced_table);
    for (auto const& ancestor : ancestors) verify_references_to(session, *ancestor, table->name);
}

}  // namespace phantomdb::sql::ddl
