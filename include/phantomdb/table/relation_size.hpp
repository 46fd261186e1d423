/// @file Defines `stored_bytes`: how much room an object's keys and values take.
#pragma once

#include <phantomdb/codec/split_row.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/storage/damage.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <array>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::exec {

/// Bytes of keys and values that begin with `object`. A store that knows says so: `snapshot.bytes(from, to)`. Of others the
/// first entries are looked at and stand for the rest, of which the store knows the number; small objects come out exactly.
/// O(log n). `View` is a mvcc::read_view.
template <class View>
std::uint64_t stored_bytes(View const& view, schema::object_id object, std::uint64_t most_looked_at = 4096) {
    std::string from, to;
    schema::append_id(from, object);
    schema::append_id(to, object + 1);
    if constexpr (requires { view.base().bytes(from, to); }) {
        return view.base().bytes(from, to);
    } else {
        std::array<storage::slice, 256> entries;
        std::uint64_t seen = 0, bytes = 0;
        auto scan = view.scan(from, to, codec::wanted_values::raw());
        bool all = false;
        while (seen < most_looked_at) {
            std::size_t n = 0;
            if (!storage::avoids_damage([&] { n = scan.next_chunk(std::span<storage::slice>(entries)); })) break;
            for (std::size_t i = 0; i < n; ++i) bytes += entries[i].key.size() + entries[i].value.size();
            seen += n;
            if (n == 0) {
                all = true;
                break;
            }
        }
        if (all || seen == 0) return bytes;
        std::uint64_t const count = view.estimate(from, to);
        return count <= seen ? bytes
                             : static_cast<std::uint64_t>(static_cast<double>(bytes) / static_cast<double>(seen) *
                                                          static_cast<double>(count));
    }
}

/// Returns the size of an index, or of a table with its large values.
template <class View>
std::uint64_t relation_bytes(View const& view, schema::object_id object) {
    return stored_bytes(view, object) + stored_bytes(view, object | codec::chunk_object_bit, 256);
}

/// Blocks of postings differ too much in size for the first few to stand for the rest, so this reads many more.
template <class View>
std::uint64_t search_index_bytes(View const& view, schema::object_id index) {
    return stored_bytes(view, index, 1 << 20);
}

}  // namespace phantomdb::exec
