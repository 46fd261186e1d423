/// @file Implements the binding of expressions, but for operators and calls.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/information_domains.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/bind/type_lookup.hpp>
#include <phantomdb/sql/bind/types.hpp>

#include <charconv>
#include <unordered_map>

namespace phantomdb::sql {

using query::expression_kind;

node binding::expression(ast e, clause where) {
    clause_entry entered(*this, where);
    return expression(e);
}

node binding::expression(ast e) {
    using part = node (binding::*)(ast);
    static std::unordered_map<std::string_view, part> const parts{
        {"A_Const", &binding::constant_node},
        {"ColumnRef", &binding::column_reference},
        {"ParamRef", &binding::parameter_reference},
        {"A_Expr", &binding::operator_node},
        {"BoolExpr", &binding::boolean_node},
        {"FuncCall", &binding::call_node},
        {"TypeCast", &binding::cast_node},
        {"CaseExpr", &binding::case_node},
        {"CoalesceExpr", &binding::coalesce_node},
        {"MinMaxExpr", &binding::extreme_node},
        {"NullTest", &binding::null_test},
        {"BooleanTest", &binding::truth_test_node},
        {"SubLink", &binding::sublink},
        {"SQLValueFunction", &binding::value_function},
        {"CollateClause", &binding::collate_node},
        {"A_Indirection", &binding::indirection_node},
        {"A_ArrayExpr", &binding::array_node},
        {"RowExpr", &binding::row_node},
        {"GroupingFunc", &binding::grouping_node},
        {"XmlExpr", &binding::xml_node},
        {"XmlSerialize", &binding::xml_node},
    };
    check_stack();
    auto found = parts.find(e.kind());
    if (found != parts.end()) return (this->*found->second)(e);

    if (e.is("SetToDefault")) throw at(error(errc::syntax_error, "DEFAULT is not allowed in this context"), e);
    std::string_view what =
        e.is("CurrentOfExpr") ? "WHERE CURRENT OF is not supported" : "this kind of expression is not supported";
    throw at(error(errc::feature_not_supported, std::string(what)), e);
}

node binding::condition(ast e, clause where, std::string_view what) { return to_boolean(expression(e, where), what); }

/// The operands of an AND, or the expression itself.
void binding::add_conjuncts(node e, std::vector<node>& into) const {
    if (expr(e).kind != expression_kind::logical_and) {
        into.push_back(e);
        return;
    }
    for (node operand : arguments(e)) add_conjuncts(operand, into);
}

node binding::constant_node(ast e) {
    std::int64_t location = e.location();
    if (e.flag("isnull")) {
        node made = add_null({type_id::unknown}, location);
        return made;
    }
    if (e.has("ival")) {
        return noted_token(add_literal({type_id::int4}, datum{integer_constant(e, text_)}, location), location);
    }
    if (e.has("boolval"))
        return add_literal({type_id::boolean}, datum{std::int64_t{e["boolval"].flag("boolval")}}, location);
    if (e.has("fval")) {
        std::string_view digits = e["fval"].text("fval");
        std::int64_t whole = 0;
        auto [end, failed] = std::from_chars(digits.data(), digits.data() + digits.size(), whole);
        if (failed == std::errc{} && end == digits.data() + digits.size()) {
            bool is_int4 = whole >= INT32_MIN && whole <= INT32_MAX;
            return noted_token(add_literal({is_int4 ? type_id::int4 : type_id::int8}, datum{whole}, location),
                               location);
        }
        node made = noted_token(add_text_literal({type_id::unknown}, digits, location), location);
        try {
            return coerce_literal(made, {type_id::numeric}, coercion::implicit);
        } catch (error const&) {
            source_of(made).decides = true;
            return unfolded_cast(made, {type_id::numeric}, false);  // it may still become a float
        }
    }
    if (e.has("sval")) {
        return noted_token(add_text_literal({type_id::unknown}, e["sval"].text("sval"), location), location);
    }
    node const digits = add_text_literal({type_id::unknown}, e["bsval"].text("bsval"), location);
    return coerce_literal(digits, {type_id::bit}, coercion::implicit);
}

node binding::parameter_reference(ast e) {
    if (node const variable = variable_reference(e); variable != none) return variable;
    std::int64_t number = e.number("number");
    if (inlined_arguments_ != nullptr) {
        if (number < 1 || number > std::ssize(*inlined_arguments_))
            throw error(errc::undefined_parameter, "there is no parameter $" + std::to_string(number));
        return q_.add(query::expression(expr((*inlined_arguments_)[static_cast<std::size_t>(number - 1)])));
    }
    auto& known = made_.parameters;
    if (number < 1 || number > 65535 ||
        (static_cast<std::size_t>(number) > known.size() && !context_.infer_parameters)) {
        throw at(error(errc::undefined_parameter, "there is no parameter $" + std::to_string(number)), e);
    }
    if (static_cast<std::size_t>(number) > known.size()) known.resize(static_cast<std::size_t>(number));
    if (auto const place = static_cast<std::size_t>(number - 1);
        inlines_parameters_ && place < context_.values.size()) {
        nullable_datum const& given = context_.values[place];
        return given.null ? add_null(known[place], e.location()) : add_literal(known[place], given.value, e.location());
    }
    query::expression made;
    made.kind = expression_kind::parameter;
    made.detail = static_cast<node>(number - 1);
    made.type = known[static_cast<std::size_t>(number - 1)];
    made.position = static_cast<node>(e.location() + 1);
    return q_.add(made);
}

/// Where `e` is converted to a domain: a parameter that had no type is of that domain for clients.
void binding::note_parameter_domain(node e, schema::object_id domain) {
    if (domain != 0 && expr(e).kind == expression_kind::parameter && type(e) == type_id::unknown)
        made_.parameter_domains.emplace_back(static_cast<std::size_t>(expr(e).detail), domain);
}

/// A cast to `void`, or to a polymorphic type, which leaves the value its own type. None for other casts.
node binding::pseudo_cast(ast e) {
    ast_list const names = e["typeName"].list("names");
    std::string_view const name = names.back().text("sval");
    if (names.size() == 2 && names.front().text("sval") == "information_schema" && !e["typeName"].has("typmods")) {
        // The views of that schema have the base types of its domains, too.
        auto const* const domain = std::ranges::find(information_domains, name, &information_domain::name);
        if (domain == std::end(information_domains) || (e["typeName"].has("arrayBounds") && !domain->check.empty()))
            return none;
        sql_type const base{e["typeName"].has("arrayBounds") ? array_of(domain->base.id) : domain->base.id,
                            domain->base.modifier};
        node const value = must_coerce(expression(e["arg"]), base, coercion::explicit_, e.location());
        if (!domain->check.empty() && calls_volatile_function(value))
            throw at(error(errc::feature_not_supported, "casting a volatile expression to information_schema." +
                                                            std::string(name) + " is not supported"),
                     e);
        return domain->check.empty() ? value : inline_expression(domain->checked_value(), {value});
    }
    if (name != "void" && name != "anyarray" && name != "anyelement" && name != "anynonarray") return none;
    if (e["typeName"].has("arrayBounds") || (names.size() > 1 && names.front().text("sval") != "pg_catalog"))
        return none;
    node const operand = expression(e["arg"]);
    if (name == "void") return must_coerce(operand, {type_id::void_}, coercion::explicit_, e.location());
    if (name == "anyelement" || is_array(type(operand)) == (name == "anyarray")) return operand;
    throw at(error(errc::cannot_coerce, "cannot cast type " + shown_type(operand) + " to " + std::string(name)), e);
}

node binding::cast_node(ast e) {
    if (node const same = pseudo_cast(e); same != none) return same;
    ast type_name = e["typeName"];
    ast operand = e["arg"];
    sql_type to = type_of(type_name, text_, &context_.names);
    node value = operand.is("A_ArrayExpr") && is_array(to.id) ? array_of_items(operand, to) : expression(operand);
    // PostgreSQL points at the type where it is written as `type 'literal'`, and at the operand otherwise.
    std::int64_t location = e.location() >= 0 ? e.location() : type_name.location();
    node made = must_coerce(value, to, coercion::explicit_, location);
    if (auto const domain = domain_of(type_name, context_.names)) {
        note_parameter_domain(value, domain->id);
        return in_domain(made, *domain, location);
    }
    if (context_.marks_base_types && domain_of_value(made_, *context_.names.catalog, made) != 0)
        return as_base_type(q_, made);
    if (made == value && expr(value).kind != expression_kind::column) return made;
    if (expr(made).kind == expression_kind::cast && expr(made).position == 0)
        expr(made).position = static_cast<node>(location + 1);
    return made;
}

/// `value`, which is looked at by the domain's rules when the statement runs.
node binding::in_domain(node value, schema::type_descriptor const& domain, std::int64_t location) {
    sql_type const type = expr(value).type;
    node const id = add_literal({type_id::oid}, datum{std::int64_t{domain.id}}, -1);
    node const made = function_call(function_id::in_domain, {value, id}, location);
    expr(made).type = type;
    return made;
}

/// AND, OR and NOT. The grammar gives chains of AND and OR as flat lists.
node binding::boolean_node(ast e) {
    std::string_view op = e.text("boolop");
    std::string_view what = op == "AND_EXPR" ? "AND" : op == "OR_EXPR" ? "OR" : "NOT";
    std::vector<node> operands;
    for (ast operand : e.list("args")) operands.push_back(to_boolean(expression(operand), what));
    int position = static_cast<int>(e.location() + 1);
    if (what == "NOT") return negated(operands[0], position);
    return logical(what == "AND" ? expression_kind::logical_and : expression_kind::logical_or, std::move(operands),
                   position);
}

node binding::logical(expression_kind kind, std::vector<node> operands, int position) {
    if (operands.size() == 1) return operands[0];
    query::expression made;
    made.kind = kind;
    made.type = {type_id::boolean};
    made.nullable = false;
    for (node operand : operands) made.nullable = made.nullable || expr(operand).nullable;
    made.arguments = q_.add_list(operands);
    made.position = position;
    return q_.add(made);
}

node binding::negated(node e, int position) {
    query::expression made;
    made.kind = expression_kind::logical_not;
    made.type = {type_id::boolean};
    made.nullable = expr(e).nullable;
    node const operand[] = {e};
    made.arguments = q_.add_list(operand);
    made.position = position;
    return q_.add(made);
}

node binding::case_node(ast e) {
    std::size_t const set_calls = set_call_count();
    node subject = none;
    if (e.has("arg")) subject = resolve_unknown(expression(e["arg"]));
    std::vector<node> whens, conditions, results;
    for (ast branch : e.list("args")) {
        node const when = whens.emplace_back(expression(branch["expr"]));
        conditions.push_back(subject == none
                                 ? to_boolean(when, "CASE/WHEN")
                                 : to_boolean(named_operation({"="}, subject, when, branch.location()), "CASE/WHEN"));
        if (subject != none && find_operator({"="}, subject, when, branch.location()))
            refuse_volatile_operands(subject, subject, "CASE", branch.location());
        results.push_back(expression(branch["result"]));
    }
    node otherwise = e.has("defresult") ? expression(e["defresult"]) : add_null({type_id::unknown});
    refuse_set_calls(set_calls, "set-returning functions are not allowed in CASE");
    // PostgreSQL lets ELSE speak first when it looks for the common type.
    std::vector<node> values{otherwise};
    values.insert(values.end(), results.begin(), results.end());
    sql_type type = common_type(values, "CASE");
    std::vector<node> operands;
    query::expression made;
    made.flag = subject != none && share_subject(subject, whens, conditions);
    made.nullable = false;
    auto take = [&](node value) {
        node typed = must_coerce(value, type, coercion::implicit);
        made.nullable = made.nullable || expr(typed).nullable;
        operands.push_back(typed);
    };
    for (std::size_t i = 0; i < results.size(); ++i) {
        operands.push_back(conditions[i]);
        take(results[i]);
    }
    take(otherwise);
    made.kind = expression_kind::case_when;
    made.type = type;
    made.arguments = q_.add_list(operands);
    made.position = static_cast<node>(e.location() + 1);
    return q_.add(made);
}

node binding::coalesce_node(ast e) {
    std::size_t const set_calls = set_call_count();
    std::vector<node> values;
    for (ast item : e.list("args")) values.push_back(expression(item));
    refuse_set_calls(set_calls, "set-returning functions are not allowed in COALESCE");
    query::expression made;
    made.kind = expression_kind::coalesce;
    made.type = common_type(values, "COALESCE");
    for (node& value : values) {
        value = must_coerce(value, made.type, coercion::implicit);
        made.nullable = made.nullable && expr(value).nullable;
    }
    made.arguments = q_.add_list(values);
    made.position = static_cast<node>(e.location() + 1);
    return q_.add(made);
}

node binding::extreme_node(ast e) {
    bool greatest = e.text("op") != "IS_LEAST";
    std::vector<node> values;
    for (ast item : e.list("args")) values.push_back(expression(item));
    query::expression made;
    made.kind = greatest ? expression_kind::greatest : expression_kind::least;
    made.type = common_type(values, greatest ? "GREATEST" : "LEAST");
    for (node& value : values) {
        value = must_coerce(value, made.type, coercion::implicit);
        made.nullable = made.nullable && expr(value).nullable;
    }
    if (type_id const held = made.type.id; lacks_btree_order(held)) {
        throw at(error(errc::undefined_function,
                       "could not identify a comparison function for type " + std::string(facts(held).name)),
                 e);
    }
    made.arguments = q_.add_list(values);
    made.position = static_cast<node>(e.location() + 1);
    return q_.add(made);
}

node binding::null_test(ast e) {
    bool is_null = e.text("nulltesttype") == "IS_NULL";
    auto test = [&](node value) {
        query::expression made;
        made.kind = is_null ? expression_kind::is_null : expression_kind::is_not_null;
        made.type = {type_id::boolean};
        made.nullable = false;
        node const operand[] = {value};
        made.arguments = q_.add_list(operand);
        made.position = static_cast<node>(e.location() + 1);
        return q_.add(made);
    };
    // A row is null if all its fields are, and not null if none is.
    if (is_row(e["arg"])) {
        std::vector<node> tests;
        for (node field : row_of(e["arg"])) tests.push_back(test(field));
        if (!tests.empty())
            return logical(expression_kind::logical_and, std::move(tests), static_cast<int>(e.location() + 1));
    }
    node value = expression(e["arg"]);
    if (type(value) == type_id::record)
        return function_call(is_null ? function_id::record_is_null : function_id::record_is_not_null, {value},
                             e.location());
    return test(expr(value).kind == expression_kind::literal ? resolve_unknown(value) : value);
}

node binding::truth_test_node(ast e) {
    static std::unordered_map<std::string_view, std::pair<query::truth_test, std::string_view>> const tests{
        {"IS_TRUE", {query::truth_test::is_true, "IS TRUE"}},
        {"IS_NOT_TRUE", {query::truth_test::is_not_true, "IS NOT TRUE"}},
        {"IS_FALSE", {query::truth_test::is_false, "IS FALSE"}},
        {"IS_NOT_FALSE", {query::truth_test::is_not_false, "IS NOT FALSE"}},
        {"IS_UNKNOWN", {query::truth_test::is_unknown, "IS UNKNOWN"}},
        {"IS_NOT_UNKNOWN", {query::truth_test::is_not_unknown, "IS NOT UNKNOWN"}},
    };
    auto const& [test, words] = tests.at(e.text("booltesttype"));
    node const operand[] = {to_boolean(expression(e["arg"]), words)};
    query::expression made;
    made.kind = expression_kind::is_truth;
    made.type = {type_id::boolean};
    made.nullable = false;
    made.detail = static_cast<node>(test);
    made.arguments = q_.add_list(operand);
    made.position = static_cast<node>(e.location() + 1);
    return q_.add(made);
}

/// CURRENT_DATE and its kin: functions under other names.
node binding::value_function(ast e) {
    struct meaning {
        std::string_view function;
        type_id cast_to;
    };
    static std::unordered_map<std::string_view, meaning> const meanings{
        {"SVFOP_CURRENT_DATE", {"current_date", type_id::date}},
        {"SVFOP_CURRENT_TIME", {"now", type_id::timetz}},
        {"SVFOP_CURRENT_TIME_N", {"now", type_id::timetz}},
        {"SVFOP_CURRENT_TIMESTAMP", {"now", type_id::timestamptz}},
        {"SVFOP_CURRENT_TIMESTAMP_N", {"now", type_id::timestamptz}},
        {"SVFOP_LOCALTIME", {"localtime", type_id::time}},
        {"SVFOP_LOCALTIME_N", {"localtime", type_id::time}},
        {"SVFOP_LOCALTIMESTAMP", {"localtimestamp", type_id::timestamp}},
        {"SVFOP_LOCALTIMESTAMP_N", {"localtimestamp", type_id::timestamp}},
        {"SVFOP_CURRENT_ROLE", {"current_user", type_id::name}},
        {"SVFOP_CURRENT_USER", {"current_user", type_id::name}},
        {"SVFOP_USER", {"current_user", type_id::name}},
        {"SVFOP_SESSION_USER", {"session_user", type_id::name}},
        {"SVFOP_CURRENT_CATALOG", {"current_database", type_id::name}},
        {"SVFOP_CURRENT_SCHEMA", {"current_schema", type_id::name}},
    };
    auto const& [function, type] = meanings.at(e.text("op"));
    node made = call(function, {}, e.location());
    sql_type wanted{type, -1};
    if (e.text("op").ends_with("_N")) {
        std::int64_t const digits = e.number("typmod");
        wanted.modifier = static_cast<std::int32_t>(std::min<std::int64_t>(digits, 6));
        if (digits > 6 && context_.names.warn != nullptr) {
            std::string_view const shown = type == type_id::time || type == type_id::timetz ? "TIME(" : "TIMESTAMP(";
            std::string_view const zone =
                type == type_id::timestamptz || type == type_id::timetz ? ") WITH TIME ZONE" : ")";
            (*context_.names.warn)(std::string(shown) + std::to_string(digits) + std::string(zone) +
                                   " precision reduced to maximum allowed, 6");
        }
    }
    return must_coerce(made, wanted, coercion::explicit_);
}

node binding::collate_node(ast e) {
    node value = expression(e["arg"]);
    bool const shows = positions_ && !text_.empty();
    int const position = shows ? character_position(text_, e.location()) : 0;
    if (type(value) != type_id::unknown) require_collatable(type(value), position);  // `coerce` gives it its type
    auto const collation = collation_named(context_.names, e.list("collname"), position, !shows);
    query::expression mark;  // for apply_collations
    mark.kind = query::expression_kind::cast;
    mark.flag = true;
    mark.type = expr(value).type;
    mark.nullable = expr(value).nullable;
    mark.detail = static_cast<node>(std::ranges::find(collations_, collation.id, &schema::collation_descriptor::id) -
                                    collations_.begin());
    mark.arguments = q_.add_list({value});
    if (mark.detail == static_cast<node>(collations_.size())) collations_.push_back(collation);
    return q_.add(mark);
}

/// One subscript of jsonb, as text.
node binding::subscript(node value) {
    type_id const given = type(value);
    if (given == type_id::int4 || given == type_id::int2)
        return must_coerce(value, {type_id::text}, coercion::explicit_);
    if (given != type_id::unknown && !is_string(given)) {
        throw at(
            error(errc::datatype_mismatch, "subscript type " + std::string(facts(given).name) + " is not supported")
                .with_hint("jsonb subscript must be coercible to either integer or text."),
            location_of(value));
    }
    return must_coerce(value, {type_id::text}, coercion::implicit);
}

node binding::indirection_node(ast e) { return part_of(expression(e["arg"]), e.list("indirection")); }

node binding::subscripted(node value, ast_list steps) {
    if (is_array(type(value))) return subscripts(value, steps, location_of(value));
    if (type(value) == type_id::hstore && steps.size() == 1 && !steps.front().flag("is_slice"))
        return call("fetchval", {value, subscript(steps.front()["uidx"])}, location_of(value));
    if ((type(value) == type_id::point || type(value) == type_id::box) && steps.size() == 1 &&
        !steps.front().flag("is_slice"))
        return call("phantom_coordinate", {value, expression(steps.front()["uidx"])}, location_of(value));
    if (type(value) == type_id::name && steps.size() == 1 && !steps.front().flag("is_slice")) {
        return inline_expression("case when arg2 between 0 and 63 then substr(arg1::text, arg2 + 1, 1)::\"char\" end",
                                 {value, expression(steps.front()["uidx"])});
    }
    if (type(value) != type_id::jsonb) {
        throw at(error(errc::datatype_mismatch,
                       "cannot subscript type " + shown_type(value) + " because it does not support subscripting"),
                 location_of(value));
    }
    // Subscripts are a path: unlike ->, they find nothing in a scalar, and '1' is an element of an array.
    std::vector<node> path{value};
    for (ast step : steps) {
        if (!step.is("A_Indices") || step.flag("is_slice")) {
            throw at(error(errc::datatype_mismatch, "jsonb subscript does not support slices"), step["uidx"]);
        }
        path.push_back(subscript(step["uidx"]));
    }
    return call("jsonb_extract_path", std::move(path), location_of(value));
}

}  // namespace phantomdb::sql
