/// @file Defines how large a shard is and where its middle lies, by estimates and short scans of a `mvcc::read_view`.
///
/// Bytes are those of keys and values, before an engine compresses or pads them. All functions throw what the view throws.
#pragma once

#include <phantomdb/cluster/shards/shard_map.hpp>
#include <phantomdb/codec/key.hpp>

#include <algorithm>
#include <cstdint>
#include <functional>
#include <map>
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

/// By the numbers of the shards.
inline std::map<std::uint64_t, std::vector<map_span const*>> spans_by_shard(shard_map const& map) {
    std::map<std::uint64_t, std::vector<map_span const*>> spans;
    for (map_span const& span : map.spans()) {
        if (span.shard != nullptr) spans[span.shard->number].push_back(&span);
    }
    return spans;
}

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

template <class View>
shard_size measure_shard(View const& view, std::vector<map_span const*> const& spans) {
    shard_size size;
    bool const has_chunks = view.get(codec::split_rows_key).has_value();  // Each span can cost an RPC.
    for (map_span const* const span : spans) {
        if (has_chunks || !codec::is_chunk_key(span->from)) measure_span(view, span->from, span->to, size);
    }
    return size;
}

/// Shortens a home to the start of the rows that have to stay together with it.
using cut_rule = std::function<std::string(std::string_view home)>;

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

/// A home near the middle of a shard, with rows on both sides. Nothing where all of its rows have to stay together.
/// The start of a table is preferred to a key inside it.
template <class View>
std::optional<std::string> middle_home(View const& view, shard_map const& map, shard_size const& size,
                                       cut_rule const& cut) {
    struct family {
        std::uint64_t bytes = 0;
        shard_piece const* largest = nullptr;
        std::string first_home;
    };
    std::map<std::uint32_t, family> families;  // by root
    for (shard_piece const& piece : size.pieces) {
        std::string const home = map.home_of(piece.first);
        family& its = families[storage::object_of(home)];
        its.bytes += piece.bytes;
        if (its.largest == nullptr || home < its.first_home) its.first_home = home;
        if (its.largest == nullptr || piece.bytes > its.largest->bytes) its.largest = &piece;
    }
    if (families.empty()) return std::nullopt;
    std::uint64_t before = 0;
    auto middle = families.begin();
    for (; 2 * (before + middle->second.bytes) < size.bytes; ++middle) before += middle->second.bytes;
    auto const& [root, its] = *middle;
    std::uint64_t const behind = size.bytes - before - its.bytes;
    std::optional<std::string> border;
    if (families.size() > 1) border = storage::object_prefix(before >= behind ? root : std::next(middle)->first);
    if (border && 3 * std::max(before, behind) >= size.bytes) return border;

    shard_piece const& piece = *its.largest;
    double const share = static_cast<double>(size.bytes / 2 - before) / static_cast<double>(its.bytes);
    auto const cut_of = [&](std::string_view key) {
        std::string const home = map.home_of(codec::is_chunk_key(key) ? codec::row_key_of_chunk(key) : key);
        return cut ? cut(home) : home;
    };
    std::string const home =
        cut_of(detail::key_at_rank(view, piece, static_cast<std::uint64_t>(share * static_cast<double>(piece.keys))));
    if (home > its.first_home) return home;
    // The first rows that stay together reach beyond the middle.
    std::string const rest = codec::prefix_end(piece.first.substr(0, schema::id_bytes) + home.substr(schema::id_bytes));
    auto const next = rest < piece.to ? detail::first_key(view.scan(rest, piece.to)) : std::nullopt;
    return next ? std::optional(cut_of(*next)) : border;
}

}  // namespace phantomdb::cluster
