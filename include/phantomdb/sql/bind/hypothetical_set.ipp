/// @file Binds the hypothetical-set aggregates. Each counts the rows that sort before the hypothetical row, so none sorts.
#pragma once

#include <phantomdb/sql/bind/binding.hpp>

namespace phantomdb::sql {

/// `operands` has the hypothetical row, and then the sort keys.
node binding::hypothetical_set_call(ast e, std::string_view name, std::vector<node> operands) {
    std::size_t const width = operands.size() / 2;
    node precedes = inline_expression(name == "cume_dist" ? "true" : "false", {});  // This decides for a peer.
    std::string keys;
    for (std::size_t i = width; i-- > 0;) {
        std::vector<node> pair{operands[width + i], operands[i]};
        sql_type const common = common_type(pair, "WITHIN GROUP");
        for (node& member : pair) member = must_coerce(member, common, coercion::implicit);
        if (calls_volatile_function(pair[0]) || calls_volatile_function(pair[1]))
            throw at(error(errc::feature_not_supported,
                           "volatile arguments of a hypothetical-set aggregate are not supported"),
                     e);
        node sorted = operands[width + i] = pair[0];
        operands[i] = pair[1];
        auto const [is_descending, nulls_first] = direction_of(e.list("agg_order")[i], sorted);
        if (sorted != pair[0])
            throw at(error(errc::feature_not_supported, "this ordering operator is not supported in WITHIN GROUP"), e);
        precedes = inline_expression(std::string("case when arg1 is not distinct from arg2 then arg3 else coalesce(") +
                                         (is_descending ? "arg1 > arg2, " : "arg1 < arg2, ") +
                                         (nulls_first ? "arg1" : "arg2") + " is not distinct from null) end",
                                     {pair[0], pair[1], precedes});
        keys.append(keys.empty() ? "arg" : ", arg").append(std::to_string(width + i + 1));
    }
    auto const count = [&](node counted, bool is_distinct) {
        node const aggregate = aggregate_call(e, "count", {counted});
        query::expression by_keys = expr(aggregate);
        by_keys.arguments = {};
        if (aggregate_owner(by_keys) != aggregate_owner(expr(aggregate)))
            throw at(error(errc::feature_not_supported,
                           "sort keys of another query level than the hypothetical row are not supported"),
                     e);
        expr(aggregate).order = {};
        expr(aggregate).flag = is_distinct;
        return aggregate;
    };
    bool const is_dense = name == "dense_rank";
    node const identity = inline_expression(is_dense ? "row(" + keys + ")" : "true", operands);
    node const preceding = count(inline_expression("case when arg1 then arg2 end", {precedes, identity}), is_dense);
    node result = is_dense || name == "rank"
                      ? inline_expression("arg1 + 1", {preceding})
                      : inline_expression(name == "cume_dist" ? "(arg1 + 1)::float8 / (arg2 + 1)"
                                                              : "arg1::float8 / greatest(arg2, 1)",
                                          {preceding, count(precedes, false)});
    // A direct argument must be constant in its group, which grouping checks for expressions outside aggregates.
    for (std::size_t i = 0; i < width; ++i)
        result = inline_expression("arg2 + 0 * pg_catalog.num_nulls(arg1)", {operands[i], result});
    return result;
}

}  // namespace phantomdb::sql
