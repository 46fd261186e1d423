/// @file Defines the value of an entry of an ordered index, and which columns an entry holds exactly.
///
///     without stored columns   rest of the row key
///     with stored columns      rest of the row key · those columns as a row (codec/row.hpp) · u32 size of that rest
#pragma once

#include <phantomdb/schema/table_layout.hpp>

namespace phantomdb::schema {

/// Whether a key of this type can be decoded to the very value. Floats lose the sign of zero.
constexpr bool has_exact_key(type_id type) {
    return codec::is_decodable(type) && physical_of(type) != physical::floating;
}

/// Returns `index_descriptor::stored_columns` for an index whose entries are about to be written.
std::vector<std::int16_t> columns_to_store(table_descriptor const& table, index_descriptor const& index);

/// Returns the columns that can be read from an entry: exact keys, exact parts of the row key, and stored columns.
std::vector<std::int16_t> covered_columns(table_layout const& layout, table_layout::index const& index);

struct entry_value {
    std::string_view row_key;  ///< It lacks the table's ID.
    std::string_view stored_row;
};

/// These two require an index with stored columns. Throws `index_corrupted` if the size does not fit the value.
entry_value split_entry_value(std::string_view bytes);
std::string encode_entry_value(table_layout::index const& index, row_reference row, std::string_view row_key);

/// Returns the key of an entry's row, without the table's ID.
inline std::string_view row_key_in(table_layout::index const& index, std::string_view bytes) {
    return index.stores_columns() ? split_entry_value(bytes).row_key : bytes;
}

}  // namespace phantomdb::schema
