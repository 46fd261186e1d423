/// @file Defines `estimates`: how many rows conditions let through, and how many values expressions have.
///
/// Conditions on one table and constants are put to its statistics, all together. Of the others, an equality keeps one of the values of the
/// side that has more of them. Where nothing is known, the shape of a condition decides (`selectivity`).
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/plan/expression_facts.hpp>
#include <phantomdb/plan/facts.hpp>
#include <phantomdb/plan/traced_predicates.hpp>

namespace phantomdb::plan {

constexpr double lesser(double a, double b) { return a < b ? a : b; }
constexpr double larger(double a, double b) { return a < b ? b : a; }

/// Of one query. Borrows the query and the facts.
class estimates {
public:
    constexpr estimates(query_view query, array_view<table_facts> tables)
        : q(query), tables_(tables), source_rows_(query.sources.size()) {}

    /// The table that a source reads; null for other sources.
    constexpr table_facts const* table_of(node source) const {
        node const r = definition(source);
        return r != none && q.relations[r].kind == relation_kind::table ? &tables_[q.relations[r].table] : nullptr;
    }
    static constexpr double rows_of(table_facts const& table) { return table.rows > 0 ? table.rows : default_rows; }

    /// Records how many rows a source that is no table was found to have. Its columns have no more values than that.
    constexpr void note_rows(node source, double rows) { source_rows_[source] = rows; }

    /// Distinct values of an expression; 0: not known.
    constexpr double distinct(node number) const {
        expression const& e = q.expressions[number];
        if (e.kind == expression_kind::column) return distinct(e.source, e.column);
        if (e.kind == expression_kind::literal || e.kind == expression_kind::parameter) return 1;
        if (e.type.id == type_id::boolean) return 2;
        double most = 0;
        for (node argument : q.list(e.arguments)) {
            double const values = distinct(argument);
            if (values <= 0) return 0;
            most = larger(most, values);
        }
        return most;
    }

    constexpr double distinct(node source, node column) const {
        if (table_facts const* const table = table_of(source)) {
            if (column == q.sources[source].columns.count) return rows_of(*table);  // the row key
            for (index_facts const& index : table->indexes) {
                if (index.unique && !index.partial && index.columns.size() == 1 && index.columns[0] == column)
                    return rows_of(*table);
            }
            if (static_cast<std::size_t>(column) < table->distinct.size()) return table->distinct[column];
            return table->values == nullptr ? 0 : table->values->distinct(static_cast<std::int16_t>(column));
        }
        int steps_left = 100;  // CTEs that read each other can double the work at each level.
        return derived_distinct(source, column, steps_left);
    }

    /// Distinct combinations of the values of expressions. Columns of one table are asked about together, as they often depend on each other.
    constexpr double distinct_together(array_view<node> keys) const {
        constexpr double unknown_values = 200;
        double all = 1;
        source_set counted;
        for (node key : keys) {
            expression const& e = q.expressions[without_relabels(q, key)];
            table_facts const* const table = e.kind == expression_kind::column ? table_of(e.source) : nullptr;
            if (e.kind != expression_kind::column || (table == nullptr && source_rows_[e.source] == 0)) {
                all *= distinct(key) > 0 ? distinct(key) : unknown_values;
                continue;
            }
            if (counted.has(e.source)) continue;
            counted.add(e.source);
            growing_array<std::int16_t> columns;
            double product = 1;
            for (node other : keys) {
                expression const& c = q.expressions[without_relabels(q, other)];
                if (c.kind != expression_kind::column || c.source != e.source) continue;
                if (!q.is_row_key(c)) columns.push_back(static_cast<std::int16_t>(c.column));
                product *= distinct(other) > 0 ? distinct(other) : unknown_values;
            }
            bool const asks = columns.size() > 1 && table != nullptr && table->values != nullptr;
            double const known = asks ? table->values->distinct_together(columns) : 0;
            all *= lesser(known > 0 ? known : product, table != nullptr ? rows_of(*table) : source_rows_[e.source]);
        }
        return lesser(all, 1e30);
    }

    /// Share of rows in which an expression is null; 0 where it is not a table's column.
    constexpr double null_share(node number) const {
        expression const& e = q.expressions[without_relabels(q, number)];
        table_facts const* const table = e.kind == expression_kind::column ? table_of(e.source) : nullptr;
        if (table == nullptr || q.is_row_key(e) || !q.columns_of(e.source)[e.column].nullable) return 0;
        if (static_cast<std::size_t>(e.column) < table->null_shares.size()) return table->null_shares[e.column];
        return table->values == nullptr ? 0 : table->values->null_share(static_cast<std::int16_t>(e.column));
    }

    /// Share of rows, or of pairs of rows, that a conjunct lets through, whatever its constants are.
    constexpr double share(node conjunct) const {
        expression const& e = q.expressions[conjunct];
        array_view<node> const arguments = q.list(e.arguments);
        switch (e.kind) {
            case expression_kind::logical_not: return larger(1 - share(arguments[0]), 0.01);
            case expression_kind::is_not_null: return 1 - null_share(arguments[0]);
            case expression_kind::is_null: return null_share(arguments[0]) > 0 ? null_share(arguments[0]) : 0.1;
            case expression_kind::logical_and:
            case expression_kind::logical_or: {
                bool const any = e.kind == expression_kind::logical_or;
                double product = 1;
                for (node part : arguments) product *= any ? 1 - share(part) : share(part);
                return any ? 1 - product : product;
            }
            case expression_kind::in_list:
            case expression_kind::array_test: {
                double const listed = e.kind == expression_kind::in_list ? e.arguments.count - 1 : 10;
                if (!e.flag && distinct(arguments[0]) > 0) return lesser(listed / distinct(arguments[0]), 1);
                break;
            }
            case expression_kind::call:
                if (signature_of(e.function).name == "<>") return 0.9;
                if (comparison_of(q, e) != comparison::equal) break;
                if (double const values = larger(distinct(arguments[0]), distinct(arguments[1])); values > 1) {
                    return (1 - null_share(arguments[0])) * (1 - null_share(arguments[1])) / values;
                }
                if (distinct(arguments[0]) > 0 && distinct(arguments[1]) > 0) return 1;
                break;
            default: break;
        }
        return lesser(selectivity(q, conjunct), 1);
    }

    /// Share of the rows of the table `source` for which all conjuncts hold.
    constexpr double share(node source, array_view<node> conjuncts) const {
        source_set const own(source);
        growing_array<node> asked, guessed;
        for (node c : conjuncts) {
            source_set const used = uses(q, c);
            if (!used.has(source) && !is_volatile(q, c)) continue;  // holds for all rows or for none
            (used.within(own) && !has_subquery(q, c) && !is_volatile(q, c) ? asked : guessed).push_back(c);
        }
        table_facts const* const table = table_of(source);
        bool const asks = !asked.empty() && table != nullptr && table->values != nullptr;
        double const known = asks ? table->values->share(q, source, asked) : 0;
        if (known <= 0) guessed.append(asked);
        return (known > 0 ? known : 1) * guessed_share(source, guessed);
    }

    /// Returns the selectivity of conjuncts on `reader`, a relation that reads a CTE whose body has been planned.
    constexpr double share_of_common_table(node reader, array_view<node> conjuncts) const {
        constexpr std::size_t most_expressions = 10'000;  // The tracer copies them.
        predicate_tracer::predicates predicates;
        double guess = 1;
        for (node const c : conjuncts) {
            predicates.push_back({c, share(c)});
            guess *= predicates.back().guess;
        }
        if (std::is_constant_evaluated() || q.expressions.size() > most_expressions) return guess;
        return predicate_tracer(q, tables_, source_rows_).selectivity(reader, predicates);
    }

    /// Returns whether a relation is a table whose statistics can estimate all the conjuncts.
    constexpr bool has_statistics_for(node number, array_view<node> conjuncts) const {
        relation const& r = q.relations[number];
        if (r.kind != relation_kind::table) return false;
        for (node const c : conjuncts) {
            if (!uses(q, c).within(source_set(r.source)) || !is_movable(q, c)) return false;
        }
        value_facts const* const values = tables_[r.table].values;
        return conjuncts.empty() || (values != nullptr && values->share(q, r.source, conjuncts) > 0);
    }

private:
    /// Follows a column to the tables that it comes from. It has no more values than any source on the way has rows.
    constexpr double derived_distinct(node source, node column, int& steps_left) const {
        node const home = definition(source);
        double const rows = source_rows_[source];
        if (home == none || --steps_left < 0) return rows;
        relation const& r = q.relations[home];
        if (r.kind == relation_kind::table) return distinct(source, column);
        double values = 0;
        if (r.kind == relation_kind::set_operation && r.set == query::set_kind::union_) {
            values = united_distinct(r, column, steps_left);
        } else if (r.kind == relation_kind::set_operation || r.kind == relation_kind::common) {
            values = derived_distinct(result_source(q, r.left), column, steps_left);
        } else if ((r.kind == relation_kind::project || r.kind == relation_kind::aggregate) &&
                   column < r.expressions.count) {
            node input = q.lists[r.expressions.first + column];
            while (q.expressions[input].kind == expression_kind::cast)
                input = q.lists[q.expressions[input].arguments.first];
            expression const& e = q.expressions[input];
            if (e.kind == expression_kind::column) values = derived_distinct(e.source, e.column, steps_left);
            if (e.kind == expression_kind::literal || e.kind == expression_kind::parameter) values = 1;
        }
        return values > 0 && (rows == 0 || values < rows) ? values : rows;
    }

    /// Keys and constant labels mostly differ between the branches. A value that repeats in one is likely in both.
    constexpr double united_distinct(relation const& r, node column, int& steps_left) const {
        node const left = result_source(q, r.left), right = result_source(q, r.right);
        double const in_left = derived_distinct(left, column, steps_left);
        double const in_right = derived_distinct(right, column, steps_left);
        double const fewer = lesser(in_left, in_right), rows = source_rows_[in_left < in_right ? left : right];
        if (fewer <= 0) return 0;
        return larger(in_left, in_right) + (fewer <= 1 ? 1 : fewer * fewer / larger(rows, fewer));
    }

    /// Returns a number: under -fsanitize=undefined, g++ cannot compare a constant's address with null.
    constexpr node definition(node source) const {
        node const home = q.sources[source].relation;
        return home != none && q.relations[home].source == source ? home : none;
    }

    /// For conjuncts whose other side is not known before the scan starts.
    constexpr double guessed_share(node source, array_view<node> conjuncts) const {
        constexpr double second_bound = 0.015;  // a range with two ends is mostly narrow
        double product = 1;
        growing_array<node> bounded, fixed;
        for (node c : conjuncts) {
            auto const compared = as_comparison(q, c, source, source_set(source), true);
            if (!compared) {
                product *= share(c);
            } else if (compared->op != comparison::equal) {
                product *= contains(bounded, compared->column) ? second_bound : share(c);
                bounded.push_back(compared->column);
            } else if (!contains(fixed, compared->column)) {
                double const values = distinct(source, compared->column);
                product *= values > 0 ? 1 / values : 0.005;
                fixed.push_back(compared->column);
            }
        }
        return product;
    }

    query_view q;
    array_view<table_facts> tables_;
    growing_array<double> source_rows_;
};

}  // namespace phantomdb::plan
