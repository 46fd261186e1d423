#include <phantomdb/exec/vector/executable.hpp>
#include <phantomdb/functions/text_search/objects.hpp>
#include <phantomdb/plan/planner.hpp>
#include <phantomdb/schema/catalog_enums.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/bind/immutability.hpp>
#include <phantomdb/sql/bind/rule_check.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/table/constraints/row_errors.hpp>
#include <phantomdb/table/writer.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::sql {

namespace {

/// Whether a function is answered by a session, which a check has not.
bool asks_session(function_id id) {
    if (id >= first_packed_function) return signature_of(id).changes() != volatility::immutable;
    switch (id) {
#define X(enumerator, ...) case function_id::enumerator:
        PHANTOMDB_SYSTEM_FUNCTIONS(X)
#undef X
        return true;
        default: return false;
    }
}

/// Whether a call may use a text search object that ALTER has changed since the row was written.
bool may_use_altered_text_search(query::query_view const& q, query::expression const& call) {
    function_signature const& function = signature_of(call.function);
    if (function.arguments[0] != type_id::regconfig && function.arguments[0] != type_id::regdictionary)
        return function.name.starts_with(text_search::portable_prefix);
    return q.expressions[static_cast<std::size_t>(q.list(call.arguments)[0])].kind != query::expression_kind::literal;
}

/// Whether the one column of a bound query is the same in any session. More than `is_immutable` asks: constants with a time zone were
/// read in that of a session, and settings say how many digits of floating-point numbers are shown.
bool is_certain(query::query_view const& q) {
    query::relation const& project = q.relations[static_cast<std::size_t>(q.root)];
    auto is_floating = [](type_id type) { return physical_of(type) == physical::floating; };
    bool const settled = std::none_of(q.expressions.begin(), q.expressions.end(), [&](query::expression const& e) {
        if (e.kind == query::expression_kind::literal) return e.type.id == type_id::timestamptz;
        if (e.kind == query::expression_kind::call && (asks_session(e.function) || may_use_altered_text_search(q, e)))
            return true;
        auto const operands = q.list(e.arguments);
        return is_string(e.type.id) && std::any_of(operands.begin(), operands.end(), [&](query::node operand) {
                   return is_floating(q.expressions[static_cast<std::size_t>(operand)].type.id);
               });
    });
    return settled && is_immutable(q, q.list(project.expressions)[0]);
}

struct rule {
    std::string broken;   ///< condition that is true for a row that does not fit
    std::string problem;  ///< what is said of such a row
};

}  // namespace

void rule_check::run(schema::table_descriptor const& table, std::function<void(std::uint64_t)> const& progress,
                     std::function<void(std::string)> const& found) {
    auto const home = catalog_.schema(table.schema);
    if (!home) return;
    schema::catalog_enums const enums(catalog_);
    format_settings settings;
    settings.names = &enums;
    bind_context context;
    context.names = {&catalog_, home->database, {schema::pg_catalog_id, home->id}};
    context.formats = &settings;
    context.is_definition = true;
    auto bound = [&](std::string const& text) {
        parsed_script const script = parse(text);
        return sql::bind(script.statements().front().node, script.text(), context);
    };
    std::string const from = " FROM ONLY " + quote_name(table.schema_name) + "." + quote_name(table.name);

    std::vector<rule> rules;
    auto add = [&](std::string const& expression, std::string condition, std::string problem) {
        if (is_certain(bound("SELECT (" + expression + ")" + from).query.view()))
            rules.push_back({std::move(condition), std::move(problem)});
    };
    for (auto const& check : table.checks) {
        if (!check.validated) continue;
        schema::domain_origin const& origin = check.origin;
        std::string const problem = !origin
                                        ? "breaks check constraint \"" + check.name + "\""
                                        : "is not of domain \"" + origin.domain_name +
                                              "\": " + exec::outside_domain(origin.domain_name, origin.rule).message;
        add(check.expression, "(" + check.expression + ") IS FALSE", problem);
    }
    std::string columns;
    for (auto const& column : table.columns) {
        if (column.dropped) continue;
        std::string const name = quote_name(column.name);
        columns += (columns.empty() ? "" : ", ") + name;
        if (column.generated != schema::generation::always_stored) continue;
        // json has no equality but that of its text.
        std::string const as_text = column.type.id == type_id::json ? "::text" : "";
        add(column.default_expression,
            name + as_text + " IS DISTINCT FROM CAST((" + column.default_expression + ") AS " +
                format_type(context.names, column.type) + ")" + as_text,
            "has another value in generated column \"" + column.name + "\" than its expression returns");
    }
    if (rules.empty()) return;

    for (rule const& one : rules) columns += ", " + one.broken;
    bound_statement const statement = bound("SELECT " + columns + from);
    exec::table_binding binding;
    binding.layout = std::make_shared<schema::table_layout const>(catalog_.table(table.id));
    std::vector<plan::table_facts> const facts(1);
    auto const query = statement.query.view();
    plan::plan const plan = plan::make_plan(query, facts);
    exec::executable operators(query, plan.view(), {binding});

    exec::layout_cache layouts;
    exec::constraint_checks checks;
    exec::table_writer writer({transaction_, catalog_, layouts, numbers_, checks, settings, nullptr, {}});
    exec::statement_state state{transaction_, view_, writer, {}, {}, {}, {}};
    exec::session_facts const session;
    exec::random_stream random(0);
    auto const clock = [] { return std::int64_t{0}; };
    arena memory;
    std::size_t const width = statement.columns.size() - rules.size();
    auto shown = [&](exec::chunk const& unit, std::size_t row) {
        std::vector<datum> values(table.columns.size());
        std::vector<std::uint8_t> nulls(table.columns.size(), 1);
        for (std::size_t c = 0, living = 0; c < table.columns.size(); ++c) {
            if (table.columns[c].dropped) continue;
            nullable_datum const cell = unit.at(living++, row);
            values[c] = cell.value;
            nulls[c] = cell.null;
        }
        std::string const text = exec::failing_row(table, {values.data(), nulls.data()}, settings);
        std::size_t const begin = text.find('(');
        return "row " + text.substr(begin, text.size() - begin - 1);
    };
    std::uint64_t rows = 0;
    auto tell = [&](exec::chunk& unit) {
        for (std::size_t i = 0; i < unit.count; ++i) {
            for (std::size_t k = 0; k < rules.size(); ++k) {
                nullable_datum const broken = unit.at(width + k, unit.row(i));
                if (!broken.null && broken.value.i != 0) found(shown(unit, unit.row(i)) + " " + rules[k].problem);
            }
        }
        progress(rows += unit.count);
        return exec::flow_signal::more;
    };
    operators.run(state, {memory, settings, session, random, clock}, exec::chunk_sink(tell));
}

}  // namespace phantomdb::sql
