/// @file Defines `record_pages`, a numbered list of keys with values in a spill file.
///
///     page     records, up to 64 KiB unless it has only one
///     record   varint key length · key · varint value length · value
#pragma once

#include <phantomdb/storage/slice.hpp>
#include <phantomdb/storage/spill/spill_file.hpp>

#include <vector>

namespace phantomdb::storage {

/// One thread at a time may use it. Errors are those of `spill_file`.
class record_pages {
public:
    static constexpr std::size_t page_bytes = std::size_t{64} << 10;

    /// It keeps the `cached_pages` pages in memory that were read last.
    record_pages(std::shared_ptr<spill_file> file, std::size_t cached_pages)
        : file_(std::move(file)), cache_(cached_pages) {}

    std::size_t size() const { return size_; }
    void append(slice record);
    /// Writes the last page, and frees its buffer.
    void seal();
    /// The record is valid while its page is cached.
    slice at(std::size_t number);

private:
    struct page {
        std::size_t end;  // This is the number of the first record behind it.
        std::uint32_t checksum;
        spill_extent extent;
    };
    struct cached_page {
        std::size_t first = 0, end = 0;
        std::uint64_t last_use = 0;
        std::string bytes;
        std::vector<std::uint32_t> offsets;  // It has the records up to one behind the furthest that was read.
    };

    void write_page();
    cached_page& page_of(std::size_t number);

    std::shared_ptr<spill_file> file_;
    std::vector<cached_page> cache_;
    std::vector<page> pages_;
    std::string unwritten_;
    std::size_t size_ = 0;
    std::uint64_t uses_ = 0;
};

}  // namespace phantomdb::storage
