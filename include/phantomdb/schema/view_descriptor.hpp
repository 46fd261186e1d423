/// @file Defines the descriptor of a view.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>

#include <cstdint>
#include <string>
#include <vector>

namespace phantomdb::schema {

/// WITH CHECK OPTION. The numbers are stored.
enum class check_option : std::uint8_t { none, local, cascaded };

struct view_descriptor {
    static constexpr record_kind kind = record_kind::view;
    static constexpr kind_terms terms{"view", 'r', pg_class_id};

    object_id id = 0;
    object_id schema = 0;
    std::string schema_name;
    std::string name;
    std::string query;  ///< SQL text of the SELECT
    std::vector<column_descriptor> columns;
    std::vector<object_id> uses;  ///< tables, views and sequences the query names
    std::string comment;
    object_access access;
    bool security_invoker =
        false;            ///< its tables are read with the rights of who reads it, not with those of its owner
    object_id fills = 0;  ///< the table whose materialized query or policy this is; then no name finds this view
    bool security_barrier = false;  ///< conditions of its readers see no row that it leaves out
    check_option checks_rows = check_option::none;
    std::vector<trigger_descriptor>
        triggers{};  ///< They are sorted by name. INSTEAD OF is stored as BEFORE … FOR EACH ROW.

    unsigned archive_version() const { return !triggers.empty() ? 4 : checks_rows == check_option::none ? 2 : 3; }
};

}  // namespace phantomdb::schema
