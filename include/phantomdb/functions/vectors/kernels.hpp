/// @file Declares the SIMD loops of vector distances and vector indexes.
///
/// Each loop is written once over eight lanes, and compiled for the base instruction set (SSE2 or NEON) and for AVX2.
/// All forms add in the same order, so they return the same bits. No input has to be aligned.
#pragma once

#include <cstddef>
#include <cstdint>

namespace phantomdb::vectors {

/// The loops of indexes take a multiple of this many dimensions. In a word of a code, bit `t` of byte `j` belongs to
/// dimension `8t + j`.
inline constexpr std::size_t word_bits = 64;
/// A query is quantized to this many bits for each dimension.
inline constexpr std::size_t query_bits = 4;

struct kernel_set {
    using reduction = float (*)(void const* a, void const* b, std::size_t dimensions);
    /// The elements of `b` are 16-bit integers times `scale`.
    using coarse_reduction = float (*)(float const* a, void const* b, float scale, std::size_t dimensions);

    reduction dot, squared_l2, l1;
    coarse_reduction coarse_dot, coarse_squared_l2;
    /// Rounds `(a - scale * b) / step` to -7.5, -6.5, ... 7.5, and writes the `query_bits` planes of each word.
    void (*quantize)(float const* a, void const* b, float scale, float step, std::size_t dimensions,
                     std::uint64_t* planes);
    /// For each code, writes the dot product of its signs with the quantized query.
    void (*sign_products)(std::uint64_t const* planes, char const* codes, std::size_t words, std::size_t count,
                          float* products);
    /// Multiplies by `factors`, and applies the Walsh-Hadamard transform. The size is a power of two.
    void (*hadamard)(float* elements, float const* factors, std::size_t size);
    void (*add)(float* sums, float const* elements, std::size_t dimensions);
};

/// Returns the fastest form for this processor.
kernel_set const& kernels();
kernel_set const& base_kernels();

}  // namespace phantomdb::vectors
