/// @file Defines how `lowering` treats window functions. Calls with the same window share one relation, and so one sort.
#pragma once

#include <phantomdb/query/lower_call.hpp>
#include <phantomdb/query/lowering.hpp>
#include <phantomdb/value/castable.hpp>

namespace phantomdb::query {

constexpr node lowering::lower_window(node root, query_scope& scope) {
    if (scope.windows == nullptr)
        return fail("a window function stands in select or order_by, and not inside another function of rows");
    out_.is_basic = false;
    growing_array<window_group>& windows = *std::exchange(scope.windows, nullptr);
    std::size_t const place = find_window(root, scope, windows);
    node const function = window_call(children(root)[0], scope);
    scope.windows = &windows;
    if (failed()) return 0;
    windows[place].calls.push_back(function);
    auto const ordinal = static_cast<node>(windows[place].calls.size() - 1);
    return add_column(windows[place].window.source, ordinal, at(function).type, at(function).nullable);
}

constexpr node lowering::window_call(node root, query_scope& scope) {
    if (failed()) return 0;
    term const& said = terms_[root];
    if (said.kind == term_kind::aggregate || said.kind == term_kind::filtered) {
        node const function = aggregate_call(root, scope, false);
        if (failed()) return 0;
        if (at(function).flag) return fail("count_distinct is not supported over a window");
        out_.ir.expressions[function].kind = expression_kind::window_call;
        return function;
    }
    using enum window_function;
    window_function const function = said.kind == term_kind::call ? window_function_named(said.text) : no_function;
    if (function == no_function) return fail("over takes an aggregate or a window function");
    growing_array<node> arguments;
    for (node const child : children(root)) arguments.push_back(lower(child, scope));
    if (failed()) return 0;
    bool const is_shift = function == lag || function == lead;
    std::size_t const least = function < ntile ? 0 : function == nth_value ? 2 : 1;
    if (arguments.size() < least || arguments.size() > (is_shift ? 3 : least))
        return fail("`", said.text, "` has a wrong number of arguments");
    sql_type type{function == percent_rank || function == cume_dist ? type_id::float8
                  : function == ntile                               ? type_id::int4
                                                                    : type_id::int8,
                  -1};
    if (std::size_t const count = function == ntile ? 0 : 1; count < arguments.size()) {
        if (type_at(arguments[count]) != type_id::unknown && !is_integer(type_at(arguments[count])))
            return fail("`", said.text, "` needs a whole number, not ", describe(arguments[count]));
        arguments[count] = coerce(arguments[count], {type_id::int4, -1});
    }
    if (function > ntile) {
        type.id = common_type({arguments[0], arguments[arguments.size() == 3 ? 2 : 0]}, said.text);
        for (std::size_t i = 0; i < arguments.size(); i += 2) arguments[i] = coerce(arguments[i], type);
    }
    bool const has_value = function <= ntile || (is_shift && arguments.size() == 3);
    if (failed()) return 0;
    node const result = add(expression_kind::window_call, type, arguments, !has_value || any_nullable(arguments));
    out_.ir.expressions[result].window = function;
    return result;
}

/// Returns the place in `windows` of the window that a term describes, which is added if it is new.
constexpr std::size_t lowering::find_window(node root, query_scope& scope, growing_array<window_group>& windows) {
    growing_array<node> const parts = children(root);
    for (std::size_t place = 0; place < windows.size(); ++place) {
        growing_array<node> const other = children(windows[place].definition);
        bool is_equal = other.size() == parts.size();
        for (std::size_t i = 1; is_equal && i < parts.size(); ++i) is_equal = says_same(parts[i], other[i]);
        if (is_equal) return place;
    }
    growing_array<node> partition;
    growing_array<sort_key> keys;
    node frame_term = none;
    for (node const part : array_view(parts).subspan(1)) {
        if (terms_[part].kind == term_kind::group_by) {
            for (node const key : children(part)) partition.push_back(lower(key, scope));
        } else if (terms_[part].kind == term_kind::order_by) {
            for (node key_term : children(part)) {
                sort_key key = direction_of(key_term);
                key.expression = lower(key_term, scope);
                keys.push_back(key);
            }
        } else if (terms_[part].kind == term_kind::frame && frame_term == none) {
            frame_term = part;
        } else {
            fail("over takes partition_by, order_by and one frame");
        }
    }
    window_group group;
    group.definition = root;
    if (frame_term != none && !failed()) lower_frame(frame_term, keys, group.window.window_frame);
    group.window.kind = relation_kind::window;
    group.window.partition = out_.ir.add_list(partition);
    group.window.sort = out_.ir.add_keys(keys);
    group.window.source = static_cast<node>(out_.ir.sources.size());
    out_.ir.sources.push_back({});
    windows.push_back(group);
    return windows.size() - 1;
}

/// An offset of a RANGE frame becomes the value of the sort key at that end, and the key gets the type of that value.
constexpr void lowering::lower_frame(node root, growing_array<sort_key>& keys, frame& into) {
    growing_array<node> const ends = children(root);
    node const window_position = std::exchange(position_, root);
    into.unit = static_cast<frame_unit>(terms_[root].ordinal);
    into.start = static_cast<frame_bound>(terms_[ends[0]].ordinal);
    into.end = static_cast<frame_bound>(terms_[ends[1]].ordinal);
    if (into.start > into.end || into.start == frame_bound::unbounded_following ||
        into.end == frame_bound::unbounded_preceding)
        fail("a frame cannot start after its end");
    if (into.unit == frame_unit::groups && keys.empty()) fail("groups_between needs order_by");
    auto const offset_of = [&](node end) -> node {
        if (terms_[end].arity == 0) return none;
        query_scope nothing;
        nothing.clause = "a frame";
        node offset = lower(end - 1, nothing);
        if (failed()) return 0;
        if (into.unit != frame_unit::range) {
            if (type_at(offset) != type_id::unknown && !is_integer(type_at(offset)))
                return fail("a frame needs a number of rows, not ", describe(offset));
            return coerce(offset, {type_id::int8, -1});
        }
        if (keys.size() != 1) return fail("range_between with an offset needs order_by with one key");
        type_id const type = type_at(keys[0].expression);
        bool const is_exact = is_integer(type) || type == type_id::numeric;  // As a numeric, no sum overflows.
        if (!is_exact && type != type_id::date && type != type_id::timestamp && type != type_id::timestamptz)
            return fail("range_between with an offset is not supported for ", describe(keys[0].expression));
        type_id const offset_type = is_exact ? type_id::numeric : type_id::interval;
        if (type_at(offset) != type_id::unknown && castable(type_at(offset), offset_type) < cast_context::implicit &&
            type_at(offset) != offset_type)
            return fail(describe(offset), " cannot be the offset of a range of ", describe(keys[0].expression));
        if (type_at(offset) == type_id::unknown && is_integer(type)) offset = coerce(offset, {type_id::int8, -1});
        keys[0].expression = coerce(keys[0].expression, {is_exact                ? type_id::numeric
                                                         : type == type_id::date ? type_id::timestamp
                                                                                 : type,
                                                         -1});
        bool const subtracts =
            (static_cast<frame_bound>(terms_[end].ordinal) == frame_bound::preceding) != keys[0].descending;
        return call(subtracts ? "-" : "+", true, {keys[0].expression, coerce(offset, {offset_type, -1})});
    };
    into.start_offset = offset_of(ends[0]);
    into.end_offset = offset_of(ends[1]);
    position_ = window_position;
}

constexpr node lowering::end_windows(node below, growing_array<window_group> const& windows) {
    for (window_group const& group : windows) {
        relation window = group.window;
        window.left = below;
        window.expressions = out_.ir.add_list(group.calls);
        below = out_.ir.add(window);
        slice const name = out_.ir.add_text("window");
        out_.ir.sources[window.source] = {
            {static_cast<node>(out_.ir.columns.size()), window.expressions.count}, {}, below};
        for (node const function : group.calls)
            out_.ir.columns.push_back({at(function).type, at(function).nullable, name});
    }
    return below;
}

}  // namespace phantomdb::query

// The members of `lowering` that this header uses are defined there.
#include <phantomdb/query/lower.hpp>
