/// @file Defines the rewrite `read_index_ends`, by which `min` and `max` look at one end of an index in place of all rows.
///
/// `select min(x), max(y) from t` becomes `select (select x from t where x is not null order by x limit 1), (…)`.
#pragma once

#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/key_tests.hpp>
#include <phantomdb/plan/rewrite/query_editor.hpp>

#include <optional>

namespace phantomdb::plan {

class index_end_reader : query_editor {
public:
    using query_editor::query_editor;

    constexpr void run() {
        for (node number = 0, before = relation_count(); number < before; ++number) {
            relation const r = rel(number);
            if (r.kind != relation_kind::aggregate || r.expressions.count != 0 || r.aggregates.count == 0) continue;
            nodes calls = list(r.aggregates);
            if (!holds_for_all(calls, [&](node call) { return order_for(call, r.left).has_value(); })) continue;
            if (calls.size() == 1) {
                rel(number).left = first_row(r.left, *order_for(calls[0], r.left));
                continue;
            }
            for (node& call : calls) {
                node const value = projected(first_row(r.left, *order_for(call, r.left)), arguments(call));
                call = operation(expression_kind::scalar_subquery, {}, expr(call).type);
                expr(call).relation = value;
            }
            rel(number) = relation{.kind = relation_kind::project,
                                   .source = r.source,
                                   .left = q.add(relation{}),
                                   .expressions = q.add_list(calls)};
        }
    }

private:
    /// The order whose first row answers an aggregate, if an index has that order and its bounds decide all conditions.
    constexpr std::optional<query::sort_key> order_for(node call, node input) const {
        std::string_view const name = signature_of(expr(call).aggregate).name;
        nodes conditions;
        relation const& table = rel(below_filters(input, conditions));
        if ((name != "min" && name != "max") || expr(call).filter != none || table.kind != relation_kind::table)
            return {};
        table_facts const& facts = tables[table.table];
        growing_array<column_comparison> usable;
        for (node c : conditions) {
            if (auto const test = as_comparison(view(), c, table.source, source_set(table.source)))
                usable.push_back(*test);
            if (!facts.has_run_time_scans) continue;
            if (auto const test = as_null_test(view(), facts, c, table.source)) usable.push_back(*test);
        }
        for (std::size_t i = 0; i < facts.indexes.size(); ++i) {
            index_match const match = match_index(view(), facts, i, table.source, usable);
            if (match.bounding.size() != conditions.size() || facts.indexes[i].hashed || facts.indexes[i].partial)
                continue;
            for (bool const nulls_first : {false, true}) {
                query::sort_key const key{arguments(call)[0], name == "max", nulls_first};
                if (order_of_index(view(), with_row_key(facts, facts.indexes[i], match.choice.null_keys != 0),
                                   table.source, {key}, match.fixed))
                    return key;
            }
        }
        return {};
    }

    constexpr node first_row(node input, query::sort_key const& key) {
        node const values = filtered(input, {operation(expression_kind::is_not_null, {key.expression})});
        node const sorted = q.add(relation{.kind = relation_kind::sort, .left = values, .sort = q.add_keys({key})});
        return q.add(relation{.kind = relation_kind::limit, .left = sorted, .limit = constant(type_id::int8, 1)});
    }
};

}  // namespace phantomdb::plan
