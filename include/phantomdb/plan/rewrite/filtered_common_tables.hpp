/// @file Defines the part of `push_conditions` that removes the rows of a shared CTE that none of its readers needs.
///
/// If one reader has `year = 2001 and total > 0` and the other `year = 2002`, the body gets the OR of both. The readers
/// keep their predicates, so the OR need not be exact: on its way down it drops the conjuncts that cannot follow, and
/// becomes `year = 2001 or year = 2002` below a grouping. It only contains conjuncts that cannot fail, because it sees
/// rows that the body's own filters and joins would remove.
#pragma once

#include <phantomdb/plan/rewrite/pushed_conditions.hpp>
#include <phantomdb/plan/rewrite/split_conditions.hpp>

#include <algorithm>
#include <cstddef>
#include <functional>
#include <map>
#include <vector>

namespace phantomdb::plan {

/// This runs after `condition_pusher`, which leaves the predicates of a reader in one filter directly above it.
class common_table_filter : condition_pusher {
public:
    using condition_pusher::condition_pusher;

    void run() {
        most_expressions_ = q.expressions.size() * 4 + 10'000;
        // A body has a higher number than the CTEs that it reads, so its new predicates reach them too.
        std::map<node, nodes, std::greater<>> readers_by_body;
        for (node number = 0; number < relation_count(); ++number) {
            relation const& r = rel(number);
            if (r.kind == relation_kind::common) readers_by_body[r.left].push_back(number);
            if (r.kind == relation_kind::filter) predicates_[r.left] = list(r.expressions);
        }
        for (auto const& [body, readers] : readers_by_body) {
            bool const is_materialized = rel(readers[0]).all;
            if (readers.size() < 2 || is_materialized) continue;
            disjunction const needed = needed_rows(body, readers);
            if (!restricts(needed) || has_effects(view(), body) || !uses_of_relation(view(), body).empty()) continue;
            node const smaller = restricted(body, needed, false);
            for (node const reader : readers) rel(reader).left = smaller;
        }
    }

private:
    /// This is an OR with one list of conjuncts for each reader.
    using disjunction = std::vector<nodes>;

    static constexpr std::size_t largest_conjunct = 200;

    disjunction needed_rows(node body, nodes const& readers) {
        disjunction needed;
        nodes const results = columns(result_source(view(), body));
        for (node const reader : readers) {
            node const source = rel(reader).source;
            nodes& conjuncts = needed.emplace_back();
            for (node const c : predicates_[reader]) {
                if (is_volatile(view(), c)) return {};
                if (is_safe(c) && uses(view(), c).within(source_set(source)))
                    conjuncts.push_back(copied(c, source, results));
            }
        }
        return needed;
    }

    bool is_safe(node conjunct) const {
        return size_of(view(), conjunct) <= largest_conjunct && cannot_fail(view(), conjunct);
    }

    /// Returns whether each alternative tests a column.
    bool restricts(disjunction const& needed) const {
        return !needed.empty() && std::ranges::all_of(needed, [&](nodes const& conjuncts) {
            return holds_for_any(conjuncts, [&](node c) { return !uses(view(), c).empty(); });
        });
    }

    /// Returns a relation that has at least those rows of `number` that satisfy `needed`. If it `is_grouped`, an
    /// operator above combines rows, and must get all rows of a group or none.
    node restricted(node number, disjunction const& needed, bool is_grouped) {
        check_cancelled();
        relation const r = rel(number);
        if (r.kind == relation_kind::filter) {
            // The body's own predicates come first, because the OR may be long and remove few rows.
            nodes conjuncts = list(r.expressions);
            node const input = below_filters(restricted(r.left, needed, is_grouped), conjuncts);
            return filtered(input, conjuncts);
        }
        // Branches can drop different conjuncts. That would make up rows, for which the expressions above may fail.
        bool const filters_again =
            r.kind == relation_kind::set_operation && (is_grouped || r.set == query::set_kind::except);
        is_grouped |=
            r.kind == relation_kind::aggregate || r.kind == relation_kind::window || r.kind == relation_kind::distinct;
        bool has_descended = false;
        for (auto const input : {&relation::left, &relation::right}) {
            if (r.*input == none || r.kind == relation_kind::common) continue;
            disjunction const below = implied_for(r, r.*input, needed);
            if (!restricts(below)) continue;
            node const smaller = restricted(r.*input, below, is_grouped && !filters_again);
            rel(number).*input = smaller;
            has_descended = true;
        }
        if (has_descended && !filters_again) return number;
        nodes alternatives, conjuncts;
        for (nodes const& parts : needed) alternatives.push_back(combined(expression_kind::logical_and, parts));
        condition_splitter(q, tables).split(combined(expression_kind::logical_or, alternatives), conjuncts);
        predicates_[number].append(conjuncts);
        return filtered(number, conjuncts);
    }

    /// Returns what `needed` implies for one input of `r`.
    disjunction implied_for(relation const& r, node input, disjunction needed) {
        if (r.kind == relation_kind::join) {
            join_kind const preserving = input == r.left ? join_kind::left_outer : join_kind::right_outer;
            if (r.join != join_kind::inner && r.join != preserving) return {};
            source_set const sources = visible(view(), input);
            for (nodes& parts : needed) parts.erase_if([&](node c) { return !uses(view(), c).within(sources); });
            return needed;
        }
        nodes const definitions =
            r.kind == relation_kind::set_operation ? columns(result_source(view(), input)) : list(r.expressions);
        for (nodes& parts : needed) {
            // A comparison of constants remains where a branch of a union labels its rows with a constant.
            parts.erase_if([&](node c) { return !uses(view(), c).empty() && !passes(r, c); });
            if (r.source == none) continue;
            for (node& c : parts) c = copied(c, r.source, definitions);
            parts.erase_if([&](node c) { return !is_safe(c); });
        }
        return needed;
    }

    std::map<node, nodes> predicates_;  ///< The key is the relation whose rows they filter.
};

}  // namespace phantomdb::plan
