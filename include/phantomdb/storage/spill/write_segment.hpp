/// @file Defines `write_segment`: about a megabyte of sorted entries that a write set has moved to its spill file.
///
/// Only the first and last key of a segment stay in memory. Its index is read on demand, and cached within the budget.
///
///     segment   entry blocks · index
///     index     varint length · Bloom filter · for each block: varint key length · first key · varint size
///
/// Each block and the index end with a u32 CRC32C.
#pragma once

#include <phantomdb/storage/spill/entry_block.hpp>
#include <phantomdb/storage/spill/memory_budget.hpp>
#include <phantomdb/storage/spill/spill_file.hpp>

#include <array>
#include <deque>

namespace phantomdb::storage {

struct segment_index {
    struct block {
        std::string_view first_key;
        std::size_t offset, size;
    };

    bool may_contain(std::string_view key) const;
    /// Returns the last block that does not start above `key`, or else the first.
    std::size_t block_for(std::string_view key) const;

    std::string bytes;
    std::string_view filter;
    std::vector<block> blocks;
};

struct write_segment {
    std::string first_key, last_key;
    spill_extent extent;
    std::size_t index_offset;
    std::uint64_t number;
    mutable std::weak_ptr<segment_index const> cached_index;  ///< The mutex of its `segment_file` guards it.
};

/// Segments in key order that do not overlap.
using segment_sequence = std::vector<std::shared_ptr<write_segment const>>;

/// The file and the caches of one write set. One thread at a time may write, and any thread may read.
class segment_file {
public:
    explicit segment_file(spill_account& account) : file_(std::make_shared<spill_file>(account)), grant_(&account) {}

    /// Writes the entries of `source` from its position on. A segment has keys of one table or index only.
    segment_sequence write(routed_cursor& source);

    std::shared_ptr<segment_index const> index_of(write_segment const& segment);
    entry_block block_of(write_segment const& segment, segment_index::block const& place);

private:
    struct cached_block {
        std::uint64_t segment = 0;
        std::size_t offset = 0;
        entry_block block;
    };

    std::shared_ptr<write_segment const> write_one(routed_cursor& source, std::string& bytes);

    std::shared_ptr<spill_file> const file_;
    std::uint64_t last_number_ = 0;
    std::mutex mutex_;
    memory_grant grant_;
    std::deque<std::shared_ptr<segment_index const>> indexes_;
    std::size_t index_bytes_ = 0;
    std::array<cached_block, 61> blocks_;
};

}  // namespace phantomdb::storage
