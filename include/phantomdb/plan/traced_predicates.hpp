/// @file Defines `predicate_tracer`, which estimates predicates on a CTE from the statistics of the tables inside it.
///
/// 1. A predicate descends through the body, and its columns are replaced by their definitions.
/// 2. The branches of a union are weighted by their rows, and the sides of a join are taken to be independent.
/// 3. A table returns the selectivity among the rows that the body's own filters keep.
/// 4. A predicate that reaches no table, such as one on a sum, keeps the selectivity that the caller has guessed.
#pragma once

#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/rewrite/properties.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::plan {

/// An object serves one estimate at run time, and borrows its arguments. It does not change the query.
class predicate_tracer {
public:
    struct predicate {
        node test = none;
        double guess = 1;
        bool is_given = false;  ///< The body has applied this predicate already.
    };
    using predicates = growing_array<predicate>;

    /// `source_rows` has the estimated rows of each source that is not a table.
    predicate_tracer(query_view const& query, array_view<table_facts> tables, array_view<double> source_rows)
        : q_(query), tables_(tables), source_rows_(source_rows), expressions_(query.expressions), lists_(query.lists) {}

    /// Returns the fraction of a relation's rows that satisfy all predicates.
    double selectivity(node number, predicates const& all) {
        if (--steps_left_ < 0 || std::ranges::all_of(all, &predicate::is_given)) return guessed(all);
        relation const& r = q_.relations[number];
        switch (r.kind) {
            case relation_kind::table: return of_table(r, all);
            case relation_kind::filter: return of_filter(r, all);
            case relation_kind::join: return of_join(r, all);
            case relation_kind::sort:
            case relation_kind::window: return selectivity(r.left, all);
            case relation_kind::common:
            case relation_kind::project:
            case relation_kind::aggregate: return of_input(r, r.left, all);
            case relation_kind::set_operation: return of_set_operation(r, all);
            default: return guessed(all);
        }
    }

private:
    static double guessed(predicates const& all) {
        double product = 1;
        for (predicate const& p : all) product *= p.guess;
        return product;
    }

    bool reads_only(source_set const& sources, node test) const {
        source_set const used = uses(q_, test);
        return !used.empty() && used.within(sources) && is_movable(q_, test);
    }

    double of_table(relation const& r, predicates const& all) const {
        growing_array<node> tests, given;
        double rest = 1;
        for (predicate const& p : all) {
            if (reads_only(source_set(r.source), p.test)) (p.is_given ? given : tests).push_back(p.test);
            else rest *= p.guess;
        }
        value_facts const* const statistics = tables_[r.table].values;
        if (statistics == nullptr || tests.empty()) return guessed(all);
        double const before = given.empty() ? 1 : statistics->share(q_, r.source, given);
        given.append(tests);
        double const after = statistics->share(q_, r.source, given);
        return before > 0 && after > 0 ? rest * std::min(after / before, 1.0) : guessed(all);
    }

    double of_filter(relation const& r, predicates all) {
        for (node const c : q_.list(r.expressions)) all.push_back({c, 1, true});
        return selectivity(r.left, all);
    }

    /// The statistics of an outer join's optional side do not count the nulls that the join adds.
    double of_join(relation const& r, predicates const& all) {
        source_set left_sources, right_sources;
        if (r.join != join_kind::right_outer && r.join != join_kind::full_outer) left_sources = visible(q_, r.left);
        if (r.join == join_kind::right_outer || r.join == join_kind::inner) right_sources = visible(q_, r.right);
        predicates left, right, rest;
        for (predicate const& p : all)
            (reads_only(left_sources, p.test) ? left : reads_only(right_sources, p.test) ? right : rest).push_back(p);
        double const of_left = selectivity(r.left, left);
        return of_left * selectivity(r.right, right) * guessed(rest);
    }

    double of_set_operation(relation const& r, predicates const& all) {
        if (r.set != query::set_kind::union_ || !r.all) return guessed(all);
        double rows = 0, matches = 0;
        for (node const branch : {r.left, r.right}) {
            double const weight = std::max(source_rows_[result_source(q_, branch)], 1.0);
            rows += weight;
            matches += weight * of_input(r, branch, all);
        }
        return matches / rows;
    }

    double of_input(relation const& r, node input, predicates const& all) {
        predicates below;
        double rest = 1;
        for (predicate p : all) {
            bool const descends = reads_only(source_set(r.source), p.test) && (p.is_given || !names_groups(r, p.test));
            p.test = descends ? substituted(p.test, r, input) : none;
            if (p.test != none) below.push_back(p);
            else rest *= p.guess;
        }
        return rest * selectivity(input, below);
    }

    /// A value of the only grouping key is one group, however many rows have that value.
    bool names_groups(relation const& r, node test) const {
        expression const& e = q_.expressions[test];
        return r.kind == relation_kind::aggregate && r.expressions.count == 1 &&
               (comparison_of(q_, e) == comparison::equal || e.kind == expression_kind::in_list ||
                e.kind == expression_kind::array_test);
    }

    /// Returns the expression over the columns of `input`, or none if it reads the result of an aggregate.
    node substituted(node number, relation const& r, node input) {
        if (--nodes_left_ < 0) return none;
        expression e = q_.expressions[number];
        if (e.kind == expression_kind::column) {
            if (r.kind == relation_kind::project || r.kind == relation_kind::aggregate) {
                node const definition = e.column < r.expressions.count ? q_.list(r.expressions)[e.column] : none;
                if (definition == none || q_.expressions[definition].type.id != e.type.id) return none;
                nodes_left_ -= static_cast<int>(size_of(q_, definition));
                return definition;
            }
            e.source = result_source(q_, input);
        }
        growing_array<node> operands(q_.list(e.arguments));
        for (node& operand : operands) operand = substituted(operand, r, input);
        if (std::ranges::count(operands, none) > 0) return none;
        e.arguments.first = static_cast<node>(lists_.size());
        lists_.append(operands);
        expressions_.push_back(e);
        q_.lists = lists_;
        q_.expressions = expressions_;
        return static_cast<node>(expressions_.size() - 1);
    }

    query_view q_;
    array_view<table_facts> tables_;
    array_view<double> source_rows_;
    /// These hold the query's expressions, followed by the substituted ones.
    growing_array<expression> expressions_;
    growing_array<node> lists_;
    /// CTEs that read each other can double the work at each level.
    int steps_left_ = 100, nodes_left_ = 2000;
};

}  // namespace phantomdb::plan
