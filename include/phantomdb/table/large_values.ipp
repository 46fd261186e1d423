#pragma once

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/storage/block_codec.hpp>
#include <phantomdb/table/large_values.hpp>

namespace phantomdb::exec {

std::size_t const most_inline_value_bytes = 2048;

namespace {

/// Returns the references of a row. The inner row is not kept.
template <class Found>
codec::split_row references_in(Found const& found) {
    codec::split_row row = found ? codec::split_row::parse(*found) : codec::split_row();
    row.inner = {};
    return row;
}

std::string encode_split(codec::row_layout const& layout, schema::row_reference inner, codec::split_row& row) {
    std::string bytes;
    layout.encode(bytes, inner.values, inner.nulls);
    if (row.values.empty()) return bytes;
    std::size_t total = bytes.size();
    for (codec::large_value const& one : row.values) total += one.bytes - codec::unread_value.size();
    if (total > max_value_bytes) throw error(errc::program_limit_exceeded, "row is too large");
    for (std::size_t column = 0; column < layout.size(); ++column) {
        if (layout.type(column) == type_id::numeric && inner.nulls[column] == 0 && inner.values[column].n.is_long())
            row.long_numerics.push_back(static_cast<std::uint32_t>(layout.fixed_offset(column)));
    }
    row.ends_offset = static_cast<std::uint32_t>(layout.ends_offset(layout.size()));
    row.tail_offset = static_cast<std::uint32_t>(layout.tail_offset(layout.size()));
    row.inner = bytes;
    return row.encode();
}

}  // namespace

std::string_view large_value_writer::store(schema::table_layout const& layout, std::string_view key,
                                           schema::row_reference row, schema::row_reference const* before) {
    codec::split_row old, seen, split;
    if (before != nullptr && may_be_split(layout, *before)) {
        old = references_in(transaction_->latest(key, true));
        seen = references_in(transaction_->get_stored(key));
    }
    values_.assign(row.values, row.values + layout.rows.size());
    for (std::uint16_t const column : layout.variable_columns) {
        if (row.nulls[column] != 0) continue;
        std::string_view const bytes = row.values[column].t;
        codec::large_value const *const stored = old.find(column), *const visible = seen.find(column);
        // This transaction would read kept chunks through its snapshot, which can be older than the row.
        bool const can_keep = stored != nullptr && visible != nullptr && *stored == *visible;
        bool const is_unchanged = before != nullptr && before->nulls[column] == 0 && before->values[column].t == bytes;
        if (is_unchanged && bytes == codec::unread_value && visible != nullptr) {
            if (!can_keep) transaction_->refuse_changed_row(true);
            split.values.push_back(*visible);
        } else if (bytes.size() > most_inline_value_bytes && can_split(layout, key)) {
            codec::large_value reference{column, layout.rows.place(column).variable_before,
                                         static_cast<std::uint32_t>(bytes.size()), can_keep ? stored->stored_bytes : 0,
                                         codec::crc32c(bytes)};
            if (!is_unchanged || !can_keep || reference != *stored) put_chunks(key, reference, bytes);
            split.values.push_back(reference);
            values_[column] = datum{codec::unread_value};
        }
    }
    for (codec::large_value const& one : old.values) {
        codec::large_value const* const next = split.find(one.column);
        erase_chunks(key, one, next != nullptr ? next->chunks() : 0);
    }
    bytes_ = encode_split(layout.rows, {values_.data(), row.nulls}, split);
    return bytes_;
}

void large_value_writer::erase(std::string_view key) {
    codec::split_row const old = references_in(transaction_->latest(key, true));
    for (codec::large_value const& one : old.values) erase_chunks(key, one, 0);
}

schema::row_reference large_value_writer::with_unread_values(schema::table_layout const& layout, std::string_view key,
                                                             schema::row_reference row) {
    if (key.empty() || !may_be_split(layout, row)) return row;
    values_.assign(row.values, row.values + layout.rows.size());
    bytes_.clear();
    for (std::size_t const column : layout.variable_columns) {
        if (row.nulls[column] != 0 || row.values[column].t != codec::unread_value || layout.in_partition_tree) continue;
        if (bytes_.empty()) {
            auto const stored = transaction_->get(key);
            if (!stored) transaction_->refuse_changed_row(false);
            bytes_ = *stored;
        }
        nullable_datum const cell = layout.read(bytes_, column);
        if (!cell.null) values_[column] = cell.value;
        else if (layout.rows.type(column) != type_id::bytea) transaction_->refuse_changed_row(true);
    }
    return {values_.data(), row.nulls};
}

/// Reservations write whole rows without the row's lock, so their tables keep all values in the rows.
bool large_value_writer::can_split(schema::table_layout const& layout, std::string_view key) {
    if (!layout.table->reservable.empty() || key.size() + codec::chunk_suffix_bytes > storage::max_key_bytes)
        return false;
    if (!has_marked_store_ && !transaction_->latest(codec::split_rows_key)) {
        if (!transaction_->can_store_large_data()) return false;
        transaction_->put(codec::split_rows_key, codec::split_rows_value);
        return true;  // A rollback to a savepoint can still undo the record.
    }
    has_marked_store_ = has_marked_store_ || transaction_->is_committed(codec::split_rows_key);
    return true;
}

void large_value_writer::put_chunks(std::string_view key, codec::large_value& reference, std::string_view bytes) {
    std::string packed;
    storage::block_compressor().compress(storage::block_codec::lz4, bytes, packed);
    // Only the sizes tell whether a value is compressed.
    if (packed.size() < bytes.size()) bytes = packed;
    reference.stored_bytes = static_cast<std::uint32_t>(bytes.size());
    for (std::uint32_t number = 0; number < reference.chunks(); ++number)
        transaction_->put(codec::chunk_key(key, reference.column, number),
                          bytes.substr(number * codec::chunk_bytes, codec::chunk_bytes));
}

void large_value_writer::erase_chunks(std::string_view key, codec::large_value const& old, std::uint32_t first) {
    for (std::uint32_t number = first; number < old.chunks(); ++number)
        transaction_->erase(codec::chunk_key(key, old.column, number));
}

}  // namespace phantomdb::exec
