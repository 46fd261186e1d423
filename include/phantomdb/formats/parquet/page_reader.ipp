#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/compression.hpp>
#include <phantomdb/formats/parquet/page_reader.hpp>

#include <algorithm>

namespace phantomdb::formats::parquet {

page_reader::page_reader(byte_source const& file, column_chunk const& chunk, memory_budget& budget)
    : file_(file),
      budget_(budget),
      compression_(chunk.compression),
      position_(static_cast<std::uint64_t>(chunk.first_offset())),
      end_(position_ + static_cast<std::uint64_t>(chunk.compressed_bytes)) {
    // Old versions of parquet-mr leave the header of the dictionary page out of a chunk's size.
    constexpr std::uint64_t uncounted_header_bytes = 100;
    end_ = std::min(end_ + uncounted_header_bytes, file.size());
}

/// Returns the bytes from the position on. They are fewer than `least_bytes` only at the end of the chunk.
std::string_view page_reader::look_ahead(std::size_t least_bytes) {
    if (window_.size() >= least_bytes) return window_;
    constexpr std::uint64_t read_ahead_bytes = 16 << 10;
    window_ = file_.read(position_, std::min(end_ - position_, least_bytes + read_ahead_bytes), file_buffer_);
    return window_;
}

page_header page_reader::read_header() {
    // A header does not state its length, and its statistics may hold long values.
    for (std::size_t wanted = 256;; wanted *= 16) {
        std::string_view bytes = look_ahead(wanted);
        try {
            page_header const header = parse_page_header(bytes);
            position_ += window_.size() - bytes.size();
            window_ = bytes;
            return header;
        } catch (error const&) {
            if (window_.size() < wanted || wanted >= max_page_header_bytes) throw;
        }
    }
}

page page_reader::next() {
    check_cancelled();
    page_header const header = read_header();
    auto const stored_size = static_cast<std::size_t>(header.compressed_bytes);
    auto const size = static_cast<std::size_t>(header.uncompressed_bytes);
    if (stored_size > end_ - position_) throw_damaged("a page extends past its column chunk");
    if (std::max(size, stored_size) > max_page_bytes) throw_past_limit("a page of more than 1 GB");
    if (std::size_t const needed = std::max(stored_size, file_buffer_.size()) + size; needed > charged_bytes_) {
        budget_.charge(needed - charged_bytes_);
        charged_bytes_ = needed;
    }

    std::string_view const stored = look_ahead(stored_size).substr(0, stored_size);
    position_ += stored_size;
    window_.remove_prefix(stored_size);
    if (header.crc && *header.crc != page_checksum(stored)) throw_damaged("a page does not match its checksum");

    std::size_t const level_size =
        static_cast<std::size_t>(header.repetition_bytes) + static_cast<std::size_t>(header.definition_bytes);
    if (level_size > std::min(size, stored_size)) throw_damaged("the levels of a page are longer than the page");
    codec const method = header.is_compressed ? compression_ : codec::uncompressed;
    return {header, stored.substr(0, level_size),
            decompress(method, stored.substr(level_size), size - level_size, page_buffer_)};
}

}  // namespace phantomdb::formats::parquet
