/// @file Defines `chunk`: up to 2048 rows as column vectors, with a selection of those that still count.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/base/config.hpp>
#include <phantomdb/base/prefetch.hpp>
#include <phantomdb/exec/vector/column_vector.hpp>
#include <phantomdb/functions/kernel.hpp>
#include <phantomdb/value/borrowed.hpp>

#include <cstdint>
#include <cstring>
#include <memory>
#include <span>
#include <vector>

namespace phantomdb::exec {

/// Rows in flight. Columns are borrowed: they are valid during the `sink(chunk)` call that passes them.
/// Row numbers run over the columns; `selection`, where there is one, lists those that count, ascending.
struct chunk {
    std::vector<column_vector> columns;
    std::uint16_t const* selection = nullptr;
    std::size_t count = 0;  ///< selected rows

    std::size_t row(std::size_t nth) const { return selection ? selection[nth] : nth; }
    nullable_datum at(std::size_t column, std::size_t row_number) const { return cell_at(columns[column], row_number); }

    /// Returns the number of the row behind the last selected one.
    std::size_t extent() const { return count == 0 ? 0 : row(count - 1) + 1; }
    /// Returns whether a SIMD loop over all rows up to `extent` is faster than a loop over the selection.
    bool is_dense() const { return 3 * count >= extent(); }
};

/// Smaller chunks stay wide, because the set-up of the other forms would cost more than it saves.
inline constexpr std::size_t least_vector_rows = 16;

/// Lists the selected rows for which `holds(row)`, and returns their number. `out` may be the chunk's selection.
template <class Holds>
std::size_t select_if(chunk const& rows, std::uint16_t* out, Holds holds) {
    std::size_t kept = 0;
    std::size_t const count = rows.count;
    if (std::uint16_t const* const selection = rows.selection) {
        for (std::size_t i = 0; i < count; ++i) {
            std::uint16_t const row = selection[i];
            out[kept] = row;
            kept += holds(row);
        }
    } else {
#pragma GCC unroll 2
        for (std::size_t row = 0; row < count; ++row) {
            out[kept] = static_cast<std::uint16_t>(row);
            kept += holds(row);
        }
    }
    return kept;
}

/// One row of a chunk.
struct chunk_row {
    chunk const* rows;
    std::size_t number;  ///< as in `chunk::at`
    nullable_datum at(std::size_t column) const { return rows->at(column, number); }
};

/// Values and null bytes of one column, owned. Memory is taken at first use and kept.
class column_buffer {
public:
    column_buffer() = default;
    explicit column_buffer(std::size_t rows) : rows_(rows) {}

    datum* values() { return reserve(), values_.get(); }
    std::uint8_t* nulls() { return reserve(), nulls_.get(); }
    /// These two use the memory of `values`.
    std::int64_t* words() { return reinterpret_cast<std::int64_t*>(values()); }
    std::uint16_t* codes() { return reinterpret_cast<std::uint16_t*>(values()); }
    column_vector view(sql_type type) { return {values(), nulls(), 1, type}; }

private:
    void reserve() {
        if (!values_) [[unlikely]]
            allocate();
    }
    [[gnu::noinline]] void allocate() {
        // Left uninitialised: rows that are not selected are never read.
        std::unique_ptr<std::uint8_t[]> nulls(new std::uint8_t[rows_]);
        values_.reset(static_cast<datum*>(::operator new(rows_ * sizeof(datum), std::align_val_t{16})));
        nulls_ = std::move(nulls);
    }
    struct release {
        void operator()(datum* p) const { ::operator delete(p, std::align_val_t{16}); }
    };
    std::unique_ptr<datum[], release> values_;
    std::unique_ptr<std::uint8_t[]> nulls_;
    std::size_t rows_ = chunk_capacity;
};

/// Writes the datums of the selected rows. exec/vector/narrow/widening.ipp defines it.
void widen(column_vector const& vector, chunk const& rows, datum* out);

/// Returns a vector as the input of a kernel. It uses `scratch` unless the vector is wide already.
inline kernel_input widened(column_vector const& vector, chunk const& rows, column_buffer& scratch) {
    if (vector.form == vector_form::wide) return {vector.values, vector.nulls, vector.stride, vector.type};
    widen(vector, rows, scratch.values());
    return {scratch.values(), vector.nulls, 1, vector.type};
}

/// Does the same for all arguments of a call.
class wide_inputs {
public:
    /// The result is valid until the next call.
    std::span<kernel_input const> of(std::span<column_vector const> vectors, chunk const& rows) {
        if (inputs_.size() != vectors.size()) [[unlikely]] {
            scratch_.resize(vectors.size());
            inputs_.resize(vectors.size());
        }
        for (std::size_t i = 0; i < vectors.size(); ++i) inputs_[i] = widened(vectors[i], rows, scratch_[i]);
        return inputs_;
    }

private:
    std::vector<kernel_input> inputs_;
    std::vector<column_buffer> scratch_;
};

/// A chunk that owns its columns: what operators that make rows one by one fill and pass on.
class chunk_builder {
public:
    explicit chunk_builder(std::vector<sql_type> types, std::size_t capacity = chunk_capacity)
        : types_(std::move(types)), capacity_(capacity) {
        buffers_.reserve(types_.size());
        while (buffers_.size() < types_.size()) buffers_.emplace_back(capacity);
        rows_.columns.resize(types_.size());
    }

    std::size_t size() const { return size_; }
    bool full() const { return size_ == capacity_; }
    std::size_t width() const { return types_.size(); }
    type_id type(std::size_t column) const { return types_[column].id; }

    void put(std::size_t column, nullable_datum cell) {
        buffers_[column].values()[size_] = cell.value;
        buffers_[column].nulls()[size_] = cell.null;
    }
    void next_row() { ++size_; }
    column_buffer& buffer(std::size_t column) { return buffers_[column]; }
    void set_size(std::size_t rows) { size_ = rows; }

    /// The rows so far as a dense chunk.
    chunk& take() {
        for (std::size_t i = 0; i < types_.size(); ++i) rows_.columns[i] = buffers_[i].view(types_[i]);
        rows_.selection = nullptr;
        rows_.count = size_;
        return rows_;
    }
    void clear() { size_ = 0; }

private:
    std::vector<sql_type> types_;
    std::vector<column_buffer> buffers_;
    chunk rows_;
    std::size_t capacity_, size_ = 0;
};

/// Rows kept beyond their chunk: fixed-width tuples in an arena, text copied. Row numbers count from 0.
///
/// Tuples lie in blocks, so that the place of a row is computed from a list that stays in the processor's cache.
class tuple_store {
public:
    explicit tuple_store(std::vector<sql_type> types = {})
        : types_(std::move(types)), row_bytes_(types_.size() * cell_bytes) {}

    std::size_t size() const { return size_; }
    std::vector<sql_type> const& types() const { return types_; }

    /// Copies one row of a chunk of the same shape.
    std::size_t push(chunk_row row) {
        return push_cells([&](std::size_t i) { return row.at(i); });
    }
    std::size_t push(std::vector<nullable_datum> const& row) {
        return push_cells([&](std::size_t i) { return row[i]; });
    }
    /// Copies the row whose columns `cell_of(column)` gives.
    template <class CellOf>
    std::size_t push_cells(CellOf const& cell_of) {
        if (size_ == blocks_.size() * block_rows) blocks_.push_back(memory_.allocate(block_rows * row_bytes_));
        char* to = place(size_);
        for (std::size_t i = 0; i < types_.size(); ++i, to += cell_bytes) {
            nullable_datum cell = cell_of(i);
            if (!cell.null) cell.value = kept_in(memory_, types_[i].id, cell.value);
            std::memcpy(to, &cell.value, sizeof(datum));
            to[sizeof(datum)] = cell.null;
        }
        return size_++;
    }

    nullable_datum at(std::size_t row, std::size_t column) const {
        char const* const from = place(row) + column * cell_bytes;
        if (from[sizeof(datum)] != 0) return {};
        datum value;
        std::memcpy(&value, from, sizeof(datum));
        return value;
    }
    /// Parts of a cell, for loops that `at` would slow down. The value of a null is undefined.
    bool is_null(std::size_t row, std::size_t column) const {
        return place(row)[column * cell_bytes + sizeof(datum)] != 0;
    }
    template <class Physical>
    Physical get(std::size_t row, std::size_t column) const {
        Physical value;
        std::memcpy(static_cast<void*>(&value), place(row) + column * cell_bytes, sizeof value);
        return value;
    }
    void prefetch(std::size_t row) const { prefetch_line(place(row)); }

    void clear() {
        blocks_.clear();
        size_ = 0;
        memory_.reset();
    }
    std::size_t bytes() const { return memory_.reserved() + blocks_.capacity() * sizeof(char*); }

private:
    static constexpr std::size_t cell_bytes = sizeof(datum) + 1, block_rows = 64;

    char* place(std::size_t row) const { return blocks_[row / block_rows] + row % block_rows * row_bytes_; }

    std::vector<sql_type> types_;
    std::size_t row_bytes_, size_ = 0;
    std::vector<char*> blocks_;
    arena memory_;
};

}  // namespace phantomdb::exec
