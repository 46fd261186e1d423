/// @file Defines how `lowering` treats calls: which overload a name means, aggregates, and the common type of several values.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/base/growing_array.hpp>
#include <phantomdb/query/lower_expression.hpp>

#include <array>

namespace phantomdb::query {

constexpr window_function window_function_named(std::string_view name) {
    constexpr std::string_view names[] = {"row_number", "rank", "dense_rank",  "percent_rank", "cume_dist", "ntile",
                                          "lag",        "lead", "first_value", "last_value",   "nth_value"};
    for (std::size_t i = 0; i < std::size(names); ++i) {
        if (names[i] == name) return static_cast<window_function>(i + 1);
    }
    return window_function::no_function;
}

/// The overload that `name` over these arguments means, with casts where needed.
constexpr node lowering::call(std::string_view name, bool is_operator, growing_array<node> arguments) {
    if (failed()) return 0;
    growing_array<type_id> types;
    for (node argument : arguments) types.push_back(type_at(argument));
    growing_array<function_id> packed_overloads;
    if (holds_for_any(types, is_packed)) packed_overloads = typed_packed_functions_named(name);
    auto found = resolve<function_id>(name, types, is_operator, packed_overloads);
    if (!found) {
        if (is_operator && detail::is_comparison_symbol(name) && arguments.size() == 2) {
            return fail(describe(arguments[0]), " cannot be compared with ", describe(arguments[1]));
        }
        wording list;
        for (std::size_t i = 0; i < arguments.size(); ++i) {
            if (i > 0) list.add(is_operator ? " and " : ", ");
            list.add(describe(arguments[i]));
        }
        if (found.status == resolution_status::ambiguous) {
            return fail("it is not clear which `", name, "` is meant for ", list, "; cast an argument");
        }
        return is_operator ? fail("there is no operator `", name, "` for ", list)
                           : fail("there is no function `", name, "` of ", list);
    }
    auto const& signature = signature_of(found.id);
    std::int32_t dimensions = -1;
    for (std::size_t i = 0; signature.arguments[0] == type_id::vector && dimensions < 0 && i < arguments.size(); ++i)
        dimensions = at(arguments[i]).type.modifier;
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        arguments[i] = coerce(arguments[i], {found.target(i, types[i]), dimensions});
    }
    if (failed()) return 0;
    bool nullable =
        (!signature.is_strict() && !calls_model(found.id)) || detail::may_answer_null(name) || any_nullable(arguments);
    if (found.id >= first_packed_function && (name == "lower" || name == "upper")) nullable = true;
    node made = add(expression_kind::call, {signature.result, signature.result == type_id::vector ? dimensions : -1},
                    arguments, nullable);
    out_.ir.expressions[made].function = found.id;
    return made;
}

/// Refuses a written NULL among what is compared: the comparison would never be true, not even of NULL with NULL.
constexpr bool lowering::must_not_have_null(node root, array_view<node> compared) {
    auto const written = children(root);
    for (std::size_t i = 0; i < written.size(); ++i) {
        if (terms_[written[i]].kind != term_kind::null) continue;
        wording const other = describe(compared[i == 0 ? 1 : 0]);
        fail("comparing ", other, " with null is never true, use is_null or is_not_null");
        return false;
    }
    return true;
}

constexpr node lowering::lower_call(node root, query_scope& scope) {
    term const& said = terms_[root];
    if (!said.flag && window_function_named(said.text) != window_function::no_function)
        return fail("`", said.text, "` is a window function; write over(", said.text, "(…), order_by(…))");
    growing_array<node> arguments;
    for (node child : children(root)) arguments.push_back(lower(child, scope));
    if (failed()) return 0;
    bool const compares = said.flag && detail::is_comparison_symbol(said.text);
    if (compares && !must_not_have_null(root, arguments)) return 0;
    bool const compares_sets = said.flag && (said.text == "@>" || said.text == "<@" || said.text == "&&");
    if ((compares || compares_sets) && arguments.size() == 2) {  // an argument beside an array is one
        for (std::size_t i : {0, 1}) {
            type_id const other = type_at(arguments[1 - i]);
            if (is_array(other) && (compares || type_at(arguments[i]) == type_id::unknown))
                arguments[i] = coerce(arguments[i], {other, -1});
        }
    }
    node const result = call(said.text, said.flag, std::move(arguments));
    if (said.low == 1 && !failed()) out_.ir.expressions[result].nullable = true;  // See query/checked_calls.hpp.
    return result;
}

/// The call of an aggregate, with its filter. `has_rows`: it is never computed over no rows.
constexpr node lowering::aggregate_call(node root, query_scope& scope, bool has_rows) {
    node const condition = terms_[root].kind == term_kind::filtered ? root - 1 : none;
    if (condition != none) root = children(root)[0];
    term const& said = terms_[root];
    if (said.kind != term_kind::aggregate) return fail("filter takes an aggregate and a condition");
    growing_array<node> arguments;
    growing_array<type_id> types;
    for (node child : children(root)) {
        arguments.push_back(lower(child, scope));
        if (failed()) return 0;
        types.push_back(type_at(arguments.back()));
    }
    node const filter = condition == none ? none : lower(condition, scope);
    if (filter != none && !must_be_condition(filter, "filter")) return 0;
    auto found = resolve<aggregate_id>(said.text, types);
    if (!found) {
        return arguments.empty() ? fail("there is no aggregate `", said.text, "` without arguments")
                                 : fail("there is no aggregate `", said.text, "` of ", describe(arguments[0]));
    }
    auto const& signature = signature_of(found.id);
    for (std::size_t i = 0; i < arguments.size(); ++i) {
        arguments[i] = coerce(arguments[i], {found.target(i, types[i]), -1});
    }
    bool nullable = said.text != "count" && (!has_rows || filter != none || any_nullable(arguments) ||
                                             !detail::never_null_over_values(said.text));
    node made = add(expression_kind::aggregate, {signature.result, -1}, arguments, nullable);
    out_.ir.expressions[made].aggregate = found.id;
    out_.ir.expressions[made].flag = said.flag;
    out_.ir.expressions[made].filter = filter;
    return made;
}

constexpr node lowering::lower_aggregate(node root, query_scope& scope) {
    if (scope.groups == nullptr || !scope.groups->active) {
        term const& said = terms_[terms_[root].kind == term_kind::filtered ? children(root)[0] : root];
        if (said.kind != term_kind::aggregate) return fail("filter takes an aggregate and a condition");
        return fail("`", said.text, "` is an aggregate and cannot stand in ", scope.clause,
                    scope.clause == "where" ? "; conditions on groups belong into having" : "");
    }
    auto& groups = *scope.groups;
    node keys = static_cast<node>(groups.keys.size());
    for (std::size_t i = 0; i < groups.aggregates.size(); ++i) {
        if (says_same(root, groups.aggregates[i])) {
            return group_column(scope, keys + static_cast<node>(i), at(groups.aggregate_expressions[i]));
        }
    }
    groups.active = false;
    std::string_view const clause = std::exchange(scope.clause, "another aggregate");
    auto* const windows = std::exchange(scope.windows, nullptr);
    node const made = aggregate_call(root, scope, keys != 0);
    if (failed()) return 0;
    scope.windows = windows;
    scope.clause = clause;
    groups.active = true;
    groups.aggregates.push_back(root);
    groups.aggregate_expressions.push_back(made);
    return group_column(scope, keys + static_cast<node>(groups.aggregates.size()) - 1, at(made));
}

/// The type that all of `among` can have without being asked, as for CASE and UNION.
constexpr type_id lowering::common_type(array_view<node> among, std::string_view what) {
    if (failed()) return type_id::text;
    type_id common = type_id::unknown;
    node first = none;
    for (node e : among) {
        type_id type = type_at(e);
        if (type == type_id::unknown || type == common) continue;
        if (common == type_id::unknown) {
            common = type;
            first = e;
        } else if (facts(type).category != facts(common).category) {
            fail(what, " mixes ", describe(first), " and ", describe(e));
            return common;
        } else if (!is_preferred(common) && casts_implicitly(common, type) && !casts_implicitly(type, common)) {
            common = type;
        }
    }
    return common == type_id::unknown ? type_id::text : common;
}

constexpr node lowering::lower_variadic(node root, query_scope& scope) {
    term const& said = terms_[root];
    growing_array<node> parts;
    for (node child : children(root)) parts.push_back(lower(child, scope));
    if (failed()) return 0;
    std::string_view what = said.kind == term_kind::coalesce   ? "coalesce"
                            : said.kind == term_kind::greatest ? "greatest"
                            : said.kind == term_kind::least    ? "least"
                            : said.kind == term_kind::nullif   ? "nullif"
                                                               : "is_distinct_from";
    bool all_nullable = true;
    for (node part : parts) all_nullable = all_nullable && at(part).nullable;
    if (said.kind == term_kind::nullif || said.kind == term_kind::is_distinct) {
        node equal = call("=", true, parts);
        if (failed()) return 0;
        expression made = at(equal);
        bool distinct = said.kind == term_kind::is_distinct;
        made.kind = distinct ? expression_kind::is_distinct : expression_kind::nullif;
        made.flag = said.flag;
        made.nullable = !distinct;
        if (!distinct) made.type = at(out_.ir.lists[made.arguments.first]).type;
        return out_.ir.add(made);
    }
    type_id common = common_type(parts, what);
    for (node& part : parts) part = coerce(part, {common, -1});
    if (failed()) return 0;
    auto kind = said.kind == term_kind::coalesce   ? expression_kind::coalesce
                : said.kind == term_kind::greatest ? expression_kind::greatest
                                                   : expression_kind::least;
    return add(kind, {common, -1}, parts, all_nullable);
}

}  // namespace phantomdb::query

// What this header declares and uses is defined there.
#include <phantomdb/query/lower.hpp>
