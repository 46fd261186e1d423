/// @file Defines how the `reader` of SQL text reads operators and their operands, by precedence climbing.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

/// The limit keeps the reader within the 512 nested calls that compilers evaluate.
constexpr void reader::enter_nesting() {
    if (++nesting_ > 60) fail(here(), "the statement is nested too deeply");
}

/// Reads an expression whose operators bind more tightly than `above`.
constexpr node reader::read_expression(precedence above) {
    enter_nesting();
    node value = read_operand();
    for (precedence level = next_precedence(); level > above;) {
        value = read_operation(value, level);
        precedence const previous = std::exchange(level, next_precedence());
        if (level == previous && level >= precedence::test && level <= precedence::pattern)
            fail(here(), "comparisons cannot be chained; use AND or parentheses");
    }
    --nesting_;
    return value;
}

constexpr void reader::read_expressions(growing_array<node>& into) {
    do into.push_back(read_expression());
    while (accept(","));
}

constexpr precedence reader::next_precedence() const {
    switch (peek().key) {
        case key_of("or"): return precedence::disjunction;
        case key_of("and"): return precedence::conjunction;
        case key_of("is"):
        case key_of("isnull"):
        case key_of("notnull"): return precedence::test;
        case key_of("="):
        case key_of("<>"):
        case key_of("<"):
        case key_of("<="):
        case key_of(">"):
        case key_of(">="): return precedence::comparison;
        case key_of("not"):
        case key_of("between"):
        case key_of("in"):
        case key_of("like"):
        case key_of("ilike"):
        case key_of("similar"): return precedence::pattern;
        case key_of("+"):
        case key_of("-"): return precedence::sum;
        case key_of("*"):
        case key_of("/"):
        case key_of("%"): return precedence::product;
        case key_of("^"): return precedence::power;
        case key_of("at"): return is_at(here() + 1, "time") ? precedence::zone : precedence::no_operator;
        default: return peek().kind == token_kind::operator_symbol ? precedence::symbol : precedence::no_operator;
    }
}

constexpr node reader::read_operation(node left, precedence level) {
    if (level == precedence::test) return read_test(left);
    if (level == precedence::pattern) return read_pattern(left);
    int const place = here();
    std::string_view const symbol = next().text;
    if (level == precedence::zone) expect("time"), expect("zone");
    if (is_among(here(), {"any", "some", "all"})) {
        bool const is_all = next().text == "all";
        bool const is_list = peek(1).kind == token_kind::argument && is_at(here() + 2, ")");
        if (symbol != (is_all ? "<>" : "=") || (!is_list && !opens_query(here())))
            return fail(place, "only = ANY and <> ALL are supported, with a subquery or an argument");
        return read_in(left, place, is_all);
    }
    node const right = read_expression(level);
    switch (level) {
        case precedence::disjunction: return add(term_kind::logical_or, place, {left, right});
        case precedence::conjunction: return add(term_kind::logical_and, place, {left, right});
        case precedence::power: return add_function("power", place, {left, right});
        case precedence::zone: return with_name(add_function("timezone", place, {right, left}), "timezone");
        case precedence::comparison:
            check_label(nodes_[left].member, right);
            check_label(nodes_[right].member, left);
            [[fallthrough]];
        default: return add_operator(symbol, place, {left, right});
    }
}

constexpr node reader::read_test(node left) {
    int const place = here();
    if (accept("isnull")) return add(term_kind::is_null, place, {left});
    if (accept("notnull")) return add(term_kind::is_not_null, place, {left});
    expect("is");
    bool const is_negated = accept("not");
    term_kind const null_test = is_negated ? term_kind::is_not_null : term_kind::is_null;
    if (accept("null")) return add(null_test, place, {left});
    // NOT keeps a NULL, and requires a condition.
    if (accept("unknown")) return add(null_test, place, {add(term_kind::logical_not, place, {left})});
    bool const is_truth_test = is("true") || is("false");
    if (!is_truth_test && !(accept("distinct") && accept("from")))
        return fail(here(), "expected NULL, TRUE, FALSE, UNKNOWN or DISTINCT FROM");
    node const right = is_truth_test ? read_primary() : read_expression(precedence::test);
    node const differs = add(term_kind::is_distinct, place, {left, right});
    return is_negated == is_truth_test ? differs : add(term_kind::logical_not, place, {differs});
}

constexpr node reader::read_pattern(node left) {
    int const place = here();
    bool const is_negated = accept("not");
    refuse("similar", "SIMILAR TO");
    if (accept("in")) return read_in(left, place, is_negated);
    if (accept("between")) {
        refuse("symmetric", "BETWEEN SYMMETRIC");
        node const low = add_operator(is_negated ? "<" : ">=", place, {left, read_expression(precedence::pattern)});
        expect("and");
        node const high =
            add_operator(is_negated ? ">" : "<=", place, {copy_of(left), read_expression(precedence::pattern)});
        return add(is_negated ? term_kind::logical_or : term_kind::logical_and, place, {low, high});
    }
    std::string_view const symbol = is("ilike") ? "!~~*" : "!~~";
    if (!accept("like") && !accept("ilike")) return fail(here(), "expected IN, BETWEEN, LIKE or ILIKE");
    node pattern = read_expression(precedence::pattern);
    if (accept("escape")) pattern = add_function("like_escape", place, {pattern, read_expression(precedence::pattern)});
    return add_operator(symbol.substr(is_negated ? 0 : 1), place, {left, pattern});
}

constexpr node reader::read_in(node left, int place, bool is_negated) {
    if (opens_query(here())) {
        node const rows = read_subquery().root;
        return add(term_of(term_kind::in_query, {}, is_negated), place, {left, rows});
    }
    growing_array<node> values{left};
    expect("(");
    read_expressions(values);
    expect(")");
    for (node const value : values) check_label(nodes_[left].member, value);
    if (kind_of(left) == term_kind::literal && holds_for_all(values, [&](node value) { return is_untyped(value); }))
        give_type(left, type_id::text);
    return add(term_of(term_kind::in_list, {}, is_negated), place, values);
}

constexpr node reader::read_operand() {
    int const place = here();
    if (accept("not")) return add(term_kind::logical_not, place, {read_expression(precedence::negation)});
    if (accept("+")) return add_operator("+", place, {read_expression(precedence::sign)});
    if (accept("-")) {
        node const value = read_expression(precedence::sign);
        if (failed() || !nodes_[value].is_number) return add_operator("-", place, {value});
        tree_node& number = nodes_[value];  // The sign is part of the number, so -2147483648 is an integer.
        numeric const negated = -number_of(number.value);
        number.value = number.is_whole_number ? whole_number_term(negated) : constant_term(type_id::numeric, negated);
        number.place = place;
        return value;
    }
    node value = read_primary();
    while (accept("::")) value = read_cast(value, here() - 1);
    refuse("[", "a subscript");
    refuse("collate", "COLLATE");
    return value;
}

constexpr node reader::read_constant() {
    int const place = here();
    token const& constant = next();
    if (constant.kind == token_kind::string) {
        if (!is_utf8(constant.text)) return fail(place, "the string is not valid UTF-8");
        return add(term_of(term_kind::literal, constant.text), place);
    }
    std::optional<term> const number = literal_parser(constant.text).parse(type_id::numeric);
    if (!number) return fail(place, "expected ", spelling_of(type_id::numeric));
    bool const is_whole = holds_for_all(constant.text, [](char c) { return is_digit(c); });
    node const value = add(is_whole ? whole_number_term(number_of(*number)) : *number, place);
    nodes_[value].is_number = true;
    nodes_[value].is_whole_number = is_whole;
    return value;
}

constexpr node reader::read_primary() {
    int const place = here();
    token const& first = peek();
    if (first.kind == token_kind::number || first.kind == token_kind::string) return read_constant();
    if (first.kind == token_kind::argument) return add(term_of(term_kind::parameter, next().text), place);
    switch (first.key) {
        case key_of("("): {
            if (opens_query(place)) {
                query_result const rows = read_subquery();
                return failed() ? 0 : with_name(add(term_kind::subquery, place, {rows.root}), rows.columns[0].name);
            }
            next();
            node const value = read_expression();
            refuse(",", "a row constructor");
            expect(")");
            return value;
        }
        case key_of("null"): return next(), add(term_kind::null, place);
        case key_of("true"):
        case key_of("false"): return add_boolean(next().text == "true", place);
        case key_of("case"): return read_case();
        case key_of("current_timestamp"):
        case key_of("current_date"):
        case key_of("localtimestamp"):
        case key_of("localtime"): {
            node time = add_function("now", place, {});
            type_id const type = is("current_date") ? type_id::date
                                 : is("localtime")  ? type_id::time
                                                    : type_id::timestamp;
            if (!is("current_timestamp")) time = add_cast(time, {type, -1}, place);
            return with_name(time, next().text);
        }
        case key_of("array"): return fail(place, "ARRAY is not supported");
        case key_of("default"): return fail(place, "DEFAULT is not supported; leave the column out of an INSERT");
        default: break;
    }
    bool const is_call = is_at(place + 1, "(");
    if (!is_name(place) && !(is_call && is_among(place, {"cast", "left", "right"})))
        return fail(place, "expected a value");
    if (is_call) return read_call();
    if (peek(1).kind == token_kind::string || (is("timestamp") && is_among(place + 1, {"with", "without"})))
        return read_typed_string();
    return read_column();
}

constexpr node reader::read_case() {
    int const place = here();
    next();
    node const operand = is("when") ? none : read_expression();
    if (operand != none && is_volatile(operand))
        return fail(place + 1, "a volatile function in the operand of CASE is not supported");
    if (operand != none && kind_of(operand) == term_kind::literal) give_type(operand, type_id::text);
    growing_array<node> parts;
    do {
        expect("when");
        int const test_place = here();
        node const test = read_expression();
        if (operand != none) check_label(nodes_[operand].member, test);
        parts.push_back(operand == none ? test : add_operator("=", test_place, {copy_of(operand), test}));
        expect("then");
        parts.push_back(read_expression());
    } while (is("when"));
    std::string_view name;
    if (accept("else")) {
        parts.push_back(read_expression());
        if (!nodes_[parts.back()].is_weak_name) name = nodes_[parts.back()].name;
    }
    expect("end");
    node const value = add(term_kind::case_when, place, parts);
    nodes_[value].is_weak_name = name.empty();
    return with_name(value, name.empty() ? "case" : name);
}

}  // namespace phantomdb::query::checked
