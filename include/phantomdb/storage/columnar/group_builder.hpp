/// @file Defines `group_builder`, which splits rows into the pieces of a column group (group_format.hpp).
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/storage/block_codec.hpp>
#include <phantomdb/storage/columnar/group_format.hpp>

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::storage::columnar {

/// A compressed piece that still lacks its trailer.
struct packed_piece {
    piece_info info;
    std::string bytes;
    std::size_t size = 0;  ///< This is its size when it is decompressed.
    block_codec codec = block_codec::raw;
    bool is_stored = false;
};

/// Builds one group at a time, for one shape. One thread at a time may use it.
class group_builder {
public:
    explicit group_builder(std::string_view shape);

    /// Returns whether the columns of `row` determine all of its bytes.
    bool can_split(std::string_view row) const;
    /// Adds a vector, in which an empty row stands for an exception. At least one row must be no exception, and only
    /// the last vector of a group may have fewer than `vector_rows`.
    void add_vector(std::span<std::string_view const> rows);

    std::size_t rows() const { return rows_; }
    std::size_t bytes() const { return bytes_; }
    bool is_full() const { return rows_ == group_rows || bytes_ >= most_group_bytes; }

    /// Returns the pieces in their stored order, and begins the next group.
    std::vector<packed_piece> finish();

private:
    static constexpr std::size_t most_group_bytes = std::size_t{8} << 20;

    /// Numbers distinct strings in the order of their first appearance. The empty string is number 0.
    class text_dictionary {
    public:
        /// Returns false, and keeps its entries as they were, if too many of the values are new. It is closed then.
        bool encode(std::span<datum const> values, std::span<std::int64_t> codes);
        /// It is empty unless a vector uses the dictionary.
        std::span<datum const> entries() const { return entries_; }
        std::size_t bytes() const { return text_.reserved(); }

    private:
        std::uint16_t& slot_of(std::string_view text);
        void grow_slots(std::size_t entries);

        std::vector<datum> entries_;
        std::vector<std::uint16_t> slots_;  // A free slot holds 0.
        arena text_;
        bool is_closed_ = false;
    };

    packed_piece pack_column(std::size_t column, std::span<std::uint8_t const> nulls, std::span<datum> values);
    packed_piece pack_text(std::span<datum const> values, std::span<std::uint8_t const> nulls);
    /// Packs `integers_` and `payload_`.
    packed_piece pack(vector_summary summary, std::span<std::uint8_t const> nulls, bool ignores_null_rows);

    codec::row_layout layout_;
    std::vector<std::vector<packed_piece>> columns_;
    std::vector<text_dictionary> dictionaries_;
    std::size_t rows_ = 0, bytes_ = 0;
    block_compressor compressor_;
    std::vector<std::int64_t> integers_;
    std::string payload_, raw_, compressed_;
};

}  // namespace phantomdb::storage::columnar
