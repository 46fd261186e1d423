/// @file Implements INSERT: the rows it is given, their columns, ON CONFLICT.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/parse/column_references.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::relation_kind;

/// Ordinals of the columns INSERT names, or of all.
std::vector<std::size_t> binding::insert_columns(ast statement, schema::table_descriptor const& table) const {
    std::vector<std::size_t> columns;
    if (!statement.has("cols")) {
        if (!scope_->changed_views.empty()) return insertable_columns();
        for (std::size_t i = 0; i < table.columns.size(); ++i) {
            if (!table.columns[i].dropped) columns.push_back(i);
        }
        return columns;
    }
    for (ast item : statement.list("cols")) {
        std::size_t column = assigned_column(item, table);
        auto const earlier = static_cast<std::size_t>(std::ranges::find(columns, column) - columns.begin());
        if (earlier < columns.size() &&
            !(item.has("indirection") && statement.list("cols")[earlier].has("indirection"))) {
            throw at(
                error(errc::duplicate_column, "column \"" + table.columns[column].name + "\" specified more than once"),
                item);
        }
        columns.push_back(column);
    }
    return columns;
}

void binding::check_row_width(std::size_t values, std::size_t columns, ast_list given, ast_list column_items) const {
    if (values > columns) {
        std::int64_t location = given.size() > columns ? location_of_ast(given[columns]) : -1;
        throw at(error(errc::syntax_error, "INSERT has more expressions than target columns"), location);
    }
    if (values < columns && !column_items.empty()) {
        throw at(error(errc::syntax_error, "INSERT has more target columns than expressions"), column_items[values]);
    }
}

/// The rows to insert, and an expression over them for each of `columns` (fewer if the rows are narrower).
node binding::insert_rows(ast statement, shared_table const& table, std::vector<std::size_t> const& columns,
                          std::vector<node>& values) {
    ast select = statement["selectStmt"];
    if (!select) return unary(relation_kind::nothing, none);  // DEFAULT VALUES
    ast_list lists = select.list("valuesLists");
    ast_list column_items = statement.list("cols");
    bool plain_values =
        !lists.empty() && !select.has("sortClause") && !select.has("limitCount") && !select.has("limitOffset");
    if (!plain_values) {
        bound_rows rows = query_of(select, true);
        if (rows.columns.size() > columns.size()) {
            throw at(error(errc::syntax_error, "INSERT has more expressions than target columns"),
                     rows.columns[columns.size()].position - 1);
        }
        check_row_width(rows.columns.size(), columns.size(), {}, column_items);
        for (std::size_t i = 0; i < rows.columns.size(); ++i) {
            sql_type const into = table->columns[columns[i]].type;
            if (takes_type(rows, i, into)) retype_column(rows, i, unmodified(into));
            values.push_back(
                assigned(*table, columns[i], column_of(rows.source, static_cast<int>(i), rows.columns[i].position)));
        }
        return rows.relation;
    }
    with(select["withClause"], *scope_);
    clause where = clause::values;
    auto value_of = [&](ast item, std::size_t column) {
        if (item.is("SetToDefault")) return default_of(*table, column);
        return assigned(*table, column, expression(item, where));
    };
    if (lists.size() == 1) {  // one row needs no relation of its own
        ast_list items = lists.front().list("items");
        auto const expands = [](ast item) {
            return is_star(item) || (item.is("A_Indirection") && item.list("indirection").back().is("A_Star"));
        };
        if (std::ranges::any_of(items, expands)) {  // VALUES (NEW.*), VALUES ($1.*)
            clause_entry entered(*this, where);
            std::vector<target> parts;
            for (ast item : items) {
                if (expand_fields(item, parts)) continue;
                parts.push_back({{}, item.is("SetToDefault") ? none : expression(item, where)});
            }
            if (parts.size() > columns.size())
                throw error(errc::syntax_error, "INSERT has more expressions than target columns");
            check_row_width(parts.size(), columns.size(), {}, column_items);
            for (std::size_t i = 0; i < parts.size(); ++i)
                values.push_back(parts[i].value == none ? default_of(*table, columns[i])
                                                        : assigned(*table, columns[i], parts[i].value));
            return unary(relation_kind::nothing, none);
        }
        check_row_width(items.size(), columns.size(), items, column_items);
        where = clause::insert_list;
        for (std::size_t i = 0; i < items.size(); ++i) values.push_back(value_of(items[i], columns[i]));
        return with_set_calls(unary(relation_kind::nothing, none), values);
    }
    std::size_t width = lists.front().list("items").size();
    std::vector<node> flat;
    std::vector<output_column> shown(width);
    flat.reserve(width * lists.size());
    for (ast row : lists) {
        ast_list items = row.list("items");
        if (items.size() != width) {
            throw at(error(errc::syntax_error, "VALUES lists must all be the same length"),
                     items.empty() ? -1 : location_of_ast(items.front()));
        }
        check_row_width(width, columns.size(), items, column_items);
        for (std::size_t i = 0; i < width; ++i) {
            flat.push_back(value_of(items[i], columns[i]));
            shown[i].type = table->columns[columns[i]].type;
        }
    }
    node relation = unary(relation_kind::values, none);
    rel(relation).expressions = q_.add_list(flat);
    rel(relation).width = static_cast<node>(width);
    node source = add_source("*VALUES*", shown, relation);
    rel(relation).source = source;
    for (std::size_t i = 0; i < width; ++i) values.push_back(column_of(source, static_cast<int>(i)));
    return relation;
}

bound_rows binding::insert(ast statement) {
    scope_entry entered(*this);
    made_.read_only = false;
    with(statement["withClause"], entered.inner);
    ast range = statement["relation"];
    shared_table table = changed_table(range, "insert into");
    std::string name(range.has("alias") ? range["alias"].text("aliasname") : range.text("relname"));

    // The new row cannot be named by what is inserted, but errors know of it.
    scope_item unseen = row_item(table, name, none);
    node source = unseen.source;
    source_uses_[static_cast<std::size_t>(source)] = add_use(table->id, schema::rights::insert);
    unseen.named = unseen.shown = false;
    add_items({std::move(unseen)});
    std::vector<std::size_t> columns = insert_columns(statement, *table);
    std::vector<node> given;
    node rows = insert_parts(statement, table, columns, given);
    use_of(source)->inserted.assign(columns.begin(), columns.begin() + static_cast<std::ptrdiff_t>(given.size()));

    // Values for identity and generated columns are not for the user to give, DEFAULT aside.
    std::string_view overriding = statement.text("override");
    auto all_default = [&](std::size_t place) {
        ast_list lists = statement["selectStmt"].list("valuesLists");
        return !lists.empty() && std::all_of(lists.begin(), lists.end(), [&](ast row) {
            ast_list items = row.list("items");
            return place < items.size() && items[place].is("SetToDefault");
        });
    };
    std::vector<node> values(table->columns.size(), none);
    for (std::size_t i = 0; i < given.size(); ++i) {
        auto const& column = table->columns[columns[i]];
        bool identity = column.generated == schema::generation::always_as_identity;
        bool by_default = column.generated == schema::generation::by_default_as_identity;
        bool stored = column.generated == schema::generation::always_stored;
        if ((identity && overriding != "OVERRIDING_SYSTEM_VALUE" && overriding != "OVERRIDING_USER_VALUE") || stored) {
            if (!all_default(i)) {
                error failed(generated_always, "cannot insert a non-DEFAULT value into column \"" + column.name + "\"");
                failed.detail =
                    identity ? "Column \"" + column.name + "\" is an identity column defined as GENERATED ALWAYS."
                             : "Column \"" + column.name + "\" is a generated column.";
                if (identity) failed.hint = "Use OVERRIDING SYSTEM VALUE to override.";
                throw failed;
            }
        }
        if (stored || ((identity || by_default) && overriding == "OVERRIDING_USER_VALUE")) continue;
        values[columns[i]] = given[i];
    }
    for (std::size_t i = 0; i < values.size(); ++i) {
        if (values[i] == none) values[i] = default_of(*table, i);
    }

    query::relation made;
    made.kind = relation_kind::insert;
    made.left = rows;
    made.table = table_ordinal(table);
    made.expressions = q_.add_list(values);
    node change = q_.add(made);
    rel(change).source = source;
    q_.sources[static_cast<std::size_t>(source)].relation = change;
    if (statement.has("onConflictClause")) on_conflict(statement["onConflictClause"], change, table, name);
    return changed(change, table, name, {}, statement.list("returningList"));
}

void binding::on_conflict(ast clause_node, node change, shared_table const& table, std::string const& name) {
    bool nothing = clause_node.text("action") == "ONCONFLICT_NOTHING";
    ast infer = clause_node["infer"];
    if (!nothing && !infer) {
        throw at(error(errc::syntax_error, "ON CONFLICT DO UPDATE requires inference specification or constraint name")
                     .with_hint("For example, ON CONFLICT (column_name)."),
                 clause_node);
    }
    node index = infer ? conflict_index(infer, change, table, name) : none;
    if (!nothing && table->indexes[static_cast<std::size_t>(index)].is_exclusion())
        throw error(errc::wrong_object_type, "ON CONFLICT DO UPDATE not supported with exclusion constraints");
    node const use = source_uses_[static_cast<std::size_t>(rel(change).source)];
    if (index != none) {  // to look for rows in its way is to read them
        made_.uses[static_cast<std::size_t>(use)].rights |= schema::rights::select;
        for (std::int16_t column : columns_used(*table, table->indexes[static_cast<std::size_t>(index)]))
            made_.uses[static_cast<std::size_t>(use)].read.push_back(column);
    }
    rel(change).conflict = nothing ? query::conflict_action::nothing : query::conflict_action::update;
    rel(change).conflict_index = index;
    if (nothing) return;

    scope_item row = row_item(table, name, change);
    scope_item excluded = row_item(table, "excluded", change);
    excluded.schema.clear();
    rel(change).target = row.source;
    rel(change).excluded = excluded.source;
    source_uses_[static_cast<std::size_t>(row.source)] = source_uses_[static_cast<std::size_t>(excluded.source)] = use;
    scope_->items.clear();
    add_items({through_views(std::move(row), nullptr), through_views(std::move(excluded), nullptr)});
    std::vector<node> columns, values;
    assignments(clause_node.list("targetList"), *table, columns, values);
    made_.uses[static_cast<std::size_t>(use)].rights |= schema::rights::update;
    made_.uses[static_cast<std::size_t>(use)].updated.assign(columns.begin(), columns.end());
    rel(change).conflict_assigned = q_.add_list(columns);
    rel(change).conflict_expressions = q_.add_list(values);
    if (clause_node.has("whereClause")) {
        node filter = condition(clause_node["whereClause"], clause::where, "WHERE");
        rel(change).conflict_filter = filter;
    }
    scope_->items.clear();
}

}  // namespace phantomdb::sql
