/// @file Implements ARRAY[…], ARRAY(SELECT …), subscripts and slices of arrays, and ANY and ALL over them.
#pragma once

#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/value/array.hpp>

#include <limits>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

node binding::array_node(ast e) { return array_of_items(e, {}); }

/// ARRAY[…], of the type that a cast around it asks for; `unknown`: of the items' common type.
node binding::array_of_items(ast e, sql_type wanted) {
    if (is_catalog_vector(wanted.id)) {  // made from its text, which has no room for NULL
        auto const text = [&](std::string_view word) {
            return add_literal({type_id::text}, datum{word}, e.location());
        };
        node const numbers = array_of_items(e, {array_of(element_of(wanted.id))});
        return must_coerce(call("array_to_string", {numbers, text(" "), text("NULL")}, e.location()), wanted,
                           coercion::explicit_, e.location());
    }
    bool const asked = wanted.id != type_id::unknown;
    std::vector<node> items;
    bool nested = false;
    for (ast item : e.list("elements")) {
        items.push_back(item.is("A_ArrayExpr") ? array_of_items(item, wanted) : expression(item));
        nested = nested || is_array(type(items.back()));
    }
    if (items.empty()) {
        if (!asked) {
            throw at(error(errc::indeterminate_datatype, "cannot determine type of empty array")
                         .with_hint("Explicitly cast to the desired type, for example ARRAY[]::integer[]."),
                     e);
        }
        std::string const empty = array_builder(element_of(wanted.id)).take();
        return add_literal(unmodified(wanted), datum{std::string_view(empty)}, e.location());
    }
    sql_type const element = asked ? (nested ? wanted : element_of(wanted)) : common_type(items, "ARRAY");
    for (node& item : items) {
        if (asked) {
            item = must_coerce(item, unmodified(element), coercion::explicit_, location_of(item));
            continue;
        }
        node const made = coerce(item, unmodified(element), coercion::implicit);
        if (made == none) {
            throw at(error(errc::cannot_coerce,
                           "ARRAY could not convert type " + shown_type(item) + " to " + shown(element)),
                     location_of(item));
        }
        item = made;
    }
    return function_call(nested ? function_id::array_of_arrays : function_id::array_of_elements, std::move(items),
                         e.location());
}

/// The rows of a subquery; without rows an empty array.
node binding::array_subquery(ast e) {
    bound_rows rows = query_of(e["subselect"]);
    if (rows.columns.size() != 1) throw at(error(errc::syntax_error, "subquery must return only one column"), e);
    node gathered = unary(relation_kind::aggregate, rows.relation);
    node const column = resolve_unknown(column_of(rows.source, 0));
    bool const nested = is_array(type(column));
    sql_type result = unmodified(expr(column).type);
    if (!nested) result.id = array_of(result.id);
    query::expression list;
    list.kind = expression_kind::aggregate;
    list.aggregate = nested ? aggregate_id::array_agg_array : aggregate_id::array_agg;
    list.type = result;
    list.arguments = q_.add_list(std::span<node const>(&column, 1));
    node const lists[] = {q_.add(list)};
    rel(gathered).aggregates = q_.add_list(lists);
    node const source = add_source("", {{"array", result, true, {}, 0}}, gathered);
    rel(gathered).source = source;

    std::string const empty = array_builder(element_of(result.id)).take();
    node const parts[] = {column_of(source, 0), add_literal(result, datum{std::string_view(empty)}, e.location())};
    query::expression whole;
    whole.kind = expression_kind::coalesce;
    whole.type = result;
    whole.nullable = false;
    whole.arguments = q_.add_list(parts);
    query::expression made;
    made.kind = expression_kind::scalar_subquery;
    made.type = result;
    made.position = static_cast<node>(e.location() + 1);
    made.relation = projected(gathered, {{"array", q_.add(whole)}}, "").relation;
    return q_.add(made);
}

/// Appends what is written in brackets to `operands`; true if it is a slice. Where one subscript is a slice, all are, and a single
/// number means 1 to it.
bool binding::add_subscripts(ast_list steps, type_id of, std::vector<node>& operands, std::int64_t location) {
    bool slices = false;
    for (ast step : steps) {
        if (!step.is("A_Indices")) {
            throw at(error(errc::wrong_object_type, "column notation ." + std::string(step.text("sval")) +
                                                        " applied to type " + std::string(facts(element_of(of)).name) +
                                                        ", which is not a composite type"),
                     location);
        }
        slices = slices || step.flag("is_slice");
    }
    if (steps.size() > max_array_dimensions) {
        throw at(error(errc::program_limit_exceeded, "number of array dimensions (" + std::to_string(steps.size()) +
                                                         ") exceeds the maximum allowed (6)"),
                 location);
    }
    auto subscript_at = [&](ast written) {
        node const value = expression(written);
        node const made = coerce(value, {type_id::int4}, coercion::assignment);
        if (made == none)
            throw at(error(errc::datatype_mismatch, "array subscript must have type integer"), location_of(value));
        return made;
    };
    auto fixed = [&](std::int64_t bound) { return add_literal({type_id::int8}, datum{bound}, -1); };
    auto bound = [&](ast written, std::int64_t otherwise) {
        return written ? must_coerce(subscript_at(written), {type_id::int8}, coercion::implicit) : fixed(otherwise);
    };
    for (ast step : steps) {
        if (!slices) {
            operands.push_back(subscript_at(step["uidx"]));
            continue;
        }
        operands.push_back(step.flag("is_slice") ? bound(step["lidx"], std::numeric_limits<std::int64_t>::min())
                                                 : fixed(1));
        operands.push_back(bound(step["uidx"], std::numeric_limits<std::int64_t>::max()));
    }
    return slices;
}

/// a[1][2], a[1:2].
node binding::subscripts(node array, ast_list steps, std::int64_t location) {
    std::vector<node> operands{array};
    sql_type const given = expr(array).type;
    bool const slices = add_subscripts(steps, given.id, operands, location);
    node const made =
        function_call(slices ? function_id::array_slice : function_id::array_element, std::move(operands), location);
    expr(made).nullable = true;
    expr(made).type.modifier = given.modifier;
    return made;
}

/// The array `before` with `value` in the place that SET a[1] or SET a[1:2] names.
node binding::with_part(node before, ast_list steps, node value, ast assignment) {
    sql_type const whole = expr(before).type;
    std::int64_t const location = location_of(value);
    if (whole.id == type_id::hstore && steps.size() == 1 && steps.front().has("uidx") &&
        !steps.front().flag("is_slice")) {
        node const text = must_coerce(value, {type_id::text}, coercion::assignment);
        return call("hstore_assign", {before, subscript(steps.front()["uidx"]), text}, location);
    }
    if (whole.id == type_id::hstore)
        throw at(error(errc::feature_not_supported, "hstore allows only one subscript"), location);
    std::vector<node> operands{before, value};
    bool const slices = add_subscripts(steps, whole.id, operands, location);
    operands[1] = assigned_element(value, slices ? whole : element_of(whole), assignment);
    node const made = function_call(slices ? function_id::array_with_slice : function_id::array_with_element,
                                    std::move(operands), location);
    expr(made).type = whole;
    return made;
}

/// x op ANY (array), x op ALL (array). What ARRAY[…] lists is compared as IN compares.
node binding::any_node(ast e) {
    bool const all = e.text("kind") == "AEXPR_OP_ALL";
    operator_name const name = written_operator(e);
    node value = expression(e["lexpr"]);
    node array = expression(e["rexpr"]);
    if (type(array) != type_id::unknown && !is_array(type(array))) {
        throw at(error(errc::wrong_object_type, "op ANY/ALL (array) requires array on right side"), e);
    }
    if (node const test = defined_array_test(name, value, array, all, e.location()); test != none) return test;
    std::string_view const symbol = built_in_symbol(name, value, array, e.location());
    type_id const types[] = {type(value), element_of(type(array))};
    if (auto const found = query::resolve_in_sql<function_id>(symbol, types, true);
        found && signature_of(found.id).result != type_id::boolean) {
        throw at(error(errc::wrong_object_type, "op ANY/ALL (array) requires operator to yield boolean"), e);
    }
    // A sample of the elements stands for them while the operator is looked for.
    node sample = add_null(unmodified(element_of(expr(array).type)), e.location());
    function_id const operation = comparison(symbol, value, sample, e.location()).id;
    bool const listed =
        expr(array).kind == expression_kind::call && expr(array).function == function_id::array_of_elements;
    query::expression made;
    made.type = {type_id::boolean};
    made.flag = all;
    made.position = static_cast<node>(e.location() + 1);
    made.function = operation;
    if (listed && symbol == (all ? "<>" : "=")) {
        std::vector<node> operands{value};
        for (node item : std::vector<node>(arguments(array).begin(), arguments(array).end())) {
            operands.push_back(must_coerce(item, unmodified(expr(sample).type), coercion::implicit));
        }
        made.kind = expression_kind::in_list;
        if (all) made.function = comparison("=", value, sample, e.location()).id;
        made.arguments = q_.add_list(operands);
        return q_.add(made);
    }
    sql_type of_array = unmodified(expr(sample).type);
    of_array.id = array_of(of_array.id);
    node const operands[] = {value, must_coerce(array, of_array, coercion::implicit)};
    made.kind = expression_kind::array_test;
    made.arguments = q_.add_list(operands);
    return q_.add(made);
}

}  // namespace phantomdb::sql
