#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session/session_context.hpp>
#include <phantomdb/table/constraints/plain_default.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// Constants and numbers of sequences are read from the text (table/constraints/plain_default.hpp).
bool is_plain(schema::column_descriptor const& column) {
    std::string const& text = column.default_expression;
    return text.empty() || text == "NULL" || column.sequence != 0 ||
           exec::detail::constant_text(text, column.type.id).has_value();
}

bool needs_code(schema::column_descriptor const& column) {
    return !column.dropped && (column.generated == schema::generation::always_stored || !is_plain(column));
}

}  // namespace

bool lacks_codes(schema::table_descriptor const& table) {
    return std::ranges::any_of(table.checks, [](auto const& check) { return check.code.empty(); }) ||
           std::ranges::any_of(table.columns, [](auto const& one) { return needs_code(one) && one.code.empty(); });
}

schema::expression_code code_over_value(session_context& session, std::string const& condition, sql_type type) {
    bind_context context = session.binding();
    context.is_definition = true;
    context.names.catalog = &session.edit().now();
    context.names.warn = nullptr;
    context.parameters = {type};
    std::string const expression = "(" + ddl::with_column_written(condition, "value", "$1") + ")";
    auto const bound = [&](std::string const& text) {
        parsed_script const script = parse(text);
        return sql::bind(script.statements().front().node, script.text(), context);
    };
    static_cast<void>(bound("SELECT 1 WHERE " + expression));  // refuses aggregates and windows
    context.assigned_to = {{type_id::boolean}};
    return code_over_parameters(bound("SELECT " + expression).query.view());
}

std::optional<schema::table_descriptor> with_codes(session_context& session, schema::table_descriptor const& table) {
    if (table.checks.empty() && std::ranges::none_of(table.columns, needs_code)) return std::nullopt;
    // Names mean something else in another database. The copy of a template comes with its codes.
    auto const home = session.edit().now().schema(table.schema);
    if (home && home->database != session.database) return std::nullopt;
    bind_context context = session.binding();
    context.is_definition = true;
    context.names.warn = nullptr;
    context.names.role = 0;
    std::string const from = " FROM ONLY " + quote_name(table.schema_name) + "." + quote_name(table.name);
    auto const code_of = [&](std::string const& expression, std::string const& behind, sql_type wanted) {
        try {
            parsed_script const script = parse("SELECT (" + expression + ")" + behind);
            context.assigned_to = {wanted};
            bound_statement const bound = sql::bind(script.statements().front().node, script.text(), context);
            if (!bound.calls.empty()) return query::untranslatable_code();  // only a session runs routines
            return code_over_parameters(bound.query.view());
        } catch (error const&) {  // whoever binds it next says what is wrong
            return query::untranslatable_code();
        }
    };
    schema::table_descriptor made = table;
    for (auto& column : made.columns) {
        bool const is_generated = column.generated == schema::generation::always_stored;
        column.code = needs_code(column) ? code_of(column.default_expression, is_generated ? from : "", column.type)
                                         : schema::expression_code();
    }
    for (auto& check : made.checks) check.code = code_of(check.expression, from, {type_id::boolean});
    return made;
}

}  // namespace phantomdb::sql
