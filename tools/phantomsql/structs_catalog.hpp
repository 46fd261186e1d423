/// @file Defines `read_catalog`, which reads what `--structs` needs from the pg_catalog of PhantomDB or PostgreSQL.
#pragma once

#include "target.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace phantomsql::structs {

using oid = std::uint32_t;
using column_numbers = std::vector<int>;  ///< These are values of `attnum`; 0 stands for an expression.

struct enum_entry {
    std::string schema, name;
    std::vector<std::string> labels{};
};

struct column_entry {
    std::string name, declared_type, default_expression, comment;
    oid type = 0;  ///< Domains are resolved, and an array has the type of its elements.
    int type_modifier = -1, array_depth = 0;
    bool not_null = false, is_identity = false, is_computed = false, is_deterministic = true;
};

struct index_entry {
    std::string name, method, definition, predicate;
    std::string first_key, expressions, exclusion;  ///< These are SQL text.
    column_numbers columns;
    bool is_unique = false, is_primary = false, is_constraint = false, is_deferrable = false, is_valid = true;
    bool has_default_order = true;
    column_numbers included{};
};

struct foreign_key_entry {
    std::string name, definition;
    column_numbers columns, referenced_columns;
    oid referenced_table = 0;
    char on_delete = 'a';  ///< This is `confdeltype`.
    bool has_other_clauses = false, is_valid = true;
};

struct table_entry {
    oid id = 0;
    std::string schema, name, sql_name, method, comment;
    std::string shard_key, place;  ///< These are the values of the options `shard_by` and `place`.
    char kind = 'r';               ///< This is `relkind`.
    bool is_readable = false, has_children = false, has_insertion_order = false;
    std::map<int, column_entry> columns{};
    std::vector<index_entry> indexes{};  ///< The primary key is the first, and the others are sorted by name.
    std::vector<foreign_key_entry> foreign_keys{};
    std::vector<std::string> checks{};
};

struct catalog_entries {
    std::map<oid, table_entry> tables;  ///< These include views.
    std::map<oid, enum_entry> enums;
};

/// Reads all schemas of users. The caller provides a transaction. Throws `report`.
catalog_entries read_catalog(target& from);

}  // namespace phantomsql::structs
