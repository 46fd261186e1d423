/// @file Defines `key_filter`, which drops the left rows of a hash join that have no partner before they are hashed.
#pragma once

#include <phantomdb/exec/vector/chunk.hpp>
#include <phantomdb/exec/vector/narrow/operations.hpp>

#include <algorithm>
#include <bit>
#include <cstdint>
#include <vector>

namespace phantomdb::exec {

/// Holds the integers of one key column as a bitmap. If they are close together, it has a bit for each number between
/// the least and the greatest, and is exact. Otherwise it has 16 to 32 bits for each key, and up to one other number in
/// 16 passes.
class key_filter {
public:
    /// `range` includes all of `keys`.
    key_filter(std::span<std::int64_t const> keys, word_range range, std::size_t column) : column_(column) {
        constexpr std::uint64_t dense_bits_per_key = 64, hashed_bits_per_key = 16, small_bits = 1 << 18;
        auto const origin = static_cast<std::uint64_t>(range.least);
        std::uint64_t const span = static_cast<std::uint64_t>(range.greatest) - origin;
        if (span < std::max<std::uint64_t>(small_bits, keys.size() * dense_bits_per_key)) {
            place_ = {origin, 1, 0, span + 1};
        } else {
            std::uint64_t const bits = std::bit_ceil(keys.size() * hashed_bits_per_key);
            place_ = {0, 0x9e3779b97f4a7c15U, 64 - std::countr_zero(bits), bits};
        }
        words_.resize(place_.outside / 64 + 1);
        for (std::int64_t const key : keys) words_[place_(key) / 64] |= std::uint64_t{1} << place_(key) % 64;
    }

    /// Each thread counts for itself what a filter has achieved.
    struct yield {
        std::uint64_t seen = 0, kept = 0;

        /// Returns false once the filter has kept more than seven in eight of many rows.
        bool pays() const { return seen < 16 * chunk_capacity || kept < seen - seen / 8; }
    };

    /// Leaves the rows whose key may be in the bitmap. `selection` may be the unit's own.
    void narrow(std::span<column_vector const> keys, chunk& unit, std::uint16_t* selection, yield& counts) const {
        column_vector const& key = keys[column_];
        auto const may_have = [place = place_, words = words_.data()](std::int64_t value) {
            std::uint64_t const bit = place(value);
            return (words[bit / 64] >> bit % 64 & 1) != 0;
        };
        std::size_t const kept =
            key.is_narrow()
                ? select_if(unit, selection, [=, values = key.words](std::size_t row) { return may_have(values[row]); })
                : select_if(unit, selection,
                            [&](std::size_t row) { return !is_null_at(key, row) && may_have(integer_at(key, row)); });
        counts.seen += unit.count;
        counts.kept += kept;
        if (kept != unit.count) unit.selection = selection;
        unit.count = kept;
    }

private:
    struct bit_place {
        std::uint64_t origin, factor;
        int shift;
        std::uint64_t outside;  // This is the last bit, which is never set.

        std::uint64_t operator()(std::int64_t value) const {
            return std::min((static_cast<std::uint64_t>(value) - origin) * factor >> shift, outside);
        }
    };

    std::size_t column_;
    bit_place place_{};
    std::vector<std::uint64_t> words_;
};

}  // namespace phantomdb::exec
