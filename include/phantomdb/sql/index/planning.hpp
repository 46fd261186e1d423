/// @file Defines what the planner is told of partial indexes and of computed keys.
#pragma once

#include <phantomdb/plan/facts.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/table/partitions/partition_tree.hpp>

#include <memory>

namespace phantomdb::sql {

/// Adds them to `facts`, which borrow the result from then on. Null if the table has only plain indexes.
std::shared_ptr<plan::index_expressions const> add_index_expressions(schema::table_layout const& layout,
                                                                     plan::table_facts& facts);

/// Marks the constants that may decide whether an index serves, so that the statement cache does not make parameters of them.
/// `partitioned` has the trees of its partitioned tables.
void keep_index_constants(bound_statement& statement, std::span<exec::partition_tree const* const> partitioned);

/// Returns null if no partition key of the tree has an expression.
std::shared_ptr<plan::index_expressions const> partition_key_expressions(exec::partition_tree const& tree);

}  // namespace phantomdb::sql
