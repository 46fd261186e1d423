/// @file Implements foreign keys from and to partitioned tables.
///
/// Each partition of a referencing table has a copy of the key, which checks its new rows. Actions run once, through the
/// partitioned table, so they can move rows. A referenced key includes the partition key, so a target has only one possible leaf.
#pragma once

#include <phantomdb/table/constraints/reference_key.hpp>
#include <phantomdb/table/partitions/pruning.hpp>
#include <phantomdb/table/writer.hpp>

namespace phantomdb::exec {

namespace {

std::vector<std::int16_t> ordinals_in_leaf(partition_node const& leaf, std::vector<std::int16_t> ordinals) {
    for (std::int16_t& ordinal : ordinals) ordinal = leaf.ordinals[static_cast<std::size_t>(ordinal)];
    return ordinals;
}

}  // namespace

std::optional<schema::foreign_key_descriptor> table_writer::key_to_leaf(schema::table_layout const& child,
                                                                        schema::foreign_key_descriptor const& key,
                                                                        schema::row_reference row) const {
    if (detail::has_null(key.columns, row)) return std::nullopt;
    auto const tree = partition_tree::of(with_.catalog, with_.layouts, key.referenced_table);
    codec::row_layout const& columns = tree->layout()->rows;
    converted_row target(columns.size());
    for (std::size_t i = 0; i < key.columns.size(); ++i) {
        auto const from = static_cast<std::size_t>(key.columns[i]),
                   to = static_cast<std::size_t>(key.referenced_columns[i]);
        auto const cell = detail::in_type_of_target(row.values[from], child.rows.type(from), columns.type(to));
        if (!cell) return std::nullopt;
        target.put(to, *cell);
    }
    partition_node const& leaf = tree->descend(with_.layouts.indexed, target.reference());
    if (leaf.map) return std::nullopt;
    schema::foreign_key_descriptor direct = key;
    direct.referenced_table = leaf.table().id;
    direct.referenced_columns = ordinals_in_leaf(leaf, key.referenced_columns);
    return direct;
}

void table_writer::note_ancestor_change(schema::table_layout const& partition, schema::row_reference before,
                                        schema::row_reference const* after) {
    auto ancestor = schema::partition_parent(with_.catalog, *partition.table);
    while (ancestor && ancestor->referenced_by.empty()) ancestor = schema::partition_parent(with_.catalog, *ancestor);
    if (!ancestor || is_moving_row_) return;
    auto const tree = partition_tree::of(with_.catalog, with_.layouts, ancestor->id);
    partition_node const& member = *tree->find(partition.table->id);
    converted_row const new_cells = after != nullptr ? member.to_root(*after) : converted_row(0);
    schema::row_reference const new_row = new_cells.reference();
    note_parent_change(*tree->root().layout, member.to_root(before).reference(), after != nullptr ? &new_row : nullptr);
}

std::vector<std::pair<std::string, std::string>> table_writer::referring_in_partitions(
    schema::table_layout const& child, schema::foreign_key_descriptor const& key, schema::table_layout const& parent,
    schema::row_reference parent_row, std::size_t most) const {
    auto const tree = partition_tree::of(with_.catalog, with_.layouts, child.table->id);
    partition_filter filter;
    for (std::size_t i = 0; i < key.columns.size(); ++i) {
        auto const own = static_cast<std::size_t>(key.columns[i]),
                   referenced = static_cast<std::size_t>(key.referenced_columns[i]);
        if (plan::seekable(child.rows.type(own), parent.rows.type(referenced)) &&
            !schema::is_compared_by_sort_key(parent.table->columns[referenced]))
            filter.tests.push_back({own, plan::comparison::equal, {parent_row.at(referenced)}});
    }
    std::vector<std::pair<std::string, std::string>> rows;
    schema::foreign_key_descriptor of_leaf = key;
    for (std::uint32_t const position : select_leaves(*tree, filter)) {
        partition_node const& leaf = *tree->leaves()[position];
        of_leaf.columns = ordinals_in_leaf(leaf, key.columns);
        for (auto& [row_key, stored] : referring(*leaf.layout, of_leaf, parent, parent_row, most - rows.size()))
            rows.emplace_back(std::move(row_key), std::move(stored));
        if (rows.size() >= most) break;
    }
    return rows;
}

}  // namespace phantomdb::exec
