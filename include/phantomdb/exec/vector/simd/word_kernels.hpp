/// @file Declares the loops that have SIMD forms: AVX2, which is chosen at run time, and NEON.
///
/// All of them work on the first `count` rows of a vector, without a selection. Arithmetic wraps around, so the rows
/// that are not selected can hold anything.
#pragma once

#include <phantomdb/base/config.hpp>

#include <array>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace phantomdb::exec::simd {

/// Bit `row % 64` of word `row / 64` stands for a row.
using row_mask = std::array<std::uint64_t, chunk_capacity / 64>;

/// Unsigned integers of 1, 2, 4 or 8 bytes each.
struct code_array {
    char const* bytes;
    std::size_t code_bytes;
    std::size_t count;
};

/// Results may overwrite an operand.
struct word_kernels {
    std::string_view name;
    /// Sets the bits of the rows for which `code - least <= span` in the codes' own width, and clears the others up to
    /// the end of the last row's word.
    void (*mask_range)(code_array codes, std::uint64_t least, std::uint64_t span, std::uint64_t* mask);
    void (*unpack)(code_array codes, std::int64_t base, std::int64_t* words);
    /// Computes `a * factor + offset`.
    void (*scale)(std::int64_t const* a, std::int64_t factor, std::int64_t offset, std::size_t count,
                  std::int64_t* out);
    /// Computes `a + b * factor`.
    void (*add)(std::int64_t const* a, std::int64_t const* b, std::int64_t factor, std::size_t count,
                std::int64_t* out);
    void (*multiply)(std::int64_t const* a, std::int64_t const* b, std::size_t count, std::int64_t* out);
    std::int64_t (*sum)(std::int64_t const* words, std::size_t count);
    /// Does what `text.find(needle)` does. The needle is not empty.
    std::size_t (*find)(std::string_view text, std::string_view needle);
};

/// Returns the forms that this processor can run. The scalar one is first, and the fastest is last.
std::span<word_kernels const> available_kernels();
word_kernels const& kernels();

/// Lists the set bits among the first `count`, and returns their number. `selection` has `chunk_capacity` elements.
std::size_t select_masked(row_mask const& mask, std::size_t count, std::uint16_t* selection);

}  // namespace phantomdb::exec::simd
