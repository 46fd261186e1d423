/// @file Lists the columns by which system tables are read without a walk over all relations. Private to the library.
#pragma once

#include <phantomdb/plan/facts.hpp>
#include <phantomdb/schema/catalog.hpp>

#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// The column has the type `oid` or `name`. Its value must lead a `relation_choice` to the relation that makes the row,
/// unless the fill function of the table looks at the key itself.
struct system_key_column {
    std::string_view table, column;
    double rows_per_key = 1;
};

inline constexpr system_key_column system_key_columns[] = {
    {"pg_attrdef", "adrelid", 2},
    {"pg_attribute", "attrelid", 10},
    {"pg_class", "oid"},
    {"pg_class", "relname"},
    {"pg_constraint", "confrelid", 3},
    {"pg_constraint", "conrelid", 2},
    {"pg_constraint", "oid"},
    {"pg_depend", "objid", 2},
    {"pg_depend", "refobjid", 5},
    {"pg_description", "objoid"},
    {"pg_index", "indexrelid"},
    {"pg_index", "indrelid", 2},
    {"pg_indexes", "indexname"},
    {"pg_indexes", "tablename", 2},
    {"pg_inherits", "inhparent", 3},
    {"pg_inherits", "inhrelid"},
    {"pg_partitioned_table", "partrelid"},
    {"pg_policy", "polrelid"},
    {"pg_rewrite", "ev_class"},
    {"pg_sequence", "seqrelid"},
    {"pg_sequences", "sequencename"},
    {"pg_stat_all_tables", "relid"},
    {"pg_stat_all_tables", "relname"},
    {"pg_stat_user_tables", "relid"},
    {"pg_stat_user_tables", "relname"},
    {"pg_statistic_ext", "stxrelid"},
    {"pg_tables", "tablename"},
    {"pg_trigger", "tgrelid"},
    {"pg_type", "oid"},
    {"pg_type", "typname"},
    {"phantomdb_identity_columns", "attrelid"},
    {"phantomdb_updatable_columns", "attrelid", 10},
};

/// Shows the keys of a system table to the planner as hash indexes, and returns their columns. The sizes are fixed, so
/// that a query has the same plan in every database.
inline std::vector<std::size_t> add_system_keys(schema::table_descriptor const& table, plan::table_facts& facts) {
    constexpr double keyed_table_rows = 10'000;
    std::vector<std::size_t> columns;
    if (table.schema != schema::pg_catalog_id) return columns;
    facts.distinct.resize(table.columns.size());
    if (table.columns.front().name == "oid") facts.distinct[0] = facts.rows;
    for (system_key_column const& key : system_key_columns) {
        if (key.table != table.name) continue;
        columns.push_back(static_cast<std::size_t>(table.find_column(key.column)));
        facts.rows = keyed_table_rows;
        facts.distinct[columns.back()] = keyed_table_rows / key.rows_per_key;
        plan::index_facts& index = facts.indexes.emplace_back();
        index.hashed = true;
        index.columns.push_back(static_cast<std::int16_t>(columns.back()));
        index.descending.push_back(0);
        index.nulls_first.push_back(0);
    }
    return columns;
}

}  // namespace phantomdb::sql
