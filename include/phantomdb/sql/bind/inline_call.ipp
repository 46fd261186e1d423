/// @file Binds calls of the functions that are written in SQL, and describes these functions to the catalog.
#pragma once

#include <phantomdb/catalog/function_ids.hpp>
#include <phantomdb/catalog/system_view.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/inline_functions.hpp>
#include <phantomdb/sql/bind/object_functions.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

constexpr std::span<inline_function const> inline_families[] = {inline_functions, object_functions};

/// Returns the first overload that takes these types, or else the first that takes as many arguments.
inline_function const* find_inline_function(std::span<std::string_view const> names,
                                            std::vector<type_id> const& types) {
    std::string_view const home = names.back().starts_with('_') ? "information_schema" : "pg_catalog";
    if (names.size() > 1 && names[names.size() - 2] != home) return nullptr;
    inline_function const* first = nullptr;
    for (auto const family : inline_families) {
        for (inline_function const& function : family) {
            if (function.name != names.back() || function.argument_count() != types.size()) continue;
            if (std::equal(types.begin(), types.end(), function.arguments, [](type_id given, std::string_view wanted) {
                    return castable(given, system_column_type(wanted)) == cast_context::implicit;
                }))
                return &function;
            if (first == nullptr) first = &function;
        }
    }
    return first;
}

std::vector<binder_function> describe_binder_functions() {
    using enum type_id;
    constexpr std::uint8_t nonstrict = function_signature::nonstrict, stable = function_signature::stable,
                           set = function_signature::returns_set;
    std::vector<binder_function> all{{{"row_number", {}, 0, int8, nonstrict}, "w"},
                                     {{"ntile", {int4}, 1, int4}, "w"},
                                     {{"first_value", {any_element}, 1, any_element}, "w"},
                                     {{"last_value", {any_element}, 1, any_element}, "w"},
                                     {{"nth_value", {any_element, int4}, 2, any_element}, "w"},
                                     {{"mode", {any_element}, 1, any_element, nonstrict}, "a"},
                                     {{"percentile_disc", {float8, any_element}, 2, any_element, nonstrict}, "a"},
                                     {{"percentile_cont", {float8, float8}, 2, float8, nonstrict}, "a"},
                                     {{"json_to_record", {json}, 1, record, stable}},
                                     {{"jsonb_to_record", {jsonb}, 1, record, stable}},
                                     {{"json_to_recordset", {json}, 1, record, stable | nonstrict | set}},
                                     {{"jsonb_to_recordset", {jsonb}, 1, record, stable | nonstrict | set}}};
    for (auto const* const word : {"rank", "dense_rank"}) all.push_back({{word, {}, 0, int8, nonstrict}, "w"});
    for (auto const* const word : {"percent_rank", "cume_dist"}) all.push_back({{word, {}, 0, float8, nonstrict}, "w"});
    for (auto const* const word : {"lag", "lead"}) {
        all.push_back({{word, {any_element}, 1, any_element}, "w"});
        all.push_back({{word, {any_element, int4}, 2, any_element}, "w"});
        all.push_back({{word, {any_compatible, int4, any_compatible}, 3, any_compatible}, "w"});
    }
    for (auto const family : inline_families) {
        for (inline_function const& function : family) {
            // The catalog has the input and output functions of types already.
            if (function.name.starts_with('_') || function.result == "cstring" || function.arguments[0] == "cstring")
                continue;
            function_signature& signature = all.emplace_back().signature;
            signature.name = function.name;
            signature.argument_count = static_cast<std::uint8_t>(function.argument_count());
            std::transform(function.arguments, function.arguments + function.argument_count(), signature.arguments,
                           system_column_type);
            signature.result = function.has_columns() ? record : system_column_type(function.result);
            if (!function.element.empty()) signature.result = element_of(signature.result);
            bool const has_effects =
                signature.result == void_ || function.name.find("advisory") != std::string_view::npos;
            signature.flags = has_effects ? function_signature::volatile_ : stable;
            if (function.result.empty() || !function.element.empty()) signature.flags |= set;
        }
    }
    return all;
}

[[maybe_unused]] auto* const binder_function_registration = linked_binder_functions = [] {
    // It is never destroyed, because a static database may close after it.
    static auto const* const all = new std::vector<binder_function>(describe_binder_functions());
    return std::span<binder_function const>(*all);
};

/// Returns the query of a function with columns. That of a `record` has no row if an argument is NULL.
std::string query_of_inline_function(inline_function const& function) {
    std::string query = "select " + std::string(function.body);
    if (function.result.empty() || function.argument_count() == 0) return query;
    query = "select * from (" + query + ") f where true";
    for (std::size_t i = 1; i <= function.argument_count(); ++i)
        query += " and arg" + std::to_string(i) + " is not null";
    return query;
}

/// The columns `arg1`, `arg2`, … which stand for expressions that are bound already.
scope_item item_of_inline_arguments(std::vector<node> const& operands) {
    scope_item item;
    for (std::size_t i = 0; i < operands.size(); ++i)
        item.columns.push_back({"arg" + std::to_string(i + 1), {}, operands[i]});
    return item;
}

}  // namespace

/// Such an expression cannot be the argument of a body that names it twice.
bool binding::calls_volatile_function(node e) const {
    return contains(e, [&](node part) {
        return expr(part).kind == query::expression_kind::call &&
               signature_of(expr(part).function).changes() == volatility::volatile_;
    });
}

node binding::inline_expression(std::string_view body, std::vector<node> const& operands) {
    parsed_script const script = stored_scripts_.emplace_back(parse("SELECT " + with_system_schema(body)));
    stored_text const entered(*this, script.text());
    scope_entry frame(*this);
    frame.inner.items.push_back(item_of_inline_arguments(operands));
    return expression(script.statements().front().node.list("targetList").front()["val"]);
}

std::vector<node> binding::inline_arguments(inline_function const& function, std::vector<node> const& operands, ast e) {
    std::vector<node> typed;
    for (std::size_t i = 0; i < operands.size(); ++i) {
        typed.push_back(coerce(operands[i], {system_column_type(function.arguments[i])}, coercion::implicit));
        if (typed.back() == none) no_such_function(function.name, operands, e.location(), false);
    }
    return typed;
}

/// None where the call is of another function.
node binding::inline_call(ast e, std::span<std::string_view const> names, std::vector<node> const& operands) {
    std::vector<type_id> types;
    types.reserve(operands.size());
    for (node operand : operands) types.push_back(type(operand));
    auto const* const function = find_inline_function(names, types);
    if (!function || e.has("over") || e.has("agg_filter") || e.has("agg_order") || e.has("agg_distinct")) return none;

    if (query::resolve<function_id>(function->name, types)) return none;  // one of the same name is built in
    if (function->has_columns()) {
        std::string const rows = "(select inline_row from (" + query_of_inline_function(*function) + ") inline_row)";
        bool const is_set = function->result.empty();
        node const records =
            inline_expression(is_set ? "array" + rows : rows, inline_arguments(*function, operands, e));
        return is_set ? call("unnest", {records}, e.location()) : records;
    }
    node const result = must_coerce(inline_expression(function->body, inline_arguments(*function, operands, e)),
                                    {system_column_type(function->result)}, coercion::explicit_);
    if (function->element.empty()) return result;
    node const element = call("unnest", {result}, e.location());
    q_.columns[q_.sources[expr(element).source].columns.first].name = q_.add_text(function->element);
    return element;
}

/// Nothing where the item is of another function.
std::optional<binding::from_item> binding::from_inline_function(ast item) {
    ast const e = item.list("functions").front().list("items").front();
    if (!e.is("FuncCall") || item.list("functions").size() > 1 || item.has("coldeflist")) return std::nullopt;
    auto const* const function = find_inline_function(e.names("funcname"), std::vector<type_id>(e.list("args").size()));
    if (!function || !function->has_columns()) return std::nullopt;

    bool const before = std::exchange(scope_->lateral_active, true);
    std::size_t const known = set_call_count();
    std::vector<node> operands;
    for (ast operand : e.list("args")) operands.push_back(expression(operand, clause::from_function));
    refuse_set_calls(known, "set-returning functions must appear at top level of FROM");
    scope_->lateral_active = before;
    operands = inline_arguments(*function, operands, e);

    std::string text = with_system_schema(query_of_inline_function(*function));
    if (!function->result.empty()) text = "SELECT f.* FROM (SELECT) one LEFT JOIN (" + text + ") f ON true";
    if (item.flag("ordinality")) text = "SELECT *, row_number() OVER () AS ordinality FROM (" + text + ") f";
    parsed_script const script = stored_scripts_.emplace_back(parse(text));
    bound_rows rows;
    {
        stored_text const entered(*this, script.text());
        scope_entry frame(*this);
        frame.inner.items.push_back(item_of_inline_arguments(operands));
        rows = query_of(script.statements().front().node);
    }
    from_item result = from_rows(rows, std::string(function->name));
    result.lateral = uses_scope(rows.relation, scope_->number);
    apply_alias(result.items[0], item["alias"], "table");
    return result;
}

}  // namespace phantomdb::sql
