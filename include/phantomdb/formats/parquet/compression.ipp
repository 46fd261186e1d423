#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/formats/parquet/bytes.hpp>
#include <phantomdb/formats/parquet/compression.hpp>

#include <brotli/decode.h>
#include <lz4.h>
#include <snappy.h>
#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include <algorithm>
#include <memory>
#include <new>
#include <span>

namespace phantomdb::formats::parquet {
namespace {

/// The result of one attempt to decompress a page.
enum class page_fit : std::uint8_t { exact, needs_more_room, invalid };

page_fit exact_if(bool is_exact) { return is_exact ? page_fit::exact : page_fit::invalid; }

page_fit expand_snappy_page(std::string_view input, std::span<char> out) {
    std::size_t size = 0;
    if (!snappy::GetUncompressedLength(input.data(), input.size(), &size)) return page_fit::invalid;
    return exact_if(size == out.size() && snappy::RawUncompress(input.data(), input.size(), out.data()));
}

/// A page may consist of several gzip members.
page_fit expand_gzip_page(std::string_view input, std::span<char> out) {
    constexpr int detect_header = 32;
    z_stream stream{};
    if (inflateInit2(&stream, MAX_WBITS + detect_header) != Z_OK) throw std::bad_alloc();
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.data()));
    stream.avail_in = static_cast<uInt>(input.size());
    stream.next_out = reinterpret_cast<Bytef*>(out.data());
    stream.avail_out = static_cast<uInt>(out.size());
    int status = inflate(&stream, Z_FINISH);
    while (status == Z_STREAM_END && stream.avail_in != 0 && inflateReset(&stream) == Z_OK)
        status = inflate(&stream, Z_FINISH);
    bool const is_full = stream.avail_out == 0;
    inflateEnd(&stream);
    if (status == Z_BUF_ERROR && is_full) return page_fit::needs_more_room;
    return exact_if(status == Z_STREAM_END && is_full);
}

page_fit expand_zstd_page(std::string_view input, std::span<char> out) {
    std::size_t const result = ZSTD_decompress(out.data(), out.size(), input.data(), input.size());
    if (ZSTD_getErrorCode(result) == ZSTD_error_dstSize_tooSmall) return page_fit::needs_more_room;
    return exact_if(result == out.size());
}

page_fit expand_brotli_page(std::string_view input, std::span<char> out) {
    std::unique_ptr<BrotliDecoderState, decltype(&BrotliDecoderDestroyInstance)> const decoder(
        BrotliDecoderCreateInstance(nullptr, nullptr, nullptr), &BrotliDecoderDestroyInstance);
    if (!decoder) throw std::bad_alloc();
    auto const* next_in = reinterpret_cast<std::uint8_t const*>(input.data());
    auto* next_out = reinterpret_cast<std::uint8_t*>(out.data());
    std::size_t input_left = input.size();
    std::size_t room = out.size();
    auto const result = BrotliDecoderDecompressStream(decoder.get(), &input_left, &next_in, &room, &next_out, nullptr);
    if (result == BROTLI_DECODER_RESULT_NEEDS_MORE_OUTPUT) return page_fit::needs_more_room;
    return exact_if(result == BROTLI_DECODER_RESULT_SUCCESS && room == 0);
}

/// Returns the size of the output, or a negative number.
int expand_lz4_block(std::string_view input, std::span<char> out) {
    return LZ4_decompress_safe(input.data(), out.data(), static_cast<int>(input.size()), static_cast<int>(out.size()));
}

page_fit expand_raw_lz4_page(std::string_view input, std::span<char> out) {
    return exact_if(expand_lz4_block(input, out) == std::ssize(out));
}

/// A Hadoop frame has its expanded size, and then blocks that each follow their compressed size. Sizes are big-endian.
bool expand_hadoop_frames(std::string_view input, std::span<char> out) {
    auto const take_size = [&](std::size_t& size) {
        if (input.size() < 4) return false;
        size = __builtin_bswap32(load<std::uint32_t>(input));
        input.remove_prefix(4);
        return true;
    };
    while (!input.empty()) {
        std::size_t frame_left = 0;
        if (!take_size(frame_left) || frame_left > out.size()) return false;
        while (frame_left > 0) {
            std::size_t block_size = 0;
            if (!take_size(block_size) || block_size > input.size()) return false;
            int const expanded = expand_lz4_block(input.substr(0, block_size), out.first(frame_left));
            if (expanded < 0) return false;
            input.remove_prefix(block_size);
            out = out.subspan(static_cast<std::size_t>(expanded));
            frame_left -= static_cast<std::size_t>(expanded);
        }
    }
    return out.empty();
}

/// Older versions of Arrow wrote a raw block under the number of Hadoop's codec.
page_fit expand_hadoop_lz4_page(std::string_view input, std::span<char> out) {
    return expand_hadoop_frames(input, out) ? page_fit::exact : expand_raw_lz4_page(input, out);
}

struct page_expander {
    page_fit (*expand)(std::string_view input, std::span<char> out);
    /// The first attempt has this many bytes for each byte of input. Snappy and LZ4 cannot expand further.
    std::size_t first_ratio;
};

page_expander expander_of(codec method) {
    switch (method) {
        case codec::snappy: return {expand_snappy_page, 22};
        case codec::gzip: return {expand_gzip_page, 64};
        case codec::brotli: return {expand_brotli_page, 64};
        case codec::zstd: return {expand_zstd_page, 64};
        case codec::hadoop_lz4: return {expand_hadoop_lz4_page, 256};
        case codec::lz4_raw: return {expand_raw_lz4_page, 256};
        default: break;
    }
    std::string const name = method == codec::lzo ? "LZO" : "number " + std::to_string(static_cast<int>(method));
    throw error(errc::feature_not_supported, "the Parquet compression codec " + name + " is not supported")
        .with_hint("Write the file again with Snappy, gzip, Zstandard, LZ4 or Brotli.");
}

}  // namespace

std::string_view decompress(codec method, std::string_view input, std::size_t size, std::string& buffer) {
    if (method == codec::uncompressed) {
        if (input.size() != size) throw_damaged("a page does not have the size that its header states");
        return input;
    }
    page_expander const expander = expander_of(method);
    if (size == 0) return {};
    constexpr std::size_t usual_page_bytes = std::size_t{2} << 20;
    std::size_t room = std::min(size, std::max({input.size() * expander.first_ratio, usual_page_bytes, buffer.size()}));
    while (true) {
        if (buffer.size() < room) {
            std::string().swap(buffer);  // Growing in place would copy the old bytes, and might double the capacity.
            buffer.resize(room);
        }
        page_fit const fit = expander.expand(input, {buffer.data(), room});
        if (fit == page_fit::exact && room == size) return {buffer.data(), size};
        if (fit != page_fit::needs_more_room || room == size) throw_damaged("a page cannot be decompressed");
        check_cancelled();
        room = std::min(size, room * 4);
    }
}

void compress_snappy(std::string_view input, std::string& out) { snappy::Compress(input.data(), input.size(), &out); }

std::uint32_t page_checksum(std::string_view bytes) {
    return static_cast<std::uint32_t>(crc32_z(0, reinterpret_cast<Bytef const*>(bytes.data()), bytes.size()));
}

}  // namespace phantomdb::formats::parquet
