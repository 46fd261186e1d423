/// @file Defines `one_shard`: whether typed queries read and change rows of one shard alone, provided that children lie beside their
/// parents. Not included by phantomdb.hpp, so that other programs need not compile it.
///
///     static_assert(pdb::one_shard<find_order>);
///     static_assert(pdb::one_shard<find_order, lines_of_order>);
#pragma once

#include <phantomdb/database/planned.hpp>

#include <algorithm>
#include <cstddef>
#include <string_view>

namespace phantomdb {

namespace detail {

/// Follows the scans of plans, and finds out whether all of them are for the same home (cluster/groups/map.hpp).
class home_finder {
public:
    constexpr void add_tables(array_view<table_shape const*> tables) { known_.append(tables); }

    constexpr bool stays_at_home(query::query_view const& q, plan::plan_view const& plan,
                                 array_view<table_shape const*> tables) {
        for (plan::plan_node const& step : plan.nodes) {
            if (step.kind == plan::operator_kind::insert) return false;  // The keys of its rows are not known.
            bool const is_scan = step.kind == plan::operator_kind::table_scan;
            bool const is_erase = step.kind == plan::operator_kind::erase;
            if (!is_scan && !is_erase && step.kind != plan::operator_kind::update) continue;
            query::relation const& r = q.relations[step.relation];
            table_shape const& table = *tables[r.table];
            if (is_everywhere(table) && !is_scan) return false;
            if (is_everywhere(table) || is_erase) continue;
            if (!table.has_primary_key()) return false;
            home next = narrowed(home_of(table));
            if (!is_scan) {
                auto const moves = [&](std::int16_t column) {
                    return std::ranges::count(q.list(r.assigned), column) != 0;
                };
                if (std::ranges::any_of(table.keys[0].columns.first(next.values.size()), moves)) return false;
                continue;
            }
            if (!is_by_key(step) || plan.list(step.equal).size() < next.values.size()) return false;
            for (std::size_t i = 0; i < next.values.size(); ++i) {
                if (!resolve(q, plan, tables, plan.list(step.equal)[i], next.values[i])) return false;
            }
            if (home_.values.empty()) home_ = next;
            if (!is_same(*home_.root, *next.root) || home_.values != next.values) return false;
        }
        return true;
    }

private:
    /// A parameter, or a constant.
    struct key_value {
        std::string_view parameter, text;
        std::uint64_t low = 0, high = 0;
        friend constexpr bool operator==(key_value const&, key_value const&) = default;
    };
    struct home {
        record_shape const* root = nullptr;
        growing_array<key_value> values;  ///< one for each column of the shard key
        std::string_view table{};  ///< The root's name, if a query names it. Two tables may have the same struct.
    };

    static constexpr bool is_by_key(plan::plan_node const& step) {
        return step.access == plan::access::primary_equal || step.access == plan::access::primary_range;
    }

    static constexpr bool is_everywhere(table_shape const& table) {
        return table.placement == placed_everywhere::shape.name;
    }

    /// The shortest `shard_by` of a colocation group applies to all of its tables.
    constexpr home narrowed(home const& group) const {
        std::size_t width = group.values.size();
        for (table_shape const* table : known_) {
            if (!table->shard_key.empty() && has_same_root(home_of(*table), group))
                width = std::min(width, table->shard_key.size());
        }
        return {group.root, growing_array<key_value>(width), group.table};
    }
    static constexpr bool has_same_root(home const& a, home const& b) {
        return is_same(*a.root, *b.root) && a.table == b.table;
    }

    /// Without its values.
    constexpr home home_of(table_shape const& table, std::size_t depth = 0) const {
        array_view<std::int16_t> const key = table.keys[0].columns;
        for (foreign_key_shape const& reference : table.foreign_keys) {
            std::size_t const width = reference.columns.size();
            if (width > key.size() || key.first(width) != reference.columns || depth > known_.size()) continue;
            if (is_same(*reference.referenced, *table.record)) continue;
            auto const parent = std::ranges::find_if(
                known_, [&](table_shape const* one) { return is_same(*one->record, *reference.referenced); });
            if (parent == known_.end()) return {reference.referenced, growing_array<key_value>(width)};
            if (is_everywhere(**parent)) continue;
            if ((*parent)->has_primary_key() && (*parent)->keys[0].columns == reference.referenced_columns)
                return home_of(**parent, depth + 1);
        }
        return {table.record, growing_array<key_value>(key.size()), table.name};
    }

    /// Returns false unless the expression has one value for the whole query. A key column has the value that its scan looks for.
    static constexpr bool resolve(query::query_view const& q, plan::plan_view const& plan,
                                  array_view<table_shape const*> tables, query::node number, key_value& value) {
        query::expression const& e = q.expressions[plan::without_relabels(q, number)];
        if (e.kind == query::expression_kind::parameter)
            return value.parameter = q.name(q.parameters[e.detail].name), true;
        if (e.kind == query::expression_kind::literal) {
            query::literal const& constant = q.literals[e.detail];
            return value = {{}, q.name(constant.characters), constant.low, constant.high}, true;
        }
        if (e.kind != query::expression_kind::column) return false;
        for (plan::plan_node const& step : plan.nodes) {
            if (!is_by_key(step) || q.relations[step.relation].source != e.source) continue;
            auto const equal = plan.list(step.equal);
            for (std::size_t i = 0; i < equal.size(); ++i) {
                if (tables[q.relations[step.relation].table]->keys[0].columns[i] == e.column)
                    return resolve(q, plan, tables, equal[i], value);
            }
        }
        return false;
    }

    growing_array<table_shape const*> known_;
    home home_;  // of the first scan
};

template <auto const&... Queries>
constexpr bool have_one_home() {
    home_finder finder;
    (finder.add_tables(query::lowered<Queries>.tables), ...);
    return (finder.stays_at_home(planned<Queries>::query.view(), planned<Queries>::plan.view(),
                                 query::lowered<Queries>.tables) &&
            ...);
}

}  // namespace detail

/// Whether all rows that the queries' plans read or change belong to one row: it is found by `=` on its whole primary key, and its children
/// by `=` on the foreign key that their primary key begins with. Parameters of the same name count as the same value.
/// If one of these tables states `shard_by`, `=` on those members is enough. Tables that are `placed_everywhere` may be
/// read in any way, but not changed.
///
/// Entries of indexes, and the rows that foreign keys are checked against, are not counted. A foreign key to a table that none of the
/// queries names is taken to refer to the primary key of a table that is not placed everywhere.
template <auto const&... Queries>
    requires(sizeof...(Queries) > 0 &&
             ((query::compiled<Queries>::width > 0 || query::compiled<Queries>::changes) && ...))
inline constexpr bool one_shard = detail::have_one_home<Queries...>();

}  // namespace phantomdb
