/// @file Defines `target_index`: the unique index that a foreign key refers to.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>

#include <algorithm>

namespace phantomdb::schema {

/// Whether different bytes can be equal in the column.
inline bool is_compared_by_sort_key(column_descriptor const& column) {
    return !column.collation.deterministic && is_string(column.type.id);
}

/// Whether the entries of `key` are equal just where `column` takes their values for equal.
inline bool compares_as(index_key const& key, column_descriptor const& column) {
    if (!is_compared_by_sort_key(column)) return !key.has_sort_key();
    return key.has_sort_key() && key.collation.id == column.collation.id;
}

/// Whether foreign keys can refer to the index.
inline bool is_referable(table_descriptor const& table, index_descriptor const& index) {
    for (index_key const& key : index.keys) {
        if (key.column < 0 || !compares_as(key, table.columns[static_cast<std::size_t>(key.column)])) return false;
    }
    return index.unique && index.is_valid && !index.is_partial() && !index.deferrable;
}

/// Of several over the same columns the oldest; null if `target` has none. `target` is the table that `key` refers to.
inline index_descriptor const* target_index(table_descriptor const& target, foreign_key_descriptor const& key) {
    index_descriptor const* oldest = nullptr;
    for (index_descriptor const& one : target.indexes) {
        bool const covers =
            is_referable(target, one) && one.keys.size() == key.referenced_columns.size() &&
            std::ranges::all_of(one.keys, [&](index_key const& part) {
                return std::ranges::find(key.referenced_columns, part.column) != key.referenced_columns.end();
            });
        if (covers && (oldest == nullptr || one.id < oldest->id)) oldest = &one;
    }
    return oldest;
}

}  // namespace phantomdb::schema
