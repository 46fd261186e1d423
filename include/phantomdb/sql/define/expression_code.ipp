#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/expression_code.hpp>
#include <phantomdb/sql/parse/parser.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/constraints/plain_default.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

using code = schema::expression_code;

/// Writes one bound expression over the columns of a table.
class code_writer {
public:
    explicit code_writer(query::query_view const& bound) : q_(bound) {}

    code run() {
        auto const& root = q_.relations[static_cast<std::size_t>(q_.root)];
        if (root.kind != query::relation_kind::project) return beyond();
        write(q_.list(root.expressions)[0]);
        return can_say_all_ ? std::move(made_) : beyond();
    }
    code over(query::node expression, query::node source) {
        only_source_ = source;
        write(expression);
        return std::move(made_);
    }
    static code beyond() {
        code made;
        made.parts.emplace_back();
        return made;
    }

private:
    bool is_beyond_source(query::expression const& e) const {
        constexpr std::size_t most_parts = 4096;
        if (e.kind == query::expression_kind::column) return e.source != only_source_ || q_.is_row_key(e);
        return e.kind == query::expression_kind::parameter || made_.parts.size() > most_parts;
    }

    std::uint32_t write(query::node number) {
        using kind = query::expression_kind;
        query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
        if (only_source_ != query::none && is_beyond_source(e)) {
            made_.parts.emplace_back();
            return static_cast<std::uint32_t>(made_.parts.size() - 1);
        }
        if (e.kind == kind::column && only_source_ == query::none) {
            query::node const defined_by = q_.sources[static_cast<std::size_t>(e.source)].relation;
            auto const& below = q_.relations[static_cast<std::size_t>(defined_by)];
            if (below.kind ==
                query::relation_kind::project)  // what is assigned to a column is converted above the rest
                return write(q_.list(below.expressions)[static_cast<std::size_t>(e.column)]);
            can_say_all_ = can_say_all_ && below.kind == query::relation_kind::table && !q_.is_row_key(e);
        }
        code::part one;
        for (query::node const operand : q_.list(e.arguments)) one.operands.push_back(write(operand));
        one.type = e.type;
        one.flag = e.flag;
        switch (e.kind) {
            case kind::column:
                one.what = code::step::column;
                one.number = e.column;
                break;
            case kind::parameter:  // the value of a domain
                one.what = code::step::column;
                one.number = e.detail;
                break;
            case kind::literal: {
                one.what = code::step::literal;
                auto const& held = q_.literals[static_cast<std::size_t>(e.detail)];
                if (!held.null) one.constant = value(held.type, query::datum_of(q_, held));
                break;
            }
            case kind::call: one.what = code::step::call, name_function(one, e.function); break;
            case kind::cast: one.what = code::step::cast; break;
            case kind::logical_and: one.what = code::step::logical_and; break;
            case kind::logical_or: one.what = code::step::logical_or; break;
            case kind::logical_not: one.what = code::step::logical_not; break;
            case kind::is_null: one.what = code::step::is_null; break;
            case kind::is_not_null: one.what = code::step::is_not_null; break;
            case kind::is_truth: one.what = code::step::is_truth, one.number = e.detail; break;
            case kind::is_distinct: one.what = code::step::is_distinct, name_function(one, e.function); break;
            case kind::case_when: one.what = code::step::case_when; break;
            case kind::coalesce: one.what = code::step::coalesce; break;
            case kind::nullif: one.what = code::step::nullif, name_function(one, e.function); break;
            case kind::greatest: one.what = code::step::greatest; break;
            case kind::least: one.what = code::step::least; break;
            case kind::in_list: one.what = code::step::in_list, name_function(one, e.function); break;
            case kind::array_test: one.what = code::step::array_test, name_function(one, e.function); break;
            default: can_say_all_ = false;
        }
        made_.parts.push_back(std::move(one));
        return static_cast<std::uint32_t>(made_.parts.size() - 1);
    }

    static void name_function(code::part& one, function_id id) {
        function_signature const& known = signature_of(id);
        one.function = (known.is_operator() ? " " : "") + std::string(known.name);
        one.signature.assign(known.arguments, known.arguments + known.argument_count);
        for (type_id& type : one.signature) type = as_in_stored_signature(type);
    }

    query::query_view q_;
    code made_;
    query::node only_source_ = query::none;
    bool can_say_all_ = true;
};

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

schema::expression_code code_over_source(query::query_view const& q, query::node expression, query::node source) {
    return code_writer(q).over(expression, source);
}

schema::expression_code code_over_parameters(query::query_view const& bound) { return code_writer(bound).run(); }

schema::expression_code code_over_value(session_core& session, std::string const& condition, sql_type type) {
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
    return code_writer(bound("SELECT " + expression).query.view()).run();
}

std::optional<schema::table_descriptor> with_codes(session_core& session, schema::table_descriptor const& table) {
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
            if (!bound.calls.empty()) return code_writer::beyond();  // only a session runs routines
            return code_writer(bound.query.view()).run();
        } catch (error const&) {  // whoever binds it next says what is wrong
            return code_writer::beyond();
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
