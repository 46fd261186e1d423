/// @file Defines `record_variable`, a row as routines hold it, and the only ways between that and one value of a composite type.
///
/// The binder's side of it is `binding::whole_variable`.
#pragma once

#include <phantomdb/database/result_column.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/value/record.hpp>
#include <phantomdb/value/value.hpp>

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

namespace phantomdb::sql::pl {

/// Names and types of fields. Shared, so that equal pointers spare a comparison.
using row_shape = std::shared_ptr<std::vector<result_column> const>;

/// The `table_column` of a field of a composite value that has a domain. The field's `table_oid` is then that domain.
inline constexpr std::int16_t field_of_domain = -1;

struct record_variable {
    row_shape shape;  ///< null: a variable of type `record` that was never assigned
    std::vector<value> fields;
    bool is_present = false;  ///< false: the record is NULL, and so are its fields
};

inline std::vector<result_column> columns_of_record(record_type const& type) {
    std::vector<result_column> columns;
    for (auto const& field : type.fields) {
        columns.push_back({field.name, field.type, 0, 0});
        if (field.type.modifier < -1) columns.back().type.modifier = -1;  // a shape that only its statement knew
    }
    return columns;
}

/// None for 0.
inline std::vector<result_column> fields_of_type(schema::catalog const& catalog, schema::object_id row_type) {
    auto const type = schema::describe_record(catalog, row_type);
    return type ? columns_of_record(*type) : std::vector<result_column>{};
}

inline schema::declared_type declared_row(schema::object_id row_type) {
    return {{type_id::record, static_cast<std::int32_t>(row_type)}};
}

inline value value_of_record(schema::declared_type const& declared, record_variable const& row) {
    if (!row.is_present) return value(declared.value_type());
    record_type type{declared.row_type(), {}};
    if (type.id == 0) {
        for (result_column const& column : *row.shape) type.fields.push_back({column.name, column.type});
    }
    record_builder record(type);
    for (std::size_t i = 0; i < row.fields.size(); ++i) record.add((*row.shape)[i].type, row.fields[i].get());
    return value(declared.value_type(), datum{record.bytes()});
}

inline record_variable record_of_value(std::string_view bytes, format_settings const& formats) {
    record_value record(bytes);
    auto const type = record.describe(formats);
    auto columns = std::make_shared<std::vector<result_column>>(columns_of_record(*type));
    record_variable row{columns, {}, true};
    for (result_column& column : *columns) {
        if (schema::object_id const domain = type->fields[row.fields.size()].domain)
            column.table_oid = domain, column.table_column = field_of_domain;
        record_field const field = record.next();
        if (!field.cell.null && field.type.id != column.type.id)
            column.type = field.type;  // the type was altered since
        row.fields.emplace_back().assign(column.type, field.cell);
    }
    return row;
}

}  // namespace phantomdb::sql::pl
