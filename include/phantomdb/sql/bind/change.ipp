/// @file Implements INSERT, UPDATE and DELETE, with what belongs to the changed table: defaults, generated columns, checks.
///
/// The row after the change is a source of its own, which checks, generated columns and RETURNING refer to; the rows that
/// UPDATE and DELETE find are the source of a scan below (`target`).
#pragma once

#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/schema/view_triggers.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/types.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::relation_kind;

namespace {

constexpr sqlstate generated_always{"428C9"};

}  // namespace

binding::shared_table binding::changed_table(ast range, std::string_view verb) {
    std::string name(range.text("relname"));
    schema::relation_reference found = find_relation(range);
    if (found.type == schema::relation_type::view) found = below_views(found, verb);
    if (found.type == schema::relation_type::view) return schema::table_or_view(*context_.names.catalog, found.id);
    if (found.type != schema::relation_type::table) {
        throw error(errc::wrong_object_type,
                    "cannot change " + std::string(found.type == schema::relation_type::index ? "index" : "sequence") +
                        " \"" + name + "\"");
    }
    if (found.id < schema::first_user_id) {
        throw error(errc::insufficient_privilege, "permission denied: \"" + name + "\" is a system catalog");
    }
    schema::refuse_materialized(*context_.names.catalog->table(found.id), "change");
    return context_.names.catalog->table(found.id);
}

std::size_t binding::assigned_column(ast item, schema::table_descriptor const& table) const {
    std::string name(item.text("name"));
    int column = changed_column(table, name);
    if (column < 0) {
        throw at(
            error(errc::undefined_column, "column \"" + name + "\" of relation \"" + table.name + "\" does not exist"),
            item);
    }
    return static_cast<std::size_t>(column);
}

node binding::assigned(schema::table_descriptor const& table, std::size_t column, node value) {
    auto const& into = table.columns[column];
    sql_type const given = expr(value).type;
    note_parameter_domain(value, into.domain);
    if (node made = coerce(value, into.type, coercion::assignment); made != none) return made;
    throw at(error(errc::datatype_mismatch, "column \"" + into.name + "\" is of type " + shown(into.type) +
                                                " but expression is of type " + shown(given))
                 .with_hint("You will need to rewrite or cast the expression."),
             location_of(value));
}

/// Binds SQL text kept in the catalog; `row` is what its column names mean, if anything.
node binding::stored_expression(std::string_view sql, clause where, scope_item const* row) {
    parsed_expression parsed = parse_expression(sql);
    stored_scripts_.push_back(parsed.script);
    stored_text entered(*this, parsed.script.text());
    struct reading {
        bool& noted;
        bool before;
        ~reading() { noted = before; }
    } const unnoted{notes_reads_, std::exchange(notes_reads_, false)};
    scope_entry place(*this);
    if (row) add_items({*row});
    return expression(parsed.root, where);
}

node binding::default_of(schema::table_descriptor const& table, std::size_t column) {
    auto const& into = table.columns[column];
    if (into.dropped || into.generated == schema::generation::always_stored) return add_null(into.type);
    if (!into.default_expression.empty()) {
        return assigned(table, column, stored_expression(into.default_expression, clause::stored_default, nullptr));
    }
    return add_null(into.type);
}

/// The table's CHECK conditions and generated columns, over the row after the change.
void binding::add_constraints(node change, shared_table const& table) {
    scope_item row = item_of_source(rel(change).source, table->name, change);
    row.schema = table->schema_name;
    std::vector<node> checks, generated;
    for (auto const& check : table->checks) {
        checks.push_back(to_boolean(stored_expression(check.expression, clause::stored_check, &row), "CHECK"));
    }
    for (std::size_t i = 0; i < table->columns.size(); ++i) {
        auto const& column = table->columns[i];
        if (column.dropped || column.generated != schema::generation::always_stored) continue;
        generated.push_back(static_cast<node>(i));
        generated.push_back(
            assigned(*table, i, stored_expression(column.default_expression, clause::stored_generated, &row)));
    }
    rel(change).checks = q_.add_list(checks);
    rel(change).generated = q_.add_list(generated);
}

void binding::add_guard(node change, query::guard_phase phase, std::string const& message, node condition) {
    auto const present = q_.view().list(rel(change).checks);
    std::vector<node> checks(present.begin(), present.end());
    checks.push_back(add_literal({type_id::int4}, datum{static_cast<std::int64_t>(phase)}, -1));
    checks.push_back(add_literal({type_id::text}, datum{std::string_view(message)}, -1));
    checks.push_back(condition);
    rel(change).checks = q_.add_list(checks);
}

/// Finishes a change: constraints, RETURNING.
bound_rows binding::changed(node change, shared_table const& table, std::string name, std::vector<scope_item> others,
                            ast_list returning) {
    if (rel(change).kind != relation_kind::erase) add_constraints(change, table);
    if (table->is_view && rel(change).kind != relation_kind::insert)
        pass_rows_to_triggers(change, table->columns.size());
    if (table->is_view && !others.empty() && !returning.empty())
        throw error(errc::feature_not_supported,
                    "RETURNING with FROM or USING is not supported on a view with INSTEAD OF triggers");
    note_changed_views(change);
    note_secured_target(change, table, 0);
    bound_rows rows;
    rows.relation = change;
    if (returning.empty() && scope_->changed_views.empty()) return rows;
    scope_item row = item_of_source(rel(change).source, std::move(name), change);
    std::erase_if(row.columns, [&](auto const& column) {
        return table->columns[static_cast<std::size_t>(column.prototype.column)].dropped;
    });
    row.schema = table->schema_name;
    if (table->is_view) row.row_type = schema::row_type_id(table->id);
    else row.table = table;
    row.stored_as = table->id;
    if (!scope_->changed_views.empty()) add_check_options(change, row);
    if (returning.empty()) return rows;
    scope_->items.clear();
    add_items({through_views(as_named_table(std::move(row)), nullptr)});
    add_items(std::move(others));
    std::vector<target> targets = target_list(returning, clause::returning);
    for (auto& each : targets) each.value = resolve_unknown(each.value);
    return projected(change, targets, "");
}

/// SET: ordinals of the columns, and what they become.
void binding::assignments(ast_list items, schema::table_descriptor const& table, std::vector<node>& columns,
                          std::vector<node>& values) {
    for (ast item : items) {
        std::size_t column = assigned_column(item, table);
        auto const earlier = std::find(columns.begin(), columns.end(), static_cast<node>(column));
        ast_list const part = item.list("indirection");
        if (!part.empty() && table.columns[column].generated != schema::generation::always_stored) {
            // What the assignment before left, or the column itself.
            auto const place = static_cast<std::size_t>(earlier - columns.begin());
            node const before = earlier == columns.end()
                                    ? column_of(scope_->items.front().source, static_cast<int>(column))
                                    : values[place];
            node const made = updated_part(before, item);
            if (earlier != columns.end()) {
                values[place] = made;
            } else {
                columns.push_back(static_cast<node>(column));
                values.push_back(made);
            }
            continue;
        }
        if (earlier != columns.end()) {
            throw error(errc::syntax_error,
                        "multiple assignments to same column \"" + table.columns[column].name + "\"");
        }
        ast value = item["val"];
        auto generated = table.columns[column].generated;
        bool fixed =
            generated == schema::generation::always_stored || generated == schema::generation::always_as_identity;
        node bound = assignment_value(value, table, column);
        if (fixed && !value.is("SetToDefault") && !scope_->changed_ancestor) {
            error failed(generated_always,
                         "column \"" + table.columns[column].name + "\" can only be updated to DEFAULT");
            failed.detail = generated == schema::generation::always_stored
                                ? "Column \"" + table.columns[column].name + "\" is a generated column."
                                : "Column \"" + table.columns[column].name +
                                      "\" is an identity column defined as GENERATED ALWAYS.";
            throw failed;
        }
        if (generated == schema::generation::always_stored) continue;  // computed anyway
        columns.push_back(static_cast<node>(column));
        values.push_back(bound);
    }
}

node binding::assignment_value(ast value, schema::table_descriptor const& table, std::size_t column) {
    if (auto const& named = scope_->changed_ancestor; named && value.is("SetToDefault"))
        return default_of(*named, static_cast<std::size_t>(named->find_column(table.columns[column].name)));
    if (value.is("SetToDefault")) return default_of(table, column);
    if (!value.is("MultiAssignRef")) return assigned(table, column, expression(value, clause::update_source));
    // (a, b) = (…): one column's share of it.
    ast given = value["source"];
    auto number = static_cast<std::size_t>(value.number("colno") - 1),
         count = static_cast<std::size_t>(value.number("ncolumns"));
    if (given.is("RowExpr")) {
        ast_list fields = given.list("args");
        if (std::ranges::any_of(
                fields, [](ast field) { return field.is("ColumnRef") && field.list("fields").back().is("A_Star"); })) {
            clause_entry entered(*this, clause::update_source);
            if (auto const all = row_of(given); all.size() == count) return assigned(table, column, all[number]);
        }
        if (fields.size() != count)
            throw at(error(errc::syntax_error, "number of columns does not match number of values"), given);
        return assignment_value(fields[number], table, column);
    }
    if (!given.is("SubLink") || given.text("subLinkType") != "EXPR_SUBLINK") {
        throw at(error(errc::feature_not_supported,
                       "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression"),
                 given);
    }
    clause_entry entered(*this, clause::update_source);
    bound_rows rows = assigned_subquery(given, number);
    if (rows.columns.size() != count)
        throw at(error(errc::syntax_error, "number of columns does not match number of values"), given);
    query::expression made;
    made.flag = rel(rows.relation).kind == query::relation_kind::common;
    rows = projected(rows.relation, {{"", column_of(rows.source, static_cast<int>(number))}}, "");
    made.kind = query::expression_kind::scalar_subquery;
    made.type = rows.columns[0].type;
    made.relation = rows.relation;
    made.position = static_cast<node>(given.location() + 1);
    return assigned(table, column, q_.add(made));
}

bound_rows binding::update(ast statement) {
    scope_entry entered(*this);
    made_.read_only = false;
    with(statement["withClause"], entered.inner);
    return change_with_descendants(statement, changed_table(statement["relation"], "update"), &binding::update_of);
}

bound_rows binding::update_of(ast statement, shared_table const& table) {
    ast range = statement["relation"];
    std::string name(range.has("alias") ? range["alias"].text("aliasname") : range.text("relname"));
    scope_item item = changed_item(table, range, name, schema::rights::update);
    node target_source = item.source, relation = item.relation;
    std::vector<node> where;
    add_items({through_views(as_named_table(std::move(item)), &where)});
    keep_barriers_first(relation, where);
    if (statement.has("fromClause")) {
        query::relation joined;
        joined.kind = relation_kind::join;
        joined.left = relation;
        joined.right = from(statement.list("fromClause"));
        relation = q_.add(joined);
    }
    std::vector<node> columns, values;
    assignments(statement.list("targetList"), *table, columns, values);
    use_of(target_source)->updated.assign(columns.begin(), columns.end());
    if (statement.has("whereClause")) add_change_condition(statement["whereClause"], where);

    query::relation made;
    made.kind = relation_kind::update;
    made.left = filtered(relation, where);
    made.table = table_ordinal(table);
    made.target = target_source;
    made.inherited = scope_->changed_ancestor != nullptr;
    made.assigned = q_.add_list(columns);
    made.expressions = q_.add_list(values);
    node change = q_.add(made);
    node source = row_item(table, name, change).source;
    source_uses_[static_cast<std::size_t>(source)] = source_uses_[static_cast<std::size_t>(target_source)];
    rel(change).source = source;
    std::vector<scope_item> others(std::make_move_iterator(scope_->items.begin() + 1),
                                   std::make_move_iterator(scope_->items.end()));
    return changed(change, table, name, std::move(others), statement.list("returningList"));
}

bound_rows binding::erase(ast statement) {
    scope_entry entered(*this);
    made_.read_only = false;
    with(statement["withClause"], entered.inner);
    return change_with_descendants(statement, changed_table(statement["relation"], "delete from"), &binding::erase_of);
}

bound_rows binding::erase_of(ast statement, shared_table const& table) {
    ast range = statement["relation"];
    std::string name(range.has("alias") ? range["alias"].text("aliasname") : range.text("relname"));
    scope_item item = changed_item(table, range, name, schema::rights::erase);
    node target_source = item.source, relation = item.relation;
    std::vector<node> where;
    add_items({through_views(as_named_table(std::move(item)), &where)});
    keep_barriers_first(relation, where);
    if (statement.has("usingClause")) {
        query::relation joined;
        joined.kind = relation_kind::join;
        joined.left = relation;
        joined.right = from(statement.list("usingClause"));
        relation = q_.add(joined);
    }
    if (statement.has("whereClause")) add_change_condition(statement["whereClause"], where);

    query::relation made;
    made.kind = relation_kind::erase;
    made.left = filtered(relation, where);
    made.table = table_ordinal(table);
    made.target = target_source;
    made.inherited = scope_->changed_ancestor != nullptr;
    node change = q_.add(made);
    node source = row_item(table, name, change).source;
    source_uses_[static_cast<std::size_t>(source)] = source_uses_[static_cast<std::size_t>(target_source)];
    rel(change).source = source;
    std::vector<scope_item> others(std::make_move_iterator(scope_->items.begin() + 1),
                                   std::make_move_iterator(scope_->items.end()));
    return changed(change, table, name, std::move(others), statement.list("returningList"));
}

}  // namespace phantomdb::sql
