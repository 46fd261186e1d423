/// @file Implements the ordered-set aggregates mode, percentile_disc and percentile_cont: each is a function over array_agg.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>

namespace phantomdb::sql {

bool binding::is_ordered_set(std::string_view name) {
    return name == "mode" || name == "percentile_disc" || name == "percentile_cont";
}

node binding::ordered_set_call(ast e, std::string const& name, std::vector<node> const& direct) {
    ast_list const order = e.list("agg_order");
    std::size_t const set_calls = set_call_count();
    std::vector<node> all = direct;
    for (ast const key : order) all.push_back(expression(key["node"]));
    refuse_set_calls(set_calls, "aggregate function calls cannot contain set-returning function calls");
    bool const is_hypothetical =
        name == "rank" || name == "dense_rank" || name == "percent_rank" || name == "cume_dist";
    if (is_hypothetical ? order.size() != direct.size()
                        : !is_ordered_set(name) || order.size() != 1 || direct.size() != (name == "mode" ? 0u : 1u))
        no_such_function(name, all, e.location(), false);
    if (e.has("over"))
        throw at(error(errc::feature_not_supported, "OVER is not supported for ordered-set aggregate " + name), e);
    if (is_hypothetical) return hypothetical_set_call(e, name, all);

    auto const typed = [&](node operand, type_id wanted) {
        node const result = coerce(operand, {wanted}, coercion::implicit);
        if (result == none) no_such_function(name, all, e.location(), false);
        return result;
    };
    bool const interpolates = name == "percentile_cont";
    node value = all.back();
    if (interpolates)
        value = typed(value, type(value) == type_id::interval || type(value) == type_id::time ? type_id::interval
                                                                                              : type_id::float8);
    if (is_array(type(value))) throw at(error(errc::feature_not_supported, name + " over arrays is not supported"), e);
    node const group = aggregate_call(e, "array_agg", {resolve_unknown(value)});
    expr(group).order = {};  // the function sorts
    node sorted = all.back();
    bool const is_descending = direction_of(order.front(), sorted).first;
    if (sorted != all.back())
        throw at(error(errc::feature_not_supported, "this ordering operator is not supported in WITHIN GROUP"), e);
    node const descending = add_literal({type_id::boolean}, datum{std::int64_t{is_descending}}, -1);
    std::vector<node> operands{group, descending};
    bool const is_list = !direct.empty() && is_array(type(direct.front()));
    if (!direct.empty())
        operands.push_back(typed(direct.front(), is_list ? array_of(type_id::float8) : type_id::float8));
    if (interpolates)
        return function_call(is_list ? function_id::percentiles_cont : function_id::percentile_cont, operands,
                             e.location());
    operands.push_back(add_text_literal({type_id::text}, "", -1));  // apply_collations puts a key recipe here
    function_id const function = direct.empty() ? function_id::ordered_mode
                                 : is_list      ? function_id::percentiles_disc
                                                : function_id::percentile_disc;
    return function_call(function, operands, e.location());
}

}  // namespace phantomdb::sql
