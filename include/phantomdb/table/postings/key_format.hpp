/// @file Defines where the parts of a GIN, GiST or BM25 index are in the store.
///
///     delta    index · 0 · column · key · row ID              →  varint payload, or nothing for a tombstone
///     block    index · 1 · column · key · last row ID         →  table/postings/block_format.hpp
///     entry    index · 2 · column · scalars · key · row ID    →  nothing
///     totals   index · 3                                      →  varint documents, varint terms
///
/// The column is one byte. A key and each scalar is a *field*: its bytes with 00 written as 00 FF, and then 00 01. NULL is 00 00.
/// A key above `max_key_bytes` is cut there, and followed by its hash. A column and its key together are a *term*.
///
/// Writers only put deltas, and a delta overrides the blocks. The blocks of one term do not overlap. A BM25 index has a posting
/// under the empty key for each document, and the totals of those that are in blocks.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/table/postings/posting.hpp>

#include <span>
#include <string>
#include <string_view>

namespace phantomdb::postings {

enum class section : char { deltas, blocks, entries, totals };

inline constexpr std::size_t section_bytes = schema::id_bytes + 1, max_key_bytes = 512;
inline constexpr std::string_view null_field{"\0\0", 2}, field_end{"\0\1", 2}, document_term{"\0\0\1", 3};
/// It is above all terms, because an index has at most 32 columns.
inline constexpr std::string_view end_of_terms = "\x7f";

[[noreturn]] inline void throw_damaged() {
    throw error(errc::index_corrupted, "an index contains damaged postings").with_hint("Rebuild it with REINDEX.");
}

[[gnu::always_inline]] inline std::uint64_t take_number(std::string_view& bytes) {
    std::uint64_t number = bytes.empty() ? 0x80 : static_cast<unsigned char>(bytes[0]);
    if (number < 0x80) [[likely]] {
        bytes.remove_prefix(1);
        return number;
    }
    std::string_view rest = bytes;  // The copy lets the caller keep `bytes` in registers.
    if (!codec::take_varint(rest, number)) throw_damaged();
    bytes = rest;
    return number;
}

inline std::string store_key(schema::object_id index, section part, std::string_view rest = {}) {
    std::string key;
    schema::append_id(key, index);
    key += static_cast<char>(part);
    key += rest;
    return key;
}

inline void append_field(std::string& out, std::string_view key) {
    auto const add = [&](char byte) {
        out += byte;
        if (byte == '\0') out += '\xff';
    };
    for (char const byte : key.substr(0, max_key_bytes)) add(byte);
    if (key.size() > max_key_bytes) {
        std::uint64_t const hash = codec::hash64(key);
        for (int shift = 56; shift >= 0; shift -= 8) add(static_cast<char>(hash >> shift));
    }
    out += field_end;
}

/// Returns the position after the field that begins at `start`.
inline std::size_t skip_field(std::string_view bytes, std::size_t start) {
    for (std::size_t at = start; at + 1 < bytes.size(); ++at) {
        if (bytes[at] == '\0' && bytes[at + 1] != '\xff') return at + 2;
    }
    throw_damaged();
}

inline void decode_field(std::string_view field, std::string& key) {
    key.clear();
    for (std::size_t at = 0; at + field_end.size() < field.size(); at += field[at] == '\0' ? 2 : 1) key += field[at];
}

/// Returns the term of a delta or a block.
inline std::string_view term_of(std::string_view key) {
    return key.substr(section_bytes, skip_field(key, section_bytes + 1) - section_bytes);
}

/// Returns the least string above all that begin with `fields`.
inline std::string after_fields(std::string_view fields) {
    std::string end(fields);
    ++end.back();
    return end;
}

struct corpus_totals {
    std::uint64_t documents = 0, terms = 0;

    static corpus_totals of(std::string_view bytes) { return {take_number(bytes), take_number(bytes)}; }
    std::string bytes() const {
        std::string out;
        codec::append_varint(out, documents);
        codec::append_varint(out, terms);
        return out;
    }
    void replace(std::span<posting const> before, std::span<posting const> after) {
        documents += after.size() - before.size();
        for (posting const& document : before) terms -= term_frequency::of(document.payload).length;
        for (posting const& document : after) terms += term_frequency::of(document.payload).length;
    }
    friend bool operator==(corpus_totals const&, corpus_totals const&) = default;
};

}  // namespace phantomdb::postings
