/// @file Defines `add_rechecks`, which records in each UPDATE, DELETE and FOR UPDATE what it has to test again when another
/// transaction has changed one of its rows (exec/vector/operators/row_recheck.hpp).
///
/// It runs before the rewrites, because those move predicates into index bounds and join keys.
#pragma once

#include <phantomdb/plan/rewrite/properties.hpp>

#include <vector>

namespace phantomdb::plan {

/// Appends the columns of `sources` that an expression reads, also in its subqueries.
void append_columns_read(query_view const& q, node number, source_set const& sources, auto& to) {
    column_walk(q, [&](node column) {
        if (sources.has(q.expressions[column].source)) to.push_back(column);
    }).from_expression(number);
}

namespace detail {

/// Collects the predicates below a change that read its target rows.
class recheck_finder {
public:
    recheck_finder(query_view query, source_set targets) : q_(query), targets_(std::move(targets)) {}

    std::vector<node> predicates, fixed_columns;

    void visit(node number) {
        relation const& r = q_.relations[number];
        if (r.kind == relation_kind::table) {
            for (node conjunct : q_.list(r.checks)) add_policy(conjunct);
        }
        if (r.source != none || r.left == none) return;
        if (r.kind == relation_kind::join) return visit_join(r);
        if (r.kind == relation_kind::filter) {
            for (node conjunct : q_.list(r.expressions)) add(conjunct);
        }
        visit(r.left);
    }

private:
    void visit_join(relation const& join) {
        for (node conjunct : q_.list(join.expressions)) {
            if (join.join == join_kind::inner) add(conjunct);
            else append_columns_read(q_, conjunct, targets_, fixed_columns);
        }
        if (join.lateral) {
            source_set outer = uses_of_relation(q_, join.right);
            outer.intersect(targets_);
            column_walk(q_, [&](node column) {
                if (outer.has(q_.expressions[column].source)) fixed_columns.push_back(column);
            }).from_relation(join.right);
        }
        for (node side : {join.left, join.right}) {
            if (visible(q_, side).touches(targets_)) visit(side);
        }
    }

    /// Policies come first. They never become joins, so their subqueries can run again.
    void add_policy(node conjunct) {
        if (!uses(q_, conjunct).touches(targets_)) return;
        predicates.insert(predicates.begin() + policies_, conjunct);
        ++policies_;
    }

    void add(node conjunct) {
        if (!uses(q_, conjunct).touches(targets_)) return;
        if (can_be_tested_again(conjunct)) predicates.push_back(conjunct);
        else append_columns_read(q_, conjunct, targets_, fixed_columns);
    }

    /// PostgreSQL runs EXISTS and IN as joins and tests only the partner that it found first, which depends on its plan. A subquery
    /// that locks rows or is volatile must not run a second time.
    bool can_be_tested_again(node conjunct) const {
        expression const* test = &q_.expressions[conjunct];
        if (test->kind == expression_kind::quantified && !test->flag) return false;
        if (test->kind == expression_kind::logical_not) test = &q_.expressions[q_.lists[test->arguments.first]];
        return test->kind != expression_kind::exists && !has_subquery_with_effects(conjunct);
    }

    bool has_subquery_with_effects(node number) const {
        expression const& e = q_.expressions[number];
        bool found = e.relation != none && has_effects(q_, e.relation);
        for_each_operand(q_, e, [&](node operand) { found = found || has_subquery_with_effects(operand); });
        return found;
    }

    query_view q_;
    source_set targets_;
    std::ptrdiff_t policies_ = 0;
};

}  // namespace detail

/// Sets `recheck_predicates` and `recheck_fixed_columns` (query/ir.hpp). FOR UPDATE of several tables is a stack of `lock_rows`; the
/// top one rechecks for all, so that it sees the newest versions of all their rows together.
inline void add_rechecks(query::query_builder& q) {
    std::vector<bool> is_below_lock;
    for (relation const& r : q.relations) {
        if (r.kind != relation_kind::lock_rows) continue;
        is_below_lock.resize(q.relations.size());
        is_below_lock[static_cast<std::size_t>(r.left)] = true;
    }
    for (std::size_t number = 0; number < q.relations.size(); ++number) {
        relation& r = q.relations[number];
        if (!query::has_recheck(r) || r.all || r.left == none) continue;
        source_set targets(r.target);
        if (r.kind == relation_kind::lock_rows) {
            if (is_below_lock[number]) continue;
            r.width = 1;
            for (node lower = r.left; q.relations[lower].kind == relation_kind::lock_rows; ++r.width) {
                targets.add(q.relations[lower].target);
                lower = q.relations[lower].left;
            }
        }
        detail::recheck_finder finder(q.view(), std::move(targets));
        finder.visit(r.left);
        query::recheck_predicates(r) = q.add_list(finder.predicates);
        query::recheck_fixed_columns(r) = q.add_list(finder.fixed_columns);
    }
}

}  // namespace phantomdb::plan
