/// @file Defines how a partition relates to its ancestors. It has exactly their columns, but at any ordinals.
#pragma once

#include <phantomdb/schema/inheritance.hpp>

#include <algorithm>
#include <cstdint>
#include <memory>
#include <vector>

namespace phantomdb::schema {

/// Returns null unless the table is a partition.
inline std::shared_ptr<table_descriptor const> partition_parent(catalog const& in, table_descriptor const& table) {
    return table.is_partition() ? in.table(table.parents.front()) : nullptr;
}

/// Returns the parent first, and the root last.
inline std::vector<std::shared_ptr<table_descriptor const>> partition_ancestors(catalog const& in,
                                                                                table_descriptor const& table) {
    std::vector<std::shared_ptr<table_descriptor const>> ancestors;
    for (auto parent = partition_parent(in, table); parent; parent = partition_parent(in, *parent))
        ancestors.push_back(parent);
    return ancestors;
}

/// Returns the partitions at all levels below the table. The children of an inheritance parent do not count.
inline std::vector<std::shared_ptr<table_descriptor const>> partitions_of(catalog const& in,
                                                                          table_descriptor const& table) {
    if (!table.is_partitioned()) return {};
    return descendants_of(in, table);
}

/// Returns null if the table has no default partition.
inline std::shared_ptr<table_descriptor const> default_partition(catalog const& in, table_descriptor const& table) {
    for (object_id const id : table.children) {
        if (auto child = in.table(id); child && child->is_partition() && child->bound->is_default) return child;
    }
    return nullptr;
}

/// Returns the ordinal that a column of `from` has in `to`, or -1. An ordinal of -1 stands for an expression, and stays.
inline std::int16_t ordinal_in(table_descriptor const& to, table_descriptor const& from, std::int16_t ordinal) {
    if (ordinal < 0) return ordinal;
    auto const place = static_cast<std::size_t>(ordinal);
    if (from.columns[place].dropped) return -1;
    if (place < to.columns.size() && to.columns[place].name == from.columns[place].name) return ordinal;
    return static_cast<std::int16_t>(to.find_column(from.columns[place].name));
}
inline std::vector<std::int16_t> ordinals_in(table_descriptor const& to, table_descriptor const& from,
                                             std::vector<std::int16_t> ordinals) {
    for (std::int16_t& ordinal : ordinals) ordinal = ordinal_in(to, from, ordinal);
    return ordinals;
}

/// Returns an index of `from` with the column ordinals of `to`.
inline index_descriptor index_in(table_descriptor const& to, table_descriptor const& from, index_descriptor index) {
    auto const renumber = [&](expression_code& code) {
        for (expression_code::part& part : code.parts) {
            if (part.what == expression_code::step::column)
                part.number = ordinal_in(to, from, static_cast<std::int16_t>(part.number));
        }
    };
    for (index_key& key : index.keys) {
        key.column = ordinal_in(to, from, key.column);
        renumber(key.code);
    }
    renumber(index.predicate_code);
    index.included = ordinals_in(to, from, index.included);
    index.stored_columns.clear();
    return index;
}

/// Whether indexes of two related tables have the same keys for the same rows. `is_same_text` compares expressions.
template <class Comparison>
bool have_same_keys(table_descriptor const& table, index_descriptor const& index, table_descriptor const& other_table,
                    index_descriptor const& other, Comparison const& is_same_text) {
    auto const is_same_key = [&](index_key const& a, index_key const& b) {
        return ordinal_in(other_table, table, a.column) == b.column && a.descending == b.descending &&
               a.nulls_first == b.nulls_first && a.operator_class == b.operator_class &&
               a.collation.id == b.collation.id && a.sort_version == b.sort_version &&
               is_same_text(a.expression, b.expression);
    };
    return (index.method == engine::hash) == (other.method == engine::hash) &&
           index.is_columnar() == other.is_columnar() && index.search_method == other.search_method &&
           index.absent_method == other.absent_method && std::ranges::equal(index.keys, other.keys, is_same_key) &&
           is_same_text(index.predicate, other.predicate);
}

}  // namespace phantomdb::schema
