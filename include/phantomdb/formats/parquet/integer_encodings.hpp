/// @file Defines Parquet's encodings of integer sequences: the RLE hybrid, BIT_PACKED and DELTA_BINARY_PACKED.
///
/// The decoders borrow their bytes, allocate nothing, and throw `bad_copy_file_format` if the bytes are malformed or
/// hold fewer values than the caller reads.
#pragma once

#include <phantomdb/formats/parquet/bytes.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace phantomdb::formats::parquet {

/// Decodes the RLE hybrid, which encodes levels, dictionary indexes and booleans as a series of runs:
///
///     repeated run   varint (count * 2), the value in whole bytes
///     packed run     varint (groups * 2 + 1), groups of eight values that start at the lowest bit
class hybrid_decoder {
public:
    hybrid_decoder() = default;
    hybrid_decoder(std::string_view bytes, unsigned width);

    void read(std::span<std::uint32_t> out);

private:
    void start_run();

    byte_cursor in_;
    unsigned width_ = 0;
    std::uint64_t run_left_ = 0;
    bool is_packed_ = false;
    std::uint32_t repeated_ = 0;
    std::string_view packed_;
    std::uint64_t bit_ = 0;
};

/// Appends values of at most `width` bits in the RLE hybrid.
void append_hybrid(std::string& out, std::span<std::uint32_t const> values, unsigned width);

/// Decodes the levels of one page, in the RLE hybrid or in the older BIT_PACKED, which starts at the highest bit.
class level_decoder {
public:
    /// This decoder is for a column without such levels, and must not be read.
    level_decoder() = default;
    level_decoder(std::string_view bytes, unsigned max_level, bool is_bit_packed);

    /// No level in the result is above the maximum.
    void read(std::span<std::uint32_t> out);

private:
    unsigned max_level_ = 0;
    bool is_bit_packed_ = false;
    hybrid_decoder runs_;
    std::string_view bytes_;
    std::size_t bit_ = 0;
};

/// Decodes DELTA_BINARY_PACKED. Sums wrap around, and the caller truncates them to the width of its type.
///
///     header   varints: values in a block, miniblocks in a block, total count, first value (zigzag)
///     block    the least delta (zigzag), a byte with the width of each miniblock, the packed miniblocks
class delta_decoder {
public:
    explicit delta_decoder(std::string_view bytes);

    std::int64_t next();
    /// Returns the bytes that follow the encoded values. Call it before `next`.
    std::string_view bytes_after() const;

private:
    void start_miniblock();

    byte_cursor in_;
    std::uint64_t miniblock_size_ = 0;
    std::uint64_t miniblock_count_ = 0;
    std::uint64_t unstarted_ = 0;  ///< It counts the values after the current miniblock.
    std::uint64_t miniblock_left_ = 0;
    std::uint64_t value_ = 0;
    std::uint64_t min_delta_ = 0;
    std::string_view widths_;  ///< It has the widths of the block's remaining miniblocks.
    std::string_view packed_;
    unsigned width_ = 0;
    std::uint64_t bit_ = 0;
};

}  // namespace phantomdb::formats::parquet
