/// @file Defines `column_decoder`, which turns the stored vectors of a columnar table into those of chunks.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/narrow/operations.hpp>
#include <phantomdb/exec/vector/simd/word_kernels.hpp>
#include <phantomdb/schema/table_layout.hpp>
#include <phantomdb/storage/column_cursor.hpp>

#include <cstdint>
#include <vector>

namespace phantomdb::exec {

/// Lives for one run of a scan, and borrows its arguments. The column behind the table's last one is the row key.
class column_decoder {
public:
    column_decoder(storage::column_cursor& cursor, schema::table_layout const& layout)
        : cursor_(cursor), layout_(layout), dictionaries_(layout.rows.size()) {}

    /// The other members then refer to this batch of vectors.
    void begin(storage::column_batch const& batch) {
        count_ = batch.count;
        group_ = batch.group;
    }

    column_vector decode(std::size_t column, sql_type type, chunk const& rows, column_buffer& out);

    /// Clears the rows for which `column comparison constant` does not hold, by looking at the stored codes. Returns
    /// false, and leaves the mask alone, if the column is not stored as integers.
    bool restrict(std::size_t column, vector_operation comparison, column_vector const& constant, simd::row_mask& mask);
    /// Returns true if the least and the greatest value of an integer column show that no row is in the range.
    bool excludes(std::size_t column, word_range range) const;

private:
    struct cached_dictionary {
        std::uint64_t group = 0, id = 0;
        std::vector<datum> entries;
    };

    /// Returns whether the stored vector has all that the rows show. Otherwise some are older than the column, which
    /// has a default.
    bool is_complete(std::size_t column) const;
    column_vector decode_stored(std::size_t column, sql_type type, chunk const& rows, column_buffer& out);
    column_vector decode_integers(std::size_t column, sql_type type, chunk const& rows, column_buffer& out);
    column_vector decode_dictionary(std::size_t column, sql_type type, chunk const& rows, column_buffer& out);

    storage::column_cursor& cursor_;
    schema::table_layout const& layout_;
    std::size_t count_ = 0;
    std::uint64_t group_ = 0;
    std::vector<cached_dictionary> dictionaries_;
    column_buffer incomplete_;
};

}  // namespace phantomdb::exec
