/// @file Reads columns from the key of an index entry, from the row key in its value, and from its stored columns.
#pragma once

#include <phantomdb/table/index/entry_decoder.hpp>

namespace phantomdb::exec {

entry_decoder::entry_decoder(schema::table_layout const& layout, schema::table_layout::index const& index,
                             array_view<std::int32_t> columns)
    : index_(&index),
      values_(columns.empty() ? 0 : static_cast<std::size_t>(columns.back()) + 1),
      nulls_(values_.size(), 1) {
    std::vector<type_id> types(values_.size());
    for (std::size_t i = 0; i < types.size(); ++i) types[i] = layout.rows.type(i);
    row_layout_ = codec::make_row_layout(types);

    std::vector<std::int32_t> missing(columns.begin(), columns.end());
    for (std::size_t i = 0; i < index.stored_columns.size(); ++i) {
        if (std::erase(missing, index.stored_columns[i]) != 0) stored_positions_.push_back(i);
    }
    auto const add_steps = [&](std::vector<schema::key_part> const& parts, std::vector<key_step>& steps) {
        for (schema::key_part const& part : parts)
            steps.push_back({part, schema::has_exact_key(part.type) && std::erase(missing, part.column) != 0});
        while (!steps.empty() && !steps.back().is_read) steps.pop_back();
    };
    add_steps(layout.row_key, row_key_steps_);
    add_steps(index.parts, key_steps_);
    if (!missing.empty()) raise(errc::internal_error, "an index-only scan reads a column that its index lacks");
    row_layout_.encode(bytes_, values_.data(), nulls_.data());
}

std::span<storage::slice const> entry_decoder::decode(std::span<storage::slice const> entries) {
    if (values_.empty()) {
        rows_.resize(entries.size(), {{}, bytes_});
        return rows_;
    }
    texts_.reset();
    bytes_.clear();
    ends_.clear();
    for (storage::slice const& entry : entries) {
        auto const parts =
            index_->stores_columns() ? schema::split_entry_value(entry.value) : schema::entry_value{entry.value, {}};
        read_key(entry.key.substr(schema::id_bytes), key_steps_);
        read_key(parts.row_key, row_key_steps_);
        for (std::size_t const i : stored_positions_)
            set(index_->stored_columns[i], index_->stored_rows.read(parts.stored_row, i));
        row_layout_.encode(bytes_, values_.data(), nulls_.data());
        ends_.push_back(bytes_.size());
    }
    rows_.resize(entries.size());
    for (std::size_t i = 0, begin = 0; i < ends_.size(); begin = ends_[i++])
        rows_[i].value = std::string_view(bytes_).substr(begin, ends_[i] - begin);
    return rows_;
}

void entry_decoder::read_key(std::string_view key, std::vector<key_step> const& steps) {
    for (auto const& [part, is_read] : steps) {
        if (is_read) set(part.column, codec::take_key(key, part.type, texts_, part.order));
        else codec::skip_key(key, part.type, part.order);
    }
}

void entry_decoder::set(std::int16_t column, nullable_datum cell) {
    values_[static_cast<std::size_t>(column)] = cell.value;
    nulls_[static_cast<std::size_t>(column)] = cell.null;
}

}  // namespace phantomdb::exec
