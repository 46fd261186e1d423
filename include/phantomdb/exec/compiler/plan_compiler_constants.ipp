/// @file Defines what `plan_compiler` knows of constants: which expressions are some, and which are computed ahead.
#pragma once

#include <phantomdb/exec/vector/plan_compiler.hpp>
#include <phantomdb/plan/rewrite/properties.hpp>

#include <algorithm>

namespace phantomdb::exec {

namespace {

/// Whether a cast gives the same under all settings: dates and times as text do not, nor does what needs the time zone.
bool is_immutable_cast(type_id from, type_id to) {
    auto is_temporal = [](type_id type) {
        return facts(subtype_of(type)).category == 'D' || type == type_id::interval;
    };
    if (from == type_id::time && to == type_id::timetz) return false;
    if (from == type_id::timestamptz || to == type_id::timestamptz) return from == to;
    if (is_object_reference(from) != is_object_reference(to)) return false;  // names are looked up
    bool const text = is_string(from) || is_string(to) || from == type_id::unknown;
    return !text || (!is_temporal(from) && !is_temporal(to));
}

}  // namespace

bool plan_compiler::is_constant(node number) {
    if (constants_.empty()) constants_.resize(q_.expressions.size());
    known& noted = constants_[static_cast<std::size_t>(number)];
    if (noted == known::no_answer) noted = computes_constant(number) ? known::yes : known::no;
    return noted == known::yes;
}

bool plan_compiler::computes_constant(node number) {
    using kind = query::expression_kind;
    query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
    auto const arguments = q_.list(e.arguments);
    switch (e.kind) {
        case kind::literal:
        case kind::parameter: return true;
        case kind::column:
        case kind::scalar_subquery:
        case kind::exists:
        case kind::quantified:
        case kind::aggregate:
        case kind::window_call: return false;
        case kind::call:
            if (signature_of(e.function).changes() != volatility::immutable ||
                signature_of(e.function).is_set_returning())
                return false;
            break;
        case kind::cast: {
            type_id const from = q_.expressions[static_cast<std::size_t>(arguments[0])].type.id;
            if (!is_immutable_cast(from, e.type.id)) return false;
            break;
        }
        default: break;
    }
    return std::all_of(arguments.begin(), arguments.end(), [&](node argument) { return is_constant(argument); });
}

/// Whether a strict function has a null among its arguments, so that nothing else of it need be computed.
bool plan_compiler::is_null(node number) {
    if (nulls_.empty()) nulls_.resize(q_.expressions.size());
    known& noted = nulls_[static_cast<std::size_t>(number)];
    if (noted == known::no_answer) noted = computes_null(number) ? known::yes : known::no;
    return noted == known::yes;
}

bool plan_compiler::computes_null(node number) {
    query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
    if (e.kind == query::expression_kind::literal) return q_.literals[static_cast<std::size_t>(e.detail)].null;
    bool const strict = e.kind == query::expression_kind::cast ||
                        (e.kind == query::expression_kind::call && signature_of(e.function).is_strict());
    auto const arguments = q_.list(e.arguments);
    return strict && std::any_of(arguments.begin(), arguments.end(), [&](node argument) { return is_null(argument); });
}

std::vector<node> plan_compiler::constants_first(std::span<node const> numbers) {
    std::vector<node> ordered;
    for (bool const wanted : {true, false}) {
        for (node number : numbers) {
            if ((is_constant(number) || is_null(number)) == wanted) ordered.push_back(number);
        }
    }
    return ordered;
}

std::vector<std::size_t> plan_compiler::deciding_arguments(query::expression const& e) {
    std::vector<std::size_t> deciding;
    auto const arguments = q_.list(e.arguments);
    if (arguments.size() < 2 || !signature_of(e.function).is_strict()) return deciding;
    bool others = false;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        if (is_constant(arguments[i]) || is_null(arguments[i])) deciding.push_back(i);
        else others |= q_.expressions[static_cast<std::size_t>(arguments[i])].kind != query::expression_kind::column;
    }
    if (!others) deciding.clear();  // reading a column cannot fail
    return deciding;
}

/// Nothing where no constant is to be computed, unless `guards`: then the value counts all the same.
std::optional<constant_part> plan_compiler::constant_part_of(node number, bool guards) {
    using kind = query::expression_kind;
    using form = constant_part::form;
    query::expression const& e = q_.expressions[static_cast<std::size_t>(number)];
    constant_part made;
    if (is_constant(number)) {
        bool const computes = e.kind != kind::literal && e.kind != kind::parameter;
        if (!computes && !guards) return std::nullopt;
        made.what = form::constant;
        made.value = expression(number, {});
        return made;
    }
    made.what = e.kind == kind::logical_and  ? form::conjunction
                : e.kind == kind::logical_or ? form::disjunction
                : e.kind == kind::case_when  ? form::choice
                : e.kind == kind::coalesce   ? form::coalesce
                                             : form::plain;
    std::vector<node> operands;
    plan::for_each_operand(q_, e, [&](node operand) { operands.push_back(operand); });
    return constant_part_of(operands, made.what);
}

std::optional<constant_part> plan_compiler::constant_part_of(std::span<node const> numbers, constant_part::form what) {
    constant_part made;
    made.what = what;
    bool computes = false;
    for (node number : numbers) {
        auto part = constant_part_of(number, false);
        computes |= part.has_value();
        if (!part && what != constant_part::form::plain && is_constant(number)) part = constant_part_of(number, true);
        if (!part && what != constant_part::form::plain) part.emplace();
        if (part) made.parts.push_back(std::move(*part));
    }
    if (!computes) return std::nullopt;
    return made;
}

/// An operand such as `current_setting('app.tenant')::int` has to fail whether or not an index finds a hidden row.
void plan_compiler::add_policy_operands(node policy, std::vector<constant_part>& parts) {
    using enum query::expression_kind;
    query::expression const& e = q_.expressions[policy];
    if (plan::uses(q_, policy).empty() && plan::is_movable(q_, policy))
        return parts.push_back({constant_part::form::constant, expression(policy, {}), {}});
    bool const is_logical = e.kind == logical_and || e.kind == logical_or || e.kind == logical_not;
    if (!is_logical && e.kind != call && e.kind != array_test && e.kind != in_list) return;
    constant_part whole;
    if (e.kind == logical_and) whole.what = constant_part::form::conjunction;
    if (e.kind == logical_or) whole.what = constant_part::form::disjunction;
    for (node const operand : q_.list(e.arguments)) add_policy_operands(operand, whole.parts);
    parts.push_back(std::move(whole));
}

std::vector<constant_part> plan_compiler::constant_parts() {
    std::vector<constant_part> made;
    auto add = [&](std::span<node const> numbers, constant_part::form what) {
        if (auto part = constant_part_of(numbers, what)) made.push_back(std::move(*part));
    };
    plan::common_tables_seen seen;
    auto visit = [&](auto&& self, node number, bool is_result) -> void {
        query::relation const& r = q_.relations[static_cast<std::size_t>(number)];
        std::span<node const> const expressions = q_.list(r.expressions);
        switch (r.kind) {
            case query::relation_kind::filter:
            case query::relation_kind::join: add(expressions, constant_part::form::conjunction); break;
            case query::relation_kind::project: {
                // PostgreSQL forgets columns of subqueries that nobody uses.
                std::vector<node> used;
                for (std::size_t i = 0; i < expressions.size(); ++i) {
                    bool const read =
                        r.source == none || needed_[static_cast<std::size_t>(r.source)].contains(static_cast<node>(i));
                    if (is_result || read) used.push_back(expressions[i]);
                }
                add(used, constant_part::form::plain);
                is_result = false;
                break;
            }
            case query::relation_kind::aggregate:
                add(q_.list(r.aggregates), constant_part::form::plain);
                [[fallthrough]];
            case query::relation_kind::update: add(expressions, constant_part::form::plain); break;
            default: break;
        }
        if (seen.again(r)) return;
        if (r.left != none) self(self, r.left, is_result);
        if (r.right != none) self(self, r.right, is_result);
    };
    visit(visit, q_.root, true);
    for (plan::plan_node const& p : plan_.nodes) {
        if (!plan::uses_method(p.access) && p.pattern == pattern_kind::absent) continue;
        made.emplace_back().what = constant_part::form::conjunction;
        for (node const policy : q_.list(q_.relations[p.relation].checks))
            add_policy_operands(policy, made.back().parts);
    }
    return made;
}

}  // namespace phantomdb::exec
