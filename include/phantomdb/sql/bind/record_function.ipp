/// @file Implements functions that return records: their columns in FROM, column definition lists, and several columns as one value.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>
#include <phantomdb/sql/bind/types.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// A call of a set-returning function with these columns, as one that returns records.
node binding::call_as_records(node called, std::vector<output_column> const& columns) {
    record_type shape;
    for (output_column const& column : columns) shape.fields.push_back({column.name, column.type});
    datum const id{static_cast<std::int64_t>(expr(called).function)};
    std::vector<node> operands{record_of_nulls(shape), add_literal({type_id::int4}, id, -1)};
    operands.insert(operands.end(), arguments(called).begin(), arguments(called).end());
    return typed_call(function_id::records_of_call, type_of_shape(shape), operands, expr(called).position - 1);
}

/// The `a int, b text` behind a function in FROM.
record_type binding::defined_columns(ast_list definitions) const {
    record_type shape;
    for (ast const definition : definitions) {
        std::string name(definition.text("colname"));
        if (std::ranges::count(shape.fields, name, &record_type::field::name) != 0)
            throw error(errc::duplicate_column, "column name \"" + name + "\" specified more than once");
        sql_type const declared = type_of(definition["typeName"], text_, &context_.names);
        auto const domain = domain_of(definition["typeName"], context_.names);
        shape.fields.push_back({std::move(name), declared, domain ? domain->id : 0});
    }
    return shape;
}

/// A function in FROM. With a column definition list, the result has a type that says these columns.
node binding::defined_call(ast e, ast_list definitions) {
    std::string name(e.is("FuncCall") ? e.names("funcname").back() : "");
    ast_list const written = e.list("args");
    bool const is_to_record = written.size() == 1 && (name == "json_to_record" || name == "jsonb_to_record" ||
                                                      name == "json_to_recordset" || name == "jsonb_to_recordset");
    if (definitions.empty() && is_to_record) refuse_undefined_columns(e.location());
    if (definitions.empty()) return expression(e);

    record_type const shape = defined_columns(definitions);
    // json_to_record is json_populate_record over a record of NULLs.
    node const value = is_to_record ? call(name.replace(name.find("_to_"), 4, "_populate_"),
                                           {record_of_nulls(shape), expression(written.front())}, e.location())
                                    : expression(e);
    node const called = set_call_of(expr(value)) != none ? set_call_of(expr(value)) : value;
    if (expr(called).kind == query::expression_kind::call && calls_routine(expr(called).function))
        return value;  // it has read the list
    auto const refusal = [&](std::string const& reason) {
        return at(error(errc::syntax_error, "a column definition list is " + reason), definitions.front());
    };
    if (called != value && q_.view().columns_of(expr(value).source).size() > 1)
        throw refusal("redundant for a function with OUT parameters");
    if (type(value) != type_id::record) throw refusal("only allowed for functions returning \"record\"");
    if (expr(value).type.modifier >= 0) throw refusal("redundant for a function returning a named composite type");
    if (auto const own = shape_of(expr(value).type)) {
        auto const type_of_field = [](record_type::field const& field) { return field.type.id; };
        if (!std::ranges::equal(own->fields, shape.fields, {}, type_of_field, type_of_field))
            throw error(errc::datatype_mismatch, "function return row and query-specified return row do not match");
    }
    bool const populates = expr(called).kind == query::expression_kind::call &&
                           signature_of(expr(called).function).name.find("_populate_record") != std::string_view::npos;
    if (populates && expr(argument(called, 0)).kind == query::expression_kind::literal) {  // NULL::record
        node const model = record_of_nulls(shape);
        q_.lists[static_cast<std::size_t>(expr(called).arguments.first)] = model;
    }
    expr(called).type = expr(value).type = type_of_shape(shape);
    if (called != value) {
        query::slice const columns = q_.sources[static_cast<std::size_t>(expr(value).source)].columns;
        q_.columns[static_cast<std::size_t>(columns.first)].type = expr(value).type;
    }
    return value;
}

void binding::refuse_undefined_columns(std::int64_t location) const {
    throw at(error(errc::syntax_error, "a column definition list is required for functions returning \"record\""),
             location);
}

/// Puts the fields of each record among a function's columns in its place. False where there is none.
bool binding::spread_records(bound_rows& rows, std::int64_t location) {
    auto const is_record = [](output_column const& column) { return column.type.id == type_id::record; };
    if (std::ranges::none_of(rows.columns, is_record)) return false;
    std::vector<target> targets;
    for (std::size_t i = 0; i < rows.columns.size(); ++i) {
        node const column = column_of(rows.source, static_cast<int>(i));
        if (!is_record(rows.columns[i])) {
            targets.push_back({rows.columns[i].name, column});
            continue;
        }
        auto const shape = shape_of(rows.columns[i].type);
        if (!shape) refuse_undefined_columns(location);
        for (std::size_t k = 0; k < shape->fields.size(); ++k) {
            node const field = field_at(column, *shape, k);
            targets.push_back({shape->fields[k].name, shape->id == 0 ? in_domain_of(shape->fields[k], field) : field});
        }
    }
    rows = projected(rows.relation, targets, "");
    return true;
}

}  // namespace phantomdb::sql
