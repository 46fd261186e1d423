#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/formats/parquet/chunk_encoder.hpp>
#include <phantomdb/formats/parquet/chunk_values.hpp>
#include <phantomdb/formats/parquet/compression.hpp>
#include <phantomdb/formats/parquet/integer_encodings.hpp>
#include <phantomdb/formats/parquet/limits.hpp>
#include <phantomdb/formats/parquet/value_buffer.hpp>
#include <phantomdb/value/array.hpp>

#include <cstring>
#include <span>
#include <utility>
#include <vector>

namespace phantomdb::formats::parquet {
namespace {

class chunk_encoder {
public:
    explicit chunk_encoder(column_format const& format) : format_(format) {}

    encoded_chunk encode(std::string_view buffer) && {
        split_rows(buffer);
        dictionary_ = build_dictionary(values_, format_.stored);
        if (dictionary_) add_dictionary_page();
        chunk_.metadata.data_offset = std::ssize(chunk_.pages);
        for (std::size_t i = 1; i < boundaries_.size(); ++i) add_data_page(boundaries_[i - 1], boundaries_[i]);

        chunk_.metadata.type = format_.stored;
        chunk_.metadata.compression = codec::snappy;
        chunk_.metadata.entry_count = std::ssize(definitions_);
        chunk_.metadata.compressed_bytes = std::ssize(chunk_.pages);
        chunk_.statistics.null_count = static_cast<std::int64_t>(definitions_.size() - values_.size());
        set_bounds(chunk_.statistics, dictionary_ ? dictionary_->entries : values_, format_);
        return std::move(chunk_);
    }

private:
    static constexpr std::size_t page_value_bytes = std::size_t{1} << 20;
    static constexpr std::size_t page_entries = 32'768;

    /// These are the definition levels of a list. In other columns, a value has the level 1.
    enum list_level : std::uint32_t { null_list, empty_list, null_element, present_element };

    struct page_boundary {
        std::size_t entry = 0;
        std::size_t value = 0;
    };

    /// Separates the rows into levels and values, and decides where pages end.
    void split_rows(std::string_view buffer) {
        physical const storage = format_.is_list ? physical::text : physical_of(format_.source.id);
        values_.bytes.reserve(buffer.size());
        for (byte_cursor in(buffer); !in.rest().empty();) {
            nullable_datum const entry = take_buffered(in, storage);
            if (format_.is_list) add_list(entry);
            else add_entry(entry, 1);
            page_boundary const start = boundaries_.back();
            if (in.rest().empty() || definitions_.size() - start.entry >= page_entries ||
                values_.range(start.value, values_.size()).size() >= page_value_bytes)
                boundaries_.push_back({definitions_.size(), values_.size()});
        }
    }

    void add_entry(nullable_datum const& entry, std::uint32_t present_level) {
        definitions_.push_back(entry.null ? present_level - 1 : present_level);
        if (entry.null) return;
        format_.append_value(values_.bytes, entry.value);
        values_.end_value();
    }

    void add_list(nullable_datum const& list) {
        repetitions_.push_back(0);
        if (list.null) return definitions_.push_back(null_list);
        array_value const array(list.value.t);
        if (array.size() == 0) return definitions_.push_back(empty_list);
        for (std::size_t i = 0; i < array.size(); ++i) add_entry(array[i], present_element);
        repetitions_.resize(definitions_.size(), 1);
    }

    void append_levels(std::span<std::uint32_t const> levels, unsigned width) {
        std::size_t const start = body_.size();
        append_number(body_, std::uint32_t{0});
        append_hybrid(body_, levels, width);
        auto const length = static_cast<std::uint32_t>(body_.size() - start - sizeof(std::uint32_t));
        std::memcpy(&body_[start], &length, sizeof length);
    }

    void append_plain(chunk_values const& values, std::size_t first, std::size_t end) {
        if (format_.stored == physical_type::boolean) {
            for (std::size_t i = first; i < end; ++i) {
                std::size_t const bit = (i - first) % 8;
                if (bit == 0) body_ += '\0';
                body_.back() = static_cast<char>(body_.back() | values[i][0] << bit);
            }
        } else if (format_.stored == physical_type::bytes) {
            for (std::size_t i = first; i < end; ++i) {
                append_number(body_, static_cast<std::uint32_t>(values[i].size()));
                body_ += values[i];
            }
        } else {
            body_ += values.range(first, end);
        }
    }

    void add_dictionary_page() {
        append_plain(dictionary_->entries, 0, dictionary_->entries.size());
        finish_page(page_type::dictionary, encoding::plain, dictionary_->entries.size());
    }

    void add_data_page(page_boundary start, page_boundary end) {
        std::size_t const entry_count = end.entry - start.entry;
        if (format_.is_list) append_levels(std::span(repetitions_).subspan(start.entry, entry_count), 1);
        append_levels(std::span(definitions_).subspan(start.entry, entry_count), format_.is_list ? 2 : 1);
        if (dictionary_) {
            unsigned const width = dictionary_->index_width();
            body_ += static_cast<char>(width);
            append_hybrid(body_, std::span(dictionary_->indexes).subspan(start.value, end.value - start.value), width);
        } else {
            append_plain(values_, start.value, end.value);
        }
        finish_page(page_type::data, dictionary_ ? encoding::rle_dictionary : encoding::plain, entry_count);
    }

    void finish_page(page_type type, encoding values, std::size_t entry_count) {
        check_cancelled();
        if (body_.size() <= max_page_bytes) compress_snappy(body_, compressed_);
        if (body_.size() > max_page_bytes || compressed_.size() > max_page_bytes)
            raise(errc::program_limit_exceeded, "a value needs a Parquet page of more than 1 GB");
        std::size_t const start = chunk_.pages.size();
        append_page_header(chunk_.pages, {.type = type,
                                          .uncompressed_bytes = static_cast<std::int32_t>(body_.size()),
                                          .compressed_bytes = static_cast<std::int32_t>(compressed_.size()),
                                          .crc = page_checksum(compressed_),
                                          .entry_count = static_cast<std::int32_t>(entry_count),
                                          .values = values});
        chunk_.metadata.uncompressed_bytes += static_cast<std::int64_t>(chunk_.pages.size() - start + body_.size());
        chunk_.pages += compressed_;
        body_.clear();
    }

    column_format const& format_;
    std::vector<std::uint32_t> repetitions_;
    std::vector<std::uint32_t> definitions_;
    chunk_values values_;
    std::vector<page_boundary> boundaries_{page_boundary{0, 0}};
    std::optional<chunk_dictionary> dictionary_;
    std::string body_;
    std::string compressed_;
    encoded_chunk chunk_;
};

}  // namespace

encoded_chunk encode_chunk(column_format const& format, std::string_view buffer) {
    return chunk_encoder(format).encode(buffer);
}

}  // namespace phantomdb::formats::parquet
