/// @file Defines `record_variable`, a row as routines hold it, and the only ways between that and one value of a composite type.
///
/// The binder's side of it is `binding::whole_variable`.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/sql/result_column.hpp>
#include <phantomdb/value/value.hpp>

#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::sql::pl {

/// Names and types of fields. Shared, so that equal pointers spare a comparison.
using row_shape = std::shared_ptr<std::vector<result_column> const>;

struct record_variable {
    row_shape shape;  ///< null: a variable of type `record` that was never assigned
    std::vector<value> fields;
    bool is_present = false;  ///< false: the record is NULL, and so are its fields
};

/// The fields of a row type; none for `record`.
inline std::vector<result_column> fields_of_type(schema::catalog const& catalog,
                                                 schema::declared_type const& declared) {
    std::vector<result_column> fields;
    auto const add = [&](auto const& relation) {
        if (!relation) return;
        for (schema::column_descriptor const& column : relation->columns) {
            if (!column.dropped) fields.push_back({column.name, column.type, 0, 0});
        }
    };
    add(catalog.table(declared.relation));
    add(catalog.view(declared.relation));
    return fields;
}

/// Whether a result is one column of a composite type.
inline bool is_whole_row(std::vector<result_column> const& columns) {
    return columns.size() == 1 && facts(columns[0].type.id).pg_name == "record";
}

inline error no_whole_rows() { return {errc::feature_not_supported, "whole rows are not supported as values"}; }

/// The type of the values of a declared type.
inline sql_type value_type_of(schema::catalog const&, schema::declared_type const& declared) {
    if (declared.is_row()) throw no_whole_rows();
    return declared.type;
}

/// One value of type `declared`, a row type, for a record that is present.
inline value value_of_record(schema::catalog const&, schema::declared_type const&, record_variable const&) {
    throw no_whole_rows();
}

/// The fields of a value that is not NULL; nothing where its type is not composite.
inline std::optional<record_variable> record_of_value(schema::catalog const&, sql_type, datum) { return std::nullopt; }

}  // namespace phantomdb::sql::pl
