/// @file Defines where the parts of a vector index are in the store. docs/internals/vectors.md explains them.
///
/// A key is `index · section · u32 hash of the prefix · u24 slot · prefix · rest`. The *prefix* has a field
/// (table/postings/key_format.hpp) for each scalar column, and each prefix has a tree of its own. Shards hash the eight
/// bytes after the index's ID.
///
///     section     slot         rest                   value
///     inbox       row hash     row ID                 coarse vector, or nothing for a tombstone
///     codes       partition    partition · u8 part    table/vectors/code_block.hpp
///     locators    row hash     row ID                 u32 partition
///     headers     0                                   `tree_header`
///     nodes       parent       parent · number        u32 rows · u32 parts · coarse vector
///     undefined   0            row ID                 nothing; the row's distance is NULL or NaN
///     outliers    0            row ID                 nothing; the row's distance may overflow or underflow
///
/// A *coarse vector* is an f32 scale and an i16 for each dimension. The children of node 0 are *branches*, and theirs are
/// partitions. Numbers are big-endian in keys, and little-endian in values.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/codec/key.hpp>
#include <phantomdb/table/postings/key_format.hpp>
#include <phantomdb/table/postings/seekable_scan.hpp>

#include <array>
#include <cstring>

namespace phantomdb::vectors {

/// The inbox has the number of a search index's deltas, so `postings::backlog_of` counts both.
enum class section : char { inbox, codes, locators, headers, nodes, undefined, outliers };

/// These bound the rows of a partition, and the last two also the partitions of a branch.
inline constexpr std::size_t min_members = 32, usual_members = 128, max_members = 256;

[[noreturn]] inline void throw_damaged() {
    throw error(errc::index_corrupted, "a vector index is damaged").with_hint("Rebuild it with REINDEX.");
}

template <class T>
T load(std::string_view bytes, std::size_t offset = 0) {
    if (offset + sizeof(T) > bytes.size()) throw_damaged();
    T result;
    std::memcpy(static_cast<void*>(&result), &bytes[offset], sizeof result);
    return result;
}

template <class T>
std::string_view bytes_of(T const& value) {
    return {reinterpret_cast<char const*>(&value), sizeof value};
}

/// Visits the position and the value of each key that exists. It reads in batches, which shards answer in one request each.
inline void each_value(exec::sql_view const& view, std::span<std::string const> keys, codec::wanted_values wanted,
                       function_ref<void(std::size_t, std::string_view)> visit) {
    constexpr std::size_t batch = 128;
    for (std::size_t first = 0; first < keys.size(); first += batch) {
        check_cancelled();
        auto const some = keys.subspan(first, std::min(batch, keys.size() - first));
        std::vector<std::optional<storage::stored_value>> values(some.size());
        view.get_many(std::vector<std::string_view>(some.begin(), some.end()), values, wanted);
        for (std::size_t i = 0; i < values.size(); ++i) {
            if (values[i]) visit(first + i, values[i]->value);
        }
    }
}

/// Entry `i` is the share of a tree's rows that a top-10 search scans to miss at most 2^(-(i + 1) / 2) of the neighbors.
using search_shares = std::array<float, 21>;

struct tree_header {
    std::uint64_t rows = 0;     ///< The partitions hold this many.
    std::uint64_t changes = 0;  ///< This many rows were added or removed since `shares` was measured.
    std::uint32_t last_number = 0;
    search_shares shares{};  ///< They are zero until they are measured.
};
static_assert(sizeof(tree_header) == 104);

/// Borrows the value of a node.
struct node_view {
    std::uint32_t number, rows, parts;
    std::string_view centroid;

    std::string bytes() const { return std::string(bytes_of(rows)).append(bytes_of(parts)).append(centroid); }
};

/// Makes and scans the keys of one tree.
class tree_keys {
public:
    static constexpr std::size_t slot_bytes = 3, slot_offset = schema::id_bytes + 5,
                                 prefix_offset = slot_offset + slot_bytes;

    tree_keys(schema::object_id index, std::string_view prefix) {
        schema::append_id(pattern_, index);
        pattern_ += '\0';
        schema::append_id(pattern_, static_cast<std::uint32_t>(codec::hash64(prefix)));
        pattern_.append(slot_bytes, '\0').append(prefix);
    }

    std::string_view prefix() const { return std::string_view(pattern_).substr(prefix_offset); }
    std::string header() const { return start(section::headers, 0); }
    std::string row(section part, std::string_view id) const {
        constexpr std::uint32_t row_slots = 64;
        bool const is_spread = part == section::inbox || part == section::locators;
        return start(part, is_spread ? static_cast<std::uint32_t>(codec::hash64(id)) % row_slots : 0).append(id);
    }
    std::string codes(std::uint32_t partition, std::size_t part) const {
        return below(section::codes, partition) += static_cast<char>(part);
    }
    std::string node(std::uint32_t parent, std::uint32_t number) const {
        std::string key = below(section::nodes, parent);
        schema::append_id(key, number);
        return key;
    }

    /// Visits the rest and the value of each key of a section, until `visit` returns false.
    bool scan(exec::sql_view const& view, section part,
              function_ref<bool(std::string_view, std::string_view)> visit) const {
        std::string const from = start(part, 0).substr(0, slot_offset);
        long_loop pace;
        for (postings::seekable_scan entries(view, from, codec::prefix_end(from)); entries.is_valid();
             entries.next(), pace.step(64)) {
            bool const is_own = entries.key().substr(prefix_offset).starts_with(prefix());
            if (is_own && !visit(entries.key().substr(pattern_.size()), entries.value())) return false;
        }
        return true;
    }
    void each_child(exec::sql_view const& view, std::uint32_t parent,
                    function_ref<void(node_view const&)> visit) const {
        std::string const from = below(section::nodes, parent);
        for (postings::seekable_scan entries(view, from, codec::prefix_end(from)); entries.is_valid(); entries.next()) {
            std::string_view const value = entries.value();
            visit({__builtin_bswap32(load<std::uint32_t>(entries.key(), from.size())), load<std::uint32_t>(value),
                   load<std::uint32_t>(value, 4), value.substr(8)});
        }
    }
    tree_header read_header(exec::sql_view const& view) const {
        auto const stored = view.get(header());
        return stored ? load<tree_header>(*stored) : tree_header();
    }

private:
    std::string start(section part, std::uint32_t slot) const {
        std::string key = pattern_;
        key[schema::id_bytes] = static_cast<char>(part);
        for (std::size_t i = 1; i <= slot_bytes; ++i, slot >>= 8) key[prefix_offset - i] = static_cast<char>(slot);
        return key;
    }
    std::string below(section part, std::uint32_t number) const {
        std::string key = start(part, number);
        schema::append_id(key, number);
        return key;
    }

    std::string pattern_;
};

}  // namespace phantomdb::vectors
