/// @file Implements reads and changes of a table with children.
///
/// 1. In FROM it is the UNION ALL of itself and its descendants. Behind the table's columns stand `tableoid` and the row key, by which
///    FOR UPDATE locks a row of whichever table.
/// 2. An UPDATE or DELETE is bound once for each of the tables, so that each has its own indexes, checks and row triggers. The
///    statement sees only the columns of the table that it names.
/// 3. Only rights on the named table are asked for.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/plan/rewrite/properties.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/sql/bind/binding.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// A transition table would have to hold the rows of the children, too.
void refuse_transition_tables(schema::table_descriptor const& table, schema::trigger_event event) {
    for (schema::trigger_descriptor const& trigger : table.triggers) {
        bool const has_tables = !trigger.old_table.empty() || !trigger.new_table.empty();
        if (!has_tables || trigger.each_row || !trigger.is_for(event)) continue;
        throw error(errc::feature_not_supported,
                    "transition tables of trigger \"" + trigger.name + "\" do not take rows of child tables")
            .with_hint("Change one table at a time, with ONLY.");
    }
}

/// A subquery that reads the parent is bound for each table and has a branch for each, so the statement grows with their square.
constexpr std::size_t most_relations_of_change = 100'000;

/// What a change has to compute once must be the same for each table: no locks, no volatile functions. That is its FROM, which may be
/// `none`, and subqueries that do not depend on the row. Nodes below the `first_` ones are of WITH items, which all tables share.
void refuse_repeated_effects(query::query_view const& q, node from, std::size_t first_relation,
                             std::size_t first_expression) {
    auto const refuse_effects = [&](node relation) {
        bool const has_effects = plan::has_relation(q, relation, [&](query::relation const& r) {
            if (&r < &q.relations[first_relation]) return false;
            bool found = plan::changes_or_locks(r);
            plan::for_each_expression(q, r, [&](node e) { found = found || plan::is_volatile(q, e); });
            return found;
        });
        if (!has_effects) return;
        throw error(errc::feature_not_supported,
                    "a subquery that locks rows or is volatile is not supported in a change of a table with children")
            .with_hint("Put the subquery into WITH, which is computed once, or change one table with ONLY.");
    };
    if (from != none) refuse_effects(from);
    for (std::size_t i = first_expression; i < q.expressions.size(); ++i) {
        node const subquery = q.expressions[i].relation;
        if (subquery != none && plan::uses_of_relation(q, subquery).empty()) refuse_effects(subquery);
    }
}

}  // namespace

/// UNION ALL of rows with the same types. The tree is balanced: a table may have thousands of children.
bound_rows binding::union_of(std::span<bound_rows const> branches) {
    if (branches.size() == 1) return branches.front();
    bound_rows rows = union_of(branches.first(branches.size() / 2));
    bound_rows const right = union_of(branches.subspan(branches.size() / 2));
    for (std::size_t i = 0; i < rows.columns.size(); ++i) rows.columns[i].nullable |= right.columns[i].nullable;
    rows.relation = q_.add(query::relation{
        .kind = query::relation_kind::set_operation, .all = true, .left = rows.relation, .right = right.relation});
    rows.source = add_source("", rows.columns, rows.relation);
    rel(rows.relation).source = rows.source;
    return rows;
}

/// One branch of the union: the rows of `member` with the columns of `ancestor`.
bound_rows binding::rows_as_ancestor(shared_table const& member, schema::table_descriptor const& ancestor,
                                     std::string const& name) {
    node const scan = q_.add(query::relation{.kind = query::relation_kind::table, .table = table_ordinal(member)});
    node const source = row_item(member, name, scan).source;
    rel(scan).source = source;
    std::vector<target> targets;
    for (schema::column_descriptor const& column : ancestor.columns) {
        int const ordinal = column.dropped ? -1 : member->find_column(column.name);
        // In the middle of an ALTER TABLE, views are bound while a child still lacks what its parent has.
        bool const has_it = ordinal >= 0 && member->columns[static_cast<std::size_t>(ordinal)].type == column.type;
        targets.push_back({column.name, has_it ? column_of(source, ordinal) : add_null(column.type)});
    }
    targets.push_back({"tableoid", add_literal({type_id::oid}, datum{std::int64_t{member->id}}, -1)});
    targets.push_back({"row key", row_key_of(source)});
    return projected(scan, targets, name);
}

/// As `table_item`, with the rows of all descendants.
scope_item binding::hierarchy_item(shared_table const& table, std::string name) {
    std::vector<bound_rows> branches{rows_as_ancestor(table, *table, name)};
    for (shared_table const& descendant : schema::descendants_of(*context_.names.catalog, *table))
        branches.push_back(rows_as_ancestor(descendant, *table, descendant->name));
    bound_rows const rows = union_of(branches);
    q_.sources[static_cast<std::size_t>(rows.source)].name = q_.add_text(name);
    scope_item item = item_of_source(rows.source, std::move(name), rows.relation);
    item.columns.resize(table->columns.size());
    std::erase_if(item.columns, [&](scope_column const& column) {
        return table->columns[static_cast<std::size_t>(column.prototype.column)].dropped;
    });
    item.table = table;
    item.schema = table->schema_name;
    item.has_descendants = true;
    node const use = source_uses_[static_cast<std::size_t>(item.source)] = add_use(table->id, schema::rights::select);
    for (bound_rows const& branch : branches)
        note_secured_access({rel(rel(branch.relation).left).source, table, use, use});
    note_secured_access({rows.source, table, use, use});
    return item;
}

/// Whether a change of `range`, which has led to `table`, reaches children. Of views, the one that names the table says ONLY.
bool binding::changes_descendants(ast range, schema::table_descriptor const& table) const {
    if (table.children.empty()) return false;
    if (!scope_->changed_views.empty()) range = scope_->changed_views.front().query.list("fromClause").front();
    return range.flag("inh");
}

/// A row of the table that is being changed, as one of the table that the statement names.
scope_item binding::as_named_table(scope_item row) const {
    if (!scope_->changed_ancestor) return row;
    return as_row_of(std::move(row), *scope_->changed_ancestor);
}

scope_item binding::as_row_of(scope_item row, schema::table_descriptor const& ancestor) {
    std::vector<scope_column> const own = std::exchange(row.columns, {});
    for (schema::column_descriptor const& column : ancestor.columns) {
        auto const found = std::ranges::find(own, column.name, &scope_column::name);
        if (!column.dropped && found != own.end()) row.columns.push_back(*found);
    }
    row.schema = ancestor.schema_name;
    row.row_type = schema::row_type_id(ancestor.id);
    return row;
}

/// `change_of` binds the statement for one table.
bound_rows binding::change_with_descendants(ast statement, shared_table const& table,
                                            bound_rows (binding::*change_of)(ast, shared_table const&)) {
    if (table->is_partitioned() || !changes_descendants(statement["relation"], *table))
        return (this->*change_of)(statement, table);
    if (statement["whereClause"].is("CurrentOfExpr")) {
        throw error(errc::feature_not_supported, "WHERE CURRENT OF is not supported on a table with children")
            .with_hint("Name one table with ONLY, in the cursor and here.");
    }
    refuse_transition_tables(*table,
                             statement.is("UpdateStmt") ? schema::trigger_event::update : schema::trigger_event::erase);
    auto const change_in = [&](bound_rows const& rows) {
        return rows.source == none ? rows.relation : rel(rows.relation).left;
    };
    std::size_t const first_relation = q_.relations.size(), first_expression = q_.expressions.size();
    std::vector<bound_rows> branches{(this->*change_of)(statement, table)};
    node input = rel(change_in(branches.front())).left;
    while (rel(input).kind == query::relation_kind::filter) input = rel(input).left;
    refuse_repeated_effects(q_.view(), rel(input).right, first_relation, first_expression);
    std::size_t const noted_names = made_.names.size();
    scope_->changed_ancestor = table;
    for (shared_table const& descendant : schema::descendants_of(*context_.names.catalog, *table)) {
        check_cancelled();
        if (q_.relations.size() > most_relations_of_change) {
            throw error(errc::statement_too_complex,
                        "statement too complex: its subqueries are repeated for each child of \"" + table->name + "\"")
                .with_hint("Put the subqueries into WITH, which is computed once.");
        }
        scope_->items.clear();
        std::size_t const use = made_.uses.size();  // the changed table's comes first
        branches.push_back((this->*change_of)(statement, descendant));
        made_.uses[use].rights = 0;
        node const change = change_in(branches.back());
        for (node const source : {rel(change).target, rel(change).source})  // for EXPLAIN
            q_.sources[static_cast<std::size_t>(source)].name = q_.add_text(descendant->name);
    }
    made_.names.resize(noted_names);
    if (branches.front().source != none) return union_of(branches);
    for (bound_rows& branch : branches) branch = projected(branch.relation, {}, "");
    bound_rows without_columns;
    without_columns.relation = union_of(branches).relation;
    return without_columns;
}

}  // namespace phantomdb::sql
