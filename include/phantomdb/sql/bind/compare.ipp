/// @file Implements operators: plain ones, IN, BETWEEN, LIKE, IS DISTINCT FROM, row comparisons, subqueries as operands.
#pragma once

#include <phantomdb/query/packed_resolution.hpp>
#include <phantomdb/sql/bind/binding.hpp>
#include <phantomdb/sql/bind/types.hpp>

#include <algorithm>

namespace phantomdb::sql {

using query::expression_kind;
using query::relation_kind;

node binding::operator_node(ast e) {
    std::string_view kind = e.text("kind");
    if (kind == "AEXPR_IN") return in_node(e);
    if (kind.starts_with("AEXPR_BETWEEN") || kind.starts_with("AEXPR_NOT_BETWEEN")) return between_node(e);
    if (kind == "AEXPR_DISTINCT" || kind == "AEXPR_NOT_DISTINCT") return distinct_node(e);
    if (kind == "AEXPR_NULLIF") return nullif_node(e);
    if (kind == "AEXPR_OP_ANY" || kind == "AEXPR_OP_ALL") return any_node(e);

    // A chain (a + b + c + …) leans to the left; it is bound from its innermost operator outwards, without recursion.
    std::vector<ast> chain;
    for (;;) {
        if (is_row(e["lexpr"]) || is_row(e["rexpr"])) break;
        chain.push_back(e);
        ast left = e["lexpr"];
        if (!left.is("A_Expr") || left.text("kind") != "AEXPR_OP") break;
        e = left;
    }
    node value = none;
    if (chain.empty() || chain.back().identity() != e.identity()) {
        value = row_operator(e);
    } else if (e.has("lexpr")) {
        value = expression(e["lexpr"]);
    }
    while (!chain.empty()) {
        e = chain.back();
        chain.pop_back();
        value = named_operation(written_operator(e), value, expression(e["rexpr"]), e.location());
    }
    return value;
}

/// An operator with a row on at least one side.
node binding::row_operator(ast e) {
    ast left = e["lexpr"], right = e["rexpr"];
    operator_name const name = written_operator(e);
    if (!is_row(left) || (!is_row(right) && (!right.is("SubLink") || right.text("subLinkType") != "EXPR_SUBLINK"))) {
        node const value = left ? expression(left) : none;
        return named_operation(name, value, expression(right), e.location());
    }
    std::string_view const symbol = name.symbol;
    if (!name.schema.empty() && name.schema != "pg_catalog" && !query::is_of_packed_extension(symbol))
        throw at(error(errc::feature_not_supported,
                       "could not determine interpretation of row comparison operator " + std::string(symbol)),
                 e);
    if (is_row(right)) return row_comparison(symbol, row_of(left), row_of(right), e.location());
    // (a, b) = (SELECT x, y …): the comparison moves into the subquery, which gives null where there is no row.
    std::vector<node> tests = row_of(left);
    bound_rows rows = query_of(right["subselect"]);
    std::vector<node> columns;
    for (std::size_t i = 0; i < rows.columns.size(); ++i)
        columns.push_back(column_of(rows.source, static_cast<int>(i)));
    if (columns.size() > tests.size()) throw at(error(errc::syntax_error, "subquery has too many columns"), right);
    if (columns.size() < tests.size()) throw at(error(errc::syntax_error, "subquery has too few columns"), right);
    node compared = row_comparison(symbol, std::move(tests), std::move(columns), e.location());
    rows = projected(rows.relation, {{"", compared}}, "");
    query::expression made;
    made.kind = expression_kind::scalar_subquery;
    made.type = {type_id::boolean};
    made.relation = rows.relation;
    made.position = static_cast<node>(e.location() + 1);
    return q_.add(made);
}

namespace {

/// Returns the function by which `symbol` compares two boxes or two circles, or an empty name. It compares their areas
/// within a tolerance, so the planner must not take it for an equality or an order.
std::string area_comparison(std::string_view symbol, type_id left, type_id right) {
    if (left == type_id::unknown) std::swap(left, right);
    if (left != type_id::circle && (left != type_id::box || symbol == "<>")) return {};
    if (right != left && right != type_id::unknown) return {};
    constexpr std::string_view endings[][2] = {{"=", "_eq"},  {"<>", "_ne"}, {"<", "_lt"},
                                               {"<=", "_le"}, {">", "_gt"},  {">=", "_ge"}};
    for (auto const& [name, ending] : endings) {
        if (name == symbol) return std::string(facts(left).name).append(ending);
    }
    return {};
}

}  // namespace

/// `left symbol right`, or `symbol right` where `left` is none.
node binding::operation(std::string_view symbol, node left, node right, std::int64_t location) {
    std::vector<node> operands;
    if (left != none) operands.push_back(left);
    operands.push_back(right);
    type_id types[2];
    for (std::size_t i = 0; i < operands.size(); ++i) types[i] = type(operands[i]);
    bool const compares =
        symbol == "=" || symbol == "<>" || symbol == "<" || symbol == ">" || symbol == "<=" || symbol == ">=";
    if (compares && operands.size() == 2) {  // a constant beside a "char" is one: its first byte counts
        for (std::size_t i : {0, 1}) {
            if (types[i] != type_id::unknown || types[1 - i] != type_id::char_) continue;
            operands[i] = coerce(operands[i], {type_id::char_}, coercion::implicit);
            types[i] = type_id::char_;
        }
    }
    if (compares && operands.size() == 2) {
        std::string const function = area_comparison(symbol, types[0], types[1]);
        if (!function.empty()) return call(function, std::move(operands), location);
    }
    // Older versions concatenated a tsvector and an untyped constant as text. Newer stored text gives the constant its type.
    if (symbol == "||" && operands.size() == 2 && is_stored_text()) {
        for (std::size_t i : {0, 1}) {
            if (types[i] != type_id::unknown || types[1 - i] != type_id::tsvector || expr(operands[i]).nullable)
                continue;
            operands[i] = coerce(operands[i], {type_id::text}, coercion::implicit);
            types[i] = type_id::text;
        }
    }
    auto found = query::resolve_in_sql<function_id>(symbol, std::span<type_id const>(types, operands.size()), true);
    // To older versions current_time was a time without zone. What only works with that goes on working.
    for (node* const side : {&left, &right}) {
        if (found || *side == none || type(*side) != type_id::timetz ||
            expr(*side).kind != query::expression_kind::cast)
            continue;
        if (type(argument(*side, 0)) != type_id::timestamptz) continue;
        *side = must_coerce(*side, {type_id::time}, coercion::assignment);
        return operation(symbol, left, right, location);
    }
    if (found.status == query::resolution_status::ambiguous) {
        std::string shown = left == none ? std::string(symbol) + " "
                                         : std::string(facts(types[0]).name) + " " + std::string(symbol) + " ";
        shown += facts(type(right)).name;
        throw at(
            error(errc::ambiguous_function, "operator is not unique: " + shown)
                .with_hint("Could not choose a best candidate operator. You might need to add explicit type casts."),
            location);
    }
    bool const other_enumeration = operands.size() == 2 && is_catalog_type(types[0]) && is_catalog_type(types[1]) &&
                                   !holds_records(types[0]) &&
                                   relative_of(expr(operands[0]).type, types[1]) != expr(operands[1]).type;
    if (!found || other_enumeration) no_such_operator(symbol, left, right, location);
    if (found.id == function_id::text_like && types[0] == type_id::name &&
        expr(left).kind == query::expression_kind::column) {
        node const place = q_.sources[static_cast<std::size_t>(expr(left).source)].columns.first + expr(left).column;
        schema::object_id const table = origins_[static_cast<std::size_t>(place)].table;
        if (table != 0 && table < schema::first_user_id)
            return call("phantom_name_like", std::move(operands), location);
    }
    return function_call(found.id, std::move(operands), location);
}

void binding::no_such_operator(std::string_view symbol, node left, node right, std::int64_t location) {
    std::string shown = left == none ? std::string(symbol) : shown_type(left) + " " + std::string(symbol);
    shown += " " + shown_type(right);
    throw at(error(errc::undefined_function, "operator does not exist: " + shown)
                 .with_hint(left == none ? "No operator matches the given name and argument type. You might need to "
                                           "add an explicit type cast."
                                         : "No operator matches the given name and argument types. You might need to "
                                           "add explicit type casts."),
             location);
}

/// The comparison `symbol` for these operands, which are cast to its types.
query::resolution<function_id> binding::comparison(std::string_view symbol, node& left, node& right,
                                                   std::int64_t location) {
    type_id const types[] = {type(left), type(right)};
    auto found = query::resolve_in_sql<function_id>(symbol, types, true);
    if (!found) no_such_operator(symbol, left, right, location);
    auto const& signature = signature_of(found.id);
    if (signature.result != type_id::boolean) {
        throw at(error(errc::datatype_mismatch, "operator " + std::string(symbol) + " must return boolean"), location);
    }
    std::vector<node> operands{left, right};
    coerce_arguments(signature, operands);
    left = operands[0];
    right = operands[1];
    return found;
}

node binding::between_node(ast e) {
    std::string_view kind = e.text("kind");
    bool symmetric = kind.ends_with("_SYM"), negative = kind.starts_with("AEXPR_NOT");
    int position = static_cast<int>(e.location() + 1);
    ast_list bounds = e["rexpr"].list("items");
    bool const of_rows = is_row(e["lexpr"]) && is_row(bounds[0]) && is_row(bounds[1]);
    auto const operand = [&](ast side) { return of_rows ? row_of(side) : std::vector<node>{expression(side)}; };
    std::vector<node> const value = operand(e["lexpr"]), low = operand(bounds[0]);
    auto const against = [&](std::string_view symbol, std::vector<node> const& edge) {
        return of_rows ? row_comparison(symbol, value, edge, e.location())
                       : to_boolean(named_operation({symbol}, value[0], edge[0], e.location()), "AND");
    };
    auto pair = [&](std::vector<node> const& from, std::vector<node> const& to) {
        std::vector<node> sides{against(negative ? "<" : ">=", from), against(negative ? ">" : "<=", to)};
        return logical(negative ? expression_kind::logical_or : expression_kind::logical_and, std::move(sides),
                       position);
    };
    auto const high = operand(bounds[1]);
    node straight = pair(low, high);
    if (!symmetric) return straight;
    std::vector<node> sides{straight, pair(high, low)};
    return logical(negative ? expression_kind::logical_and : expression_kind::logical_or, std::move(sides), position);
}

/// x IN (a, b, …). Like PostgreSQL: items without columns are brought to one type together with x and tested at once;
/// the others, or all if there is no such type, are compared one by one.
node binding::in_node(ast e) {
    bool negative = e.names("name").back() == "<>";
    std::string_view symbol = negative ? "<>" : "=";
    auto combine = [&](std::vector<node> tests) {
        return logical(negative ? expression_kind::logical_and : expression_kind::logical_or, std::move(tests),
                       static_cast<int>(e.location() + 1));
    };
    ast_list items = e["rexpr"].list("items");
    if (is_row(e["lexpr"]) && std::ranges::all_of(items, [&](ast item) { return is_row(item); })) {
        std::vector<node> row = row_of(e["lexpr"]), tests;
        for (ast item : items) tests.push_back(row_comparison(symbol, row, row_of(item), e.location()));
        return combine(std::move(tests));
    }
    node value = expression(e["lexpr"]);
    std::vector<node> fixed{value}, varying, tests;
    for (ast item : items) {
        node bound = expression(item);
        bool has_column = contains(bound, [&](node part) { return expr(part).kind == expression_kind::column; });
        (has_column ? varying : fixed).push_back(bound);
    }
    bool const is_listed = fixed.size() > 2 && type(value) != type_id::record &&
                           std::none_of(fixed.begin() + 1, fixed.end(), [&](node item) {
                               return find_operator({symbol}, value, item, e.location()) != nullptr;
                           });
    if (auto common = is_listed ? try_common_type(fixed) : std::nullopt) {
        query::expression made;
        made.kind = expression_kind::in_list;
        made.type = {type_id::boolean};
        made.flag = negative;
        made.position = static_cast<node>(e.location() + 1);
        sql_type const item_type = meant_by(*common, fixed);
        for (std::size_t i = 1; i < fixed.size(); ++i) fixed[i] = must_coerce(fixed[i], item_type, coercion::implicit);
        node sample = fixed[1];
        made.function = comparison("=", value, sample, e.location()).id;
        sql_type wanted = expr(sample).type;
        fixed[0] = value;
        made.nullable = expr(value).nullable;
        for (std::size_t i = 1; i < fixed.size(); ++i) {
            fixed[i] = must_coerce(fixed[i], unmodified(wanted), coercion::implicit);
            made.nullable = made.nullable || expr(fixed[i]).nullable;
        }
        made.arguments = q_.add_list(fixed);
        tests.push_back(q_.add(made));
    } else {
        varying.insert(varying.begin(), fixed.begin() + 1, fixed.end());
    }
    for (node item : varying) tests.push_back(to_boolean(named_operation({symbol}, value, item, e.location()), "IN"));
    return combine(std::move(tests));
}

node binding::distinct_node(ast e) {
    bool same = e.text("kind") == "AEXPR_NOT_DISTINCT";
    int position = static_cast<int>(e.location() + 1);
    auto test = [&](node left, node right) {
        constexpr std::string_view body =
            "case pg_catalog.num_nulls(arg1, arg2) when 0 then not arg3 when 1 then true else false end";
        if (node const differs = with_defined_equality("IS DISTINCT FROM", body, left, right, e.location());
            differs != none)
            return same ? negated(differs, position) : differs;
        query::expression made;
        made.kind = expression_kind::is_distinct;
        made.type = {type_id::boolean};
        made.flag = same;
        made.nullable = false;
        made.function = comparison("=", left, right, e.location()).id;
        node const operands[] = {left, right};
        made.arguments = q_.add_list(operands);
        made.position = position;
        return q_.add(made);
    };
    if (is_row(e["lexpr"]) && is_row(e["rexpr"]) && e["lexpr"].has("args")) {
        std::vector<node> left = row_of(e["lexpr"]), right = row_of(e["rexpr"]), tests;
        if (left.size() != right.size())
            throw at(error(errc::syntax_error, "unequal number of entries in row expressions"), e);
        for (std::size_t i = 0; i < left.size(); ++i) tests.push_back(test(left[i], right[i]));
        return logical(same ? expression_kind::logical_and : expression_kind::logical_or, std::move(tests), position);
    }
    node left = expression(e["lexpr"]);
    return test(left, expression(e["rexpr"]));
}

node binding::nullif_node(ast e) {
    node left = expression(e["lexpr"]);
    node right = expression(e["rexpr"]);
    constexpr std::string_view body = "case when arg3 then null else arg1 end";
    if (node const value = with_defined_equality("NULLIF", body, left, right, e.location()); value != none)
        return value;
    query::expression made;
    made.kind = expression_kind::nullif;
    made.function = comparison("=", left, right, e.location()).id;
    made.type = expr(left).type;
    node const operands[] = {left, right};
    made.arguments = q_.add_list(operands);
    made.position = static_cast<node>(e.location() + 1);
    return q_.add(made);
}

bool binding::is_row(ast e) const { return e.is("RowExpr"); }

std::vector<node> binding::row_of(ast e) {
    if (!is_row(e)) throw at(error(errc::datatype_mismatch, "a row is expected here"), e);
    std::vector<node> fields;
    std::vector<target> parts;
    for (ast field : e.list("args")) {
        if (!expand_fields(field, parts)) parts.push_back({{}, expression(field)});
    }
    for (target const& part : parts) fields.push_back(part.value);
    return fields;
}

node binding::row_comparison(std::string_view symbol, std::vector<node> left, std::vector<node> right,
                             std::int64_t location) {
    if (left.size() != right.size()) {
        throw at(error(errc::syntax_error, "unequal number of entries in row expressions"), location);
    }
    if (left.empty()) throw at(error(errc::feature_not_supported, "cannot compare rows of zero length"), location);
    int position = static_cast<int>(location + 1);
    if (symbol == "=" || symbol == "<>" || symbol == "!=") {
        std::vector<node> tests;
        for (std::size_t i = 0; i < left.size(); ++i) tests.push_back(operation(symbol, left[i], right[i], location));
        return logical(symbol == "=" ? expression_kind::logical_and : expression_kind::logical_or, std::move(tests),
                       position);
    }
    if (symbol != "<" && symbol != "<=" && symbol != ">" && symbol != ">=") {
        throw at(error(errc::feature_not_supported,
                       "could not determine interpretation of row comparison operator " + std::string(symbol))
                     .with_hint("Row comparison operators must be associated with btree operator families."),
                 location);
    }
    // a < c OR (a = c AND (b < d OR …)); only the last field sees a non-strict operator. Both comparisons of a field are of the same two
    // expressions: so the planner finds the bound that they have in common.
    node made = operation(symbol, left.back(), right.back(), location);
    for (std::size_t i = left.size() - 1; i-- > 0;) {
        node const strict = operation(symbol.substr(0, 1), left[i], right[i], location);
        node const field = arguments(strict)[0], bound = arguments(strict)[1];
        node const equals = operation("=", field, bound, location);
        node const both = logical(expression_kind::logical_and, {equals, made}, position);
        made = logical(expression_kind::logical_or, {strict, both}, position);
    }
    return made;
}

node binding::sublink(ast e) {
    std::string_view kind = e.text("subLinkType");
    if (kind == "ANY_SUBLINK" || kind == "ALL_SUBLINK") {
        operator_name const name = e.has("operName") ? written_operator(e, "operName") : operator_name{"="};
        std::vector<node> tests =
            is_row(e["testexpr"]) ? row_of(e["testexpr"]) : std::vector<node>{expression(e["testexpr"])};
        return quantified(e, std::move(tests), name, kind == "ALL_SUBLINK");
    }
    if (kind == "ARRAY_SUBLINK") return array_subquery(e);
    bound_rows rows = query_of(e["subselect"]);
    query::expression made;
    made.position = static_cast<node>(e.location() + 1);
    made.relation = rows.relation;
    if (kind == "EXISTS_SUBLINK") {
        // Nobody looks at the columns, so they are not computed: EXISTS (SELECT 1/0) is true.
        if (auto const& project = rel(made.relation); project.kind == relation_kind::project) {
            relation_kind const below = rel(project.left).kind;
            if (below != relation_kind::aggregate && below != relation_kind::window) made.relation = project.left;
        }
        made.kind = expression_kind::exists;
        made.type = {type_id::boolean};
        made.nullable = false;
        return q_.add(made);
    }
    if (rows.columns.size() != 1) throw at(error(errc::syntax_error, "subquery must return only one column"), e);
    made.kind = expression_kind::scalar_subquery;
    made.type = rows.columns[0].type;
    return q_.add(made);
}

node binding::quantified(ast e, std::vector<node> tests, operator_name const& name, bool all) {
    bound_rows rows = query_of(e["subselect"]);
    if (rows.columns.size() < tests.size()) throw at(error(errc::syntax_error, "subquery has too few columns"), e);
    if (rows.columns.size() > tests.size()) throw at(error(errc::syntax_error, "subquery has too many columns"), e);
    query::expression made;
    made.kind = expression_kind::quantified;
    made.type = {type_id::boolean};
    made.flag = all;
    made.position = static_cast<node>(e.location() + 1);
    node test = tests[0];
    node column = column_of(rows.source, 0);
    if (tests.size() == 1 && !find_operator(name, test, column, e.location())) {
        node given = column;
        made.function = comparison(built_in_symbol(name, test, column, e.location()), test, column, e.location()).id;
        if (column != given) rows = projected(rows.relation, {{"", column}}, "");
    } else {
        // A row, or an operator of the catalog: whether TRUE equals any (all) of the rows' comparisons; nulls come out the same.
        std::vector<node> columns;
        for (std::size_t i = 0; i < tests.size(); ++i) columns.push_back(column_of(rows.source, static_cast<int>(i)));
        if (tests.size() == 1) refuse_volatile_operands(test, test, "ANY and ALL", e.location());
        node const compared = tests.size() == 1
                                  ? named_operation(name, test, column, e.location())
                                  : row_comparison(name.symbol, std::move(tests), std::move(columns), e.location());
        if (type(compared) != type_id::boolean)
            throw at(error(errc::datatype_mismatch,
                           "row comparison operator must yield type boolean, not type " + shown_type(compared)),
                     e);
        rows = projected(rows.relation, {{"", compared}}, "");
        test = add_literal({type_id::boolean}, datum{std::int64_t{1}}, e.location());
        node right = column_of(rows.source, 0);
        made.function = comparison("=", test, right, e.location()).id;
    }
    made.relation = rows.relation;
    made.arguments = q_.add_list(std::span<node const>(&test, 1));
    return q_.add(made);
}

}  // namespace phantomdb::sql
