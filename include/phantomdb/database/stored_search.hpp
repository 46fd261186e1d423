/// @file Declares how the search indexes of a typed table correspond to those in the catalog.
///
/// `columns` has the stored ordinal of each member. The functions throw `feature_not_supported` if the stored column's type
/// or collation rules the index out.
#pragma once

#include <phantomdb/schema/table_descriptor.hpp>
#include <phantomdb/schema/table_shape.hpp>

namespace phantomdb::detail {

/// Returns the descriptor that SQL's DDL makes for the same index, without an id.
schema::index_descriptor describe_search_index(schema::table_descriptor const& table, table_shape const& shape,
                                               key_shape const& key, array_view<std::int16_t> columns);

/// Whether an index has entries, and this program would make the same ones.
bool is_built(schema::index_descriptor const& index);

/// Returns the position of the stored index that the key stands for, or -1. An index that `is_built` is preferred.
int find_search_index(schema::table_descriptor const& table, table_shape const& shape, key_shape const& key,
                      array_view<std::int16_t> columns);

/// Whether SQL text is `to_tsvector` of this configuration and column, as a user or a server writes it.
bool is_text_key(std::string_view expression, std::string_view configuration, std::string_view column);

/// Whether the result of `pg_get_constraintdef` compares the last of its keys with `&&`, and the others with `=`.
bool is_no_overlap(std::string_view definition);

inline std::string recall_option(key_shape const& key) {
    return key.recall_percent == 100 ? "1" : "0." + std::to_string(key.recall_percent);
}

}  // namespace phantomdb::detail
