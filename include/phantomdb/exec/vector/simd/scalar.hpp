/// @file Defines the scalar form of `word_kernels`. The other forms use it for their last rows.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/exec/vector/simd/word_kernels.hpp>

#include <algorithm>

namespace phantomdb::exec::simd {

/// Calls `use` with a value of the unsigned type that has `code_bytes`.
template <class Use>
void with_code_type(std::size_t code_bytes, Use const& use) {
    if (code_bytes == 1) use(std::uint8_t{});
    else if (code_bytes == 2) use(std::uint16_t{});
    else if (code_bytes == 4) use(std::uint32_t{});
    else use(std::uint64_t{});
}

inline code_array codes_from(code_array codes, std::size_t first) {
    return {codes.bytes + first * codes.code_bytes, codes.code_bytes, codes.count - first};
}

constexpr std::int64_t wrapping_add(std::int64_t a, std::int64_t b) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) + static_cast<std::uint64_t>(b));
}
constexpr std::int64_t wrapping_multiply(std::int64_t a, std::int64_t b) {
    return static_cast<std::int64_t>(static_cast<std::uint64_t>(a) * static_cast<std::uint64_t>(b));
}

namespace scalar {

inline void mask_range(code_array codes, std::uint64_t least, std::uint64_t span, std::uint64_t* mask) {
    with_code_type(codes.code_bytes, [=]<class Code>(Code) {
        for (std::size_t first = 0; first < codes.count; first += 64) {
            std::uint64_t bits = 0;
            for (std::size_t row = std::min(first + 64, codes.count); row-- > first;) {
                auto const code = codec::load_fixed<Code>(codes.bytes + row * sizeof(Code));
                bits = 2 * bits + (static_cast<Code>(code - least) <= span ? 1 : 0);
            }
            mask[first / 64] = bits;
        }
    });
}

inline void unpack(code_array codes, std::int64_t base, std::int64_t* words) {
    with_code_type(codes.code_bytes, [=]<class Code>(Code) {
        for (std::size_t row = 0; row < codes.count; ++row) {
            auto const code = codec::load_fixed<Code>(codes.bytes + row * sizeof(Code));
            words[row] = wrapping_add(base, static_cast<std::int64_t>(code));
        }
    });
}

inline void scale(std::int64_t const* a, std::int64_t factor, std::int64_t offset, std::size_t count,
                  std::int64_t* out) {
    for (std::size_t row = 0; row < count; ++row) out[row] = wrapping_add(wrapping_multiply(a[row], factor), offset);
}

inline void add(std::int64_t const* a, std::int64_t const* b, std::int64_t factor, std::size_t count,
                std::int64_t* out) {
    for (std::size_t row = 0; row < count; ++row) out[row] = wrapping_add(a[row], wrapping_multiply(b[row], factor));
}

inline void multiply(std::int64_t const* a, std::int64_t const* b, std::size_t count, std::int64_t* out) {
    for (std::size_t row = 0; row < count; ++row) out[row] = wrapping_multiply(a[row], b[row]);
}

inline std::int64_t sum(std::int64_t const* words, std::size_t count) {
    std::int64_t total = 0;
    for (std::size_t row = 0; row < count; ++row) total = wrapping_add(total, words[row]);
    return total;
}

inline std::size_t find(std::string_view text, std::string_view needle) { return text.find(needle); }

}  // namespace scalar

inline constexpr word_kernels scalar_kernels{"scalar",    scalar::mask_range, scalar::unpack, scalar::scale,
                                             scalar::add, scalar::multiply,   scalar::sum,    scalar::find};

}  // namespace phantomdb::exec::simd
