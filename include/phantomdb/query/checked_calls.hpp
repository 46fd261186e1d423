/// @file Defines how the `reader` of SQL text reads calls of functions and aggregates, and their windows.
#pragma once

#include <phantomdb/query/checked_reader.hpp>

namespace phantomdb::query::checked {

/// These can return NULL for arguments that are not. Their terms say so with `low` 1. Lowering does not assume it, as
/// that would change the row types of existing programs.
inline constexpr keyword partial_functions[] = {"array_dims",  "array_length", "array_lower", "array_ndims",
                                                "array_upper", "date_part",    "min_scale",   "regexp_substr",
                                                "scale",       "to_number"};

constexpr node reader::read_call() {
    int const place = here();
    if (accept("exists")) {
        node const rows = read_subquery().root;
        return with_name(add(term_kind::exists, place, {rows}), "exists");
    }
    if (is_among(place, {"rollup", "cube", "grouping", "row"}))
        return fail(place, "`", peek().text, "` is not supported");
    if (peek().kind == token_kind::name) return fail(place, "a quoted function name is not supported");
    if (!is_among(place,
                  {"cast", "extract", "position", "substring", "trim", "coalesce", "nullif", "greatest", "least"}))
        return read_ordinary_call();
    node const value = read_special_call();
    expect(")");
    return nodes_[value].name.empty() ? with_name(value, token_at(place).text) : value;
}

/// Reads a call that has its own syntax or its own kind of term, up to its closing parenthesis.
constexpr node reader::read_special_call() {
    int const place = here();
    seek(place + 2);
    growing_array<node> arguments;
    switch (token_at(place).key) {
        case key_of("cast"): {
            node const value = read_expression();
            expect("as");
            return read_cast(value, place);
        }
        case key_of("extract"): {
            constexpr keyword fields[] = {
                "century", "day",     "decade", "dow",          "doy",           "epoch",           "hour",
                "isodow",  "isoyear", "julian", "microseconds", "millennium",    "milliseconds",    "minute",
                "month",   "quarter", "second", "timezone",     "timezone_hour", "timezone_minute", "week",
                "year"};
            if (!is_among(here(), fields)) return fail(here(), "expected a field of a date or time, such as YEAR");
            node const field = add(term{.type = detail::text_type, .text = next().text}, place);
            expect("from");
            node const value = add_function("extract", place, {field, read_expression()});
            // The other fields of an infinite date are NULL.
            if (!is_among(place + 2, {"century", "decade", "epoch", "isoyear", "julian", "millennium", "year"}))
                nodes_[value].value.low = 1;
            return value;
        }
        case key_of("position"): {
            node const part = read_expression(precedence::pattern);
            expect("in");
            return add_function("strpos", place, {read_expression(precedence::pattern), part});
        }
        case key_of("substring"):
            read_expressions(arguments);
            if (arguments.size() == 1) {
                expect("from");
                arguments.push_back(read_expression());
                if (accept("for")) arguments.push_back(read_expression());
            }
            return add_function("substring", place, arguments);
        case key_of("trim"): {
            std::string_view const name = is("leading") ? "ltrim" : is("trailing") ? "rtrim" : "btrim";
            if (is_among(here(), {"leading", "trailing", "both"})) next();
            bool const has_from = accept("from");
            read_expressions(arguments);
            if (!has_from && arguments.size() == 1 && accept("from")) {
                node const text = read_expression();
                arguments.push_back(std::exchange(arguments[0], text));
            }
            return with_name(add_function(name, place, arguments), name);
        }
        default: break;
    }
    read_expressions(arguments);
    if (is_at(place, "nullif"))
        return arguments.size() == 2 ? add(term_kind::nullif, place, arguments)
                                     : fail(place, "NULLIF takes two values");
    if (!is_at(place, "coalesce"))
        return add(is_at(place, "least") ? term_kind::least : term_kind::greatest, place, arguments);
    origin const member = nodes_[arguments[0]].member;
    for (node const argument : arguments) check_label(member, argument);
    node const value = add(term_kind::coalesce, place, arguments);
    nodes_[value].member = {member.table, member.ordinal, true};
    return value;
}

constexpr node reader::read_ordinary_call() {
    int const place = here();
    std::string_view const name = peek().text;
    seek(place + 2);
    bool is_aggregate = false;
    detail::each_named<aggregate_id>(name, [&](aggregate_id) { is_aggregate = true; });
    bool const is_distinct = is_aggregate && accept("distinct");
    bool const has_quantifier = is_distinct || (is_aggregate && accept("all"));
    growing_array<node> arguments;
    if (is_aggregate ? has_quantifier || !accept("*") : !is(")")) read_expressions(arguments);
    refuse("order", "ORDER BY in an aggregate");
    expect(")");
    refuse("within", "WITHIN GROUP");
    node value =
        add(term_of(is_aggregate ? term_kind::aggregate : term_kind::call, name, is_distinct), place, arguments);
    if (is_among(place, partial_functions)) nodes_[value].value.low = 1;
    if (accept("filter")) {
        if (!is_aggregate) return fail(here() - 1, "FILTER needs an aggregate");
        expect("(");
        expect("where");
        value = add(term_kind::filtered, place, {value, read_expression()});
        expect(")");
    }
    window_function const window = window_function_named(name);
    if (accept("over")) {
        value = read_over(value);
    } else if (window != window_function::no_function) {
        return fail(place, "window function `", name, "` needs OVER");
    } else if (is_aggregate && !failed()) {
        // PostgreSQL computes an aggregate in the innermost query whose columns it reads.
        int innermost = 0;
        contains(value, [&](tree_node const& part) {
            int const depth = part.value.kind == term_kind::column ? sources_[part.source].depth : 0;
            if (depth <= scope_->depth && depth > innermost) innermost = depth;
            return false;
        });
        if (innermost != 0 && innermost != scope_->depth)
            return fail(place, "an aggregate over the columns of an outer query is not supported");
    }
    bool const is_extreme = is_among(place, {"min", "max"});
    if (!arguments.empty() && (is_extreme || window > window_function::ntile)) {
        origin const member = nodes_[arguments[0]].member;
        // The default of `lag` need not fit the type of the member.
        nodes_[value].member = {member.table, member.ordinal,
                                member.needs_strict || is_extreme || arguments.size() == 3};
    }
    return with_name(value, name);
}

constexpr node reader::read_over(node function) {
    named_window const window = is("(") ? read_window() : read_window_name();
    growing_array<node> parts{function};
    for (node const part : {window.partition, window.order, window.frame}) {
        if (part != none) parts.push_back(copy_of(part));
    }
    return add(term_kind::window, nodes_[function].place, parts);
}

constexpr named_window reader::read_window_name() {
    int const place = here();
    std::string_view const name = read_name();
    for (named_window const& window : scope_->windows) {
        if (window.name == name) return window;
    }
    fail(place, "window `", name, "` does not exist");
    return {};
}

constexpr named_window reader::read_window() {
    int const place = here();
    expect("(");
    named_window window;
    growing_array<node> keys;
    if (accept("partition")) {
        expect("by");
        read_expressions(keys);
        window.partition = add(term_kind::group_by, place, keys);
    } else if (!is_among(here(), {"rows", "range", "groups"}) && is_name(here())) {
        window = read_window_name();
        if (window.frame != none || (window.order != none && is("order")))
            fail(place + 1, "a window cannot copy a frame, or replace an ORDER BY");
    }
    if (accept("order")) {
        expect("by");
        keys.clear();
        do keys.push_back(read_direction(read_expression()));
        while (accept(","));
        window.order = add(term_kind::order_by, place, keys);
    }
    if (int const frame_place = here(); is_among(frame_place, {"rows", "range", "groups"})) {
        frame_unit const unit = is("rows") ? frame_unit::rows : is("range") ? frame_unit::range : frame_unit::groups;
        next();
        bool const has_end = accept("between");
        node const start = read_frame_bound();
        if (has_end) expect("and");
        term const current{.kind = term_kind::frame_bound, .ordinal = static_cast<std::int16_t>(frame_bound::current)};
        node const end = has_end ? read_frame_bound() : add(current, frame_place);
        window.frame =
            add(term{.kind = term_kind::frame, .ordinal = static_cast<std::int16_t>(unit)}, frame_place, {start, end});
        refuse("exclude", "EXCLUDE");
    }
    expect(")");
    return window;
}

constexpr node reader::read_frame_bound() {
    int const place = here();
    frame_bound bound = frame_bound::current;
    growing_array<node> offset;
    if (accept("current")) {
        expect("row");
    } else {
        if (!accept("unbounded")) offset.push_back(read_expression());
        if (accept("preceding")) bound = offset.empty() ? frame_bound::unbounded_preceding : frame_bound::preceding;
        else if (accept("following"))
            bound = offset.empty() ? frame_bound::unbounded_following : frame_bound::following;
        else fail(here(), "expected PRECEDING or FOLLOWING");
    }
    if (!offset.empty() && contains(offset[0], [](tree_node const& part) { return part.source != none; }))
        return fail(place, "the offset of a frame cannot read a table");
    return add(term{.kind = term_kind::frame_bound, .ordinal = static_cast<std::int16_t>(bound)}, place, offset);
}

}  // namespace phantomdb::query::checked
