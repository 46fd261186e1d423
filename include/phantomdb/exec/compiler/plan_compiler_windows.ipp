/// @file Defines the part of `plan_compiler` for windows.
#pragma once

#include <phantomdb/exec/vector/operators/window.hpp>
#include <phantomdb/exec/vector/plan_compiler.hpp>

namespace phantomdb::exec {

compiled plan_compiler::windowed(node number) {
    plan::plan_node const& p = plan_.nodes[static_cast<std::size_t>(number)];
    query::relation const& r = q_.relations[static_cast<std::size_t>(p.relation)];
    compiled child = compile(p.left);
    std::vector<query::sort_key> parts;
    for (node e : q_.list(r.partition)) parts.push_back({e, false, false});
    std::vector<node> computed;
    if (pacing_.has_side_effects()) plan::for_each_expression(q_, r, [&](node e) { computed.push_back(e); });
    if (pacing_.is_needed(computed, true)) {
        // PostgreSQL computes the arguments of window functions in the order of the window, which even `nextval` alone shows.
        std::vector<query::sort_key> all = parts;
        all.insert(all.end(), q_.keys(r.sort).begin(), q_.keys(r.sort).end());
        if (!all.empty() && std::ranges::none_of(all, [&](auto const& key) { return is_volatile(key.expression); }))
            child = sorted(std::move(child), all, {}, none);
        pace(child);
    }
    auto bound = [&](node offset) {
        window_bound made;
        if (offset == none) return made;
        if (r.window_frame.unit != query::frame_unit::range) {
            made.count = expression(offset, {});
        } else {
            query::sort_key key = q_.keys(r.sort)[0];
            key.expression = offset;
            made.value = order(std::span(&key, 1), child.layout);
        }
        return made;
    };

    std::vector<window_call> calls;
    for (node e : q_.list(r.expressions)) {
        query::expression const& x = q_.expressions[static_cast<std::size_t>(e)];
        window_call call;
        call.function = x.window;
        if (x.window == query::window_function::no_function) {
            call.aggregate.kernel = &aggregate_kernel_of(x.aggregate);
            call.may_merge = merges_exactly(x.aggregate);
        }
        call.arguments = row_of(q_.list(x.arguments), child.layout);
        call.argument_types = types_of(q_.list(x.arguments));
        call.filtered = x.filter != none;
        if (call.filtered) call.filter = condition(std::span<node const>(&x.filter, 1), child.layout);
        call.result = x.type;
        calls.push_back(std::move(call));
    }
    output_layout layout = child.layout + columns_of_source(r.source);
    auto partition = order(parts, child.layout);
    auto in_order = order(q_.keys(r.sort), child.layout);
    window_rows made{std::move(child.run),
                     child.layout.types,
                     layout.types,
                     std::move(partition),
                     std::move(in_order),
                     r.window_frame,
                     bound(r.window_frame.start_offset),
                     bound(r.window_frame.end_offset),
                     std::move(calls)};
    return {any_operator(std::make_unique<window_rows>(std::move(made)), number), layout};
}

}  // namespace phantomdb::exec
