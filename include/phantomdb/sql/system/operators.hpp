/// @file Defines the rows of pg_operator and pg_depend that show the operators of the catalog. Private to the library.
#pragma once

#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

#include <set>
#include <vector>

namespace phantomdb::sql {

inline void add_operator_rows(system_rows& rows) {
    auto const id_of = [&](schema::callable_reference const& named, std::vector<schema::object_id> const& types) {
        if (named.built_in.empty()) return rows.catalog.object(named.id) ? named.id : 0;
        auto const found = find_built_in(named.built_in, types);
        return found ? object_id_of(*found) : 0;
    };
    for (auto const& [id, entry] : rows.catalog.all<schema::operator_descriptor>()) {
        if (!rows.is_here(entry->schema)) continue;
        std::vector<schema::object_id> const types = entry->operand_ids(), swapped(types.rbegin(), types.rend());
        rows.add(id, entry->name, entry->schema, guarded_object_of(rows.catalog, *entry).owner,
                 entry->is_prefix() ? "l" : "b", entry->merges, entry->hashes, entry->is_prefix() ? 0 : types.front(),
                 types.back(), entry->is_shell() ? 0 : entry->result.oid(), id_of(entry->commutator, swapped),
                 id_of(entry->negator, types), id_of(entry->function, types), entry->restriction_estimator,
                 entry->join_estimator);
    }
}

/// On functions and types. What uses an operator is found as the callers of routines are.
inline void add_operator_dependencies(system_rows& rows) {
    for (auto const& [id, entry] : rows.catalog.all<schema::operator_descriptor>()) {
        if (!rows.is_here(entry->schema)) continue;
        std::set<schema::object_id> types;
        for (schema::declared_type const& declared : {entry->operands.front(), entry->operands.back(), entry->result}) {
            if (declared.used_type() != 0) types.insert(declared.oid());
        }
        for (schema::object_id const type : types)
            rows.add(schema::pg_operator_id, id, 0, schema::pg_type_id, type, 0, "n");
        if (entry->function.id != 0)
            rows.add(schema::pg_operator_id, id, 0, schema::pg_proc_id, entry->function.id, 0, "n");
    }
}

}  // namespace phantomdb::sql
