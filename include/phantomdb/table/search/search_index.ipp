/// @file Chooses the storage of each column of a search index, and computes the terms of rows.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/functions/text_search/analyzer.hpp>
#include <phantomdb/table/search/search_index.hpp>

#include <algorithm>

namespace phantomdb::exec {

search_index::search_index(schema::table_descriptor const& table, schema::index_descriptor const& index)
    : descriptor(index) {
    using search::key_storage;
    for (schema::index_key const& key : index.keys) {
        type_id const type = schema::type_of_key(table, key).id;
        std::size_t const place =
            key.is_computed() ? schema::computed_place(table, columns.size()) : static_cast<std::size_t>(key.column);
        auto const* const keys = search::find_key_class(index.search_method, key.operator_class, type);
        if (keys == nullptr && index.search_method != "bm25")
            throw error(errc::feature_not_supported,
                        "index \"" + index.name + "\" has an operator class that is not supported");
        columns.push_back({keys, type, place, keys != nullptr ? keys->storage : key_storage::postings});
    }
    auto const count = [&](key_storage storage) {
        return std::ranges::count(columns, storage, &search_column::storage);
    };
    if (count(key_storage::entries) > 0) return;
    if (count(key_storage::postings) == 0 && index.search_method != "gin") {
        columns.back().storage = key_storage::entries;
        return;
    }
    for (search_column& column : columns) column.storage = key_storage::postings;
}

void row_terms::add(std::string_view key, std::uint64_t payload) {
    std::size_t const size = prefix_.size();
    postings::append_field(prefix_, key);
    terms_.push_back({memory_.copy(prefix_), payload});
    prefix_.resize(size);
}

void row_terms::add_columns(schema::row_reference cells) {
    scalars_.clear();
    for (search_column const& column : index_.columns) {
        if (column.storage != search::key_storage::scalar) continue;
        auto const append = [&](std::string_view key, std::uint64_t) { postings::append_field(scalars_, key); };
        if (cells.nulls[column.place] != 0) scalars_ += postings::null_field;
        else column.keys->keys_of(column.type, cells.values[column.place], append);
    }
    for (std::size_t i = 0; i < index_.columns.size(); ++i) {
        search_column const& column = index_.columns[i];
        if (column.storage == search::key_storage::scalar) continue;
        bool const has_entries = column.storage == search::key_storage::entries;
        prefix_ = store_key(index_.descriptor.id, has_entries ? postings::section::entries : postings::section::deltas);
        prefix_ += static_cast<char>(i);
        if (has_entries) prefix_ += scalars_;
        std::size_t const before = terms_.size();
        auto const add_key = [&](std::string_view key, std::uint64_t payload) { add(key, has_entries ? 0 : payload); };
        if (cells.nulls[column.place] == 0) column.keys->keys_of(column.type, cells.values[column.place], add_key);
        // A search by the scalars alone must find this row, too.
        if (has_entries && !scalars_.empty() && terms_.size() == before)
            terms_.push_back({memory_.copy(prefix_ += postings::null_field), 0});
    }
}

void row_terms::add_document(std::string_view text) {
    prefix_ = store_key(index_.descriptor.id, postings::section::deltas) + '\0';
    text_search::each_lexeme(index_.descriptor.text_configuration, text, [&](std::string_view lexeme) {
        if (!lexeme.empty()) add(lexeme, 0);
    });
    postings::term_frequency const once{1, static_cast<std::uint32_t>(terms_.size())};
    add({}, 0);
    for (term& occurrence : terms_) occurrence.payload = once.payload();
}

std::span<row_terms::term const> row_terms::occurrences(index_reference target, index_rows& rows,
                                                        keyed_row const& row) {
    schema::row_reference cells = row.cells;
    if (!rows.admit(target.layout, target.index, cells)) return {};
    terms_.clear();
    memory_.reset();
    if (!index_.is_scored()) add_columns(cells);
    else if (nullable_datum const text = cells.at(index_.columns[0].place); !text.null) add_document(text.value.t);
    return terms_;
}

std::span<row_terms::term const> row_terms::of(index_reference target, index_rows& rows, keyed_row const* row) {
    if (row == nullptr || occurrences(target, rows, *row).empty()) return {};
    long_loop pace;
    std::ranges::sort(terms_, [&](term const& a, term const& b) { return pace.step(), a.key < b.key; });
    std::size_t size = 0;
    for (term const& next : terms_) {
        if (size == 0 || terms_[size - 1].key != next.key) terms_[size++] = next;
        else combine(terms_[size - 1].payload, next);
    }
    return std::span(terms_).first(size);
}

}  // namespace phantomdb::exec
