/// @file Fills the tables with what information_schema shows and pg_catalog lacks. Private to the library.
#pragma once

#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/define/definition_text.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

#include <string>

namespace phantomdb::sql {

/// The columns of views that can be written, and the number 0 for each view that can be deleted from. The binder is asked, so that this
/// cannot differ from what statements do: twice for a view, and for each column of one that computes some.
inline void fill_updatable_columns(system_rows& rows) {
    bind_context context = rows.session.binding();
    context.names.role = 0;
    context.is_definition = true;
    context.names.warn = nullptr;
    context.ignores_view_triggers = true;
    auto const binds = [&](std::string const& statement) {
        try {
            parsed_script const script = parse(statement);
            sql::bind(script.statements().front().node, script.text(), context);
            return true;
        } catch (error const& wrong) {
            if (wrong.code == errc::query_canceled) throw;
            return false;
        }
    };
    rows.each_view([&](schema::view_descriptor const& view) {
        std::string const name = quote_name(view.schema_name) + "." + quote_name(view.name);
        if (!binds("DELETE FROM " + name)) return;
        rows.add(view.id, 0);
        auto const can_set = [&](std::size_t begin, std::size_t end) {
            std::string statement = "UPDATE " + name;
            for (std::size_t i = begin; i < end; ++i)
                statement += (i == begin ? " SET " : ", ") + quote_name(view.columns[i].name) + " = DEFAULT";
            return binds(statement);
        };
        bool const all = can_set(0, view.columns.size());
        for (std::size_t i = 0; i < view.columns.size(); ++i) {
            if (all || can_set(i, i + 1)) rows.add(view.id, i + 1);
        }
    });
}

inline void fill_parameter_defaults(system_rows& rows) {
    for (auto const& [id, entry] : rows.catalog.all<schema::routine_descriptor>()) {
        if (!rows.is_here(entry->schema)) continue;
        for (std::size_t i = 0; i < entry->parameters.size(); ++i) {
            std::string const text =
                rule_text(rows.catalog, entry->parameters[i].default_expression, rows.visibility());
            if (!text.empty()) rows.add(id, i + 1, spelled_expressions(rows.session, text, {}, false).value_or(text));
        }
    }
}

}  // namespace phantomdb::sql
