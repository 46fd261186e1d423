/// @file Defines the functions, operators and aggregates of ranges and multiranges.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/value/packed/range.hpp>

namespace phantomdb::packed {

namespace {

range_set set_at(call in, std::size_t i) { return range_set(in.bytes(i)); }

range_set construct_range(type_id range, type_id subtype, call in) {
    if (in.size() > 2 && in.is_null(2))
        throw error(errc::data_exception, "range constructor flags argument must not be null");
    std::string_view const flags = in.size() > 2 ? in.bytes(2) : "[)";
    if (flags != "[)" && flags != "[]" && flags != "(]" && flags != "()") {
        throw error(errc::syntax_error, "invalid range bound flags")
            .with_hint("Valid values are \"[]\", \"[)\", \"(]\", and \"()\".");
    }
    range_span span;
    if (!in.is_null(0)) span.lower = {flags[0] == '[' ? edge::before : edge::after, in[0]};
    if (!in.is_null(1)) span.upper = {flags[1] == ']' ? edge::after : edge::before, in[1]};
    range_set set(subtype);
    set.add(span, range);
    return set;
}

range_set construct_multirange(type_id subtype, call in) {
    range_set set(subtype);
    for (std::size_t i = 0; i < in.size(); ++i) {
        if (in.is_null(i)) throw error(errc::null_value_not_allowed, "multirange values cannot contain null members");
        set.add_all(set_at(in, i));
    }
    return set.normalize();
}

range_set contiguous(range_set set, std::string const& operation) {
    if (set.spans.size() > 1)
        throw error(errc::data_exception, "result of range " + operation + " would not be contiguous");
    return set;
}

enum class range_end : bool { lower, upper };

std::optional<range_bound> bound_at(call in, std::size_t i, range_end end) {
    range_set const set = set_at(in, i);
    if (set.empty()) return std::nullopt;
    return end == range_end::lower ? set.lower() : set.upper();
}
nullable_datum bound_value(call in, range_end end) {
    auto const bound = bound_at(in, 0, end);
    return bound && bound->is_finite() ? bound->at : nullable_datum{};
}
bool bound_is(call in, range_end end, edge side) {
    auto const bound = bound_at(in, 0, end);
    return bound && bound->side == side;
}
/// A bound of the first argument beside one of the second. Unordered if either is empty.
std::partial_ordering bound_order(call in, range_end first, range_end second) {
    auto const a = bound_at(in, 0, first), b = bound_at(in, 1, second);
    if (!a || !b) return std::partial_ordering::unordered;
    return set_at(in, 0).order(*a, *b);
}

void intersect_ranges(std::string& so_far, std::string_view next) {
    so_far = range_set(so_far).intersected(range_set(next)).bytes();
}
void append_spans(std::string& so_far, std::string_view next) { so_far += next.substr(1); }

/// Sorts once, in the end.
struct range_union : folding<append_spans> {
    static nullable_datum finish(exec::call_context& context, state const& spans) {
        return spans ? datum{context.memory.copy(range_set(*spans).normalize().bytes())} : nullable_datum{};
    }
};

void unnest_multirange(exec::call_context&, exec::call_arguments const& in, exec::row_emitter const& on_row) {
    range_set const set(in[0].value.t);
    range_set one(set.subtype);
    for (range_span const& span : set.spans) {
        one.spans = {span};
        if (!emit_one(on_row, datum{std::string_view(one.bytes())})) return;
    }
}

void add_range_operations(registry& all, type_id range, type_id element) {
    constexpr range_end lower = range_end::lower, upper = range_end::upper;
    type_id const multirange = multirange_of(range), boolean = type_id::boolean;
    for (type_id type : {range, multirange}) {
        all.add_comparisons<type_id::int4range>(type);
        all.add("lower", {type}, element, [](call in) { return bound_value(in, lower); });
        all.add("upper", {type}, element, [](call in) { return bound_value(in, upper); });
        all.add("isempty", {type}, boolean, [](call in) { return set_at(in, 0).empty(); });
        all.add("lower_inc", {type}, boolean, [](call in) { return bound_is(in, lower, edge::before); });
        all.add("upper_inc", {type}, boolean, [](call in) { return bound_is(in, upper, edge::after); });
        all.add("lower_inf", {type}, boolean, [](call in) { return bound_is(in, lower, edge::before_all); });
        all.add("upper_inf", {type}, boolean, [](call in) { return bound_is(in, upper, edge::after_all); });
        all.add_pair("@>", "<@", type, element, boolean, [](call in) { return set_at(in, 0).contains(in[1]); });
        for (type_id other : {range, multirange}) {
            all.add_pair("@>", "<@", type, other, boolean,
                         [](call in) { return set_at(in, 1).without(set_at(in, 0)).empty(); });
            all.add("&&", {type, other}, boolean,
                    [](call in) { return !set_at(in, 0).intersected(set_at(in, 1)).empty(); });
            all.add_pair("<<", ">>", type, other, boolean, [](call in) { return bound_order(in, upper, lower) <= 0; });
            all.add("&<", {type, other}, boolean, [](call in) { return bound_order(in, upper, upper) <= 0; });
            all.add("&>", {type, other}, boolean, [](call in) { return bound_order(in, lower, lower) >= 0; });
            all.add("-|-", {type, other}, boolean,
                    [](call in) { return bound_order(in, upper, lower) == 0 || bound_order(in, lower, upper) == 0; });
        }
        all.add("*", {type, type}, type, [](call in) { return set_at(in, 0).intersected(set_at(in, 1)); });
        all.add_aggregate<range_union>("range_agg", type, multirange);
        all.add_aggregate<folding<intersect_ranges>>("range_intersect_agg", type, type);
    }
    all.add("+", {range, range}, range,
            [](call in) { return contiguous(set_at(in, 0).united(set_at(in, 1)), "union"); });
    all.add("-", {range, range}, range,
            [](call in) { return contiguous(set_at(in, 0).without(set_at(in, 1)), "difference"); });
    all.add("+", {multirange, multirange}, multirange, [](call in) { return set_at(in, 0).united(set_at(in, 1)); });
    all.add("-", {multirange, multirange}, multirange, [](call in) { return set_at(in, 0).without(set_at(in, 1)); });
    all.add("range_merge", {range, range}, range, [](call in) { return set_at(in, 0).united(set_at(in, 1)).hull(); });
    all.add("range_merge", {multirange}, range, [](call in) { return set_at(in, 0).hull(); });
    all.add("multirange", {range}, multirange, [](call in) { return in[0]; });
    all.add_set("unnest", {multirange}, range, unnest_multirange);
}

template <type_id Range>
void add_range_type(registry& all) {
    type_id const element = subtype_of(Range), multirange = multirange_of(Range);
    auto const of_bounds = [](call in) { return construct_range(Range, subtype_of(Range), in); };
    all.add<registry::nonstrict>(facts(Range).name, {element, element}, Range, of_bounds);
    all.add<registry::nonstrict>(facts(Range).name, {element, element, type_id::text}, Range, of_bounds);
    auto const of_ranges = [](call in) { return construct_multirange(subtype_of(Range), in); };
    all.add(facts(multirange).name, {}, multirange, of_ranges);
    all.add<registry::nonstrict | function_signature::variadic>(facts(multirange).name, {Range, Range}, multirange,
                                                                of_ranges);
    all.add(facts(multirange).name, {Range}, multirange, [](call in) { return in[0]; });
    add_range_operations(all, Range, element);
}

/// The binder gives `any_element` the subtype, and turns calls of constructors into these (sql/bind/range_call.ipp).
void add_user_ranges(registry& all) {
    constexpr type_id range = type_id::user_range;
    // The last argument only tells the type.
    all.add<registry::nonstrict>("phantom_range", {any_element, any_element, type_id::text, range}, range,
                                 [](call in) { return construct_range(range, in.arguments.type(0).id, in); });
    all.add<registry::nonstrict | function_signature::variadic>(
        "phantom_multirange", {range}, type_id::user_multirange,
        [](call in) { return construct_multirange(in.is_null(0) ? type_id::unknown : set_at(in, 0).subtype, in); });
    add_range_operations(all, range, any_element);
}

}  // namespace

void add_ranges(registry& all) {
    add_range_type<type_id::int4range>(all);
    add_range_type<type_id::int8range>(all);
    add_range_type<type_id::numrange>(all);
    add_range_type<type_id::daterange>(all);
    add_range_type<type_id::tsrange>(all);
    add_range_type<type_id::tstzrange>(all);
    add_user_ranges(all);
}

}  // namespace phantomdb::packed
