/// @file Defines a grid of 2^64 by 2^64 cells over the plane, and the Z-order of its cells. Both are part of stored keys.
///
/// Up to 2^38 from the origin, cells are 2^-24 wide, which is less than the tolerance of the geometric operators. Further
/// out, each double has a cell of its own. The bits of doubles alone would give ever thinner cells towards the axes.
#pragma once

#include <phantomdb/value/datum.hpp>

#include <algorithm>
#include <bit>
#include <cmath>
#include <cstdint>

namespace phantomdb::search::grid {

inline constexpr double cells_per_unit = 0x1p24, linear_end = 0x1p38;
inline constexpr std::uint64_t linear_cells = std::uint64_t{1} << 62;
/// The origin is off center, so that the axes and whole numbers do not lie on the borders of large quadrants.
inline constexpr std::uint64_t origin = 0x8055'5555'5555'5555;
inline constexpr auto linear_end_bits = std::bit_cast<std::uint64_t>(linear_end);

/// The result does not decrease as the coordinate grows. NaN shares the cell of infinity.
inline std::uint64_t cell_of(double coordinate) {
    if (std::isnan(coordinate)) coordinate = HUGE_VAL;
    double const size = std::abs(coordinate);
    std::uint64_t const cells = size < linear_end ? static_cast<std::uint64_t>(size * cells_per_unit)
                                                  : std::bit_cast<std::uint64_t>(size) - linear_end_bits + linear_cells;
    return coordinate < 0 ? origin - cells : origin + cells;
}

/// Returns the coordinate in the cell that is nearest to zero.
inline double coordinate_of(std::uint64_t cell) {
    std::uint64_t const cells = std::min(cell < origin ? origin - cell : cell - origin, cell_of(HUGE_VAL) - origin);
    double const size = cells < linear_cells ? static_cast<double>(cells) / cells_per_unit
                                             : std::bit_cast<double>(cells - linear_cells + linear_end_bits);
    return cell < origin ? -size : size;
}

/// Mask n has alternating runs of 2^n ones and zeros.
inline constexpr std::uint64_t run_masks[] = {0x5555'5555'5555'5555, 0x3333'3333'3333'3333, 0x0f0f'0f0f'0f0f'0f0f,
                                              0x00ff'00ff'00ff'00ff, 0x0000'ffff'0000'ffff, 0x0000'0000'ffff'ffff};

/// Moves bit n to bit 2n.
inline uint128 spread_bits(std::uint64_t number) {
    auto const spread_half = [](std::uint64_t bits) {
        for (int n = 4; n >= 0; --n) bits = (bits | bits << (1 << n)) & run_masks[n];
        return bits;
    };
    return uint128{spread_half(number >> 32)} << 64 | spread_half(number & UINT32_MAX);
}

/// Moves bit 2n to bit n.
inline std::uint64_t gather_bits(uint128 code) {
    auto const gather_half = [](std::uint64_t bits) {
        bits &= run_masks[0];
        for (int n = 0; n < 5; ++n) bits = (bits | bits >> (1 << n)) & run_masks[n + 1];
        return bits;
    };
    return gather_half(static_cast<std::uint64_t>(code >> 64)) << 32 | gather_half(static_cast<std::uint64_t>(code));
}

inline uint128 z_code(std::uint64_t x, std::uint64_t y) { return spread_bits(x) << 1 | spread_bits(y); }

/// The borders belong to the rectangle.
struct rectangle {
    std::uint64_t left, bottom, right, top;
};

/// Covers the rectangle with at most `max_quadrants` equal quadrants, which must be 4 or more. Calls `visit` with the
/// first and the last code of each.
template <class Visitor>
void cover(rectangle const& area, std::uint64_t max_quadrants, Visitor const& visit) {
    auto level =
        static_cast<int>(std::bit_width(std::max(area.right - area.left, area.top - area.bottom) / max_quadrants));
    auto const count = [&](std::uint64_t first, std::uint64_t last) { return (last >> level) - (first >> level) + 1; };
    while (count(area.left, area.right) * count(area.bottom, area.top) > max_quadrants) ++level;
    for (std::uint64_t i = 0; i < count(area.left, area.right); ++i) {
        for (std::uint64_t j = 0; j < count(area.bottom, area.top); ++j) {
            uint128 const first = z_code((area.left >> level) + i, (area.bottom >> level) + j) << 2 * level;
            visit(first, first | ((uint128{1} << 2 * level) - 1));
        }
    }
}

}  // namespace phantomdb::search::grid
