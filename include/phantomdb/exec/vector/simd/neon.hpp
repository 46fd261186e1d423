/// @file Defines the NEON form of `word_kernels`. It is empty on other processors than AArch64.
///
/// NEON cannot multiply 64-bit integers, so arithmetic keeps its scalar form.
#pragma once

#include <phantomdb/exec/vector/simd/scalar.hpp>

#if defined(__aarch64__) && defined(__ARM_NEON)

#include <arm_neon.h>

#include <bit>

namespace phantomdb::exec::simd {

namespace neon {

inline uint8x16_t load(char const* at) { return vld1q_u8(reinterpret_cast<std::uint8_t const*>(at)); }

/// Returns a byte for each of eight codes, which is 255 if the code is in the range and otherwise 0.
template <class Code>
uint8x8_t within(char const* at, Code least, Code span) {
    if constexpr (sizeof(Code) == 1) {
        return vcle_u8(vsub_u8(vld1_u8(reinterpret_cast<std::uint8_t const*>(at)), vdup_n_u8(least)), vdup_n_u8(span));
    } else if constexpr (sizeof(Code) == 2) {
        return vmovn_u16(vcleq_u16(vsubq_u16(vreinterpretq_u16_u8(load(at)), vdupq_n_u16(least)), vdupq_n_u16(span)));
    } else {
        auto const four = [=](char const* from) {
            if constexpr (sizeof(Code) == 4) {
                uint32x4_t const distance = vsubq_u32(vreinterpretq_u32_u8(load(from)), vdupq_n_u32(least));
                return vmovn_u32(vcleq_u32(distance, vdupq_n_u32(span)));
            } else {
                auto const two = [=](char const* pair) {
                    uint64x2_t const distance = vsubq_u64(vreinterpretq_u64_u8(load(pair)), vdupq_n_u64(least));
                    return vmovn_u64(vcleq_u64(distance, vdupq_n_u64(span)));
                };
                return vmovn_u32(vcombine_u32(two(from), two(from + 16)));
            }
        };
        return vmovn_u16(vcombine_u16(four(at), four(at + 4 * sizeof(Code))));
    }
}

inline void mask_range(code_array codes, std::uint64_t least, std::uint64_t span, std::uint64_t* mask) {
    std::size_t const words = codes.count / 64;
    with_code_type(codes.code_bytes, [=]<class Code>(Code) {
        uint8x8_t const weights = vcreate_u8(0x8040201008040201U);
        for (std::size_t word = 0; word < words; ++word) {
            std::uint64_t bits = 0;
            for (std::size_t row = 0; row < 64; row += 8) {
                uint8x8_t const flags = within(codes.bytes + (64 * word + row) * sizeof(Code), static_cast<Code>(least),
                                               static_cast<Code>(span));
                bits |= std::uint64_t{vaddv_u8(vand_u8(flags, weights))} << row;
            }
            mask[word] = bits;
        }
    });
    scalar::mask_range(codes_from(codes, 64 * words), least, span, mask + words);
}

inline void unpack(code_array codes, std::int64_t base, std::int64_t* words) {
    std::size_t const whole = codes.code_bytes == 8 ? 0 : codes.count - codes.count % 8;
    uint64x2_t const bases = vdupq_n_u64(static_cast<std::uint64_t>(base));
    auto const store_four = [=](uint32x4_t four, std::int64_t* out) {
        vst1q_s64(out, vreinterpretq_s64_u64(vaddw_u32(bases, vget_low_u32(four))));
        vst1q_s64(out + 2, vreinterpretq_s64_u64(vaddw_high_u32(bases, four)));
    };
    for (std::size_t row = 0; row < whole; row += 8) {
        char const* const at = codes.bytes + row * codes.code_bytes;
        if (codes.code_bytes == 4) {
            store_four(vreinterpretq_u32_u8(load(at)), words + row);
            store_four(vreinterpretq_u32_u8(load(at + 16)), words + row + 4);
            continue;
        }
        uint16x8_t const eight = codes.code_bytes == 1 ? vmovl_u8(vld1_u8(reinterpret_cast<std::uint8_t const*>(at)))
                                                       : vreinterpretq_u16_u8(load(at));
        store_four(vmovl_u16(vget_low_u16(eight)), words + row);
        store_four(vmovl_high_u16(eight), words + row + 4);
    }
    scalar::unpack(codes_from(codes, whole), base, words + whole);
}

inline std::int64_t sum(std::int64_t const* words, std::size_t count) {
    uint64x2_t totals = vdupq_n_u64(0);
    std::size_t row = 0;
    for (; row + 2 <= count; row += 2) totals = vaddq_u64(totals, vreinterpretq_u64_s64(vld1q_s64(words + row)));
    return wrapping_add(static_cast<std::int64_t>(vaddvq_u64(totals)), scalar::sum(words + row, count - row));
}

/// Compares the needle only where its first and its last byte match. The last step overlaps the one before it.
inline std::size_t find(std::string_view text, std::string_view needle) {
    constexpr std::size_t step = 16;
    if (text.size() + 1 < needle.size() + step) return text.find(needle);
    uint8x16_t const first = vdupq_n_u8(static_cast<std::uint8_t>(needle.front()));
    uint8x16_t const last = vdupq_n_u8(static_cast<std::uint8_t>(needle.back()));
    std::size_t const final_start = text.size() + 1 - needle.size() - step;
    for (std::size_t start = 0;; start = std::min(start + step, final_start)) {
        char const* const at = &text[start];
        uint8x16_t const matches = vandq_u8(vceqq_u8(load(at), first), vceqq_u8(load(at + needle.size() - 1), last));
        // The shift leaves four bits of each byte.
        std::uint64_t bits = vget_lane_u64(vreinterpret_u64_u8(vshrn_n_u16(vreinterpretq_u16_u8(matches), 4)), 0);
        for (bits &= 0x1111111111111111U; bits != 0; bits &= bits - 1) {
            auto const offset = static_cast<std::size_t>(std::countr_zero(bits) / 4);
            if (std::string_view(at + offset, needle.size()) == needle) return start + offset;
        }
        if (start == final_start) return std::string_view::npos;
    }
}

}  // namespace neon

inline constexpr word_kernels neon_kernels{"NEON",      neon::mask_range, neon::unpack, scalar::scale,
                                           scalar::add, scalar::multiply, neon::sum,    neon::find};

}  // namespace phantomdb::exec::simd

#endif
