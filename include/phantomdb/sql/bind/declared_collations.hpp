/// @file Looks up the collations that the catalog declares: by id, of a domain, and of the fields of a record type.
#pragma once

#include <phantomdb/database/result_column.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/bind/collations.hpp>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

namespace phantomdb::sql {

/// Returns the default collation if no other has this id.
inline schema::collation_descriptor collation_with_id(schema::catalog const& catalog, std::uint32_t id) {
    if (id == schema::default_collation_id) return {};
    for (auto const& entry : catalog.schemas()) {
        for (auto const& collation : entry.second->collations) {
            if (collation.id == id) return collation;
        }
    }
    auto const& built_in = built_in_collations();
    auto const place = std::ranges::find(built_in, id, &schema::collation_descriptor::id);
    return place == built_in.end() ? schema::collation_descriptor() : *place;
}

/// `id` may be 0, or the array of a domain.
inline schema::collation_descriptor domain_collation(schema::catalog const& catalog, schema::object_id id) {
    if (id == 0) return {};
    auto type = catalog.type(id);
    if (!type) type = schema::element_domain(catalog, id);
    return type && type->domain ? type->domain->value.collation : schema::collation_descriptor();
}

/// Records the domains of computed result columns, for the variables that get their rows from EXECUTE or FETCH.
inline void note_computed_domains(schema::catalog const& catalog, std::vector<result_column>& columns,
                                  std::vector<schema::object_id> const& domains) {
    for (std::size_t i = 0; i < domains.size(); ++i) {
        result_column& column = columns[i];
        if (column.table_column != 0 || domains[i] == 0) continue;
        // One field holds either the domain or the collation, so the domain must imply the collation.
        std::uint32_t const collation = column.table_oid == 0 ? schema::default_collation_id : column.table_oid;
        if (domain_collation(catalog, domains[i]).id == collation) column.table_oid = domains[i];
    }
}

/// Returns the columns of a composite type or row type, or of an array of one, dropped ones included. Returns null for an
/// anonymous record and for other types.
inline std::shared_ptr<std::vector<schema::column_descriptor> const> declared_columns(schema::catalog const& catalog,
                                                                                      sql_type type) {
    if (!holds_records(type.id) || type.modifier <= 0) return nullptr;
    auto const id = static_cast<schema::object_id>(type.modifier);
    if (auto const table = catalog.table(schema::object_of_type(id))) return {table, &table->columns};  // not copied
    auto const descriptor = schema::describe_type(catalog, id);
    if (!descriptor || !descriptor->attributes) return nullptr;
    return {descriptor, &*descriptor->attributes};
}

/// An attribute of a composite type has only the collation of its domain.
inline schema::collation_descriptor collation_of_column(schema::catalog const& catalog,
                                                        schema::column_descriptor const& column) {
    return column.collation.is_default() ? domain_collation(catalog, column.domain) : column.collation;
}

struct declared_field {
    sql_type type;
    schema::collation_descriptor collation;
};

inline std::vector<declared_field> declared_fields(schema::catalog const& catalog, sql_type type) {
    std::vector<declared_field> fields;
    if (auto const columns = declared_columns(catalog, type)) {
        for (schema::column_descriptor const& column : *columns) {
            if (!column.dropped) fields.push_back({column.type, collation_of_column(catalog, column)});
        }
    }
    return fields;
}

/// Whether `test` holds for a field of a named record type, at any depth.
template <class Test>
bool any_declared_field(schema::catalog const& catalog, sql_type type, Test const& test) {
    for (declared_field const& field : declared_fields(catalog, type)) {
        if (test(field) || any_declared_field(catalog, field.type, test)) return true;
    }
    return false;
}

}  // namespace phantomdb::sql
