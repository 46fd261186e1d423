/// @file Implements functions in FROM, and calls of set-returning functions among the expressions of a SELECT.
///
/// Such a call is replaced by a column of a function_scan. Below what uses the column (GROUP BY, windows, the select list),
/// the scan is joined to the rows, once for each: calls next to each other run in lockstep, those inside of the arguments of
/// others before them.
#pragma once

#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/bind/slot_calls.hpp>
#include <phantomdb/sql/bind/text_search_calls.hpp>
#include <phantomdb/sql/bind/types.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

namespace {

bool is_unnest_of_several(ast e) {
    return e.is("FuncCall") && e.names("funcname").back() == "unnest" && e.list("args").size() > 1;
}

}  // namespace

/// The column that stands for a call of a set-returning function.
node binding::set_function(node called) {
    std::int64_t const location = expr(called).position - 1;
    switch (scope_ ? scope_->where : clause::other) {
        case clause::select_list:
        case clause::from_function:
        case clause::group_by:
        case clause::order_by:
        case clause::distinct_on:
        case clause::window_partition:
        case clause::window_order:
        case clause::insert_list: break;
        default:
            throw at(
                error(errc::feature_not_supported, "set-returning functions are not allowed in " +
                                                       std::string(scope_ ? name_of(scope_->where) : "this place")),
                location);
    }
    query::relation scan;
    scan.kind = relation_kind::function_scan;
    node const calls[] = {called};
    scan.expressions = q_.add_list(calls);
    node made = q_.add(scan);
    std::string_view name = signature_of(expr(called).function).name;
    std::vector<output_column> columns;
    auto only_in_from = [&] {
        if (scope_->where == clause::from_function) return;
        throw at(error(errc::feature_not_supported, "function " + std::string(name) + " is supported in FROM only"),
                 location);
    };
    if (name.starts_with("json_each") || name.starts_with("jsonb_each") || name == "each") {
        columns.push_back({"key", {type_id::text}, false, {}, 0});
    }
    bool const expands = expr(called).function == function_id::expand_array;
    if (expands) columns.push_back({"x", element_of(expr(argument(called, 0)).type), true, {}, 0});
    bool const checks = expr(called).function == function_id::phantomdb_check;
    if (checks) {
        only_in_from();
        columns.push_back({"object", {type_id::text}, false, {}, 0});
    }
    bool const is_feed = name == "phantom.changes";
    if (is_feed) {
        only_in_from();
        columns = {{"position", {type_id::text}, false, {}, 0},
                   {"committed_at", {type_id::timestamptz}, false, {}, 0},
                   {"relation", {type_id::regclass}, false, {}, 0},
                   {"operation", {type_id::text}, false, {}, 0},
                   {"old_row", {type_id::jsonb}, true, {}, 0}};
    }
    // Without an alias for its column, a function in FROM names it after itself, unless it has a name for it.
    bool named = !columns.empty() || name.find("array_elements") != std::string_view::npos;
    columns.push_back({is_feed   ? "new_row"
                       : checks  ? "problem"
                       : expands ? "n"
                       : named   ? "value"
                                 : "",
                       expr(called).type,
                       true,
                       {},
                       0});
    if (reads_slot(expr(called).function)) only_in_from();
    auto own = text_search_columns(signature_of(expr(called).function));
    if (own.empty()) own = slot_function_columns(expr(called).function);
    if (!own.empty()) {
        columns.clear();
        for (auto const& [label, held] : own) columns.push_back({std::string(label), {held}, true, {}, 0});
    }
    if (columns.size() > 1 && scope_->where != clause::from_function) {
        called = call_as_records(called, columns);
        q_.lists[static_cast<std::size_t>(scan.expressions.first)] = called;
        columns = {{"", expr(called).type, true, {}, 0}};
    }
    node source = add_source("", columns, made);
    rel(made).source = source;
    scope_->set_calls.push_back({made});
    return column_of(source, 0, expr(called).position);
}

/// The call that a column stands for, if it is one of this SELECT; otherwise none.
node binding::set_call_of(query::expression const& column) const {
    if (!scope_ || scope_->set_calls.empty() || column.kind != expression_kind::column) return none;
    node const scan = q_.sources[static_cast<std::size_t>(column.source)].relation;
    bool const known = std::ranges::find(scope_->set_calls, scan, &set_call::scan) != scope_->set_calls.end();
    if (scan == none || !known) return none;
    return q_.lists[static_cast<std::size_t>(rel(scan).expressions.first + column.column)];
}

/// Numbers of the calls that `values` use, directly or in arguments of others, and that are not part of the query yet.
std::vector<std::size_t> binding::pending_set_calls(std::vector<node> const& values) const {
    std::vector<std::size_t> found;
    std::function<bool(node)> look = [&](node part) {
        node const call = set_call_of(expr(part));
        if (call == none) return false;
        node const scan = q_.sources[static_cast<std::size_t>(expr(part).source)].relation;
        auto const number = static_cast<std::size_t>(std::ranges::find(scope_->set_calls, scan, &set_call::scan) -
                                                     scope_->set_calls.begin());
        if (scope_->set_calls[number].placed || std::ranges::find(found, number) != found.end()) return false;
        found.push_back(number);
        contains(call, look);
        return false;
    };
    if (scope_->set_calls.empty()) return found;
    for (node value : values) {
        if (value != none) contains(value, look);
    }
    std::ranges::sort(found);
    return found;
}

/// Joins the calls that `values` use to each row of `relation`.
node binding::with_set_calls(node relation, std::vector<node> const& values) {
    std::vector<std::size_t> waiting = pending_set_calls(values);
    while (!waiting.empty()) {
        // First those whose arguments wait for no others.
        std::vector<std::size_t> ready, later;
        for (std::size_t number : waiting) {
            node const call = q_.lists[static_cast<std::size_t>(rel(scope_->set_calls[number].scan).expressions.first)];
            (pending_set_calls({arguments(call).begin(), arguments(call).end()}).empty() ? ready : later)
                .push_back(number);
        }
        node scan = scope_->set_calls[ready.front()].scan;
        if (ready.size() > 1) {
            std::vector<node> calls, sources;
            std::vector<output_column> columns;
            for (std::size_t number : ready) {
                query::relation const& one = rel(scope_->set_calls[number].scan);
                calls.push_back(q_.lists[static_cast<std::size_t>(one.expressions.first)]);
                sources.push_back(one.source);
                columns.push_back({"", expr(calls.back()).type, true, {}, 0});
            }
            scan = unary(relation_kind::function_scan, none);
            rel(scan).expressions = q_.add_list(calls);
            node const together = add_source("", columns, scan);
            rel(scan).source = together;
            for (auto& e : q_.expressions) {
                if (e.kind != expression_kind::column) continue;
                auto const at = std::ranges::find(sources, e.source);
                if (at == sources.end()) continue;
                e.source = together;
                e.column = static_cast<node>(at - sources.begin());
            }
        }
        for (std::size_t i = 0; i < ready.size(); ++i) {  // EXPLAIN shows what the columns are
            query::slice const made = q_.sources[static_cast<std::size_t>(rel(scan).source)].columns;
            node const call = q_.lists[static_cast<std::size_t>(rel(scan).expressions.first) + i];
            query::slice const name = q_.add_text(signature_of(expr(call).function).name);
            q_.columns[static_cast<std::size_t>(made.first) + i].name = name;
            scope_->set_calls[ready[i]] = {scan, true};
        }
        query::relation joined;
        joined.kind = relation_kind::join;
        joined.left = relation;
        joined.right = scan;
        joined.lateral = true;
        joined.all = std::ranges::any_of(q_.view().list(rel(scan).expressions),
                                         [&](node call) { return plan::calls_volatile_function(q_.view(), call); });
        relation = q_.add(joined);
        waiting = std::move(later);
    }
    return relation;
}

/// 0A000 if there are more calls than `known`: where conditions decide what is computed, rows cannot be made.
void binding::refuse_set_calls(std::size_t known, std::string_view message) const {
    if (set_call_count() == known) return;
    node const scan = scope_->set_calls.back().scan;
    node const call = q_.lists[static_cast<std::size_t>(rel(scan).expressions.first)];
    throw at(error(errc::feature_not_supported, std::string(message))
                 .with_hint("You might be able to move the set-returning function into a LATERAL FROM item."),
             expr(call).position - 1);
}

/// ROWS FROM (f(), g()) and unnest(a, b): a row has the next value of each, NULL where one has ended.
bound_rows binding::functions_together(ast_list functions) {
    clause_entry entered(*this, clause::from_function);
    std::size_t const known = scope_->set_calls.size();
    std::vector<node> calls;
    std::vector<output_column> columns;
    auto take = [&](node value, std::string const& name, ast e) {
        node call = set_call_of(expr(value));
        if (call == none || scope_->set_calls.size() != known + 1) {
            throw at(error(errc::feature_not_supported, "ROWS FROM takes functions that return sets"), e);
        }
        std::vector<output_column> own;
        for (auto const& column : q_.view().columns_of(expr(value).source))
            own.push_back({std::string(q_.view().name(column.name)), column.type, true, {}, 0});
        if (own.size() > 1) call = call_as_records(call, own);
        scope_->set_calls.pop_back();
        calls.push_back(call);
        columns.push_back({own[0].name.empty() ? name : own[0].name, expr(call).type, true, {}, 0});
    };
    for (ast one : functions) {
        ast const e = one.list("items").front();
        std::string const name = figure_name(e);
        ast_list const given = e.list("args");
        if (is_unnest_of_several(e)) {
            for (ast array : given) take(call("unnest", {expression(array)}, e.location()), name, e);
        } else {
            take(defined_call(e, one.list("items").back().list("items")), name, e);
        }
    }
    bound_rows rows;
    rows.relation = unary(relation_kind::function_scan, none);
    rel(rows.relation).expressions = q_.add_list(calls);
    rows.source = add_source("", columns, rows.relation);
    rel(rows.relation).source = rows.source;
    rows.columns = std::move(columns);
    return rows;
}

/// A function in FROM may always refer to items on its left.
binding::from_item binding::from_function(ast item) {
    ast_list functions = item.list("functions");
    ast_list const definitions =
        item.has("coldeflist") ? item.list("coldeflist") : functions.front().list("items").back().list("items");
    ast e = functions.front().list("items").front();
    bool before = std::exchange(scope_->lateral_active, true);
    std::string name = figure_name(e);
    node value = none;
    bool set = false;
    bound_rows rows;
    bool const several = functions.size() > 1 || is_unnest_of_several(e);
    if (several) {
        if (item.has("coldeflist"))
            throw at(
                error(errc::syntax_error, "ROWS FROM() with multiple functions cannot have a column definition list"),
                definitions.front());
        rows = functions_together(functions);
    } else {
        // A set-returning call leaves its scan behind, just as in a select list.
        std::size_t known = scope_->set_calls.size();
        clause_entry entered(*this, clause::from_function);
        ast const outer_item = std::exchange(function_item_, item);
        value = defined_call(e, definitions);
        function_item_ = outer_item;
        set = scope_->set_calls.size() > known;
        if (set && (scope_->set_calls.size() > known + 1 || set_call_of(expr(value)) == none)) {
            node const inner = rel(scope_->set_calls[known].scan).expressions.first;
            throw at(error(errc::feature_not_supported, "set-returning functions must appear at top level of FROM"),
                     expr(q_.lists[static_cast<std::size_t>(inner)]).position - 1);
        }
    }
    scope_->lateral_active = before;
    bool const is_routine = set && calls_routine(expr(set_call_of(expr(value))).function);  // it gives fields already
    if (several) {
        // Each function names its column.
    } else if (set) {
        node const called = set_call_of(expr(value));
        rows.relation = scope_->set_calls.back().scan;
        scope_->set_calls.pop_back();
        rows.source = rel(rows.relation).source;
        query::slice columns = q_.sources[static_cast<std::size_t>(rows.source)].columns;
        for (node i = 0; i < columns.count; ++i) {
            auto const& column = q_.columns[static_cast<std::size_t>(columns.first + i)];
            rows.columns.push_back({std::string(q_.view().name(column.name)), column.type, true, {}, 0});
        }
        schema::object_id const domain = signature_of(expr(called).function).name.ends_with("_populate_recordset")
                                             ? exact_domain_of_value(made_, context_, argument(called, 0))
                                             : 0;
        if (domain != 0) {  // A filter checks each row even where the query reads none of its fields.
            node const checked = in_domain(value, *schema::describe_type(*context_.names.catalog, domain), -1);
            query::expression test;
            test.kind = expression_kind::is_not_null;
            test.type = {type_id::boolean};
            test.arguments = q_.add_list({checked});
            node const conditions[] = {q_.add(test)};
            rows.relation = unary(relation_kind::filter, rows.relation);
            rel(rows.relation).expressions = q_.add_list(conditions);
        }
        if (is_routine && !item.flag("ordinality")) inline_rows(rows, called);
    } else {
        rows = projected(unary(relation_kind::nothing, none), {{name, value}}, name);
    }
    bool const has_fields = is_routine ? made_.calls.back().returns_row : spread_records(rows, e.location());
    from_item made = from_rows(rows, name);
    made.lateral = uses_scope(rows.relation, scope_->number);
    scope_item& only = made.items[0];
    ast alias = item["alias"];
    if (alias) only.name = alias.text("aliasname");
    only.is_scalar = !has_fields && only.columns.size() == 1;
    if (is_routine) only.row_type = made_.calls.back().row_type;
    else if (has_fields && !several && expr(value).type.modifier >= 0) only.row_type = oid_of(expr(value).type);
    if (only.is_scalar && (!set || only.columns[0].name.empty())) only.columns[0].name = only.name;
    if (item.flag("ordinality")) {  // the number of the row, counted by a window over all of them
        query::expression count;
        count.kind = expression_kind::window_call;
        count.window = query::window_function::row_number;
        count.type = {type_id::int8};
        count.nullable = false;
        node const calls[] = {q_.add(count)};
        node numbered = unary(relation_kind::window, made.relation);
        rel(numbered).expressions = q_.add_list(calls);
        node source = add_source("", {{"ordinality", {type_id::int8}, false, {}, 0}}, numbered);
        rel(numbered).source = source;
        std::vector<target> targets;
        for (auto const& column : only.columns) targets.push_back({column.name, q_.add(column.prototype)});
        targets.push_back({"ordinality", column_of(source, 0)});
        from_item whole = from_rows(projected(numbered, targets, only.name), only.name);
        whole.lateral = made.lateral;
        made = std::move(whole);
    }
    apply_alias(made.items[0], alias, "table");
    return made;
}

}  // namespace phantomdb::sql
