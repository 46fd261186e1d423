/// @file Chooses and encodes the columns that index entries store.
#pragma once

#include <phantomdb/schema/entry_value.hpp>

namespace phantomdb::schema {

std::vector<std::int16_t> columns_to_store(table_descriptor const& table, index_descriptor const& index) {
    if (index.primary || index.method == engine::hash || index.is_search() || index.is_columnar() ||
        index.is_definition_only() || !paths_of(index).empty())
        return {};
    std::vector<std::int16_t> columns = index.included;
    for (index_key const& key : index.keys) {
        if (key.column >= 0) columns.push_back(key.column);
    }
    for (index_descriptor const* const owner : {&index, table.primary_key()}) {
        if (owner == nullptr) continue;
        for (key_part const& part : key_parts(table, *owner)) {
            if (has_exact_key(part.type)) std::erase(columns, part.column);
        }
    }
    std::ranges::sort(columns);
    columns.erase(std::unique(columns.begin(), columns.end()), columns.end());
    return columns;
}

std::vector<std::int16_t> covered_columns(table_layout const& layout, table_layout::index const& index) {
    std::vector<std::int16_t> columns = index.stored_columns;
    for (auto const* const parts : {&index.parts, &layout.row_key}) {
        for (key_part const& part : *parts) {
            if (has_exact_key(part.type) && static_cast<std::size_t>(part.column) < layout.rows.size())
                columns.push_back(part.column);
        }
    }
    return columns;
}

entry_value split_entry_value(std::string_view bytes) {
    if (bytes.size() >= sizeof(std::uint32_t)) {
        std::size_t const end = bytes.size() - sizeof(std::uint32_t);
        std::size_t const size = codec::load_fixed<std::uint32_t>(&bytes[end]);
        if (size < end) return {bytes.substr(0, size), bytes.substr(size, end - size)};
    }
    throw error(errc::index_corrupted, "the value of an index entry is damaged")
        .with_hint("Rebuild the index with REINDEX.");
}

std::string encode_entry_value(table_layout::index const& index, row_reference row, std::string_view row_key) {
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    values.reserve(index.stored_columns.size());
    nulls.reserve(index.stored_columns.size());
    for (std::int16_t const column : index.stored_columns) {
        values.push_back(row.values[column]);
        nulls.push_back(row.nulls[column]);
    }
    std::string bytes(row_key.substr(id_bytes));
    char size[sizeof(std::uint32_t)];
    codec::store_fixed(size, static_cast<std::uint32_t>(bytes.size()));
    index.stored_rows.encode(bytes, values.data(), nulls.data());
    bytes.append(size, sizeof size);
    return bytes;
}

}  // namespace phantomdb::schema
