/// @file Defines `guess_values`, which gives the planner by costs sizes for tables that state none.
///
/// 1. A table is larger than one that it refers to, by a foreign key or by a join on that one's whole key. It is a little
///    larger if its own primary key begins with the reference, as that of an order's lines does, and else much larger.
/// 2. A column has an index because its predicates keep few rows. Predicates on other columns keep many.
#pragma once

#include <phantomdb/database/search_facts.hpp>
#include <phantomdb/plan/estimates.hpp>
#include <phantomdb/schema/table.hpp>

#include <cstddef>
#include <cstdint>

namespace phantomdb::detail {

/// The guesses about one table.
class guessed_values final : public plan::value_facts {
public:
    constexpr guessed_values() = default;
    constexpr explicit guessed_values(table_shape const& table)
        : values(table.record->members.size()), table_(&table) {}
    constexpr guessed_values(guessed_values const&) = default;
    constexpr guessed_values& operator=(guessed_values const&) = default;
    constexpr ~guessed_values() {}  // NOLINT: g++ 12 cannot evaluate a defaulted one in an array

    double rows = 6e6;
    growing_array<double> values;  ///< distinct values by column; 0 unless a reference or a join tells

    constexpr bool is_indexed(query::node column) const {
        return holds_for_any(table_->keys, [&](key_shape const& key) {
            return !key.is_search() && !key.is_columnar() &&
                   holds_for_any(key.columns, [&](std::int16_t part) { return part == column; });
        });
    }

    constexpr double distinct(std::int16_t column) const override {
        if (static_cast<std::size_t>(column) >= values.size()) return rows / 20;  // the key of a path index
        if (values[column] > 0) return values[column];
        for (key_shape const& key : table_->keys) {
            if (key.primary && key.columns.size() > 1 && key.columns[0] == column) return rows / 4;
        }
        return is_indexed(column) ? rows / 20 : 10;
    }

    constexpr double distinct_together(array_view<std::int16_t>) const override { return 0; }
    constexpr double null_share(std::int16_t) const override { return 0; }

    constexpr double share(query::query_view const& q, query::node source,
                           array_view<query::node> conjuncts) const override {
        double product = 1;
        growing_array<query::node> bounded;
        for (query::node const c : conjuncts) {
            auto const compared = plan::as_comparison(q, c, source, plan::source_set(source));
            if (!compared) {
                product *= share_of(q, source, q.expressions[c]);
            } else if (compared->op == plan::comparison::equal) {
                product /= distinct(static_cast<std::int16_t>(compared->column));
            } else {
                product *= plan::contains(bounded, compared->column) ? 0.3 : is_indexed(compared->column) ? 0.002 : 0.5;
                bounded.push_back(compared->column);
            }
        }
        return product;
    }

private:
    constexpr double share_of(query::query_view const& q, query::node source, query::expression const& e) const {
        using query::expression_kind;
        array_view<query::node> const operands = q.list(e.arguments);
        if (e.kind == expression_kind::logical_and) return share(q, source, operands);
        if (e.kind == expression_kind::logical_or) {
            double sum = 0;
            for (query::node const part : operands) sum += share(q, source, {part});
            return plan::lesser(sum, 0.9);
        }
        if (e.kind == expression_kind::in_list && !e.flag) {
            query::node const column = plan::key_column(q, operands[0], source, nullptr);
            return plan::lesser(
                (e.arguments.count - 1) / (column == query::none ? 20 : distinct(static_cast<std::int16_t>(column))),
                0.5);
        }
        if (e.kind == expression_kind::is_null) return 0.1;
        if (e.kind != expression_kind::call) return 0.9;
        if (e.function == function_id::path_holds) return 0.001;
        // A search may find almost nothing, and then a plan that filters rows in a wanted order would read them all.
        if (is_searchable(*table_, q, source, e)) return plan::lesser(100 / rows, 0.001);
        std::string_view const name = signature_of(e.function).name;
        return name == "=" || name.starts_with("~") ? 0.1 : name == "<>" || name.starts_with("!") ? 0.9 : 0.5;
    }

    table_shape const* table_ = nullptr;
};

/// Columns of the table `child` that hold a key of `parent`. Tables are ordinals of the query.
struct guessed_reference {
    query::node child = query::none, parent = query::none;
    growing_array<std::int16_t> columns;
};

struct table_column {
    query::node table = query::none;
    std::int16_t column = 0;
};

/// Returns the columns of stored tables that the query equates, each pair in both orders.
constexpr growing_array<table_column> equated_columns(query::query_view const& q) {
    auto const stored = [&](query::node number) {
        query::expression const& e = q.expressions[plan::without_relabels(q, number)];
        query::node const home = e.kind == query::expression_kind::column ? q.sources[e.source].relation : query::none;
        if (home == query::none || q.relations[home].kind != query::relation_kind::table) return table_column{};
        return table_column{q.relations[home].table, static_cast<std::int16_t>(e.column)};
    };
    growing_array<table_column> pairs;
    for (query::expression const& e : q.expressions) {
        bool const is_in = e.kind == query::expression_kind::quantified;
        if (!is_in && (e.kind != query::expression_kind::call || plan::comparison_of(q, e) != plan::comparison::equal))
            continue;
        table_column const left = stored(q.lists[e.arguments.first]);
        if (left.table == query::none) continue;
        query::relation const* const list =
            is_in ? &q.relations[q.sources[query::result_source(q, e.relation)].relation] : nullptr;
        if (is_in && list->kind != query::relation_kind::project) continue;
        table_column const right = stored(q.lists[is_in ? list->expressions.first : e.arguments.first + 1]);
        if (right.table != query::none && right.table != left.table) pairs.append({left, right, right, left});
    }
    // Equalities are transitive. Only pairs that the query states are combined, which bounds the work.
    for (std::size_t i = 0, stated = pairs.size(); i < stated; i += 2) {
        for (std::size_t k = 0; k < stated; k += 2) {
            table_column const first = pairs[i + 1], last = pairs[k + 1];
            if (pairs[i].table == pairs[k].table && pairs[i].column == pairs[k].column && first.table != last.table)
                pairs.append({first, last});
        }
    }
    return pairs;
}

constexpr growing_array<guessed_reference> guess_references(array_view<table_column> pairs,
                                                            array_view<table_shape const*> tables) {
    growing_array<guessed_reference> references;
    auto const count = static_cast<query::node>(tables.size());
    for (query::node parent = 0; parent < count; ++parent) {
        for (query::node child = 0; child < count; ++child) {
            if (child == parent) continue;
            for (foreign_key_shape const& key : tables[child]->foreign_keys) {
                if (is_same(*key.referenced, *tables[parent]->record))
                    references.push_back({child, parent, growing_array<std::int16_t>(key.columns)});
            }
            for (key_shape const& key : tables[parent]->keys) {
                guessed_reference joined{child, parent, {}};
                for (std::size_t part = 0; key.unique && part < key.columns.size(); ++part) {
                    for (std::size_t i = 0; i < pairs.size() && joined.columns.size() == part; i += 2) {
                        if (pairs[i].table == parent && pairs[i].column == key.columns[part] &&
                            pairs[i + 1].table == child)
                            joined.columns.push_back(pairs[i + 1].column);
                    }
                }
                if (joined.columns.size() == key.columns.size()) references.push_back(joined);
            }
        }
    }
    return references;
}

/// Returns the guesses by table.
constexpr growing_array<guessed_values> guess_values(query::query_view const& q,
                                                     array_view<table_shape const*> tables) {
    constexpr double fewest_rows = 1000;
    growing_array<guessed_values> guesses;
    for (table_shape const* table : tables) guesses.push_back(guessed_values(*table));
    growing_array<table_column> const pairs = equated_columns(q);
    growing_array<guessed_reference> const references = guess_references(pairs, tables);
    for (std::size_t round = 1; round < tables.size(); ++round) {
        for (guessed_reference const& reference : references) {
            array_view<std::int16_t> key;
            if (tables[reference.child]->has_primary_key()) key = tables[reference.child]->keys[0].columns;
            std::size_t const width = reference.columns.size();
            bool const is_prefix =
                width <= key.size() && key.first(width) == array_view<std::int16_t>(reference.columns);
            double const ratio = !is_prefix ? 100 : width == key.size() ? 1 : 4;
            double& rows = guesses[reference.parent].rows;
            rows = plan::lesser(rows, plan::larger(guesses[reference.child].rows / ratio, fewest_rows));
        }
    }
    for (guessed_reference const& reference : references) {
        double& values = guesses[reference.child].values[reference.columns[0]];
        if (reference.columns.size() == 1 && values == 0) values = guesses[reference.parent].rows;
    }
    return guesses;
}

}  // namespace phantomdb::detail
