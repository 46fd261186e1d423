/// @file Defines `indexed_rows`, which computes what a vector index holds for a row.
#pragma once

#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/table/search/search_index.hpp>
#include <phantomdb/table/vectors/space.hpp>

namespace phantomdb::vectors {

inline metric metric_of(exec::search_index const& index) { return metric_of(index.columns.back().keys->operators); }

inline sql_type vector_type_of(exec::index_reference target) {
    return schema::type_of_key(*target.layout.table, target.descriptor().keys.back());
}

/// One thread uses it. It borrows the table's descriptor.
class indexed_rows {
public:
    struct row_key {
        std::string prefix;
        nullable_datum value;  ///< It is borrowed from the row and from the `index_rows`.
    };

    explicit indexed_rows(exec::index_reference target)
        : index(target), points(metric_of(index), vector_type_of(target)) {}

    /// Returns nothing if the index does not cover the row.
    std::optional<row_key> key_of(exec::index_reference target, exec::index_rows& rows,
                                  schema::row_reference cells) const {
        if (!rows.admit(target.layout, target.index, cells)) return std::nullopt;
        row_key key{{}, cells.at(index.columns.back().place)};
        for (exec::search_column const& column : std::span(index.columns).first(index.columns.size() - 1)) {
            if (cells.nulls[column.place] != 0) return std::nullopt;  // A search compares prefixes with `=`.
            auto const append = [&](std::string_view field, std::uint64_t) {
                postings::append_field(key.prefix, field);
            };
            column.keys->keys_of(column.type, cells.values[column.place], append);
        }
        return key;
    }
    std::optional<row_key> key_of(exec::index_reference target, std::string_view stored_row) {
        target.layout.decode(stored_row, values_, nulls_);
        return key_of(target, admitted_, {values_.data(), nulls_.data()});
    }

    /// Returns the point of each row. It is empty if the row is gone, or has no place in this tree's partitions.
    std::vector<point> fetch(exec::index_reference target, exec::sql_view const& view, std::string_view prefix,
                             std::span<std::string const> ids) {
        std::vector<point> result(ids.size());
        std::vector<std::string> keys(ids.size(), storage::object_prefix(target.layout.table->id));
        for (std::size_t i = 0; i < keys.size(); ++i) keys[i] += ids[i];
        each_value(view, keys, {}, [&](std::size_t i, std::string_view row) {
            auto const key = key_of(target, row);
            if (!key || key->prefix != prefix || points.project(key->value, result[i]) != section::inbox)
                result[i].clear();
        });
        return result;
    }

    std::string_view prefix_of(std::string_view store_key) const {
        if (store_key.size() < tree_keys::prefix_offset) throw_damaged();
        store_key.remove_prefix(tree_keys::prefix_offset);
        std::size_t end = 0;
        for (std::size_t i = 1; i < index.columns.size(); ++i) end = postings::skip_field(store_key, end);
        return store_key.substr(0, end);
    }

    exec::search_index const index;
    space const points;

private:
    exec::index_rows admitted_;
    std::vector<datum> values_;
    std::vector<std::uint8_t> nulls_;
};

}  // namespace phantomdb::vectors
