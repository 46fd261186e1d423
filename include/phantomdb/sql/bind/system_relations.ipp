/// @file Implements what the system writes in SQL: its views (catalog/system_view.hpp), sequences as tables, and the functions of
/// inline_functions.hpp.
#pragma once

#include <phantomdb/catalog/system_view.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/inline_functions.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

inline_function const* find_inline_function(std::span<std::string_view const> names, std::size_t argument_count) {
    auto const found = std::ranges::find(inline_functions, names.back(), &inline_function::name);
    if (found == std::end(inline_functions)) return nullptr;
    std::string_view const home = found->name.starts_with('_') ? "information_schema" : "pg_catalog";
    if (names.size() > 1 && names[names.size() - 2] != home) return nullptr;
    auto const count = std::ranges::count_if(found->arguments, [](std::string_view type) { return !type.empty(); });
    return static_cast<std::size_t>(count) == argument_count ? found : nullptr;
}

/// The columns `arg1`, `arg2`, … which stand for expressions that are bound already.
scope_item item_of_inline_arguments(std::vector<node> const& operands) {
    scope_item item;
    for (std::size_t i = 0; i < operands.size(); ++i)
        item.columns.push_back({"arg" + std::to_string(i + 1), {}, operands[i]});
    return item;
}

}  // namespace

/// The view that stands for a sequence, or for a system table that SQL computes; null for any other relation.
std::shared_ptr<schema::view_descriptor const> binding::view_in_place_of(schema::relation_reference found,
                                                                         ast item) const {
    bool const is_sequence = found.type == schema::relation_type::sequence;
    if (!is_sequence && found.id >= schema::first_user_id) return nullptr;
    schema::view_descriptor view;
    view.id = found.id;
    view.name = item.text("relname");
    view.security_invoker = true;
    if (is_sequence) {
        if (context_.notes_names)
            throw at(error(errc::feature_not_supported, "views over sequences are not supported"), item);
        std::string const id = "(" + std::to_string(found.id) + "::oid)";
        view.schema_name = context_.names.catalog->sequence(found.id)->schema_name;
        view.query = "SELECT phantom.sequence_value" + id + " AS last_value, 0::int8 AS log_cnt, " +
                     "pg_catalog.pg_sequence_last_value" + id + " IS NOT NULL AS is_called";
    } else if (auto const table = context_.names.catalog->table(found.id)) {
        view.schema_name = table->schema_name;
        // Computed columns read the rest of their own row.
        if (!views_in_progress_.empty() && views_in_progress_.back() == view.schema_name + "." + view.name)
            return nullptr;
        view.query = query_of_system_table(*table);
    }
    return view.query.empty() ? nullptr : std::make_shared<schema::view_descriptor const>(std::move(view));
}

/// `tableoid` of the system table in a scope, or of that one item; none where there is no system table.
node binding::system_table_oid(scope& within, scope_item const* only, ast reference) {
    scope_item const* found = nullptr;
    for (scope_item const& item : only ? std::span(only, 1) : std::span<scope_item const>(within.items)) {
        bool const is_reached = only || (item.shown && (!item.lateral_only || within.lateral_active));
        if (!is_reached || item.stored_as == 0 || item.stored_as >= schema::first_user_id) continue;
        if (is_shown_as_view(item.stored_as)) continue;
        if (found) throw at(error(errc::ambiguous_column, "column reference \"tableoid\" is ambiguous"), reference);
        found = &item;
    }
    if (!found) return none;
    // The first column is null only where an outer join has made up the row.
    return inline_expression("case when arg1 is not null then " + std::to_string(found->stored_as) + "::oid end",
                             {refer(found->columns.front(), reference)});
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
    auto const* const function = find_inline_function(names, operands.size());
    if (!function || e.has("over") || e.has("agg_filter") || e.has("agg_order") || e.has("agg_distinct")) return none;
    std::vector<type_id> types;
    for (node operand : operands) types.push_back(type(operand));
    if (query::resolve<function_id>(function->name, types)) return none;  // one of the same name is built in
    if (function->result.empty()) {
        throw at(error(errc::feature_not_supported,
                       "function " + std::string(function->name) + " is supported in FROM only"),
                 e);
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
    auto const* const function = find_inline_function(e.names("funcname"), e.list("args").size());
    if (!function || !function->result.empty()) return std::nullopt;

    bool const before = std::exchange(scope_->lateral_active, true);
    std::size_t const known = set_call_count();
    std::vector<node> operands;
    for (ast operand : e.list("args")) operands.push_back(expression(operand, clause::from_function));
    refuse_set_calls(known, "set-returning functions must appear at top level of FROM");
    scope_->lateral_active = before;
    operands = inline_arguments(*function, operands, e);

    std::string text = "SELECT " + with_system_schema(function->body);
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
