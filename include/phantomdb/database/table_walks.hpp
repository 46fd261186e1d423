/// @file Defines `table_walks`, which finds the scans of a plan that can read a whole table or a whole index.
#pragma once

#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/plan.hpp>
#include <phantomdb/schema/table.hpp>

#include <string_view>

namespace phantomdb::detail {

/// It borrows its arguments.
class table_walks {
public:
    constexpr table_walks(query::query_view query, plan::plan_view plan, array_view<table_shape const*> tables)
        : q_(query), plan_(plan), tables_(tables) {}

    constexpr bool has_any() const {
        return !first_walk(plan_.root, false).empty() || holds_for_any(plan_.subplans, [&](plan::subplan const& part) {
            return !first_walk(part.root, is_test(part)).empty();
        });
    }

    /// Returns the name of a table that a correlated subquery walks, or nothing.
    constexpr std::string_view repeated() const {
        for (plan::subplan const& part : plan_.subplans) {
            std::string_view const table = first_walk(part.root, is_test(part));
            if (!table.empty() && !plan::uses_of_relation(q_, part.relation).empty()) return table;
        }
        return {};
    }

private:
    constexpr bool is_test(plan::subplan const& part) const {
        return holds_for_any(q_.expressions, [&](query::expression const& e) {
            return e.relation == part.relation && e.kind == query::expression_kind::exists;
        });
    }

    /// `is_limited`: a limit counts every row that this operator returns.
    constexpr std::string_view first_walk(plan::node number, bool is_limited) const {
        using plan::operator_kind;
        if (number == plan::none) return {};
        plan::plan_node const& step = plan_.nodes[number];
        if (step.kind == operator_kind::table_scan) return walked_by(step, is_limited);
        bool const keeps_rows = step.kind == operator_kind::project || step.kind == operator_kind::lock_rows ||
                                (step.kind == operator_kind::lookup_join && step.join == query::join_kind::left_outer);
        bool const limits = step.kind == operator_kind::limit && q_.relations[step.relation].limit != plan::none;
        std::string_view const table = first_walk(step.left, limits || (is_limited && keeps_rows));
        return table.empty() ? first_walk(step.right, false) : table;
    }

    constexpr std::string_view walked_by(plan::plan_node const& scan, bool is_limited) const {
        table_shape const& table = *tables_[q_.relations[scan.relation].table];
        // The first operand of a scan by distance only orders the rows.
        bool const is_bounded = scan.fixed_keys() > (scan.access == plan::access::nearest ? 1 : 0) ||
                                scan.any_of != plan::none || scan.lower.expression != plan::none ||
                                scan.upper.expression != plan::none;
        if (is_bounded || (scan.index != plan::none && table.keys[scan.index].is_partial())) return {};
        auto const keeps_all = [&](plan::node c) {
            return q_.expressions[c].kind == query::expression_kind::is_not_null &&
                   !q_.expressions[q_.lists[q_.expressions[c].arguments.first]].nullable;
        };
        return is_limited && holds_for_all(plan_.list(scan.filter), keeps_all) ? std::string_view() : table.name;
    }

    query::query_view q_;
    plan::plan_view plan_;
    array_view<table_shape const*> tables_;
};

}  // namespace phantomdb::detail
