/// @file Defines the AVX2 form of `word_kernels`. It is empty on other processors than x86-64.
#pragma once

#include <phantomdb/exec/vector/simd/scalar.hpp>

#if defined(__x86_64__)

#include <immintrin.h>

#include <bit>

#define PHANTOMDB_AVX2 [[gnu::target("avx2")]] inline
#define PHANTOMDB_AVX2_STEP [[gnu::target("avx2"), gnu::always_inline]] inline

namespace phantomdb::exec::simd {

namespace avx2 {

inline constexpr std::size_t lanes = 4;

PHANTOMDB_AVX2_STEP __m256i load(void const* at) { return _mm256_loadu_si256(static_cast<__m256i const*>(at)); }
PHANTOMDB_AVX2_STEP __m128i load_half(void const* at) { return _mm_loadu_si128(static_cast<__m128i const*>(at)); }
PHANTOMDB_AVX2_STEP void store(void* at, __m256i words) { _mm256_storeu_si256(static_cast<__m256i*>(at), words); }

PHANTOMDB_AVX2_STEP __m256i product(__m256i a, __m256i b) {
    __m256i const cross =
        _mm256_add_epi64(_mm256_mul_epu32(_mm256_srli_epi64(a, 32), b), _mm256_mul_epu32(a, _mm256_srli_epi64(b, 32)));
    return _mm256_add_epi64(_mm256_mul_epu32(a, b), _mm256_slli_epi64(cross, 32));
}

PHANTOMDB_AVX2_STEP __m256i within_16(char const* at, std::uint64_t least, std::uint64_t span) {
    __m256i const distance = _mm256_sub_epi16(load(at), _mm256_set1_epi16(static_cast<short>(least)));
    return _mm256_cmpeq_epi16(_mm256_min_epu16(distance, _mm256_set1_epi16(static_cast<short>(span))), distance);
}

/// Returns the bits of 32 codes if they have one or two bytes, and otherwise those of 32 bytes.
template <std::size_t CodeBytes>
PHANTOMDB_AVX2_STEP std::uint32_t bits_within(char const* at, std::uint64_t least, std::uint64_t span) {
    int bits = 0;
    if constexpr (CodeBytes == 1) {
        __m256i const distance = _mm256_sub_epi8(load(at), _mm256_set1_epi8(static_cast<char>(least)));
        __m256i const clamped = _mm256_min_epu8(distance, _mm256_set1_epi8(static_cast<char>(span)));
        bits = _mm256_movemask_epi8(_mm256_cmpeq_epi8(clamped, distance));
    } else if constexpr (CodeBytes == 2) {
        __m256i const packed = _mm256_packs_epi16(within_16(at, least, span), within_16(at + 32, least, span));
        bits = _mm256_movemask_epi8(_mm256_permute4x64_epi64(packed, 0xd8));
    } else if constexpr (CodeBytes == 4) {
        __m256i const distance = _mm256_sub_epi32(load(at), _mm256_set1_epi32(static_cast<int>(least)));
        __m256i const clamped = _mm256_min_epu32(distance, _mm256_set1_epi32(static_cast<int>(span)));
        bits = _mm256_movemask_ps(_mm256_castsi256_ps(_mm256_cmpeq_epi32(clamped, distance)));
    } else {
        // There is no unsigned comparison of 64 bits, so both sides get their top bit flipped.
        constexpr std::uint64_t top = std::uint64_t{1} << 63;
        __m256i const distance = _mm256_sub_epi64(load(at), _mm256_set1_epi64x(static_cast<long long>(least ^ top)));
        __m256i const beyond = _mm256_cmpgt_epi64(distance, _mm256_set1_epi64x(static_cast<long long>(span ^ top)));
        bits = _mm256_movemask_pd(_mm256_castsi256_pd(beyond)) ^ 15;
    }
    return static_cast<std::uint32_t>(bits);
}

template <std::size_t CodeBytes>
PHANTOMDB_AVX2 void mask_words(char const* at, std::size_t words, std::uint64_t least, std::uint64_t span,
                               std::uint64_t* mask) {
    constexpr std::size_t step = CodeBytes <= 2 ? 32 : 32 / CodeBytes;
    for (std::size_t word = 0; word < words; ++word) {
        std::uint64_t bits = 0;
#pragma GCC unroll 16
        for (std::size_t row = 0; row < 64; row += step)
            bits |= std::uint64_t{bits_within<CodeBytes>(at + (64 * word + row) * CodeBytes, least, span)} << row;
        mask[word] = bits;
    }
}

inline void mask_range(code_array codes, std::uint64_t least, std::uint64_t span, std::uint64_t* mask) {
    std::size_t const words = codes.count / 64;
    with_code_type(codes.code_bytes,
                   [=]<class Code>(Code) { mask_words<sizeof(Code)>(codes.bytes, words, least, span, mask); });
    scalar::mask_range(codes_from(codes, 64 * words), least, span, mask + words);
}

template <std::size_t CodeBytes>
PHANTOMDB_AVX2 void unpack_lanes(char const* at, std::size_t count, std::int64_t base, std::int64_t* words) {
#pragma GCC unroll 4
    for (std::size_t row = 0; row < count; row += lanes) {
        char const* const from = at + row * CodeBytes;
        __m256i codes;
        if constexpr (CodeBytes == 1)
            codes = _mm256_cvtepu8_epi64(_mm_cvtsi32_si128(static_cast<int>(codec::load_fixed<std::uint32_t>(from))));
        else if constexpr (CodeBytes == 2)
            codes = _mm256_cvtepu16_epi64(_mm_loadl_epi64(reinterpret_cast<__m128i const*>(from)));
        else if constexpr (CodeBytes == 4) codes = _mm256_cvtepu32_epi64(load_half(from));
        else codes = load(from);
        store(words + row, _mm256_add_epi64(codes, _mm256_set1_epi64x(base)));
    }
}

inline void unpack(code_array codes, std::int64_t base, std::int64_t* words) {
    std::size_t const whole = codes.count - codes.count % lanes;
    with_code_type(codes.code_bytes,
                   [=]<class Code>(Code) { unpack_lanes<sizeof(Code)>(codes.bytes, whole, base, words); });
    scalar::unpack(codes_from(codes, whole), base, words + whole);
}

PHANTOMDB_AVX2 void scale(std::int64_t const* a, std::int64_t factor, std::int64_t offset, std::size_t count,
                          std::int64_t* out) {
    std::size_t row = 0;
    for (; row + lanes <= count; row += lanes) {
        store(out + row,
              _mm256_add_epi64(product(load(a + row), _mm256_set1_epi64x(factor)), _mm256_set1_epi64x(offset)));
    }
    scalar::scale(a + row, factor, offset, count - row, out + row);
}

PHANTOMDB_AVX2 void add(std::int64_t const* a, std::int64_t const* b, std::int64_t factor, std::size_t count,
                        std::int64_t* out) {
    std::size_t row = 0;
    for (; row + lanes <= count; row += lanes)
        store(out + row, _mm256_add_epi64(load(a + row), product(load(b + row), _mm256_set1_epi64x(factor))));
    scalar::add(a + row, b + row, factor, count - row, out + row);
}

PHANTOMDB_AVX2 void multiply(std::int64_t const* a, std::int64_t const* b, std::size_t count, std::int64_t* out) {
    std::size_t row = 0;
    for (; row + lanes <= count; row += lanes) store(out + row, product(load(a + row), load(b + row)));
    scalar::multiply(a + row, b + row, count - row, out + row);
}

PHANTOMDB_AVX2 std::int64_t sum(std::int64_t const* words, std::size_t count) {
    __m256i totals = _mm256_setzero_si256();
    std::size_t row = 0;
    for (; row + lanes <= count; row += lanes) totals = _mm256_add_epi64(totals, load(words + row));
    std::array<std::int64_t, lanes> parts{};
    store(parts.data(), totals);
    return wrapping_add(scalar::sum(parts.data(), lanes), scalar::sum(words + row, count - row));
}

/// Compares the needle only where its first and its last byte match. The last step overlaps the one before it.
PHANTOMDB_AVX2 std::size_t find(std::string_view text, std::string_view needle) {
    constexpr std::size_t step = 16;
    if (text.size() + 1 < needle.size() + step) return text.find(needle);
    __m128i const first = _mm_set1_epi8(needle.front()), last = _mm_set1_epi8(needle.back());
    std::size_t const final_start = text.size() + 1 - needle.size() - step;
    for (std::size_t start = 0;; start = std::min(start + step, final_start)) {
        char const* const at = &text[start];
        __m128i const matches = _mm_and_si128(_mm_cmpeq_epi8(load_half(at), first),
                                              _mm_cmpeq_epi8(load_half(at + needle.size() - 1), last));
        for (auto bits = static_cast<unsigned>(_mm_movemask_epi8(matches)); bits != 0; bits &= bits - 1) {
            auto const offset = static_cast<std::size_t>(std::countr_zero(bits));
            if (std::string_view(at + offset, needle.size()) == needle) return start + offset;
        }
        if (start == final_start) return std::string_view::npos;
    }
}

}  // namespace avx2

inline constexpr word_kernels avx2_kernels{"AVX2",    avx2::mask_range, avx2::unpack, avx2::scale,
                                           avx2::add, avx2::multiply,   avx2::sum,    avx2::find};

}  // namespace phantomdb::exec::simd

#undef PHANTOMDB_AVX2
#undef PHANTOMDB_AVX2_STEP

#endif
