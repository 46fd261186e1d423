/// @file Implements the operators of expressions, with MongoDB's rules for missing values, nulls and wrong types.
#pragma once

#include <phantomdb/functions/documents/expression_operators.hpp>
#include <phantomdb/functions/documents/type_order.hpp>
#include <phantomdb/functions/documents/values.hpp>

#include <algorithm>

namespace phantomdb::documents {

namespace {

bool is_nullish(maybe_value value) { return !value || value->is_null(); }

document_view boolean_value(bool truth) { return document_view(std::string_view(truth ? "\2" : "\1")); }
static_assert(static_cast<int>(document_kind::false_) == 1 && static_cast<int>(document_kind::true_) == 2);

[[noreturn]] void refuse_argument(operator_arguments const& call, char const* wanted, maybe_value given) {
    refuse(std::string(call.name()) + " needs " + wanted + ", not " + (given ? excerpt(*given) : "a missing value"));
}

numeric number_argument(evaluator& in, operator_arguments const& call, maybe_value value) {
    if (!value || !value->is_number()) refuse_argument(call, "a number", value);
    return value->as_numeric(in.memory());
}

std::int64_t integer_argument(operator_arguments const& call, document_view value) {
    std::optional<std::int64_t> const number = whole_number(value);
    if (!number || *number != static_cast<std::int32_t>(*number))
        refuse_argument(call, "a whole number of 32 bits", value);
    return *number;
}

document_view array_argument(operator_arguments const& call, maybe_value value) {
    if (!value || !value->is_array()) refuse_argument(call, "an array", value);
    return *value;
}

// Arithmetic

maybe_value evaluate_sum_or_product(evaluator& in, operator_arguments const& call) {
    bool const adds = call.name() == "$add";
    numeric result = adds ? 0 : 1;
    for (std::size_t i = 0; i < call.size(); ++i) {
        maybe_value const value = in.evaluate(call[i]);
        if (is_nullish(value)) return document_view();
        numeric const number = number_argument(in, call, value);
        result = adds ? exact::add(result, number, in.memory()) : exact::multiply(result, number, in.memory());
    }
    return in.keep(encode_number(result));
}

numeric exact_difference(numeric a, numeric b, arena& memory) { return exact::add(a, -b, memory); }
numeric trimmed_quotient(numeric a, numeric b, arena& memory) { return normalized(exact::divide(a, b, memory)); }
numeric exact_magnitude(numeric number, arena&) { return abs(number); }

template <numeric (*Compute)(numeric, numeric, arena&)>
maybe_value evaluate_binary(evaluator& in, operator_arguments const& call) {
    maybe_value const left = in.evaluate(call[0]), right = in.evaluate(call[1]);
    if (is_nullish(left) || is_nullish(right)) return document_view();
    numeric const a = number_argument(in, call, left), b = number_argument(in, call, right);
    return in.keep(encode_number(Compute(a, b, in.memory())));
}

template <numeric (*Compute)(numeric, arena&)>
maybe_value evaluate_unary(evaluator& in, operator_arguments const& call) {
    maybe_value const value = in.evaluate(call[0]);
    if (is_nullish(value)) return document_view();
    return in.keep(encode_number(Compute(number_argument(in, call, value), in.memory())));
}

numeric round_half_to_even(numeric number, int places, arena& memory) {
    numeric const away = exact::round(number, places, memory), toward = exact::trunc(number, places, memory);
    numeric const unit = exact_difference(away, toward, memory), rest = exact_difference(number, toward, memory);
    if (away == toward || exact::add(rest, rest, memory) != unit) return away;
    return exact::modulo(toward, exact::add(unit, unit, memory), memory) == numeric() ? toward : away;
}

template <numeric (*Compute)(numeric, int, arena&)>
maybe_value evaluate_rounding(evaluator& in, operator_arguments const& call) {
    maybe_value const value = in.evaluate(call[0]);
    if (is_nullish(value)) return document_view();
    numeric const number = number_argument(in, call, value);
    std::int64_t places = 0;
    if (call.size() > 1) {
        maybe_value const given = in.evaluate(call[1]);
        if (is_nullish(given)) return document_view();
        places = integer_argument(call, *given);
        if (places < -20 || places > 100) refuse_argument(call, "from -20 to 100 places", given);
    }
    return in.keep(encode_number(normalized(Compute(number, static_cast<int>(places), in.memory()))));
}

// Summaries

/// Returns the elements of the only argument if that is an array, and otherwise the arguments. It leaves out nulls.
std::vector<document_view> summarized_values(evaluator& in, operator_arguments const& call) {
    std::vector<document_view> values;
    for (std::size_t i = 0; i < call.size(); ++i) {
        if (maybe_value const value = in.evaluate(call[i])) values.push_back(*value);
    }
    if (call.size() == 1 && !values.empty() && values.front().is_array()) values = elements_of(values.front());
    std::erase_if(values, [](document_view value) { return value.is_null(); });
    return values;
}

maybe_value evaluate_extreme(evaluator& in, operator_arguments const& call) {
    std::vector<document_view> const values = summarized_values(in, call);
    if (values.empty()) return document_view();
    return call.name() == "$min" ? std::ranges::min(values, precedes_in_type_order)
                                 : std::ranges::max(values, precedes_in_type_order);
}

maybe_value evaluate_total_or_mean(evaluator& in, operator_arguments const& call) {
    exact::accumulator total;
    std::int64_t count = 0;
    for (document_view const value : summarized_values(in, call)) {
        if (!value.is_number()) continue;
        total.add(value.as_numeric(in.memory()));
        ++count;
    }
    if (call.name() == "$sum") return in.keep(encode_number(total.get()));
    return count == 0 ? document_view() : in.keep(encode_number(trimmed_quotient(total.get(), count, in.memory())));
}

// Comparisons and conditions

std::strong_ordering compare_arguments(evaluator& in, operator_arguments const& call) {
    maybe_value const left = in.evaluate(call[0]);
    return compare_in_type_order(left, in.evaluate(call[1]));
}

template <bool IfLess, bool IfEqual, bool IfGreater>
maybe_value evaluate_comparison(evaluator& in, operator_arguments const& call) {
    std::strong_ordering const order = compare_arguments(in, call);
    return boolean_value((order < 0 && IfLess) || (order == 0 && IfEqual) || (order > 0 && IfGreater));
}

maybe_value evaluate_cmp(evaluator& in, operator_arguments const& call) {
    std::strong_ordering const order = compare_arguments(in, call);
    return in.keep(encode_number(order < 0 ? -1 : order > 0 ? 1 : 0));
}

/// The first argument whose truth is `Decisive` decides the result.
template <bool Decisive>
maybe_value evaluate_connective(evaluator& in, operator_arguments const& call) {
    for (std::size_t i = 0; i < call.size(); ++i) {
        if (is_truthy(in.evaluate(call[i])) == Decisive) return boolean_value(Decisive);
    }
    return boolean_value(!Decisive);
}

maybe_value evaluate_not(evaluator& in, operator_arguments const& call) {
    return boolean_value(!is_truthy(in.evaluate(call[0])));
}

maybe_value evaluate_cond(evaluator& in, operator_arguments const& call) {
    return in.evaluate(call[is_truthy(in.evaluate(call[0])) ? 1 : 2]);
}

maybe_value evaluate_if_null(evaluator& in, operator_arguments const& call) {
    maybe_value value;
    for (std::size_t i = 0; i < call.size() && is_nullish(value); ++i) value = in.evaluate(call[i]);
    return value;
}

// Types

maybe_value evaluate_type_test(evaluator& in, operator_arguments const& call) {
    return boolean_value(type_alias(in.evaluate(call[0])) == (call.name() == "$isArray" ? "array" : "number"));
}

maybe_value evaluate_type(evaluator& in, operator_arguments const& call) {
    maybe_value const value = in.evaluate(call[0]);
    if (value && value->is_number()) {
        refuse("$type cannot name the type of the number " + excerpt(*value),
               "JSON does not tell int, long, double and decimal apart. Use $isNumber.");
    }
    return in.keep(encode_string(type_alias(value)));
}

// Arrays and strings

maybe_value evaluate_size(evaluator& in, operator_arguments const& call) {
    return in.keep(encode_number(array_argument(call, in.evaluate(call[0])).size()));
}

maybe_value evaluate_in(evaluator& in, operator_arguments const& call) {
    maybe_value const wanted = in.evaluate(call[0]);
    auto const is_wanted = [&](document_view element) { return compare_in_type_order(wanted, element) == 0; };
    return boolean_value(std::ranges::any_of(elements_of(array_argument(call, in.evaluate(call[1]))), is_wanted));
}

maybe_value evaluate_element(evaluator& in, operator_arguments const& call) {
    maybe_value const array = in.evaluate(call[0]), index = in.evaluate(call[1]);
    if (is_nullish(array) || is_nullish(index)) return document_view();
    return array_argument(call, array).at(integer_argument(call, *index));
}

template <std::int64_t Index>
maybe_value evaluate_fixed_element(evaluator& in, operator_arguments const& call) {
    maybe_value const array = in.evaluate(call[0]);
    return is_nullish(array) ? document_view() : array_argument(call, array).at(Index);
}

maybe_value evaluate_slice(evaluator& in, operator_arguments const& call) {
    maybe_value const array = in.evaluate(call[0]), second = in.evaluate(call[1]);
    if (is_nullish(array) || is_nullish(second)) return document_view();
    std::vector<document_view> const elements = elements_of(array_argument(call, array));
    std::int64_t const position = integer_argument(call, *second);
    if (call.size() == 2) return in.keep(encode_array(slice_of(elements, position)));
    maybe_value const third = in.evaluate(call[2]);
    if (is_nullish(third)) return document_view();
    std::int64_t const count = integer_argument(call, *third);
    if (count <= 0) refuse_argument(call, "a positive count", third);
    return in.keep(encode_array(slice_of(elements, position, count)));
}

maybe_value evaluate_concat_arrays(evaluator& in, operator_arguments const& call) {
    document_builder builder;
    builder.begin_array();
    std::size_t bytes = 0;
    for (std::size_t i = 0; i < call.size(); ++i) {
        maybe_value const array = in.evaluate(call[i]);
        if (is_nullish(array)) return document_view();
        check_computed_size(bytes += array_argument(call, array).bytes().size());
        for (document_view const element : elements_of(*array)) builder.value(element);
    }
    builder.end_array();
    return in.keep(builder.take());
}

maybe_value evaluate_concat(evaluator& in, operator_arguments const& call) {
    std::string text;
    for (std::size_t i = 0; i < call.size(); ++i) {
        maybe_value const part = in.evaluate(call[i]);
        if (is_nullish(part)) return document_view();
        if (!part->is_string()) refuse_argument(call, "a string", part);
        check_computed_size(text.size() + part->as_string().size());
        text += part->as_string();
    }
    return in.keep(encode_string(text));
}

/// It is sorted by name.
constexpr expression_operator expression_operators[] = {
    {"$abs", 1, 1, evaluate_unary<exact_magnitude>},
    {"$add", 0, expression_operator::unlimited, evaluate_sum_or_product},
    {"$and", 0, expression_operator::unlimited, evaluate_connective<false>},
    {"$arrayElemAt", 2, 2, evaluate_element},
    {"$avg", 0, expression_operator::unlimited, evaluate_total_or_mean},
    {"$ceil", 1, 1, evaluate_unary<exact::ceil>},
    {"$cmp", 2, 2, evaluate_cmp},
    {"$concat", 0, expression_operator::unlimited, evaluate_concat},
    {"$concatArrays", 0, expression_operator::unlimited, evaluate_concat_arrays},
    {"$cond", 3, 3, evaluate_cond},
    {"$divide", 2, 2, evaluate_binary<trimmed_quotient>},
    {"$eq", 2, 2, evaluate_comparison<false, true, false>},
    {"$first", 1, 1, evaluate_fixed_element<0>},
    {"$floor", 1, 1, evaluate_unary<exact::floor>},
    {"$gt", 2, 2, evaluate_comparison<false, false, true>},
    {"$gte", 2, 2, evaluate_comparison<false, true, true>},
    {"$ifNull", 2, expression_operator::unlimited, evaluate_if_null},
    {"$in", 2, 2, evaluate_in},
    {"$isArray", 1, 1, evaluate_type_test},
    {"$isNumber", 1, 1, evaluate_type_test},
    {"$last", 1, 1, evaluate_fixed_element<-1>},
    {"$lt", 2, 2, evaluate_comparison<true, false, false>},
    {"$lte", 2, 2, evaluate_comparison<true, true, false>},
    {"$max", 0, expression_operator::unlimited, evaluate_extreme},
    {"$min", 0, expression_operator::unlimited, evaluate_extreme},
    {"$mod", 2, 2, evaluate_binary<exact::modulo>},
    {"$multiply", 0, expression_operator::unlimited, evaluate_sum_or_product},
    {"$ne", 2, 2, evaluate_comparison<true, false, true>},
    {"$not", 1, 1, evaluate_not},
    {"$or", 0, expression_operator::unlimited, evaluate_connective<true>},
    {"$round", 1, 2, evaluate_rounding<round_half_to_even>},
    {"$size", 1, 1, evaluate_size},
    {"$slice", 2, 3, evaluate_slice},
    {"$subtract", 2, 2, evaluate_binary<exact_difference>},
    {"$sum", 0, expression_operator::unlimited, evaluate_total_or_mean},
    {"$trunc", 1, 2, evaluate_rounding<exact::trunc>},
    {"$type", 1, 1, evaluate_type},
};
static_assert(std::ranges::is_sorted(expression_operators, {}, &expression_operator::name));

}  // namespace

expression_operator const& expression_operator_named(std::string_view name) {
    auto const* const found = std::ranges::lower_bound(expression_operators, name, {}, &expression_operator::name);
    if (found != std::end(expression_operators) && found->name == name) return *found;
    std::string hint = "Expressions have ";
    for (expression_operator const& known : expression_operators) hint.append(known.name).append(", ");
    refuse("unknown operator " + std::string(name), hint + "and $literal. SQL computes the rest.");
}

}  // namespace phantomdb::documents
