/// @file Defines `typed_facts`: what the planner inside the compiler knows of the tables of a query.
#pragma once

#include <phantomdb/database/guessed_values.hpp>
#include <phantomdb/plan/access_path.hpp>
#include <phantomdb/query/table_predicates.hpp>

#include <cstddef>
#include <string_view>

namespace phantomdb::detail {

constexpr plan::table_facts facts_of(table_shape const& table) {
    plan::table_facts made;
    made.is_columnar = table.method == schema::engine::columnar;
    for (auto const& key : table.keys) {
        if (key.is_search()) {
            made.indexes.push_back(search_facts_of(table, key));
            continue;
        }
        plan::index_facts index;
        if (key.is_columnar()) {
            index.is_columnar = index.partial = true;
            made.indexes.push_back(std::move(index));
            continue;
        }
        for (std::int16_t column : key.columns) {
            index.columns.push_back(column);
            index.descending.push_back(false);
            index.nulls_first.push_back(false);
        }
        if (!key.path.empty()) {  // a key beyond the columns and the row key
            index.columns[0] = static_cast<std::int16_t>(table.record->members.size() + 1 + made.paths.size());
            made.paths.push_back({index.columns[0], key.columns[0], key.path});
        }
        index.unique = key.unique;
        index.primary = key.primary;
        index.hashed = key.is_hashed();
        index.partial = key.is_partial();
        made.indexes.push_back(std::move(index));
    }
    return made;
}

constexpr void add_measured(plan::table_facts& known, table_shape const& table, measured_table const& measured) {
    known.rows = measured.rows;
    for (std::size_t member = 0; member < known.distinct.size(); ++member) {
        std::string_view const name = table.column_name(member);
        for (measured_column const& column : measured.columns) {
            if (column.name != name) continue;
            known.distinct[member] = column.distinct;
            known.null_shares[member] = column.null_share;
            break;
        }
    }
}

constexpr void add_stated(plan::table_facts& known, table_shape const& table, fact_shape const& fact) {
    using subject = fact_shape::subject;
    known.distinct.resize(table.record->members.size());
    known.null_shares.resize(table.record->members.size());
    if (fact.about == subject::rows) known.rows = fact.number;
    if (fact.column >= 0)
        (fact.about == subject::distinct ? known.distinct : known.null_shares)[fact.column] = fact.number;
    for (measured_table const& measured : fact.tables) {
        if (measured.name == table.name && measured.schema == fact.schema) add_measured(known, table, measured);
    }
}

/// Decides whether the partial indexes of a table have all rows that a scan wants. They do if each conjunct of their
/// predicate is one of the scan's, or is an IS NOT NULL of a column that the scan compares. It also recognizes the keys
/// of text indexes.
class partial_indexes final : public plan::index_expressions {
public:
    constexpr partial_indexes() = default;
    constexpr explicit partial_indexes(table_shape const& table) : table_(&table) {}
    constexpr ~partial_indexes() {}  // NOLINT: g++ 12 cannot evaluate a defaulted one in an array

    constexpr query::node column_of(query::query_view const& q, query::node source,
                                    query::node expression) const override {
        return text_key_column(*table_, q, source, expression);
    }
    constexpr std::string_view text_of(query::node) const override { return {}; }
    constexpr bool covers(query::query_view const& q, query::node source, std::size_t index,
                          array_view<query::node> conjuncts) const override {
        if (!table_->keys[index].is_partial()) return !table_->keys[index].is_columnar();
        query::lowered_predicate const predicate(*table_, table_->keys[index].predicate);
        query::query_view const own = predicate.query.ir.view();
        return holds_for_all(predicate.conjuncts, [&](query::node wanted) {
            return holds_for_any(conjuncts, [&](query::node known) {
                if (is_same_value(own, wanted, q, known, source)) return true;
                if (own.expressions[wanted].kind != query::expression_kind::is_not_null) return false;
                if (plan::comparison_of(q, q.expressions[known]) == plan::comparison::no) return false;
                query::node const column = own.lists[own.expressions[wanted].arguments.first];
                return holds_for_any(q.list(q.expressions[known].arguments),
                                     [&](query::node side) { return is_same_value(own, column, q, side, source); });
            });
        });
    }

private:
    static constexpr bool is_same_value(query::query_view const& own, query::node wanted, query::query_view const& q,
                                        query::node known, query::node source) {
        query::expression const &a = own.expressions[wanted], &b = q.expressions[known];
        if (a.kind != b.kind || a.flag != b.flag || a.type != b.type || a.function != b.function ||
            a.arguments.count != b.arguments.count)
            return false;
        if (a.kind == query::expression_kind::column) return b.source == source && a.column == b.column;
        if (a.kind == query::expression_kind::literal) {
            query::literal const &x = own.literals[a.detail], &y = q.literals[b.detail];
            return x.null == y.null && x.low == y.low && x.high == y.high &&
                   own.name(x.characters) == q.name(y.characters);
        }
        for (query::node i = 0; i < a.arguments.count; ++i) {
            if (!is_same_value(own, own.lists[a.arguments.first + i], q, q.lists[b.arguments.first + i], source))
                return false;
        }
        return a.detail == b.detail;
    }

    table_shape const* table_ = nullptr;
};

/// The facts point into this object, so it is not copied.
class typed_facts {
public:
    /// Knows the keys of the tables, and what they state.
    constexpr explicit typed_facts(array_view<table_shape const*> shapes) : shapes_(shapes) {
        for (table_shape const* table : shapes) {
            tables.push_back(facts_of(*table));
            for (fact_shape const& fact : table->stated) add_stated(tables.back(), *table, fact);
            is_stated = is_stated || !table->stated.empty();
        }
    }
    typed_facts(typed_facts const&) = delete;
    typed_facts& operator=(typed_facts const&) = delete;

    /// Adds what only the planner by costs uses. Sizes are guessed from `q` unless a table states facts.
    constexpr void complete(query::query_view const& q) {
        if (!is_stated) guessed_ = guess_values(q, shapes_);
        for (table_shape const* table : shapes_) partial_.push_back(partial_indexes(*table));
        for (std::size_t i = 0; i < tables.size(); ++i) {
            plan::table_facts& table = tables[i];
            table.takes_any_bound = true;
            if (!is_stated) {
                table.rows = guessed_[i].rows;
                table.values = &guessed_[i];
            }
            for (std::size_t k = 0; k < table.indexes.size(); ++k) {
                plan::index_facts& index = table.indexes[k];
                index.ends_with_row_key =
                    !index.primary && !index.hashed && shapes_[i]->keys[k].path.empty() && index.search_keys.empty();
                if (!index.partial) continue;
                index.entries = plan::larger(plan::estimates::rows_of(table) / 100, 1);
                table.expressions = &partial_[i];
                if (!index.search_keys.empty()) index.expressions = table.expressions;
            }
        }
    }

    growing_array<plan::table_facts> tables;
    bool is_stated = false;

private:
    array_view<table_shape const*> shapes_;
    growing_array<guessed_values> guessed_;
    growing_array<partial_indexes> partial_;
};

}  // namespace phantomdb::detail
