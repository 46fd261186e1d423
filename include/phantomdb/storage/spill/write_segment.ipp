#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/spill/write_segment.hpp>

namespace phantomdb::storage {

namespace {

constexpr std::size_t write_segment_bytes = std::size_t{768} << 10, write_block_bytes = 4096;

/// A key sets five bits in one word of the Bloom filter.
struct segment_filter_bits {
    segment_filter_bits(std::uint64_t hash, std::size_t filter_bytes)
        : offset(((hash >> 32) * (filter_bytes / 8) >> 32) * 8) {
        for (unsigned shift = 0; shift < 30; shift += 6) mask |= std::uint64_t{1} << (hash >> shift & 63);
    }

    std::size_t offset;
    std::uint64_t mask = 0;
};

std::string segment_filter(std::vector<std::uint64_t> const& hashes) {
    std::string filter((hashes.size() / 5 + 1) * 8, '\0');
    for (std::uint64_t const hash : hashes) {
        segment_filter_bits const bits(hash, filter.size());
        codec::store_fixed(&filter[bits.offset], codec::load_fixed<std::uint64_t>(&filter[bits.offset]) | bits.mask);
    }
    return filter;
}

void append_checksum(std::string& bytes, std::size_t from) {
    codec::append_fixed(bytes, codec::crc32c(std::string_view(bytes).substr(from)));
}

std::string read_checked(spill_extent const& extent, std::size_t offset, std::size_t size) {
    std::string bytes;
    extent.read(offset, size, bytes);
    auto const checksum = codec::load_fixed<std::uint32_t>(&bytes[size - 4]);
    bytes.resize(size - 4);
    if (codec::crc32c(bytes) != checksum) throw_damaged_spill_file();
    return bytes;
}

std::size_t resident_size(segment_index const& index) {
    return index.bytes.size() + index.blocks.capacity() * sizeof(segment_index::block);
}

}  // namespace

bool segment_index::may_contain(std::string_view key) const {
    segment_filter_bits const bits(std::hash<std::string_view>{}(key), filter.size());
    return (codec::load_fixed<std::uint64_t>(&filter[bits.offset]) & bits.mask) == bits.mask;
}

std::size_t segment_index::block_for(std::string_view key) const {
    return static_cast<std::size_t>(
        std::ranges::upper_bound(blocks.begin() + 1, blocks.end(), key, {}, &block::first_key) - blocks.begin() - 1);
}

segment_sequence segment_file::write(routed_cursor& source) {
    segment_sequence segments;
    for (std::string buffer; source.valid(); buffer.clear()) {
        check_cancelled();
        segments.push_back(write_one(source, buffer));
    }
    return segments;
}

std::shared_ptr<write_segment const> segment_file::write_one(routed_cursor& source, std::string& bytes) {
    std::string first_key(source.key()), block_list;
    std::vector<std::uint64_t> hashes;
    std::size_t last_offset = 0;
    auto const has_more = [&, object = object_of(first_key)] {
        return source.valid() && object_of(source.key()) == object;
    };
    while (bytes.size() < write_segment_bytes && has_more()) {
        std::size_t const block_offset = bytes.size();
        codec::append_bytes(block_list, source.key());
        for (; bytes.size() - block_offset < write_block_bytes && has_more(); source.next()) {
            std::string_view const key = source.key();
            last_offset = bytes.size();
            hashes.push_back(std::hash<std::string_view>{}(key));
            entry_block::append(bytes, {key, source.value(), source.lsn()});
        }
        append_checksum(bytes, block_offset);
        codec::append_varint(block_list, bytes.size() - block_offset);
    }
    std::string_view last_entry = std::string_view(bytes).substr(last_offset);
    std::string last_key(entry_block::take(last_entry).key);
    std::size_t const index_offset = bytes.size();
    codec::append_bytes(bytes, segment_filter(hashes));
    bytes += block_list;
    append_checksum(bytes, index_offset);
    spill_extent extent = file_->write(bytes);
    return std::make_shared<write_segment const>(
        write_segment{std::move(first_key), std::move(last_key), std::move(extent), index_offset, ++last_number_, {}});
}

std::shared_ptr<segment_index const> segment_file::index_of(write_segment const& segment) {
    std::lock_guard const hold(mutex_);
    if (auto cached = segment.cached_index.lock()) return cached;
    auto index = std::make_shared<segment_index>();
    index->bytes = read_checked(segment.extent, segment.index_offset, segment.extent.size() - segment.index_offset);
    std::string_view rest = index->bytes;
    if (!codec::take_bytes(rest, index->filter) || index->filter.size() < 8) throw_damaged_spill_file();
    for (std::uint64_t offset = 0, size = 0; offset < segment.index_offset; offset += size) {
        std::string_view key;
        if (!codec::take_bytes(rest, key) || !codec::take_varint(rest, size)) throw_damaged_spill_file();
        index->blocks.push_back({key, offset, size});
    }
    indexes_.push_back(index);
    index_bytes_ += resident_size(*index);
    for (; indexes_.size() > 32 && !grant_.covers(index_bytes_); indexes_.pop_front())
        index_bytes_ -= resident_size(*indexes_.front());
    segment.cached_index = index;
    return index;
}

entry_block segment_file::block_of(write_segment const& segment, segment_index::block const& place) {
    std::lock_guard const hold(mutex_);
    // Blocks with a large value share one slot, which bounds the size of the cache.
    cached_block& slot =
        blocks_[place.size > 8 * write_block_bytes ? 0 : (segment.number + place.offset) % blocks_.size()];
    if (slot.segment != segment.number || slot.offset != place.offset) {
        slot = {segment.number, place.offset, entry_block(read_checked(segment.extent, place.offset, place.size))};
    }
    return slot.block;
}

}  // namespace phantomdb::storage
