/// @file Defines `index_uniter`, by which an OR over different columns reads an index for each of its sides.
///
/// A step of `split_conditions`. `t where a = 1 or b > 2` becomes
///
///     (select key from t where a = 1 union select key from t where b > 2) join (t where a = 1 or b > 2) using (key)
///
/// The condition stays whole above the table, so each side need only give some superset of its rows. The optimizer keeps the cheaper form.
#pragma once

#include <phantomdb/plan/index_conditions.hpp>
#include <phantomdb/plan/key_tests.hpp>
#include <phantomdb/plan/rewrite/query_editor.hpp>
#include <phantomdb/plan/search_access.hpp>
#include <phantomdb/query/function_resolution.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::plan {

class index_uniter : query_editor {
public:
    using query_editor::query_editor;

    /// A filter directly over a table, with an OR whose sides all lead into indexes.
    struct candidate {
        node filter = none, table = none;
        std::vector<nodes> sides;  ///< the parts of each that an index may serve
    };

    /// In the order of the relations. Changes nothing.
    std::vector<candidate> candidates() const {
        std::vector<candidate> found;
        for (node r = 0; r < relation_count(); ++r) {
            if (rel(r).kind != relation_kind::filter) continue;
            node const table = rel(r).left;
            if (rel(table).kind != relation_kind::table || identifying_index(rel(table)) == nullptr) continue;
            if (!holds_for_all(list(rel(table).checks), [&](node c) { return can_be_copied(c); })) continue;
            for (node conjunct : list(rel(r).expressions)) {
                auto sides = indexed_sides(conjunct, rel(table));
                if (!sides.empty()) found.push_back({r, table, std::move(sides)});
            }
        }
        return found;
    }

    void unite(candidate const& chosen) {
        relation const table = rel(chosen.table);
        auto const& key = identifying_index(table)->columns;
        auto const key_of = [&](node source) {
            nodes values;
            for (std::int16_t const ordinal : key) values.push_back(column(source, ordinal));
            return values;
        };
        node keys = none;
        for (nodes parts : chosen.sides) {
            relation scan = table;
            scan.source = static_cast<node>(q.sources.size());
            q.sources.push_back(query::source(q.sources[table.source]));
            q.sources[scan.source].relation = relation_count();
            nodes policies = list(table.checks);
            for (node& policy : policies) policy = copied(policy, table.source, columns(scan.source));
            scan.checks = q.add_list(policies);
            node const rows = q.add(scan);
            for (node& part : parts) part = copied(part, table.source, columns(scan.source));
            node const side = projected(filtered(rows, parts), key_of(scan.source));
            keys = keys == none ? side
                                : with_source({.kind = relation_kind::set_operation, .left = keys, .right = side},
                                              key_of(table.source));
        }
        nodes equal = key_of(table.source);
        for (std::size_t i = 0; i < equal.size(); ++i) {
            type_id const type = expr(equal[i]).type.id;
            node const found = column(rel(keys).source, static_cast<node>(i));
            equal[i] = compared(query::find_operator("=", type, type).id, equal[i], found);
        }
        node const filter = q.add(relation(rel(chosen.filter)));
        relation const join = rel(joined(join_kind::inner, keys, filter, equal));
        rel(chosen.filter) = join;
    }

private:
    static constexpr std::size_t most_sides = 32;

    bool can_be_copied(node policy) const {
        bool reads_row_key = false;
        column_walk(view(), [&](node e) { reads_row_key |= view().is_row_key(expr(e)); }).from_expression(policy);
        return is_movable(view(), policy) && !reads_row_key;
    }

    /// An index whose columns tell all rows apart; null where the table has none.
    index_facts const* identifying_index(relation const& table) const {
        for (index_facts const& index : tables[table.table].indexes) {
            auto const is_plain_key = [&](std::int16_t ordinal) {
                if (is_nullable_key(view(), table.source, ordinal)) return false;
                type_id const type = view().columns_of(table.source)[static_cast<std::size_t>(ordinal)].type.id;
                return seekable(type, type) && query::find_operator("=", type, type);
            };
            if (index.unique && !index.partial && index.expressions == nullptr && !index.columns.empty() &&
                std::ranges::all_of(index.columns, is_plain_key))
                return &index;
        }
        return nullptr;
    }

    /// Empty unless `conjunct` is an OR that no single index serves, and each of its sides bounds the first column of one.
    std::vector<nodes> indexed_sides(node conjunct, relation const& table) const {
        source_set const own(table.source);
        if (expr(conjunct).kind != expression_kind::logical_or || as_alternatives(view(), conjunct, table.source, own))
            return {};
        nodes written;
        flatten(expression_kind::logical_or, conjunct, written);
        if (written.size() > most_sides) return {};
        table_facts const& facts = tables[table.table];
        auto const bounded_column = [&](node part) {
            if (!is_movable(view(), part) || !uses(view(), part).within(own)) return none;
            if (auto const test = as_comparison(view(), part, table.source, own, false, facts.expressions))
                return test->column;
            if (auto const test = as_null_test(view(), facts, part, table.source)) return test->column;
            if (auto const test = as_pattern_test(view(), facts, part, table.source, own)) return test->column;
            auto const values = as_alternatives(view(), part, table.source, own, facts.expressions);
            return values ? values->column : none;
        };
        auto const is_searched = [&](node part) {
            query_view const query = view();
            for (std::size_t i = 0; i < facts.indexes.size(); ++i) {
                if (facts.indexes[i].search_keys.empty() || !facts.expressions->covers(query, table.source, i, {}))
                    continue;
                if (search_matcher(query, facts, i, table.source, own, false).add_conjunct(part))
                    return uses(query, part).within(own);
            }
            return false;
        };
        if (is_searched(conjunct)) return {};
        auto const leads_index = [&](node part) {
            return is_searched(part) ||
                   std::ranges::any_of(facts.indexes, [&, first = bounded_column(part)](index_facts const& index) {
                       return !index.partial && !index.columns.empty() && index.columns[0] == first;
                   });
        };
        std::vector<nodes> sides;
        for (node side : written) {
            nodes& parts = sides.emplace_back();
            flatten(expression_kind::logical_and, side, parts);
            // A part may fail for rows that the others rule out, unless an index has computed it for all rows.
            parts.erase_if([&](node part) {
                if (is_searched(part)) return false;
                return bounded_column(part) == none || !(cannot_fail(view(), part) || leads_index(part));
            });
            if (std::ranges::none_of(parts, leads_index)) return {};
        }
        return sides;
    }
};

}  // namespace phantomdb::plan
