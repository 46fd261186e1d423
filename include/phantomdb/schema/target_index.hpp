/// @file Defines `target_index`: the unique index that a foreign key refers to.
#pragma once

#include <phantomdb/schema/descriptor.hpp>

#include <algorithm>

namespace phantomdb::schema {

/// Of several over the same columns the oldest; null if `target` has none. `target` is the table that `key` refers to.
inline index_descriptor const* target_index(table_descriptor const& target, foreign_key_descriptor const& key) {
    index_descriptor const* oldest = nullptr;
    for (index_descriptor const& one : target.indexes) {
        bool const covers =
            one.unique && one.is_plain() && one.keys.size() == key.referenced_columns.size() &&
            std::ranges::all_of(one.keys, [&](index_key const& part) {
                return std::ranges::find(key.referenced_columns, part.column) != key.referenced_columns.end();
            });
        if (covers && (oldest == nullptr || one.id < oldest->id)) oldest = &one;
    }
    return oldest;
}

}  // namespace phantomdb::schema
