/// @file Declares the DDL of partitions.
///
/// A partition is a child of its partitioned table, so sql/define/inheritance.hpp keeps their columns and checks alike. It also
/// has an attached copy of each index, foreign key and row trigger of its parent.
#pragma once

#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/define/ddl.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace phantomdb::sql::ddl {

// ---- partition_clauses.ipp ----

/// Applies PARTITION BY to a table in the session's edit.
void set_partition_key(session_context& session, schema::object_id id, ast specification, std::string_view text);
/// Evaluates FOR VALUES for the partition `name`. Throws `invalid_object_definition` if it overlaps another partition.
schema::partition_bound read_partition_bound(session_context& session, schema::table_descriptor const& parent,
                                             std::string const& name, ast specification, std::string_view text);

/// An attached table keeps its own indexes in place of equal ones of its parent. A created one gets both.
enum class partition_origin { created, attached };

// ---- partitions.ipp ----

/// Returns the locked parent of CREATE TABLE … PARTITION OF.
std::shared_ptr<schema::table_descriptor const> partitioned_parent(session_context& session, ast range,
                                                                   schema::table_descriptor const& child);
/// Makes a table that has the columns and checks of `parent` its partition, and verifies the rows of all that this narrows.
void add_partition(session_context& session, schema::object_id parent, schema::object_id id,
                   schema::partition_bound bound, partition_origin origin);
void attach_partition(session_context& session, schema::object_id id, ast command, std::string_view text);
void detach_partition(session_context& session, schema::object_id id, ast command);
/// Locks a table and its partitions, and gives them new descriptors. A writer of a leaf checks only that leaf for schema changes.
void invalidate_writers(session_context& session, schema::object_id id);

// ---- partition_parts.ipp ----

/// Gives a new partition the indexes, foreign keys and row triggers of its parent.
void copy_parts_to_partition(session_context& session, schema::object_id partition, partition_origin origin);
/// These do the same for one new part of a table, in all of its partitions. With `only`, the index becomes invalid instead.
void pass_index_down(session_context& session, schema::object_id table, schema::object_id index, bool only);
void pass_foreign_key_down(session_context& session, schema::object_id table, std::string const& name);
void pass_trigger_down(session_context& session, schema::object_id table, schema::trigger_descriptor const& trigger,
                       bool replaces);
/// Runs ALTER INDEX … ATTACH PARTITION.
void attach_index(session_context& session, schema::relation_reference parent, ast range);

/// Calls `visit(partition, part)` for each part of a direct partition whose `link` has the value `parent`.
template <class Part, class Link, class Visit>
void each_attached(session_context& session, schema::object_id table,
                   std::vector<Part> schema::table_descriptor::* parts, Link Part::* link, Link const& parent,
                   Visit const& visit) {
    auto const partitioned = session.context().edited_catalog().table(table);
    if (!partitioned || !partitioned->is_partitioned()) return;
    for (schema::object_id const id : partitioned->children) {
        session.lock_for_definition(id);
        auto const partition = session.context().edited_catalog().table(id);
        for (Part const& part : (*partition).*parts) {
            if (part.*link == parent) visit(id, part);
        }
    }
}
void each_attached_index(session_context& session, schema::object_id table, schema::object_id index,
                         auto const& visit) {
    each_attached(session, table, &schema::table_descriptor::indexes, &schema::index_descriptor::parent_index, index,
                  visit);
}
void each_attached_key(session_context& session, schema::object_id table, std::string const& name, auto const& visit) {
    each_attached(session, table, &schema::table_descriptor::foreign_keys, &schema::foreign_key_descriptor::parent_key,
                  name, visit);
}
void each_attached_trigger(session_context& session, schema::object_id table, schema::object_id trigger,
                           auto const& visit) {
    each_attached(session, table, &schema::table_descriptor::triggers, &schema::trigger_descriptor::parent_trigger,
                  trigger, visit);
}

/// Locks a table, and stores what `change` makes of its descriptor.
void change_table(session_context& session, schema::object_id id, auto const& change) {
    session.lock_for_definition(id);
    schema::table_descriptor table = *session.edit().now().table(id);
    change(table);
    session.edit().put(std::move(table));
}

}  // namespace phantomdb::sql::ddl
