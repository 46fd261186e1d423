/// @file Defines `each_part_comment`: the comments of what has no head of its own (schema/object_head.hpp). Private to the library.
#pragma once

#include <phantomdb/database/catalog/catalog_text.hpp>
#include <phantomdb/database/catalog/extension_list.hpp>

namespace phantomdb::sql {

/// Calls `visit(id, system table, comment)` for the CHECK conditions, foreign keys, indexes of constraints and extensions of a database
/// that have a comment. O(catalog).
template <class Visit>
void each_part_comment(schema::catalog const& catalog, schema::object_id database, Visit const& visit) {
    auto const add_constraints = [&](schema::object_id owner, auto const& constraints) {
        constexpr schema::object_id table_of_constraints = 2606;
        for (auto const& one : constraints) {
            if (!one.comment.empty() && !one.name.empty())
                visit(derived_id(owner, one.name), table_of_constraints, one.comment);
        }
    };
    auto const is_here = [&](schema::object_id id) {
        auto const home = catalog.schema(id);
        return home && home->database == database;
    };
    for (auto const& [id, table] : catalog.tables()) {
        if (id < schema::first_user_id || !is_here(table->schema)) continue;
        add_constraints(id, table->checks);
        add_constraints(id, table->foreign_keys);
        for (auto const& index : table->indexes) {
            if (!index.comment_of_index.empty()) visit(index.id, schema::pg_class_id, index.comment_of_index);
        }
    }
    for (auto const& [id, type] : catalog.types()) {
        if (type->domain && is_here(type->schema)) add_constraints(id, type->domain->checks);
    }
    for (auto const& extension : extensions_of(catalog, database)) {
        if (!extension.comment.empty()) visit(extension.id, pg_extension_id, extension.comment);
    }
}

}  // namespace phantomdb::sql
