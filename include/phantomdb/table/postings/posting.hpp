/// @file Defines `posting`, which says that a row has a key, and the row IDs that postings are sorted by.
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/codec/varint.hpp>

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <string>
#include <string_view>

namespace phantomdb::postings {

/// A row key without its table's ID. Most fit into `head`, and compare as one integer. No row key is a prefix of another, so
/// the padding cannot make two of them equal.
struct row_id {
    static constexpr std::size_t head_bytes = 8;

    std::uint64_t head = 0;           ///< The first bytes are big-endian and padded with zeros.
    char const* tail_data = nullptr;  ///< The other bytes are borrowed.
    std::size_t size = 0;

    static row_id of(std::string_view bytes) {
        std::uint64_t first = 0;
        for (std::size_t i = 0; i < std::min(bytes.size(), head_bytes); ++i)
            first |= std::uint64_t{static_cast<unsigned char>(bytes[i])} << (56 - 8 * i);
        return {first, bytes.size() > head_bytes ? &bytes[head_bytes] : nullptr, bytes.size()};
    }
    std::string_view tail() const { return {tail_data, size > head_bytes ? size - head_bytes : 0}; }

    void append_to(std::string& out) const {
        std::uint64_t const ordered = codec::to_big(head);
        out.append(reinterpret_cast<char const*>(&ordered), std::min(size, head_bytes));
        if (size > head_bytes) out += tail();
    }
    row_id copied_to(arena& memory) const {
        return size > head_bytes ? row_id{head, &memory.copy(tail()).front(), size} : *this;
    }

    friend bool operator<(row_id const& a, row_id const& b) {
        return a.head != b.head ? a.head < b.head : a.size > head_bytes && a.tail() < b.tail();
    }
    friend bool operator==(row_id const& a, row_id const& b) {
        return a.head == b.head && (a.size <= head_bytes || a.tail() == b.tail());
    }
};

struct posting {
    row_id row;
    std::uint64_t payload = 0;
};

/// The payload of a BM25 posting.
struct term_frequency {
    std::uint32_t count = 0;   ///< The document has the term this many times.
    std::uint32_t length = 0;  ///< The document has this many terms.

    static term_frequency of(std::uint64_t payload) {
        return {static_cast<std::uint32_t>(payload), static_cast<std::uint32_t>(payload >> 32)};
    }
    std::uint64_t payload() const { return std::uint64_t{length} << 32 | count; }
};

}  // namespace phantomdb::postings
