/// @file Defines which predicates and orders a GIN, GiST or BM25 index serves.
#pragma once

#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/search_steps.hpp>

namespace phantomdb::plan {

/// Builds the scan of one search index. It borrows its arguments.
class search_matcher {
public:
    /// `unbound` and `subqueries` restrict the operands as in `as_comparison`.
    constexpr search_matcher(query_view const& query, table_facts const& table, std::size_t ordinal, node source,
                             source_set const& unbound, bool subqueries)
        : q(query), index_(table.indexes[ordinal]), source_(source), unbound_(unbound), subqueries_(subqueries) {
        match_.choice.index = static_cast<node>(ordinal);
        match_.choice.kind = access::inverted;
    }

    /// Makes the scan return the nearest rows first, if it can. This must be the first call.
    constexpr bool add_order(query::sort_key const& key) {
        expression const& e = q.expressions[key.expression];
        bool const is_distance = e.kind == expression_kind::call && physical_of(e.type.id) == physical::floating;
        if (key.descending || key.nulls_first || !is_distance || !add(key.expression, 1)) return false;
        match_.choice.kind = access::nearest;
        return true;
    }

    /// Returns whether the scan takes the conjunct over. A scan by distance takes only those on prefix columns.
    constexpr bool add_conjunct(node conjunct) {
        std::size_t const steps = steps_.size(), operands = match_.choice.equal.size();
        if (add(conjunct, 0) && (match_.choice.kind != access::nearest || restricts_distance(steps_[steps]))) {
            match_.bounding.push_back(conjunct);
            match_.decided.push_back(conjunct);
            return true;
        }
        steps_.resize(steps);
        match_.choice.equal.resize(operands);
        return false;
    }

    /// Makes the scan of a vector index, after `add_order`. Returns false unless each prefix column has an equality.
    constexpr bool add_vector_prefix(array_view<node> conjuncts) {
        for (node const conjunct : conjuncts) {
            if (comparison_of(q, q.expressions[conjunct]) == comparison::equal) add_conjunct(conjunct);
        }
        match_.choice.kind = access::candidates;
        match_.decided.clear();
        for (node key = 0; key < steps_[0].key; ++key) {
            if (!holds_for_any(steps_, [key](search_step const& step) { return step.key == key; })) return false;
        }
        return true;
    }

    constexpr index_match finish() && {
        for (search_step const& step : steps_) append_step(match_.choice.search, step);
        return std::move(match_);
    }

private:
    static constexpr int max_depth = 16;

    constexpr bool restricts_distance(search_step const& step) const {
        return step.what == search_step::test && index_.search_keys[step.key].is_prefix &&
               !index_.search_keys[steps_[0].key].has_postings;
    }

    constexpr bool add(node number, int depth) {
        expression const& e = q.expressions[number];
        auto const arguments = q.list(e.arguments);
        if (e.kind == expression_kind::call) {
            if (arguments.size() != 2 && e.function != function_id::bm25_score) return false;
            return add_test({.expression = number}, arguments[0], arguments[1], depth) ||
                   add_test({.expression = number, .is_commuted = 1}, arguments[1], arguments[0], depth);
        }
        if (e.kind == expression_kind::array_test)
            return !e.flag && add_test({.what = search_step::test_any, .expression = number}, arguments[0],
                                       arguments[1], depth + 1);

        bool const is_list = e.kind == expression_kind::in_list && !e.flag,
                   is_and = e.kind == expression_kind::logical_and;
        if (depth == max_depth || !(is_list || is_and || e.kind == expression_kind::logical_or)) return false;
        std::size_t const root = steps_.size();
        steps_.push_back({.what = is_and ? search_step::all_of : search_step::any_of, .expression = number});
        for (node const argument : arguments.subspan(is_list ? 1 : 0)) {
            if (!(is_list ? add_test({.expression = number}, arguments[0], argument, depth + 1)
                          : add(argument, depth + 1)))
                return false;
        }
        steps_[root].size = static_cast<node>(steps_.size() - root);
        return true;
    }

    constexpr bool add_test(search_step step, node key, node operand, int depth) {
        expression const& call = q.expressions[step.expression];
        std::string_view const name = search_operator(call.function, step.is_commuted != 0);
        for (search_key_facts const& candidate : index_.search_keys) {
            bool const is_served = is_listed_operator(name, candidate.operators) && !(candidate.is_prefix && depth > 0);
            if (is_served && is_key(key, candidate) && names_index(call, candidate) && is_known(operand)) {
                sql_type const key_type = q.expressions[key].type, operand_type = q.expressions[operand].type;
                step.function = static_cast<node>(call.function);
                step.operand = static_cast<node>(match_.choice.equal.size());
                step.key_type = static_cast<node>(key_type.id);
                step.key_modifier = key_type.modifier;
                step.operand_type = static_cast<node>(operand_type.id);
                step.operand_modifier = operand_type.modifier;
                match_.choice.equal.push_back(operand);
                steps_.push_back(step);
                return true;
            }
            ++step.key;
        }
        return false;
    }

    constexpr bool is_key(node number, search_key_facts const& key) const {
        if (key_column(q, number, source_, index_.expressions) == key.column) return true;
        // The key may itself be a cast that `key_column` looks through, as in `(name::text)`.
        return index_.expressions != nullptr && index_.expressions->column_of(q, source_, number) == key.column;
    }
    constexpr bool names_index(expression const& call, search_key_facts const& key) const {
        if (call.function != function_id::bm25_score || key.index_id == 0) return true;
        return literal_count(q, q.lists[call.arguments.first + 2]) == key.index_id;
    }
    constexpr bool is_known(node operand) const {
        if (q.is_list(operand) || is_volatile(q, operand) || uses(q, operand).touches(unbound_)) return false;
        return !has_subquery(q, operand) || (subqueries_ && uses(q, operand).within({}));
    }

    query_view const& q;
    index_facts const& index_;
    node source_;
    source_set const& unbound_;
    bool subqueries_;
    growing_array<search_step> steps_;
    index_match match_;
};

/// Whether a scan with these steps returns its rows in the order of `keys`.
constexpr bool search_has_order(query_view const& q, table_facts const& table, node ordinal, node source, access kind,
                                array_view<node> steps, array_view<query::sort_key> keys) {
    if (keys.empty()) return true;
    if (kind == access::candidates) return false;
    if (kind == access::nearest)
        return keys.size() == 1 && keys[0].expression == step_at(steps, 0).expression && !keys[0].descending &&
               !keys[0].nulls_first;
    for (search_key_facts const& key : table.indexes[ordinal].search_keys) {
        if (!key.has_postings) return false;
    }
    return table.indexes[0].primary && !order_of_index(q, table.indexes[0], source, keys, {}).value_or(true);
}

/// Returns the scan of a search index that serves a conjunct or the order, and whose rows come in that order.
/// Only a vector index leaves the sorting to the plan.
constexpr std::optional<index_match> match_search(query_view const& q, table_facts const& table, std::size_t ordinal,
                                                  node source, array_view<node> conjuncts, source_set const& unbound,
                                                  bool subqueries, array_view<query::sort_key> order) {
    search_matcher matcher(q, table, ordinal, source, unbound, subqueries);
    if (table.indexes[ordinal].is_vector) {
        if (order.empty() || !matcher.add_order(order[0]) || !matcher.add_vector_prefix(conjuncts)) return std::nullopt;
        return std::move(matcher).finish();
    }
    if (order.size() == 1) matcher.add_order(order[0]);
    for (node const conjunct : conjuncts) matcher.add_conjunct(conjunct);
    index_match match = std::move(matcher).finish();
    access_choice const& choice = match.choice;
    if (choice.search.empty() || !search_has_order(q, table, choice.index, source, choice.kind, choice.search, order))
        return std::nullopt;
    return match;
}

}  // namespace phantomdb::plan
