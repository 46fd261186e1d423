/// @file Defines how large a shard is and where its middle lies, by estimates and short scans of a `mvcc::read_view`.
///
/// Bytes are those of keys and values, before an engine compresses or pads them. All functions throw what the view throws.
#pragma once

#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::cluster {

/// The keys that one table or index has in one shard.
struct shard_piece {
    std::string first, to;  ///< its first key, and a bound above its last
    std::uint64_t keys = 0, bytes = 0;
};

struct shard_size {
    std::vector<shard_piece> pieces;
    std::uint64_t keys = 0, bytes = 0;
};

/// Adds the keys of [from, to) to `size`. Costs a short scan and an estimate for each object that has some.
template <class View>
void measure_span(View const& view, std::string from, std::string_view to, shard_size& size) {
    constexpr std::uint64_t sample = 32;
    do {
        auto scan = view.scan(from, to, codec::wanted_values::raw());
        storage::slice entry;
        if (!scan.next(entry)) return;
        from = storage::object_end(storage::object_of(entry.key));
        shard_piece piece{std::string(entry.key), std::string(nearer_end(from, to))};
        do {
            piece.bytes += entry.key.size() + entry.value.size();
        } while (++piece.keys < sample && scan.next(entry) && (from.empty() || entry.key < from));
        if (piece.keys == sample) {
            piece.keys = std::max(view.estimate(piece.first, piece.to), sample);
            piece.bytes = piece.bytes * piece.keys / sample;
        }
        size.keys += piece.keys;
        size.bytes += piece.bytes;
        size.pieces.push_back(std::move(piece));
    } while (!from.empty() && (to.empty() || from < to));
}

namespace detail {

template <class Scan>
std::optional<std::string> first_key(Scan scan) {
    storage::slice entry;
    return scan.next(entry) ? std::optional(std::string(entry.key)) : std::nullopt;
}

/// For low < high: above `low` and not above `high`, halfway where both are read as fractions.
inline std::string halfway(std::string low, std::string high) {
    std::string const limit = high;
    std::size_t const size = std::max(low.size(), high.size()) + 1;
    low.resize(size), high.resize(size);
    std::string middle(size, '\0');
    unsigned carry = 0;
    for (std::size_t i = size; i-- > 0; carry >>= 8) {
        carry += static_cast<unsigned char>(low[i]) + unsigned{static_cast<unsigned char>(high[i])};
        middle[i] = static_cast<char>(carry);
    }
    for (char& byte : middle) {
        carry = carry << 8 | static_cast<unsigned char>(byte);
        byte = static_cast<char>(carry >> 1);
        carry &= 1;
    }
    return std::min(middle, limit);
}

/// A key of the piece with about `rank` keys before it. Both bounds snap to real keys, so long common prefixes cost no steps.
template <class View>
std::string key_at_rank(View const& view, shard_piece const& piece, std::uint64_t rank) {
    std::string low = piece.first, high = first_key(view.scan_backward(piece.first, piece.to)).value_or(low);
    for (int steps = 0; steps < 64 && low < high; ++steps) {
        std::string const middle = halfway(low, high);
        std::uint64_t const before = view.estimate(piece.first, middle);
        if (before > rank + piece.keys / 32) {
            high = first_key(view.scan_backward(low, middle)).value_or(low);
        } else {
            low = first_key(view.scan(middle, piece.to)).value_or(high);
            if (before + piece.keys / 32 >= rank) break;
        }
    }
    return low;
}

}  // namespace detail

}  // namespace phantomdb::cluster
