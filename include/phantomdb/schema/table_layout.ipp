/// @file Computes the layout of a table from its descriptor.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/schema/table_layout.hpp>

namespace phantomdb::schema {

namespace {

std::shared_ptr<table_layout const> layout_of_copy(table_descriptor const& table, index_descriptor const& index) {
    auto copy = std::make_shared<table_descriptor>();
    copy->id = index.id;
    copy->name = index.name;
    copy->method = engine::columnar;
    for (index_key const& key : index.keys)
        copy->columns.push_back(table.columns[static_cast<std::size_t>(key.column)]);
    return std::make_shared<table_layout const>(std::move(copy));
}

}  // namespace

table_layout::table_layout(std::shared_ptr<table_descriptor const> described) : table(std::move(described)) {
    std::vector<type_id> types;
    for (auto const& column : table->columns) types.push_back(column.type.id);
    rows = codec::make_row_layout(types);
    for (std::size_t column = 0; column < rows.size(); ++column) {
        if (rows.place(column).width != 0) continue;
        variable_columns.push_back(static_cast<std::uint16_t>(column));
        has_dropped_variable |= table->columns[column].dropped;
    }
    for (auto const& one : table->indexes) {
        std::vector<key_path> paths = paths_of(one);
        index_kind const kind = one.is_vector()     ? index_kind::vector
                                : one.is_search()   ? index_kind::search
                                : one.is_columnar() ? index_kind::columnar
                                : paths.empty()     ? index_kind::ordered
                                                    : index_kind::paths;
        indexes.push_back({one.id, key_parts(*table, one), one.unique && !one.deferrable, one.primary,
                           one.method == engine::hash, one.is_partial(), one.is_computed(), one.nulls_not_distinct,
                           one.deferrable || one.is_exclusion(), kind, std::move(paths)});
        if (one.is_columnar()) indexes.back().columnar_copy = layout_of_copy(*table, one);
        if (one.stored_columns.empty()) continue;
        types.clear();
        for (std::int16_t const column : one.stored_columns)
            types.push_back(rows.type(static_cast<std::size_t>(column)));
        indexes.back().stored_columns = one.stored_columns;
        indexes.back().stored_rows = codec::make_row_layout(types);
    }
    if (auto const* primary = table->primary_key()) row_key = key_parts(*table, *primary);
    in_partition_tree = table->is_partitioned() || table->is_partition();
}

datum value_of_label(enum_type const& type, std::string_view label) {
    if (auto const* const known = type.find(label)) return datum{std::int64_t{known->value}};
    throw error(errc::invalid_text_representation,
                "invalid input value for enum " + type.name + ": \"" + std::string(label) + "\"");
}

datum label_of_value(enum_type const& type, datum value) {
    if (auto const* const known = type.find(value.i)) return datum{std::string_view(known->name)};
    throw error(errc::data_corrupted, "invalid internal value for enum " + type.name);
}

}  // namespace phantomdb::schema
