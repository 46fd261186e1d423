#pragma once

#include <phantomdb/env/processor.hpp>
#include <phantomdb/exec/vector/simd/avx2.hpp>
#include <phantomdb/exec/vector/simd/neon.hpp>
#include <phantomdb/exec/vector/simd/scalar.hpp>
#include <phantomdb/exec/vector/simd/word_kernels.hpp>

#include <bit>
#include <cstring>

namespace phantomdb::exec::simd {

namespace {

/// The positions of the set bits of a byte.
struct byte_positions {
    std::array<std::array<std::uint16_t, 8>, 256> positions{};
    std::array<std::uint8_t, 256> counts{};
};
constexpr byte_positions set_bits = [] {
    byte_positions table;
    for (unsigned byte = 0; byte < 256; ++byte) {
        for (unsigned bit = 0; bit < 8; ++bit) {
            if ((byte >> bit & 1) != 0) table.positions[byte][table.counts[byte]++] = static_cast<std::uint16_t>(bit);
        }
    }
    return table;
}();

}  // namespace

std::span<word_kernels const> available_kernels() {
#if defined(__x86_64__)
    static constexpr std::array all{scalar_kernels, avx2_kernels};
    return std::span(all).first(env::can_use_avx2() ? 2 : 1);
#elif defined(__aarch64__) && defined(__ARM_NEON)
    static constexpr std::array all{scalar_kernels, neon_kernels};
    return all;
#else
    return {&scalar_kernels, 1};
#endif
}

word_kernels const& kernels() {
    static word_kernels const& fastest = available_kernels().back();
    return fastest;
}

std::size_t select_masked(row_mask const& mask, std::size_t count, std::uint16_t* selection) {
    constexpr std::uint64_t in_each_lane = 0x0001000100010001U;
    std::size_t kept = 0;
    for (std::size_t first = 0; first < count; first += 64) {
        std::uint64_t bits = mask[first / 64];
        if (count - first < 64) bits &= (std::uint64_t{1} << (count - first)) - 1;
        if (bits == 0) continue;
        // Each step writes eight rows, and keeps those of the set bits.
        std::uint64_t base = first * in_each_lane;
#pragma GCC unroll 8
        for (int step = 0; step < 8; ++step, bits >>= 8, base += 8 * in_each_lane) {
            std::array<std::uint64_t, 2> rows{};
            std::memcpy(rows.data(), set_bits.positions[bits & 255].data(), sizeof rows);
            rows = {rows[0] + base, rows[1] + base};
            std::memcpy(selection + kept, rows.data(), sizeof rows);
            kept += set_bits.counts[bits & 255];
        }
    }
    return kept;
}

}  // namespace phantomdb::exec::simd
