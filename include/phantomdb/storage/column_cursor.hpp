/// @file Defines `column_cursor`, which reads a columnar table without turning its columns back into rows.
#pragma once

#include <phantomdb/storage/slice.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::storage {

/// The numbers are part of the disk format.
enum class vector_encoding : std::uint8_t {
    integers = 0,    ///< A value is `least` plus its code.
    dictionary = 1,  ///< That sum is the number of an entry in the group's dictionary.
    text = 2,        ///< `least` and `greatest` are lengths.
    wide = 3,        ///< A value has 16 bytes.
};

/// What is known of a *vector*, the values of one column in up to 2,048 rows, without reading it.
struct vector_summary {
    std::int64_t least = 0, greatest = 0;
    vector_encoding encoding = vector_encoding::integers;
    std::int8_t scale = -1;  ///< If it is not negative, the integers are the coefficients of numerics.
    bool has_nulls = false;

    std::uint64_t span() const { return static_cast<std::uint64_t>(greatest) - static_cast<std::uint64_t>(least); }
    std::size_t code_bytes() const {
        if (span() <= UINT8_MAX) return span() == 0 ? 0 : 1;
        if (span() <= UINT16_MAX) return 2;
        return span() <= UINT32_MAX ? 4 : 8;
    }
};

/// The borrowed values of a vector. A null has the code 0, or no text.
struct stored_vector {
    char const* bytes = nullptr;             ///< These are the codes, the wide values or the text.
    std::uint32_t const* offsets = nullptr;  ///< Text has one more than it has rows.
    std::uint8_t const* nulls = nullptr;

    std::string_view text(std::size_t row) const { return {bytes + offsets[row], offsets[row + 1] - offsets[row]}; }
};

struct stored_dictionary {
    stored_vector entries;
    std::size_t size = 0;
};

struct column_request {
    std::string from, to;     ///< The keys in [from, to) belong to one table.
    std::string shape;        ///< Rows that are stored with another shape (codec/column_shape.hpp) come as rows.
    bool keeps_order = true;  ///< Otherwise a changed row may come after rows with greater keys.
};

/// Either stored rows, or `count` rows of the cursor's current vectors.
struct column_batch {
    std::span<slice const> rows;
    std::size_t count = 0;
    std::span<std::uint16_t const> removed;  ///< These rows of the vectors do not count. They ascend.
    std::uint64_t group = 0;                 ///< It changes when the dictionaries do.
};

/// One thread at a time may use it, and the store must outlive it. What it returns is valid until the next call of
/// `next`, and a dictionary until the batches' `group` changes. Reading throws `data_corrupted` or `io_error`.
class column_cursor {
public:
    virtual ~column_cursor() = default;

    /// Returns false at the end.
    virtual bool next(column_batch& batch) = 0;

    // These members describe the vectors of the current batch. Rows count from the batch's first.

    /// The column with this number holds the number of columns that each row was written with. The others are null in
    /// a row that is too short for them.
    virtual std::size_t columns() const = 0;
    virtual vector_summary const& summary(std::size_t column) const = 0;
    virtual stored_vector read(std::size_t column) = 0;
    virtual stored_dictionary dictionary(std::size_t column) = 0;
    virtual std::string_view key(std::size_t row) = 0;
};

}  // namespace phantomdb::storage
