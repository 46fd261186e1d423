/// @file Defines the bytes of a *column group*: up to 65,536 neighboring rows of one table, stored by column.
///
/// A group lies in a run file (storage/lsm/run_format.hpp). Each of its blocks and pieces has its own checksum.
///
///     group       key blocks · for each column, and then for the row widths: a piece for each vector · its dictionary
///     key block   an ordinary block of 256 entries, whose values are empty unless the row is an *exception*
///     piece       a code for each row, of `vector_summary::code_bytes` · if it has nulls, a bit for each row · the text,
///                 or 16 bytes for each row. A piece without any of these is not stored.
///     directory   for each group: varint first block · varint rows · varint length · shape · for each piece:
///                 varint stored bytes · u8 `vector_encoding` + 4 if it has nulls · u8 scale + 1 · u64 least ·
///                 varint (greatest - least) · for a dictionary: varint entries
///
/// A row's width is the number of columns that it was written with. An exception has the width `columns + 1`. It is a
/// tombstone or a row that cannot be split, such as one with a long numeric or a large value.
#pragma once

#include <phantomdb/base/config.hpp>
#include <phantomdb/codec/row.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/column_cursor.hpp>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::storage::columnar {

inline constexpr std::size_t block_rows = 256, vector_rows = 2048, group_rows = 65536, wide_bytes = 16;
static_assert(vector_rows <= chunk_capacity);
/// A longer row ends its group, which bounds the memory of a block and of a vector.
inline constexpr std::size_t most_row_bytes = 8192;

struct piece_info {
    vector_summary summary;
    std::uint64_t offset = 0;  ///< It counts from the group's first piece.
    std::uint32_t stored_bytes = 0;
    std::uint32_t count = 0;  ///< These are rows, or the entries of a dictionary.
};

struct group_info {
    std::size_t first_block = 0, rows = 0;
    std::string shape;
    std::vector<piece_info> pieces;

    std::size_t blocks() const { return (rows + block_rows - 1) / block_rows; }
    std::size_t vectors() const { return (rows + vector_rows - 1) / vector_rows; }
    std::size_t piece_number(std::size_t column, std::size_t vector) const { return column * (vectors() + 1) + vector; }
    std::size_t dictionary_number(std::size_t column) const { return piece_number(column, vectors()); }
    std::uint64_t piece_bytes() const { return pieces.back().offset + pieces.back().stored_bytes; }
    std::int64_t exception_width() const { return static_cast<std::int64_t>(shape.size()) + 1; }
};

void append_to_directory(std::string& directory, group_info const& group);
/// Returns false if the bytes are not a directory.
bool decode_directory(std::string_view directory, std::vector<group_info>& groups);

/// A piece in the form in which it is cached.
struct loaded_piece {
    std::unique_ptr<char[]> bytes;
    std::size_t size = 0;
};
/// Checks the decompressed bytes of a piece, and converts them. The result has no bytes if they are damaged.
loaded_piece load_piece(piece_info const& piece, loaded_piece stored);
/// Returns the rows from `first` on. `loaded` is null if the piece is not stored.
stored_vector view_of_piece(piece_info const& piece, char const* loaded, std::size_t first = 0);

/// Returns the layout of the rows that have a shape.
codec::row_layout layout_of_shape(std::string_view shape);

/// Calls `use` with a function that returns the integer of a row.
template <class Use>
void with_integers(vector_summary const& summary, stored_vector const& vector, Use const& use) {
    auto const use_codes = [&]<class Code>(Code) {
        use([base = static_cast<std::uint64_t>(summary.least), codes = vector.bytes](std::size_t row) {
            return static_cast<std::int64_t>(base + codec::load_fixed<Code>(codes + row * sizeof(Code)));
        });
    };
    switch (summary.code_bytes()) {
        case 0: return use([least = summary.least](std::size_t) { return least; });
        case 1: return use_codes(std::uint8_t{});
        case 2: return use_codes(std::uint16_t{});
        case 4: return use_codes(std::uint32_t{});
        default: return use_codes(std::uint64_t{});
    }
}

}  // namespace phantomdb::storage::columnar
