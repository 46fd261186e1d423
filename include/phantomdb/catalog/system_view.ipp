/// @file Defines what catalog/system_view.hpp declares.
#pragma once

#include <phantomdb/catalog/catalog_views.hpp>
#include <phantomdb/catalog/empty_system_tables.hpp>
#include <phantomdb/catalog/information_views.hpp>
#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/system_view.hpp>

#include <algorithm>
#include <map>
#include <utility>

namespace phantomdb::sql {

namespace {

/// Takes what stands before `separator` off `rest`, and gives it without the space around it.
std::string_view take_view_part(std::string_view& rest, char separator) {
    std::string_view part = rest.substr(0, rest.find(separator));
    rest.remove_prefix(std::min(rest.size(), part.size() + 1));
    part.remove_prefix(std::min(part.size(), part.find_first_not_of(" \n")));
    return part.substr(0, part.find_last_not_of(" \n") + 1);
}

/// Calls `visit(name, type, expression)`; the expression is empty for NULL.
template <class Visit>
void each_view_column(system_view const& view, Visit const& visit) {
    for (std::string_view rest = view.columns; !rest.empty();) {
        std::string_view expression = take_view_part(rest, ';');
        std::string_view type = take_view_part(expression, '=');
        std::string name(take_view_part(type, ' '));
        if (!name.ends_with('*')) {
            visit(std::move(name), type.empty() ? type_id::name : system_column_type(type), expression);
            continue;
        }
        name.pop_back();
        std::string_view const home = take_view_part(expression, '|');
        visit(name + "catalog", type_id::name,
              home.empty() ? "" : "case when " + std::string(home) + " is not null then current_database() end");
        visit(name + "schema", type_id::name, home);
        visit(name + "name", type_id::name, expression);
    }
}

void add_view_columns(std::vector<schema::table_descriptor>& tables, schema::object_id home, system_view const& view) {
    auto table = std::ranges::find(tables, view.name, &schema::table_descriptor::name);
    bool const is_new = table == tables.end();
    if (is_new) {
        table = tables.emplace(tables.end());
        table->id = view.id;
        table->schema = home;
        table->schema_name = home == schema::pg_catalog_id ? "pg_catalog" : "information_schema";
        table->name = view.name;
        table->columns.reserve(static_cast<std::size_t>(1 + std::ranges::count(view.columns, ';') +
                                                        2 * std::ranges::count(view.columns, '*')));
    }
    each_view_column(view, [&](std::string name, type_id type, std::string_view) {
        if (!is_new && table->find_column(name) >= 0) return;
        schema::column_descriptor& column = table->columns.emplace_back();
        column.name = std::move(name);
        column.type.id = type;
    });
}

}  // namespace

type_id system_column_type(std::string_view name) { return find_type(name).value_or(type_id::text); }

std::string with_system_schema(std::string_view query) {
    std::string text(query);
    for (std::string_view const word : {"from ", "join "}) {
        for (std::size_t at = 0; (at = text.find(word, at)) != text.npos;) {
            at = text.find_first_not_of(' ', at + word.size());
            if (at != text.npos && text.compare(at, 3, "pg_") == 0) text.insert(at, "pg_catalog.");
        }
    }
    return text;
}

void add_system_views(std::vector<schema::table_descriptor>& tables) {
    for (auto const& view : catalog_views) add_view_columns(tables, schema::pg_catalog_id, view);
    for (auto const& view : empty_catalog_tables) add_view_columns(tables, schema::pg_catalog_id, view);
    for (auto const& view : information_views) add_view_columns(tables, schema::information_schema_id, view);
    for (auto const& view : empty_information_tables) add_view_columns(tables, schema::information_schema_id, view);
}

std::string query_of_system_table(schema::table_descriptor const& table) {
    system_view const* view = std::ranges::find(catalog_views, table.id, &system_view::id);
    if (view == std::end(catalog_views)) {
        view = std::ranges::find(information_views, table.id, &system_view::id);
        if (view == std::end(information_views)) return {};
    }
    std::map<std::string, std::string> expressions;
    each_view_column(*view, [&](std::string name, type_id, std::string_view expression) {
        if (!expression.empty()) expressions.emplace(std::move(name), expression);
    });
    if (expressions.empty()) return {};
    std::string query;
    for (schema::column_descriptor const& column : table.columns) {
        std::string const name = "\"" + column.name + "\"", &expression = expressions[column.name];
        std::string text = "(" + (expression.empty() ? "null" : expression) + ")::" + format_type(column.type);
        if (view->from.empty()) text = expression.empty() ? name : "coalesce(" + name + ", " + text + ")";
        query += (query.empty() ? "select " : ", ") + text + " as " + name;
    }
    return with_system_schema(query + " from " + std::string(view->from.empty() ? view->name : view->from));
}

}  // namespace phantomdb::sql
