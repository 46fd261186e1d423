/// @file Implements MERGE with the operators of INSERT, UPDATE and DELETE.
///
///   1. Source and target are joined once, into a common table: the target's columns, its row key, the number of the first WHEN
///      that holds, and the columns of the source that actions read.
///   2. Each WHEN is a change over the rows with its number. `relation::all` makes it refuse to meet a row twice.
///   3. Deletes run first and inserts last, so that unique keys are free before they are taken.
///
/// If triggers or side effects could observe in which order the rows are changed, the common table holds one row of the join, and the
/// changes run for each row in turn.
#pragma once

#include <phantomdb/plan/side_effects.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

/// The change of one WHEN, still without its rows; none for DO NOTHING. The first item in scope is the target.
node binding::merge_action(ast statement, ast when) {
    using kind = query::relation_kind;
    std::string_view const command = when.text("commandType");
    if (command == "CMD_NOTHING") return none;
    if (command == "CMD_INSERT") {
        // An INSERT … VALUES, to which the source's columns are those of an outer query.
        auto const tree = [](ast part) { return *static_cast<boost::json::value const*>(part.identity()); };
        boost::json::value written;
        auto& fields = written.emplace_object();
        fields["relation"] = tree(statement["relation"]);
        fields["override"] = when.text("override");
        if (when.has("targetList")) fields["cols"] = tree(when["targetList"]);
        if (when.has("values")) {
            auto& lists = fields["selectStmt"].emplace_object()["valuesLists"].emplace_array();
            lists.emplace_back(nullptr).emplace_object()["items"] = tree(when["values"]);
        }
        clause_entry entered(*this, clause::values);
        node const change = insert(ast(&written)).relation;
        if (rel(rel(change).left).kind != kind::nothing)
            throw error(errc::feature_not_supported, "set-returning functions are not allowed in MERGE");
        return change;
    }
    scope_item const item = scope_->items.front();
    bool const updates = command == "CMD_UPDATE";
    std::vector<node> columns, results;
    assignments(when.list("targetList"), *item.table, columns, results);
    relation_use& use = *use_of(item.source);
    use.rights |= updates ? schema::rights::update : schema::rights::erase;
    use.updated.insert(use.updated.end(), columns.begin(), columns.end());
    node const change = unary(updates ? kind::update : kind::erase, none);
    rel(change).all = true;
    rel(change).table = table_ordinal(item.table);
    rel(change).assigned = q_.add_list(columns);
    rel(change).expressions = q_.add_list(results);
    rel(change).source = row_item(item.table, item.name, change).source;
    return changed(change, item.table, item.name, {}, {}).relation;
}

bound_rows binding::merge(ast statement) {
    using kind = query::expression_kind;
    if (scope_ != nullptr) throw error(errc::feature_not_supported, "MERGE not supported in WITH query");
    if (statement["withClause"].flag("recursive"))
        throw error(errc::syntax_error, "WITH RECURSIVE is not supported for MERGE statement");
    scope_entry entered(*this);
    made_.read_only = false;
    with(statement["withClause"], entered.inner);
    ast const range = statement["relation"];
    if (find_relation(range).type == schema::relation_type::view) {
        throw error(errc::feature_not_supported,
                    "cannot execute MERGE on relation \"" + std::string(range.text("relname")) + "\"")
            .with_detail("This operation is not supported for views.");
    }
    shared_table const table = changed_table(range, "merge into");
    if (!table->is_partitioned() && changes_descendants(range, *table)) {
        throw error(errc::feature_not_supported, "MERGE is not supported on a table with children")
            .with_hint("Use MERGE INTO ONLY, or UPDATE and DELETE.");
    }
    std::string const name(range.has("alias") ? range["alias"].text("aliasname") : range.text("relname"));
    from_item given = from_element(statement["sourceRelation"]);
    std::vector<scope_item> items{table_item(table, name, 0)};
    rel(items[0].relation).all = table->is_partitioned() && !range.flag("inh");
    make_nullable(items);
    check_names(items, given.items, -1);
    add_items(items);
    add_items(std::move(given.items));
    std::vector<node> on;
    add_conjuncts(condition(statement["joinCondition"], clause::join_on, "JOIN/ON"), on);
    node const joined = unary(query::relation_kind::join, given.relation);
    rel(joined).right = items[0].relation;
    rel(joined).expressions = q_.add_list(on);

    std::vector<target> carried;
    for (auto const& column : table->columns) {
        carried.push_back({column.name, column_of(items[0].source, static_cast<int>(carried.size()))});
        expr(carried.back().value).nullable = true;
    }
    carried.push_back({"row key", row_key_of(items[0].source)});
    std::vector<node> cases, actions;
    bool is_covered[2] = {};
    for (ast when : statement.list("mergeWhenClauses")) {
        bool const matched = when.flag("matched");
        if (std::exchange(is_covered[matched], !when.has("condition")))
            throw error(errc::syntax_error, "unreachable WHEN clause specified after unconditional WHEN clause");
        if (!matched) rel(joined).join = query::join_kind::left_outer;
        scope_->items[0].named = scope_->items[0].shown = matched;
        node test = q_.add(query::expression{.kind = matched ? kind::is_not_null : kind::is_null,
                                             .type = {type_id::boolean},
                                             .arguments = q_.add_list({row_key_of(items[0].source)})});
        if (when.has("condition"))
            test = logical(kind::logical_and, {test, condition(when["condition"], clause::where, "WHEN")}, 0);
        node const change = merge_action(statement, when);
        if (change != none) actions.push_back(change);
        else use_of(items[0].source)->rights |= schema::rights::select;
        cases.insert(cases.end(), {test, add_literal({type_id::int4}, datum{std::int64_t{change}}, -1)});
    }
    cases.push_back(add_null({type_id::int4}));
    carried.push_back(
        {"action",
         q_.add(query::expression{.kind = kind::case_when, .type = {type_id::int4}, .arguments = q_.add_list(cases)})});
    bool const row_by_row = merges_row_by_row(*table, joined, carried.back().value, actions);
    return merge_changes(joined, std::move(carried), actions, name, row_by_row);
}

/// Whether triggers or side effects can tell the source's order from that of the clauses. `chooser` holds the WHEN conditions.
bool binding::merges_row_by_row(schema::table_descriptor const& table, node joined, node chooser,
                                std::vector<node> const& actions) const {
    query::query_view const q = q_.view();
    bool const choice_has_effects =
        plan::expression_has_side_effects(q, chooser) || plan::relation_has_side_effects(q, joined);
    auto const actions_with_effects = std::ranges::count_if(actions, [&](node change) {
        bool found = false;
        plan::for_each_expression(q, rel(change),
                                  [&](node e) { found = found || plan::expression_has_side_effects(q, e); });
        return found;
    });
    // Triggers and volatile routines can read the table, and so they see the work of every clause.
    auto const has_row_triggers = [](auto const& member) {
        return std::ranges::any_of(member->triggers, &schema::trigger_descriptor::each_row);
    };
    bool const is_watched =
        has_row_triggers(&table) ||
        std::ranges::any_of(schema::partitions_of(*context_.names.catalog, table), has_row_triggers) ||
        std::ranges::any_of(q.expressions, [](query::expression const& e) {
            return plan::is_side_effect(e) &&
                   (e.function == function_id::call_volatile_routine || e.function == function_id::routine_rows);
        });
    if (is_watched) return actions.size() > 1 || choice_has_effects;
    return actions_with_effects + choice_has_effects > 1;
}

/// Gives each action its rows. The last of `carried` says which action takes a row.
bound_rows binding::merge_changes(node joined, std::vector<target> carried, std::vector<node> const& actions,
                                  std::string const& name, bool row_by_row) {
    using kind = query::relation_kind;
    int const chooser = static_cast<int>(carried.size()) - 1;
    auto const carry = [&](node e) -> int {
        if (expr(e).kind != query::expression_kind::column ||
            source_scopes_[static_cast<std::size_t>(expr(e).source)] != scope_->number)
            return -1;
        auto const place = std::ranges::find_if(carried,
                                                [&](target const& one) {
                                                    return expr(one.value).source == expr(e).source &&
                                                           expr(one.value).column == expr(e).column;
                                                }) -
                           carried.begin();
        if (place == std::ssize(carried)) carried.push_back({"value", e});
        return static_cast<int>(place);
    };
    for (node change : actions) rewrite_list(rel(change).expressions, [&](node e) { return carry(e), none; });
    bound_rows const all_rows = projected(joined, carried, name);
    std::vector<target> one_row;
    for (std::size_t i = 0; row_by_row && i < carried.size(); ++i)
        one_row.push_back({carried[i].name, column_of(all_rows.source, static_cast<int>(i))});
    bound_rows const rows = row_by_row ? projected(unary(kind::nothing, none), one_row, name) : all_rows;
    node whole = unary(kind::nothing, none);
    for (kind turn : {kind::erase, kind::update, kind::insert}) {
        for (node change : actions) {
            if (rel(change).kind != turn) continue;
            node const use = unary(kind::common, rows.relation);
            node const source = rel(use).source = add_source(name, rows.columns, use);
            rewrite_list(rel(change).expressions,
                         [&](node e) { return carry(e) < 0 ? none : column_of(source, carry(e)); });
            node const number = add_literal({type_id::int4}, datum{std::int64_t{change}}, -1);
            node const chosen = filtered(use, {operation("=", column_of(source, chooser), number, -1)});
            rel(change).left = chosen;
            if (turn != kind::insert) rel(change).target = source;
            // One row however many change; the right side of such a join runs first.
            node const counted = unary(kind::aggregate, change);
            rel(counted).aggregates = q_.add_list({q_.add(query::expression{.kind = query::expression_kind::aggregate,
                                                                            .type = {type_id::int8},
                                                                            .aggregate = aggregate_id::count_all})});
            rel(counted).source = add_source("", {{"count", {type_id::int8}, false, {}, 0}}, counted);
            whole = q_.add(query::relation{.kind = kind::join, .lateral = true, .left = counted, .right = whole});
        }
    }
    if (row_by_row)
        whole = q_.add(query::relation{
            .kind = kind::join, .all = true, .lateral = true, .left = all_rows.relation, .right = whole});
    return projected(whole, {}, "");
}

}  // namespace phantomdb::sql
