/// @file Defines `page_reader`, which reads, checks and decompresses the pages of a column chunk.
#pragma once

#include <phantomdb/formats/byte_source.hpp>
#include <phantomdb/formats/parquet/limits.hpp>
#include <phantomdb/formats/parquet/metadata.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::formats::parquet {

struct page {
    page_header header;
    std::string_view levels;  ///< Only a data page of version 2 has its levels apart from its body.
    std::string_view body;
};

/// The file and the budget must outlive the reader. The chunk must lie within the file.
class page_reader {
public:
    page_reader(byte_source const& file, column_chunk const& chunk, memory_budget& budget);
    page_reader(page_reader const&) = delete;
    page_reader& operator=(page_reader const&) = delete;

    /// Returns the next page, which is valid until the next call. The caller knows from the entry counts when to stop.
    page next();

private:
    std::string_view look_ahead(std::size_t least_bytes);
    page_header read_header();

    byte_source const& file_;
    memory_budget& budget_;
    codec compression_;
    std::uint64_t position_;
    std::uint64_t end_;
    std::size_t charged_bytes_ = 0;
    std::string_view window_;  ///< These bytes of the file start at `position_`.
    std::string file_buffer_;
    std::string page_buffer_;
};

}  // namespace phantomdb::formats::parquet
