/// @file Defines `column_store`, which keeps the rows of a hash join's right side by column, and `gather_rows`.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/exec/vector/chunk.hpp>

#include <cstdint>
#include <span>
#include <vector>

namespace phantomdb::exec {

/// Returns the vector whose row `i` is row `rows[i]` of `from`, in the same form.
column_vector gather_rows(column_vector const& from, std::span<std::uint16_t const> rows, column_buffer& out);

/// Integers and floats are kept narrow, and so are numerics until one has another scale or does not fit. Text is copied.
class column_store {
public:
    /// In `gather`, this row number stands for a row of nulls.
    static constexpr std::uint32_t no_row = UINT32_MAX;

    explicit column_store(std::span<sql_type const> types);

    /// Appends the selected rows of the vectors at `positions`, or without these of the first ones.
    void append(std::span<column_vector const> vectors, std::span<std::size_t const> positions, chunk const& rows);

    std::size_t size() const { return size_; }
    std::size_t width() const { return columns_.size(); }
    /// Returns the memory that the store may need for its next step of growth.
    std::size_t peak_bytes() const;

    /// Returns all rows of a column, which may be more than a chunk has. It is valid until the next `append`.
    column_vector const& column(std::size_t number) const { return columns_[number].all; }

    /// Returns the rows from `first` on, as many as a chunk holds.
    chunk chunk_at(std::size_t first) const;

    /// Returns the vector that has row `rows[i]` at `targets[i]`, or without `targets` at `i`. Text of a small store
    /// comes as a dictionary, so no row may be appended afterwards.
    column_vector gather(std::size_t number, std::span<std::uint32_t const> rows, std::uint16_t const* targets,
                         bool may_lack_rows, column_buffer& out) const;

    struct stored_row {
        column_store const* store;
        std::size_t number;
        nullable_datum at(std::size_t position) const { return cell_at(store->column(position), number); }
    };
    stored_row operator[](std::size_t number) const { return {this, number}; }

private:
    struct stored_column {
        column_vector all;
        std::vector<std::int64_t> words{};
        std::vector<datum> values{};
        std::vector<std::uint8_t> nulls{};  // It stays empty until there is one.
    };

    void append_nulls(stored_column& target, column_vector const& from, chunk const& rows) const;
    static bool append_words(stored_column& target, column_vector const& from, chunk const& rows);
    void append_values(stored_column& target, column_vector const& from, chunk const& rows);

    std::vector<stored_column> columns_;
    std::size_t size_ = 0;
    arena text_;
};

}  // namespace phantomdb::exec
