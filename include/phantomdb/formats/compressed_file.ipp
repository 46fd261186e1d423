#pragma once

#include <phantomdb/formats/compressed_file.hpp>

#include <zlib.h>
#include <zstd.h>
#include <zstd_errors.h>

#include <memory>
#include <new>
#include <string>
#include <utility>

namespace phantomdb::formats {
namespace {

constexpr std::size_t unpacked_piece_bytes = std::size_t{256} << 10;
constexpr char const* damaged_file_hint = "Copy or download it again.";

}  // namespace

input_file unpack_gzip(byte_source const& source, unpacking_limit& limit, progress_callback progress) {
    z_stream stream{};
    constexpr int gzip_window_bits = 16 + MAX_WBITS;
    if (inflateInit2(&stream, gzip_window_bits) != Z_OK) throw std::bad_alloc();
    std::unique_ptr<z_stream, int (*)(z_stream*)> const owner(&stream, inflateEnd);
    spool result;
    std::string output(unpacked_piece_bytes, '\0');
    bool is_complete = false;
    double share = 0;
    for_each_piece(
        source, 0, [&](double done) { progress(share = done); },
        [&](std::string_view input) {
            do {
                if (is_complete) {
                    // Tape programs pad a file with zeros.
                    input.remove_prefix(std::min(input.find_first_not_of('\0'), input.size()));
                    if (input.empty()) return;
                    inflateReset(&stream);
                }
                stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.data()));
                stream.avail_in = static_cast<uInt>(input.size());
                stream.next_out = reinterpret_cast<Bytef*>(output.data());
                stream.avail_out = static_cast<uInt>(output.size());
                int const status = inflate(&stream, Z_NO_FLUSH);
                if (status == Z_MEM_ERROR) throw std::bad_alloc();
                if (status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR)
                    refuse_input(std::string("the gzip file is damaged: ") +
                                     (stream.msg != nullptr ? stream.msg : "invalid data"),
                                 damaged_file_hint);
                is_complete = status == Z_STREAM_END;
                input.remove_prefix(input.size() - stream.avail_in);
                limit.count(output.size() - stream.avail_out);
                result.append({output.data(), output.size() - stream.avail_out});
                if (stream.avail_out == 0) progress(share);
            } while (!input.empty() || stream.avail_out == 0);
        });
    if (!is_complete) refuse_input("the gzip file is truncated", damaged_file_hint);
    return input_file(std::move(result));
}

input_file unpack_zstd(byte_source const& source, unpacking_limit& limit, progress_callback progress) {
    std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> const context(ZSTD_createDCtx(), ZSTD_freeDCtx);
    if (!context) throw std::bad_alloc();
    spool result;
    std::string output(unpacked_piece_bytes, '\0');
    bool is_complete = true;
    double share = 0;
    for_each_piece(
        source, 0, [&](double done) { progress(share = done); },
        [&](std::string_view piece) {
            ZSTD_inBuffer input{piece.data(), piece.size(), 0};
            for (bool has_output = false; input.pos < input.size || has_output;) {
                if (is_complete) {
                    auto const declared = ZSTD_getFrameContentSize(piece.data() + input.pos, input.size - input.pos);
                    if (declared != ZSTD_CONTENTSIZE_UNKNOWN && declared != ZSTD_CONTENTSIZE_ERROR)
                        limit.require(declared);
                }
                ZSTD_outBuffer unpacked{output.data(), output.size(), 0};
                std::size_t const status = ZSTD_decompressStream(context.get(), &unpacked, &input);
                if (ZSTD_getErrorCode(status) == ZSTD_error_frameParameter_windowTooLarge)
                    refuse_input("the zstd file needs a window of more than 128 MB, which is not supported",
                                 "Unpack it first, with zstd -d --long=31.");
                if (ZSTD_isError(status) != 0)
                    refuse_input(std::string("the zstd file is damaged: ") + ZSTD_getErrorName(status),
                                 damaged_file_hint);
                is_complete = status == 0;
                has_output = !is_complete && unpacked.pos == unpacked.size;
                limit.count(unpacked.pos);
                result.append({output.data(), unpacked.pos});
                if (has_output) progress(share);
            }
        });
    if (!is_complete) refuse_input("the zstd file is truncated", damaged_file_hint);
    return input_file(std::move(result));
}

}  // namespace phantomdb::formats
