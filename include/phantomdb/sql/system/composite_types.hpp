/// @file Defines the rows of pg_type for composite types, row types and arrays of domains.
#pragma once

#include <phantomdb/catalog/array_type_names.hpp>
#include <phantomdb/catalog/value_functions.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

namespace phantomdb::sql {

/// Visits the types of the session's database that CREATE TYPE … AS (…) has made.
template <class Visit>
void each_composite(system_rows const& rows, Visit const& visit) {
    for (auto const& [id, type] : rows.catalog.types()) {
        if (type->attributes && rows.is_here(type->schema)) visit(*type);
    }
}

inline void add_composite_types(system_rows& rows, array_type_names const& arrays) {
    auto const add_array = [&](schema::object_id element, std::string const& name, guarded_object const& object) {
        rows.add(element + 1, arrays.name_for(element, object.schema, name), object.schema, object.owner, -1, false,
                 "b", "A", false, true, ",", 0, element, 0, value_function_of("array", "in"),
                 value_function_of("array", "out"), false, 0, -1, 0, 0, nullptr, nullptr);
    };
    auto const add = [&](schema::object_id id, std::string const& name, guarded_object const& object) {
        rows.add(id, name, object.schema, object.owner, -1, false, "c", "C", false, true, ",",
                 schema::relation_of_type(id), 0, id + 1, value_function_of("record", "in"),
                 value_function_of("record", "out"), false, 0, -1, 0, 0, nullptr,
                 schema::is_row_type(id) ? std::nullopt : rows.privileges_of(object));
        add_array(id, name, object);
    };
    auto const add_row_type = [&](auto const& relation) {
        add(schema::row_type_id(relation.id), relation.name, guarded_object_of(rows.catalog, relation));
    };
    rows.each_table(add_row_type);
    rows.each_view(add_row_type);
    for (auto const& [id, type] : rows.catalog.types()) {
        if (!rows.is_here(type->schema)) continue;
        if (type->attributes) add(id, type->labels.name, guarded_object_of(rows.catalog, *type));
        if (schema::element_domain(rows.catalog, id + 1))
            add_array(id, type->labels.name, guarded_object_of(rows.catalog, *type));
    }
}

}  // namespace phantomdb::sql
