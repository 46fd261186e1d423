/// @file Defines the DDL that partitioned tables and partitions do not allow.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>

namespace phantomdb::sql::ddl {

/// Checks a descriptor after any change. For example, a unique key must include the partition key.
void check_partition_rules(schema::table_descriptor const& table);
/// Throws for a subcommand of ALTER TABLE that would make a partition differ from its parent.
void refuse_breaking_partitions(schema::catalog const& catalog, schema::table_descriptor const& table, ast command,
                                bool only);
/// Throws `invalid_table_definition` if the partition key reads the column. `verb` is "drop" or "alter".
void refuse_partition_column(schema::table_descriptor const& table, std::string const& name, std::string const& verb);

}  // namespace phantomdb::sql::ddl
