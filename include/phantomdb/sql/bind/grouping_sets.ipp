/// @file Implements GROUPING SETS, ROLLUP, CUBE and GROUPING(…), with one ordinary aggregate that reads its input once.
///
///   1. GROUP BY is multiplied out to a list of sets, which become rows of VALUES:
///      (number, is empty, whether the set has each key…, the result of each GROUPING…).
///   2. Each input row is joined to each set. It is grouped by the set's number and by all keys, with NULL for those that the set lacks.
///   3. An empty set has a group even without input. So then the join is an outer one, and aggregates skip the row that it adds.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

namespace {

/// Columns of the VALUES.
constexpr int set_number_column = 0, set_is_empty_column = 1, first_set_key_column = 2;

void require_few_grouping_sets(std::size_t count) {
    if (count > 4096) throw error(errc::statement_too_complex, "too many grouping sets present (maximum 4096)");
}

/// The union of each set on the left with each on the right.
grouping_sets product_of_sets(grouping_sets const& left, grouping_sets const& right) {
    require_few_grouping_sets(left.size() * right.size());
    grouping_sets product;
    for (auto const& a : left) {
        for (auto const& b : right) product.emplace_back(a).insert(b.begin(), b.end());
    }
    return product;
}

}  // namespace

/// GROUPING(…) is bound before GROUP BY is. It holds its arguments until `grouped_by_sets` makes a column of it.
node binding::grouping_node(ast e) {
    std::vector<node> operands;
    for (ast const item : e.list("args")) operands.push_back(expression(item));
    if (operands.size() > 31) throw at(error(sqlstate{"54023"}, "GROUPING must have fewer than 32 arguments"), e);
    query::expression placeholder;
    placeholder.kind = expression_kind::coalesce;
    placeholder.flag = true;  // equal to no COALESCE
    placeholder.type = {type_id::int4};
    placeholder.arguments = q_.add_list(operands);
    placeholder.position = static_cast<node>(e.location() + 1);
    scope* const owner = aggregate_owner(placeholder);
    try {
        check_aggregate_place(*owner, e.location());
    } catch (error const&) {
        throw at(
            error(errc::grouping_error, "grouping operations are not allowed in " + std::string(name_of(owner->where))),
            e);
    }
    return owner->groupings.emplace_back(q_.add(placeholder));
}

/// The sets that an item of GROUP BY stands for. `key_of` binds an expression and gives its target.
grouping_sets binding::sets_of(ast item, std::function<std::size_t(ast)> const& key_of) {
    check_stack();
    grouping_sets sets(1);
    if (item.is("RowExpr") && item.text("row_format") == "COERCE_IMPLICIT_CAST") {
        for (ast const part : item.list("args")) sets = product_of_sets(sets, sets_of(part, key_of));
        return sets;
    }
    if (!item.is("GroupingSet")) {
        sets.front().insert(key_of(item));
        return sets;
    }
    std::string_view const kind = item.text("kind");
    if (kind == "GROUPING_SET_SETS") sets.clear();
    if (kind == "GROUPING_SET_CUBE" && item.list("content").size() > 12)
        throw at(error(errc::too_many_columns, "CUBE is limited to 12 elements"), item);
    for (ast const part : item.list("content")) {
        grouping_sets more = sets_of(part, key_of);
        if (kind == "GROUPING_SET_ROLLUP") more = product_of_sets(grouping_sets(1, sets.front()), more);
        if (kind == "GROUPING_SET_CUBE") more = product_of_sets(sets, more);
        sets.insert(kind == "GROUPING_SET_SETS" ? sets.end() : sets.begin(), more.begin(), more.end());
        require_few_grouping_sets(sets.size());
    }
    return sets;
}

/// Binds GROUP BY; no sets where there is none.
grouping_sets binding::group_clause(ast statement, std::vector<target>& targets, std::vector<std::size_t>& groups) {
    if (!statement.has("groupClause")) return {};
    bool has_twins = false;  // two result columns of one expression, which PostgreSQL keeps apart
    auto const key_of = [&](ast item) {
        std::size_t const number = output_target(item, targets, clause::group_by, false);
        node const key = targets[number].value;
        check_groupable(key, location_of(key));
        contains(key, [&](node part) {
            if (expr(part).kind == expression_kind::column &&
                std::ranges::count(scope_->windows, expr(part).source, &window::source) != 0)
                throw at(error(errc::windowing_error, "window functions are not allowed in GROUP BY"),
                         expr(part).position - 1);
            if (std::ranges::count(scope_->groupings, part) != 0)
                throw at(error(errc::grouping_error, "aggregate functions are not allowed in GROUP BY"),
                         expr(part).position - 1);
            return false;
        });
        auto const same =
            std::ranges::find_if(groups, [&](std::size_t other) { return equal(targets[other].value, key); });
        has_twins = has_twins || (same != groups.end() && *same != number);
        return same != groups.end() ? *same : groups.emplace_back(number);
    };
    grouping_sets sets(1);
    for (ast const item : statement.list("groupClause")) sets = product_of_sets(sets, sets_of(item, key_of));
    if (has_twins && sets.size() > 1)
        throw error(errc::feature_not_supported,
                    "grouping sets over two result columns of the same expression are not supported");
    if (statement.flag("groupDistinct")) {
        std::ranges::sort(sets);
        sets.erase(std::unique(sets.begin(), sets.end()), sets.end());
    }
    return sets;
}

/// Step 1.
bound_rows binding::rows_of_sets(grouping_sets const& sets, std::vector<target> const& targets,
                                 std::vector<std::size_t> const& groups) {
    std::vector<std::vector<std::size_t>> asked;  // the keys of each GROUPING
    for (node const grouping : scope_->groupings) {
        asked.emplace_back();
        for (node const operand : arguments(grouping)) {
            auto const key =
                std::ranges::find_if(groups, [&](std::size_t number) { return equal(targets[number].value, operand); });
            if (key == groups.end()) {
                throw at(error(errc::grouping_error,
                               "arguments to GROUPING must be grouping expressions of the associated query level"),
                         location_of(operand));
            }
            asked.back().push_back(*key);
        }
    }
    bound_rows rows;
    std::vector<node> cells;
    for (std::size_t i = 0; i < sets.size(); ++i) {
        check_stack();
        auto const add = [&](char const* name, type_id id, std::int64_t number) {
            cells.push_back(add_literal({id}, datum{number}, -1));
            if (i == 0) rows.columns.push_back({name, {id}, false, {}, 0});
        };
        add("number", type_id::int4, static_cast<std::int64_t>(i));
        add("is_empty", type_id::boolean, sets[i].empty());
        for (std::size_t const key : groups) add("has_key", type_id::boolean, sets[i].contains(key));
        for (auto const& keys : asked) {
            std::int64_t bits = 0;
            for (std::size_t const key : keys) bits = 2 * bits + !sets[i].contains(key);
            add("grouping", type_id::int4, bits);
        }
    }
    rows.relation = unary(relation_kind::values, none);
    rows.source = add_source("grouping_sets", rows.columns, rows.relation);
    rel(rows.relation).expressions = q_.add_list(cells);
    rel(rows.relation).width = static_cast<node>(rows.columns.size());
    rel(rows.relation).source = rows.source;
    return rows;
}

/// Step 3.
node binding::joined_to_sets(node relation, bound_rows const& sets, bool has_empty_set) {
    if (!has_empty_set) {
        node const join = unary(relation_kind::join, relation);
        rel(join).right = sets.relation;
        return join;
    }
    bound_rows const input = with_marker(relation);
    node const join = unary(relation_kind::join, sets.relation);
    rel(join).right = input.relation;
    rel(join).join = query::join_kind::left_outer;
    for (node const aggregate : scope_->aggregates) {
        node filter = has_value(input.source, 0);
        if (expr(aggregate).filter != none) filter = value_if(filter, expr(aggregate).filter);
        expr(aggregate).filter = filter;
    }
    return filtered(join, {logical(expression_kind::logical_or,
                                   {has_value(input.source, 0), column_of(sets.source, set_is_empty_column)}, 0)});
}

/// As `grouped`, for any number of sets.
node binding::grouped_by_sets(node relation, std::vector<target>& targets, std::vector<std::size_t> const& groups,
                              grouping_sets const& sets, node& having) {
    if (sets.size() <= 1 && scope_->groupings.empty()) return grouped(relation, targets, groups, having);
    auto const is_grouping = [&](node part) { return std::ranges::count(scope_->groupings, part) != 0; };
    if (std::ranges::any_of(scope_->aggregates, [&](node each) { return contains(each, is_grouping); }))
        throw error(errc::grouping_error, "aggregate function calls cannot be nested");
    bound_rows const rows = rows_of_sets(sets, targets, groups);
    relation = joined_to_sets(relation, rows, std::ranges::any_of(sets, [](auto const& set) { return set.empty(); }));

    std::size_t const target_count = targets.size();
    std::vector<std::size_t> keys = groups;
    auto const add_key = [&](int column) {
        keys.push_back(targets.size());
        targets.push_back({"", column_of(rows.source, column), true});
        return targets.back().value;
    };
    add_key(set_number_column);
    int column = first_set_key_column + static_cast<int>(groups.size());
    for (node const grouping : scope_->groupings) {
        node const result = add_key(column++);
        expr(grouping) = expr(result);
    }
    auto const is_in_all_sets = [&](std::size_t key) {
        return std::ranges::all_of(sets, [&](auto const& set) { return set.contains(key); });
    };
    for (std::size_t const key : groups) {
        if (is_in_all_sets(key)) continue;
        node& value = targets[key].value;
        // `grouped` leaves constants alone, but this one becomes NULL in some groups.
        if (expr(value).kind == expression_kind::literal) value = unfolded_cast(value, expr(value).type, true);
        scope_->partial_keys.push_back(value);
    }

    std::size_t const first_above = q_.expressions.size();
    node const aggregate = grouped(relation, targets, keys, having);
    targets.resize(target_count);
    for (std::size_t i = first_above; i < q_.expressions.size(); ++i) q_.expressions[i].nullable = true;
    for (std::size_t i = 0; i < groups.size(); ++i) {
        if (is_in_all_sets(groups[i])) continue;
        auto const place = static_cast<std::size_t>(rel(aggregate).expressions.first) + i;
        node const key = value_if(column_of(rows.source, first_set_key_column + static_cast<int>(i)), q_.lists[place]);
        q_.lists[place] = key;
        query::slice const columns = q_.sources[static_cast<std::size_t>(rel(aggregate).source)].columns;
        q_.columns[static_cast<std::size_t>(columns.first) + i].nullable = true;
    }
    return aggregate;
}

}  // namespace phantomdb::sql
