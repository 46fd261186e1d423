#pragma once

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/mvcc/row_joiner.hpp>
#include <phantomdb/storage/block_codec.hpp>

#include <algorithm>
#include <memory>

namespace phantomdb::mvcc {

namespace {

struct pinned_row : storage::pinned_bytes {
    std::string bytes;
};

bool unpack_value(codec::large_value const& one, std::string_view packed, char* into) {
    using storage::block_codec;
    block_codec const method = one.stored_bytes < one.bytes ? block_codec::lz4 : block_codec::raw;
    return storage::decompress(static_cast<std::uint8_t>(method), packed, into, one.bytes) &&
           codec::crc32c(std::string_view(into, one.bytes)) == one.checksum;
}

}  // namespace

void join_row(std::string_view key, storage::stored_value& stored, codec::wanted_values wanted, chunk_source chunks) {
    if (wanted.is_raw || codec::is_chunk_key(key)) return;
    auto const row = codec::split_row::parse(stored.value);
    if (row.values.empty()) return;
    // The chunks come first, so a false reference allocates nothing.
    std::string packed;
    for (codec::large_value const& one : row.values) {
        if (!wanted.has(one.column)) continue;
        std::size_t const expected = packed.size() + one.stored_bytes;
        packed.reserve(std::min(expected, most_joined_bytes));
        chunks(codec::chunk_key(key, one.column, 0), codec::chunk_key(key, one.column, one.chunks()), packed);
        if (packed.size() != expected) return;
    }
    if (packed.empty()) {
        stored.value = row.inner;
        return;
    }
    auto whole = std::make_unique<pinned_row>();
    std::string_view rest = packed;
    bool is_intact = true;
    whole->bytes = row.join(wanted, [&](codec::large_value const& one, char* into) {
        is_intact = is_intact && unpack_value(one, rest.substr(0, one.stored_bytes), into);
        rest.remove_prefix(one.stored_bytes);
    });
    if (!is_intact) return;
    whole->on_unpinned = [](storage::pinned_bytes* last) { delete static_cast<pinned_row*>(last); };
    stored.value = whole->bytes;
    stored.pin = storage::byte_pin(*whole.release());
}

std::vector<storage::slice>& row_joiner::begin_batch() {
    batch_.clear();
    position_ = 0;
    return batch_;
}

std::span<storage::slice const> row_joiner::next(std::size_t most, codec::wanted_values wanted, chunk_source chunks) {
    lent_.clear();
    std::size_t const first = position_;
    for (std::size_t bytes = 0; has_more() && position_ - first < most && bytes < most_joined_bytes; ++position_) {
        storage::slice& entry = batch_[position_];
        if (!codec::looks_split(entry.value)) continue;
        storage::stored_value stored{entry.value};
        join_row(entry.key, stored, wanted, chunks);
        if (stored.pin) lent_.push_back(std::move(stored.pin));
        entry.value = stored.value;
        bytes += entry.value.size();
    }
    return std::span(batch_).subspan(first, position_ - first);
}

}  // namespace phantomdb::mvcc
