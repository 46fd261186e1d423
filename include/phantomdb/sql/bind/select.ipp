/// @file Implements SELECT. The relations of one, from the bottom up:
///
///     FROM → filter (WHERE) → aggregate → filter (HAVING) → windows → set-returning calls of the select list, then
///       plain:        sort → lock_rows → limit → project
///       DISTINCT:     project → distinct → sort → limit
///       DISTINCT ON:  project with its keys → sort → distinct → limit → project without them
///
/// Where ORDER BY names a result that would differ if computed twice, the project comes first there, too. Some entries of the
/// select list then wait until after the sort: postponed_targets.ipp.
#pragma once

#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/types.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

bound_rows binding::select(ast statement, bool keep_unknown) {
    check_stack();
    if (statement.has("intoClause")) {
        throw at(error(errc::syntax_error, "SELECT ... INTO is not allowed here"), statement["intoClause"]["rel"]);
    }
    if (statement.text("op") != "SETOP_NONE" || statement.has("valuesLists")) {
        refuse_locks_of_set(statement);
        scope_entry entered(*this);
        with(statement["withClause"], entered.inner);
        bool is_values = statement.has("valuesLists");
        bound_rows rows = is_values ? values(statement) : set_operation(statement, true);
        rows = ordered_output(std::move(rows), statement, is_values ? "VALUES" : "UNION/INTERSECT/EXCEPT");
        return rows;
    }
    return simple_select(statement, keep_unknown);
}

bound_rows binding::simple_select(ast statement, bool keep_unknown) {
    scope_entry entered(*this);
    scope& inner = entered.inner;
    inner.locking = locks_of(statement);  // before other queries are bound, which would take what is meant for this one
    with(statement["withClause"], inner);
    inner.window_definitions = statement.list("windowClause");

    node relation = from(statement.list("fromClause"));
    std::vector<target> targets = target_list(statement.list("targetList"), clause::select_list);
    carry_search_columns(targets);
    if (targets.empty() && statement.has("distinctClause")) {
        throw at(error(errc::syntax_error, "SELECT DISTINCT must have at least one column"), -1);
    }
    std::vector<node> where;
    if (statement.has("whereClause")) add_conjuncts(condition(statement["whereClause"], clause::where, "WHERE"), where);
    node having = statement.has("havingClause") ? condition(statement["havingClause"], clause::having, "HAVING") : none;

    std::vector<target_order> order = order_by(statement.list("sortClause"), targets);

    std::vector<std::size_t> groups;
    grouping_sets const sets = group_clause(statement, targets, groups);

    // DISTINCT is a list with one empty element; DISTINCT ON a list of expressions.
    bool distinct = statement.has("distinctClause");
    bool distinct_on = distinct && !statement.list("distinctClause").front().kind().empty();
    std::vector<std::size_t> distinct_keys;
    if (distinct_on) {
        for (ast item : statement.list("distinctClause")) {
            std::size_t number = output_target(item, targets, clause::distinct_on, true);
            check_groupable(targets[number].value, location_of(targets[number].value));
            distinct_keys.push_back(number);
        }
        // ORDER BY has to begin with these, in any order.
        bool other = false;
        std::vector<std::size_t> sorted_by;
        auto refuse = [&](std::size_t number) {
            auto place = std::find(distinct_keys.begin(), distinct_keys.end(), number) - distinct_keys.begin();
            throw at(error(errc::invalid_column_reference,
                           "SELECT DISTINCT ON expressions must match initial ORDER BY expressions"),
                     location_of_ast(statement.list("distinctClause")[static_cast<std::size_t>(place)]));
        };
        for (auto const& key : order) {
            bool listed = std::find(distinct_keys.begin(), distinct_keys.end(), key.target) != distinct_keys.end();
            if (listed && other) refuse(key.target);
            if (listed) sorted_by.push_back(key.target);
            other = other || !listed;
        }
        for (std::size_t number : distinct_keys) {
            if (std::find(sorted_by.begin(), sorted_by.end(), number) != sorted_by.end()) continue;
            if (other) refuse(number);
            // PostgreSQL always sorts for DISTINCT ON, and applications rely on that order.
            if (statement.text("limitOption") != "LIMIT_OPTION_WITH_TIES") order.push_back({number});
        }
    } else if (distinct) {
        for (auto const& key : order) {
            if (!targets[key.target].hidden) continue;
            throw at(error(errc::invalid_column_reference,
                           "for SELECT DISTINCT, ORDER BY expressions must appear in select list"),
                     location_of(targets[key.target].value));
        }
        for (auto const& each : targets) {
            if (!each.hidden) check_groupable(each.value, location_of(each.value));
        }
    }
    node offset = limit_expression(statement["limitOffset"], clause::offset);
    node count = limit_expression(statement["limitCount"], clause::limit);
    bool with_ties = statement.text("limitOption") == "LIMIT_OPTION_WITH_TIES";
    if (with_ties && order.empty()) {
        throw error(errc::syntax_error, "WITH TIES cannot be specified without ORDER BY clause");
    }
    if (with_ties && statement["limitCount"].flag("isnull")) {
        throw error(errc::invalid_limit, "row count cannot be null in FETCH FIRST ... WITH TIES clause");
    }
    for (ast definition : inner.window_definitions) {  // unused ones are checked as well
        bool used = std::any_of(inner.windows.begin(), inner.windows.end(),
                                [&](auto const& each) { return each.name == definition.text("name"); });
        if (!used) {
            window unused;
            define_window(unused, definition);
        }
    }
    if (!keep_unknown || distinct) {
        for (auto& each : targets) each.value = resolve_unknown(each.value);
    }

    relation = filtered(relation, where);
    for (auto const& item : inner.items) {
        bool self = item.relation != none && rel(item.relation).kind == relation_kind::working;
        if (!self || inner.aggregates.empty()) continue;
        throw at(
            error(errc::invalid_recursion, "aggregate functions are not allowed in a recursive query's recursive term"),
            expr(inner.aggregates[0]).position - 1);
    }
    bool grouping =
        !inner.aggregates.empty() || statement.has("groupClause") || having != none || !inner.groupings.empty();
    if (statement.identity() == context_.keyed_select.identity() && !grouping && !distinct && inner.windows.empty())
        add_row_keys(statement, targets);
    if (grouping) {
        std::vector<node> keys;
        for (std::size_t number : groups) keys.push_back(targets[number].value);
        relation = with_set_calls(relation, keys);
        relation = grouped_by_sets(relation, targets, groups, sets, having);
        if (having != none) {
            std::vector<node> conjuncts;
            add_conjuncts(having, conjuncts);
            relation = filtered(relation, conjuncts);
        }
    }
    std::vector<node> window_keys, values;
    for (auto const& over : inner.windows) {
        window_keys.insert(window_keys.end(), over.partition.begin(), over.partition.end());
        for (auto const& key : over.order) window_keys.push_back(key.expression);
    }
    relation = windowed(with_set_calls(relation, window_keys));
    for (auto const& each : targets) values.push_back(each.value);
    bool const order_picks_rows = distinct_on && statement.has("sortClause");
    auto const is_key = [&](std::size_t i) {
        return std::ranges::count(order, i, &target_order::target) != 0 || std::ranges::count(distinct_keys, i) != 0;
    };
    auto const returns_set = [&](std::size_t i) { return !pending_set_calls({values[i]}).empty(); };
    bool postpones_sets = order_picks_rows;
    for (std::size_t i = 0; postpones_sets && i < targets.size(); ++i) postpones_sets = !is_key(i) || !returns_set(i);
    std::vector<std::size_t> postponed;
    for (std::size_t i = 0; statement.has("sortClause") && (distinct_on || !distinct) && i < targets.size(); ++i) {
        if (is_key(i) || targets[i].hidden) continue;
        if (returns_set(i) ? postpones_sets : plan::calls_volatile_function(q_.view(), values[i]))
            postponed.push_back(i);
    }
    if (!postpones_sets) relation = with_set_calls(relation, values);

    auto keys_over = [&](auto const& value_of) {
        std::vector<query::sort_key> keys;
        for (auto const& each : order) keys.push_back({value_of(each.target), each.descending, each.nulls_first});
        return keys;
    };
    auto sorted = [&](node below, std::vector<query::sort_key> const& keys) {
        if (keys.empty()) return below;
        node made = unary(relation_kind::sort, below);
        rel(made).sort = q_.add_keys(keys);
        return made;
    };
    refuse_locks_of_groups(statement);
    auto computed_once = [&](target_order const& key) {
        return !targets[key.target].hidden && contains(targets[key.target].value, [&](node part) {
            return expr(part).kind == expression_kind::call &&
                   signature_of(expr(part).function).changes() == volatility::volatile_;
        });
    };
    if (!distinct && std::none_of(order.begin(), order.end(), computed_once)) {
        relation = sorted(relation, keys_over([&](std::size_t i) { return targets[i].value; }));
        relation = locked(relation);
        return limited_output(relation, targets, count, offset, with_ties);
    }
    relation = locked(relation);

    // The project first, with hidden columns where sorting needs them.
    std::vector<target> all = targets;
    bool hidden = std::any_of(all.begin(), all.end(), [](target const& each) { return each.hidden; }) &&
                  (distinct_on || !distinct);
    if (hidden) {
        for (auto& each : all) each.hidden = false;
    }
    if (!postponed.empty()) carry_inputs(relation, all, postponed);
    std::vector<int> places;  // column of each target
    for (auto const& each : all) places.push_back(each.hidden ? -1 : static_cast<int>(places.size()));
    bound_rows rows = projected(relation, all, "");
    auto column = [&](std::size_t i) { return column_of(rows.source, places[i]); };
    auto add_distinct = [&] {
        rows.relation = unary(relation_kind::distinct, rows.relation);
        std::vector<node> on;
        for (std::size_t number : distinct_keys) on.push_back(column(number));
        rel(rows.relation).expressions = q_.add_list(on);
    };
    if (distinct && !order_picks_rows) add_distinct();
    rows.relation = sorted(rows.relation, keys_over(column));
    if (order_picks_rows) add_distinct();
    if (!postponed.empty()) {
        relation = over_carried(rows, all, targets, postponed);
        return limited_output(relation, targets, count, offset, with_ties);
    }
    rows.relation = limited(rows.relation, count, offset, with_ties);
    if (!hidden) return rows;
    std::vector<target> shown;
    for (std::size_t i = 0; i < targets.size(); ++i) {
        if (!targets[i].hidden) shown.push_back({targets[i].name, column(i)});
    }
    return projected(rows.relation, shown, "");
}

node binding::limit_expression(ast value, clause where) {
    if (!value) return none;
    if (value.is("A_Const") && value.flag("isnull")) return none;  // LIMIT ALL, LIMIT NULL
    node bound = expression(value, where);
    type_id given = type(bound);
    node made = coerce(bound, {type_id::int8}, coercion::assignment);
    std::string what(name_of(where));
    if (made == none) {
        throw at(error(errc::datatype_mismatch,
                       "argument of " + what + " must be type bigint, not type " + std::string(facts(given).name)),
                 location_of(bound));
    }
    contains(made, [&](node part) {
        bool here = expr(part).kind == expression_kind::column &&
                    source_scopes_[static_cast<std::size_t>(expr(part).source)] == scope_->number;
        if (here) {
            throw at(error(errc::invalid_column_reference, "argument of " + what + " must not contain variables"),
                     expr(part).position - 1);
        }
        return false;
    });
    return made;
}

node binding::limited(node relation, node count, node offset, bool with_ties) {
    if (count == none && offset == none) return relation;
    node made = unary(relation_kind::limit, relation);
    rel(made).limit = count;
    rel(made).offset = offset;
    rel(made).with_ties = with_ties;
    return made;
}

}  // namespace phantomdb::sql
