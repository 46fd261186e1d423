/// @file Determines the collations of a routine's variables and of their fields.
#pragma once

#include <phantomdb/database/result_column.hpp>
#include <phantomdb/sql/bind/declared_collations.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <cstddef>
#include <vector>

namespace phantomdb::sql::pl {

/// Whether the `table_oid` of a computed column is its domain, rather than its collation.
inline bool has_computed_domain(schema::catalog const& catalog, result_column const& column) {
    if (column.table_column != 0 || column.table_oid < schema::first_user_id) return false;
    auto const type = schema::describe_type(catalog, column.table_oid);
    return type && type->domain;
}

/// As in PostgreSQL, the collation of the call replaces that of the variable's type.
inline schema::collation_descriptor scalar_collation(schema::catalog const& catalog, program const& code,
                                                     variable const& scalar) {
    if (!is_collatable(scalar.declared.type.id)) return {};
    if (scalar.declared_collation != 0) return collation_with_id(catalog, scalar.declared_collation);
    if (code.input_collation != 0) return collation_with_id(catalog, code.input_collation);
    if (scalar.column_collation != 0) return collation_with_id(catalog, scalar.column_collation);
    return domain_collation(catalog, scalar.declared.domain);
}

/// `shape` is the one that the record has now. It may also come from a cursor or from EXECUTE.
inline schema::collation_descriptor field_collation(schema::catalog const& catalog, variable const& record,
                                                    std::vector<result_column> const& shape, std::size_t ordinal) {
    result_column const& field = shape[ordinal];
    if (!is_collatable(field.type.id)) return {};
    if (auto const columns = declared_columns(catalog, record.declared.type)) {
        for (schema::column_descriptor const& column : *columns) {
            if (!column.dropped && column.name == field.name) return collation_of_column(catalog, column);
        }
    }
    if (field.table_oid == 0) return {};
    if (has_computed_domain(catalog, field)) return domain_collation(catalog, field.table_oid);
    if (field.table_column == 0) return collation_with_id(catalog, field.table_oid);
    auto const origin = declared_columns(catalog, declared_row(schema::row_type_id(field.table_oid)).type);
    auto const place = static_cast<std::size_t>(field.table_column - 1);
    return origin && place < origin->size() ? (*origin)[place].collation : schema::collation_descriptor();
}

}  // namespace phantomdb::sql::pl
