/// @file Defines how DDL changes the map of Raft groups. Private to the library.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/instance_state.hpp>

namespace phantomdb::sql::ddl {

/// Places the new tables and indexes among `changes`, and erases the rules of the dropped ones. The rows that the
/// transaction writes to a new object go to their groups with its commit.
void update_group_map(instance::shared_state& node, exec::sql_transaction& transaction, schema::catalog const& before,
                      schema::catalog const& after, schema::changed_objects const& changes);

/// Gives a placed table and its indexes the rules that fit their definitions. The transaction has locked the table
/// exclusively, and has erased the spans of all these objects.
void renew_group_rules(instance::shared_state& node, exec::sql_transaction& transaction, schema::catalog const& catalog,
                       schema::table_descriptor const& table);

/// Tells all Raft groups that the transaction erases all keys of a table or index (cluster/groups/rebuild_record.hpp).
void note_rewrite(instance::shared_state& node, exec::sql_transaction& transaction, schema::object_id object);

}  // namespace phantomdb::sql::ddl
