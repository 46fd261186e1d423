/// @file Defines the text of `pg_rewrite.ev_action`. Private to the library.
///
/// PostgreSQL stores a view's whole query tree there. Clients such as PostgREST read only its target list, to learn which
/// table column is behind each column of the view. This text has that list in the same notation, without the expressions.
#pragma once

#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session/session_context.hpp>

#include <string>

namespace phantomdb::sql {

inline std::string node_tree_token(std::string_view name) {
    std::string token = name.find_first_of("<\"0123456789") == 0 ? "\\" : "";
    for (char const c : name) {
        if (std::string_view(" \n\t(){}\\").find(c) != std::string_view::npos) token += '\\';
        token += c;
    }
    return token;
}

/// Returns an empty string unless `relation` is a view or a materialized view of the session's database.
inline std::string view_tree(session_context const& session, schema::object_id relation) {
    auto const table = session.catalog().table(relation);
    auto const view = session.catalog().view(table ? table->filled_by : relation);
    auto const home = view ? session.catalog().schema(table ? table->schema : view->schema) : nullptr;
    if (!home || home->database != session.database) return {};
    bind_context context = session.binding();
    context.names.role = context.policy_role = 0;
    context.names.warn = nullptr;
    context.is_definition = true;
    parsed_script const script = parse(view->query);
    auto const columns = sql::bind(script.statements().front().node, script.text(), context).columns;
    std::string tree = "({QUERY :commandType 1 :targetList ";
    for (std::size_t i = 0; i < columns.size(); ++i) {
        tree.append(i == 0 ? "(" : " ").append("{TARGETENTRY :expr <> :resno ").append(std::to_string(i + 1));
        tree.append(" :resname ").append(node_tree_token(columns[i].name));
        tree.append(" :resorigtbl ").append(std::to_string(columns[i].table_column == 0 ? 0 : columns[i].table_oid));
        tree.append(" :resorigcol ").append(std::to_string(columns[i].table_column)).append(" :resjunk false}");
    }
    return tree + (columns.empty() ? "<>" : ")") + " :override 0 :onConflict <>})";
}

}  // namespace phantomdb::sql
