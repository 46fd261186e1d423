/// @file Defines the rewrite `roll_up_sets`, which aggregates the input of grouping sets once, by all of their keys.
///
/// The binder joins each input row to each set (sql/bind/grouping_sets.ipp). After the rewrite, only the finest groups are
/// joined, and their sums, counts and extremes are aggregated again.
#pragma once

#include <phantomdb/plan/fragments.hpp>
#include <phantomdb/plan/rewrite/query_editor.hpp>
#include <phantomdb/plan/side_effects.hpp>

#include <optional>

namespace phantomdb::plan {

class grouping_set_roller : query_editor {
public:
    using query_editor::query_editor;

    static bool has_grouping_sets(query_view const& query) {
        return holds_for_any(query.relations, [&](relation const& r) { return is_list_of_sets(query, r); });
    }

    void run() {
        for (node number = 0, count = relation_count(); number < count; ++number) {
            if (rel(number).kind != relation_kind::aggregate) continue;
            if (auto const sets = sets_below(number); sets && can_roll_up(number, *sets)) roll_up(number, *sets);
        }
    }

private:
    struct joined_sets {
        node join;           ///< Its left side is the input.
        node source;         ///< The list of sets has it.
        node marker = none;  ///< With an empty set, this source is null in the row that stands for no input.
    };

    static bool is_list_of_sets(query_view const& query, relation const& r) {
        return r.kind == relation_kind::values && query.name(query.sources[r.source].name) == "grouping_sets";
    }
    bool is_product(node number, join_kind kind) const {
        relation const& r = rel(number);
        return r.kind == relation_kind::join && r.join == kind && r.expressions.count == 0 && !r.lateral;
    }

    std::optional<joined_sets> sets_below(node aggregate) const {
        node const below = rel(aggregate).left;
        if (is_product(below, join_kind::inner) && is_list_of_sets(view(), rel(rel(below).right)))
            return joined_sets{below, rel(rel(below).right).source};
        if (rel(below).kind != relation_kind::filter || !is_product(rel(below).left, join_kind::left_outer))
            return std::nullopt;
        relation const& outer = rel(rel(below).left);
        if (!is_list_of_sets(view(), rel(outer.left)) || !is_product(outer.right, join_kind::inner))
            return std::nullopt;
        joined_sets const sets{outer.right, rel(outer.left).source, rel(rel(outer.right).right).source};
        if (sets.marker == none || rel(rel(outer.right).right).kind != relation_kind::project) return std::nullopt;
        bool const filters_sets = holds_for_all(list(rel(below).expressions), [&](node c) {
            return !uses(view(), c).touches(visible(view(), rel(sets.join).left));
        });
        return filters_sets ? std::optional(sets) : std::nullopt;
    }

    /// Returns the `value` of `CASE WHEN test THEN value END` if the test reads only `source`, and otherwise `number`.
    node unguarded(node number, node source) const {
        if (expr(number).kind != expression_kind::case_when || expr(number).flag) return number;
        nodes const parts = arguments(number);
        if (parts.size() != 3 || expr(parts[2]).kind != expression_kind::literal ||
            !q.literals[expr(parts[2]).detail].null)
            return number;
        source_set const tested = uses(view(), parts[0]);
        return tested.has(source) && tested.within(source_set(source)) ? parts[1] : number;
    }

    /// Returns the FILTER of a call without the test for the marker.
    node own_filter(node call, joined_sets const& sets) const {
        node const filter = expr(call).filter;
        if (sets.marker == none || filter == none) return filter;
        return is_marker_test(filter, sets) ? none : unguarded(filter, sets.marker);
    }
    bool is_marker_test(node test, joined_sets const& sets) const {
        return expr(test).kind == expression_kind::is_not_null && uses(view(), test).has(sets.marker) &&
               expr(arguments(test)[0]).kind == expression_kind::column;
    }

    bool can_roll_up(node aggregate, joined_sets const& sets) const {
        auto const reads_input = [&](node e) {
            if (e == none) return true;
            source_set const used = uses(view(), e);
            return !used.has(sets.source) && (sets.marker == none || !used.has(sets.marker)) &&
                   !has_subquery(view(), e) && !calls_volatile_function(view(), e);
        };
        auto const can_split = [&](node call) {
            expression const& e = expr(call);
            std::string_view const name = signature_of(e.aggregate).name;
            bool const skips_padding = sets.marker == none || own_filter(call, sets) != e.filter;
            return is_mergeable(e) && e.arguments.count <= 1 && skips_padding &&
                   (name == "count" || name == "sum" || name == "avg" ||
                    merging_of(e.aggregate) == merging::by_result) &&
                   holds_for_all(arguments(call), reads_input) && reads_input(own_filter(call, sets));
        };
        auto const can_group = [&](node key) {
            return is_of_sets(key, sets) || reads_input(unguarded(key, sets.source));
        };
        return holds_for_all(list(rel(aggregate).aggregates), can_split) &&
               holds_for_all(list(rel(aggregate).expressions), can_group);
    }
    bool is_of_sets(node key, joined_sets const& sets) const {
        return expr(key).kind == expression_kind::column && expr(key).source == sets.source;
    }

    node call_of(aggregate_id function, nodes const& operands, sql_type type, node filter = none) {
        node const call = operation(expression_kind::aggregate, operands, type);
        expr(call).aggregate = function;
        expr(call).filter = filter;
        return call;
    }
    node sum_of(node value, node filter = none) {
        type_id const type = expr(value).type.id;
        if (type == type_id::int2) return call_of(aggregate_id::sum_int2, {value}, {type_id::int8}, filter);
        if (type == type_id::int4) return call_of(aggregate_id::sum_int4, {value}, {type_id::int8}, filter);
        return call_of(type == type_id::int8 ? aggregate_id::sum_int8 : aggregate_id::sum_numeric, {value},
                       {type_id::numeric}, filter);
    }

    /// Appends the calls for the finest groups: a sum and a count for `avg`, and one call for any other.
    void add_partial_calls(node call, node filter, nodes& partial) {
        expression const e = expr(call);
        if (signature_of(e.aggregate).name != "avg")
            return partial.push_back(call_of(e.aggregate, arguments(call), e.type, filter));
        node const value = arguments(call)[0];
        partial.push_back(sum_of(value, filter));
        partial.push_back(
            call_of(aggregate_id::count_any, {copied(value)}, {type_id::int8}, filter == none ? none : copied(filter)));
    }

    /// Takes the rolled-up values of a call from `totals`, at `next`.
    node result_of(node call, nodes const& totals, std::size_t& next) {
        expression const e = expr(call);
        std::string_view const name = signature_of(e.aggregate).name;
        node result = totals[next++];
        if (name == "avg") {
            result = compared(function_id::numeric_divide, result, totals[next++]);
            expr(result).type = e.type;
        } else if (expr(result).type.id != e.type.id) {
            result = operation(expression_kind::cast, {result}, e.type);
        }
        return name == "count" ? operation(expression_kind::coalesce, {result, constant(type_id::int8, 0)}, e.type)
                               : result;
    }

    node grouped(node input, nodes const& keys, nodes const& calls) {
        nodes outputs = keys;
        append(outputs, calls);
        return with_source({.kind = relation_kind::aggregate,
                            .left = input,
                            .expressions = q.add_list(keys),
                            .aggregates = q.add_list(calls)},
                           outputs);
    }

    /// The aggregate becomes a projection with the same columns.
    void roll_up(node aggregate, joined_sets const& sets) {
        relation const original = rel(aggregate);
        nodes keys = list(original.expressions), finest_keys, partial;
        nodes const calls = list(original.aggregates);
        for (node const key : keys) {
            if (!is_of_sets(key, sets)) finest_keys.push_back(unguarded(key, sets.source));
        }
        if (finest_keys.empty()) return;  // Without keys there would be a group even for no input.
        for (node const call : calls) add_partial_calls(call, own_filter(call, sets), partial);
        node const finest = grouped(rel(sets.join).left, finest_keys, partial);
        rel(sets.join).left = finest;

        nodes const inputs = columns(rel(finest).source);
        std::size_t next = 0;
        for (node& key : keys) {
            if (is_of_sets(key, sets)) continue;
            node const value = inputs[next++];
            if (unguarded(key, sets.source) == key) key = value;
            else
                key = operation(expression_kind::case_when, {arguments(key)[0], value, arguments(key)[2]},
                                expr(key).type);
        }
        nodes merging_calls;
        for (node const call : partial) {
            expression const e = expr(call);
            node const value = inputs[next++];
            bool const repeats = merging_of(e.aggregate) == merging::by_result;
            merging_calls.push_back(repeats ? call_of(e.aggregate, {value}, e.type) : sum_of(value));
        }
        node const all_sets = grouped(original.left, keys, merging_calls);

        nodes const totals = columns(rel(all_sets).source);
        nodes results;
        for (next = 0; next < keys.size(); ++next) results.push_back(totals[next]);
        for (node const call : calls) results.push_back(result_of(call, totals, next));
        relation projection{.kind = relation_kind::project, .left = all_sets, .expressions = q.add_list(results)};
        projection.source = original.source;
        rel(aggregate) = projection;
    }
};

}  // namespace phantomdb::plan
