/// @file Implements INSERT into and UPDATE of parts of a column: fields, elements and slices, at any depth.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// The type of the part that an item of SET, or of INSERT's columns, names in a column of the type `whole`.
sql_type binding::type_of_part(sql_type whole, ast item) const {
    std::string name(item.text("name"));
    for (ast_list steps = item.list("indirection"); !steps.empty();) {
        if (ast_list const indices = leading_subscripts(steps); !indices.empty()) {
            if (whole.id == type_id::hstore && indices.size() == steps.size()) return {type_id::text};
            if (!is_array(whole.id) && whole.id != type_id::jsonb) {
                throw at(error(errc::datatype_mismatch,
                               "cannot subscript type " + shown(whole) + " because it does not support subscripting"),
                         item);
            }
            if (is_array(whole.id) && std::ranges::none_of(indices, [](ast step) { return step.flag("is_slice"); }))
                whole = element_of(whole);
            steps = steps.after(indices.size());
            continue;
        }
        if (steps.front().is("A_Star"))
            throw at(error(errc::feature_not_supported, "row expansion via \"*\" is not supported here"), item);
        std::string const wanted(steps.front().text("sval"));
        std::string const refusal = "cannot assign to field \"" + wanted + "\" of column \"" + name + "\" because ";
        auto const shape = shape_of(whole);
        if (!shape)
            throw at(error(errc::datatype_mismatch, refusal + "its type " + shown(whole) + " is not a composite type"),
                     item);
        auto const field = std::ranges::find(shape->fields, wanted, &record_type::field::name);
        if (field == shape->fields.end())
            throw at(error(errc::undefined_column, refusal + "there is no such column in data type " + shown(whole)),
                     item);
        name = wanted;
        whole = field->type;
        steps = steps.after(1);
    }
    return whole;
}

/// `before` with `value` at the end of `steps`, which `type_of_part` has checked.
node binding::replace_part(node before, ast_list steps, node value, ast item) {
    if (steps.empty()) return value;
    check_stack();
    if (ast_list const indices = leading_subscripts(steps); !indices.empty()) {
        if (indices.size() < steps.size())
            value = replace_part(subscripted(before, indices), steps.after(indices.size()), value, item);
        if (type(before) == type_id::jsonb) return with_document_part(before, indices, value, item);
        return with_part(before, indices, value, item);
    }
    auto const shape = shape_of(expr(before).type);
    std::vector<node> fields;
    for (auto const& field : shape->fields) {
        fields.push_back(field_at(before, *shape, fields.size()));
        if (field.name != steps.front().text("sval")) continue;
        node const part = replace_part(fields.back(), steps.after(1), value, item);
        node const typed = coerce(part, field.type, coercion::assignment);
        if (typed == none) {
            throw at(error(errc::datatype_mismatch, "subfield \"" + field.name + "\" is of type " + shown(field.type) +
                                                        " but expression is of type " + shown_type(part))
                         .with_hint("You will need to rewrite or cast the expression."),
                     item);
        }
        fields.back() = in_domain_of(field, typed);
    }
    return record_of(*shape, std::move(fields), -1);
}

/// `value` as the element or slice that an assignment to subscripts wants.
node binding::assigned_element(node value, sql_type wanted, ast item) {
    if (node const typed = coerce(value, wanted, coercion::assignment); typed != none) return typed;
    throw at(error(errc::datatype_mismatch, "subscripted assignment to \"" + std::string(item.text("name")) +
                                                "\" requires type " + shown(wanted) + " but expression is of type " +
                                                shown_type(value))
                 .with_hint("You will need to rewrite or cast the expression."),
             item);
}

node binding::with_document_part(node before, ast_list steps, node value, ast item) {
    sql_type const document{type_id::jsonb};
    std::vector<node> path;
    std::string_view empty = "{}";  // what NULL becomes, by the type of the first subscript
    for (ast step : steps) {
        if (step.flag("is_slice"))
            throw at(error(errc::datatype_mismatch, "jsonb subscript does not support slices"), step["uidx"]);
        node const key = expression(step["uidx"]);
        if (path.empty() && is_integer(type(key))) empty = "[]";
        path.push_back(subscript(key));
    }
    return call("phantom_assign",
                {before, function_call(function_id::array_of_elements, std::move(path), -1),
                 assigned_element(value, document, item), add_text_literal({type_id::unknown}, empty, -1)},
                -1);
}

void binding::refuse_default_part(ast item, ast value) const {
    if (!value.is("SetToDefault")) return;
    bool const is_element = item.list("indirection").front().is("A_Indices");
    throw at(error(errc::feature_not_supported,
                   is_element ? "cannot set an array element to DEFAULT" : "cannot set a subfield to DEFAULT"),
             item);
}

/// `before` after SET column.part = ….
node binding::updated_part(node before, ast item) {
    ast const written = item["val"];
    refuse_default_part(item, written);
    schema::table_descriptor part;  // assigned to as if it were a column
    part.columns.emplace_back().name = item.text("name");
    part.columns[0].type = type_of_part(expr(before).type, item);
    clause_entry entered(*this, clause::update_source);
    node const value = written.is("MultiAssignRef") ? assignment_value(written, part, 0) : expression(written);
    return replace_part(before, item.list("indirection"), value, item);
}

/// As `insert_rows`, where some of `columns` may be named with a part. Of several values for one column, the last has all parts.
node binding::insert_parts(ast statement, shared_table const& table, std::vector<std::size_t> const& columns,
                           std::vector<node>& given) {
    ast_list const items = statement.list("cols");
    if (std::ranges::none_of(items, [](ast item) { return item.has("indirection"); }))
        return insert_rows(statement, table, columns, given);

    // The rows are bound for a table that has a column for each part.
    auto const wider = std::make_shared<schema::table_descriptor>(*table);
    std::vector<std::size_t> places = columns;
    for (std::size_t i = 0; i < columns.size(); ++i) {
        if (!items[i].has("indirection")) continue;
        for (ast const row : statement["selectStmt"].list("valuesLists")) {
            if (i < row.list("items").size()) refuse_default_part(items[i], row.list("items")[i]);
        }
        places[i] = wider->columns.size();
        wider->columns.emplace_back().name = items[i].text("name");
        wider->columns.back().type = type_of_part(table->columns[columns[i]].type, items[i]);
    }
    node const rows = insert_rows(statement, wider, places, given);
    clause_entry entered(*this, clause::values);
    std::vector<node> wholes(table->columns.size(), none);
    for (std::size_t i = 0; i < given.size(); ++i) {
        node& whole = wholes[columns[i]];
        if (whole == none) whole = add_null(table->columns[columns[i]].type);
        given[i] = whole = replace_part(whole, items[i].list("indirection"), given[i], items[i]);
    }
    return rows;
}

}  // namespace phantomdb::sql
