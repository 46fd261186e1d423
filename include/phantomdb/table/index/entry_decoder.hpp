/// @file Defines `entry_decoder`, which makes the rows of an index-only scan.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/array_view.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <span>

namespace phantomdb::exec {

/// Turns index entries into stored rows in which only some columns are meaningful, so that scans and joins decode them
/// as they do a table's rows. It belongs to one reader, and borrows the layout.
class entry_decoder {
public:
    /// `columns` must rise, and be among `schema::covered_columns`.
    entry_decoder(schema::table_layout const& layout, schema::table_layout::index const& index,
                  array_view<std::int32_t> columns);

    /// The rows have no keys, and are valid until the next call.
    std::span<storage::slice const> decode(std::span<storage::slice const> entries);

private:
    struct key_step {
        schema::key_part part;
        bool is_read = false;
    };

    void read_key(std::string_view key, std::vector<key_step> const& steps);
    void set(std::int16_t column, nullable_datum cell);

    schema::table_layout::index const* index_;
    std::vector<key_step> key_steps_, row_key_steps_;
    std::vector<std::size_t> stored_positions_;
    codec::row_layout row_layout_;  // It ends with the last column that is read.
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
    arena texts_;
    std::string bytes_;
    std::vector<std::size_t> ends_;
    std::vector<storage::slice> rows_;
};

}  // namespace phantomdb::exec
