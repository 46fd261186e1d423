#include "compression.hpp"

#include "words.hpp"

#include <zlib.h>
#include <zstd.h>

#include <new>
#include <span>
#include <streambuf>
#include <utility>

namespace phantomsql {
namespace {

constexpr std::size_t codec_block_bytes = std::size_t{1} << 16;
/// zlib reads and writes the gzip header if 16 is added to the window size.
constexpr int gzip_window_bits = MAX_WBITS + 16;

/// Gives zlib at most one block of the input, because it counts in 32 bits.
void set_buffers(z_stream& stream, std::string_view input, std::span<char> output) {
    stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(input.data()));
    stream.avail_in = static_cast<uInt>(std::min(input.size(), codec_block_bytes));
    stream.next_out = reinterpret_cast<Bytef*>(output.data());
    stream.avail_out = static_cast<uInt>(output.size());
}

class gzip_compressor final : public compressor {
public:
    gzip_compressor() {
        if (deflateInit2(&stream_, Z_DEFAULT_COMPRESSION, Z_DEFLATED, gzip_window_bits, 8, Z_DEFAULT_STRATEGY) != Z_OK)
            throw std::bad_alloc();
    }
    ~gzip_compressor() override { deflateEnd(&stream_); }
    gzip_compressor(gzip_compressor const&) = delete;
    gzip_compressor& operator=(gzip_compressor const&) = delete;

    void add(std::string_view bytes, bool is_last, text_sink const& write) override {
        for (int status = Z_OK; is_last ? status != Z_STREAM_END : !bytes.empty();) {
            set_buffers(stream_, bytes, block_);
            std::size_t const offered = stream_.avail_in;
            status = deflate(&stream_, is_last && offered == bytes.size() ? Z_FINISH : Z_NO_FLUSH);
            if (status == Z_STREAM_ERROR) throw command_error("gzip compression failed");
            bytes.remove_prefix(offered - stream_.avail_in);
            write({block_.data(), block_.size() - stream_.avail_out});
        }
    }

private:
    z_stream stream_{};
    std::string block_ = std::string(codec_block_bytes, '\0');
};

class zstd_compressor final : public compressor {
public:
    zstd_compressor() {
        if (!context_) throw std::bad_alloc();
        ZSTD_CCtx_setParameter(context_.get(), ZSTD_c_checksumFlag, 1);
    }

    void add(std::string_view bytes, bool is_last, text_sink const& write) override {
        ZSTD_inBuffer input{bytes.data(), bytes.size(), 0};
        for (std::size_t unwritten = 1; is_last ? unwritten != 0 : input.pos < input.size;) {
            ZSTD_outBuffer output{block_.data(), block_.size(), 0};
            unwritten = ZSTD_compressStream2(context_.get(), &output, &input, is_last ? ZSTD_e_end : ZSTD_e_continue);
            if (ZSTD_isError(unwritten) != 0)
                throw command_error(std::string("zstd compression failed: ") + ZSTD_getErrorName(unwritten));
            write({block_.data(), output.pos});
        }
    }

private:
    std::unique_ptr<ZSTD_CCtx, std::size_t (*)(ZSTD_CCtx*)> context_{ZSTD_createCCtx(), ZSTD_freeCCtx};
    std::string block_ = std::string(codec_block_bytes, '\0');
};

compression compression_of_bytes(std::string_view start) {
    if (start.starts_with("\x1f\x8b")) return compression::gzip;
    // A zstd file may begin with a skippable frame, as those of pzstd do.
    bool const is_skippable = start.size() >= 4 && (start[0] & 0xf0) == 0x50 && start.substr(1, 3) == "\x2a\x4d\x18";
    return is_skippable || start.starts_with("\x28\xb5\x2f\xfd") ? compression::zstd : compression::none;
}

class decompressing_buffer final : public std::streambuf {
public:
    decompressing_buffer(std::istream& file, std::string name) : file_(file), name_(std::move(name)) {
        read_input();
        method_ = compression_of_bytes(unread_);
        if (method_ == compression::zstd) zstd_.reset(ZSTD_createDCtx());
        if ((method_ == compression::zstd && !zstd_) || inflateInit2(&gzip_, gzip_window_bits) != Z_OK)
            throw std::bad_alloc();
        is_within_member_ = unread_.empty();  // Even a compressed empty file has a header.
    }
    ~decompressing_buffer() override { inflateEnd(&gzip_); }
    decompressing_buffer(decompressing_buffer const&) = delete;
    decompressing_buffer& operator=(decompressing_buffer const&) = delete;

protected:
    int_type underflow() override {
        std::size_t size = 0;
        while (size == 0) {
            if (unread_.empty()) read_input();
            bool const is_at_end = unread_.empty();
            if (is_at_end && !is_within_member_) return traits_type::eof();
            size = method_ == compression::gzip   ? next_gzip()
                   : method_ == compression::zstd ? next_zstd()
                                                  : next_plain();
            if (size == 0 && is_at_end && is_within_member_) fail("the file is truncated");
        }
        setg(output_.data(), output_.data(), output_.data() + size);
        return traits_type::to_int_type(output_[0]);
    }

private:
    [[noreturn]] void fail(std::string const& cause) const {
        throw report{"ERROR", "22P04", "cannot read '" + name_ + "': " + cause, {}, {}, {}};
    }

    void read_input() {
        file_.read(input_.data(), static_cast<std::streamsize>(input_.size()));
        if (file_.bad()) fail("input/output error");
        unread_ = {input_.data(), static_cast<std::size_t>(file_.gcount())};
    }

    std::size_t next_plain() { return std::exchange(unread_, {}).copy(output_.data(), output_.size()); }

    std::size_t next_gzip() {
        if (!is_within_member_) {
            // Like gzip, this skips the zeros that pad a file to a block size.
            unread_.remove_prefix(std::min(unread_.find_first_not_of('\0'), unread_.size()));
            if (unread_.empty()) return 0;
            inflateReset(&gzip_);
        }
        set_buffers(gzip_, unread_, output_);
        int const status = inflate(&gzip_, Z_NO_FLUSH);
        if (status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR)
            fail(std::string("the gzip data is damaged: ") + (gzip_.msg != nullptr ? gzip_.msg : zError(status)));
        is_within_member_ = status != Z_STREAM_END;
        unread_.remove_prefix(unread_.size() - gzip_.avail_in);
        return output_.size() - gzip_.avail_out;
    }

    std::size_t next_zstd() {
        ZSTD_inBuffer input{unread_.data(), unread_.size(), 0};
        ZSTD_outBuffer output{output_.data(), output_.size(), 0};
        std::size_t const status = ZSTD_decompressStream(zstd_.get(), &output, &input);
        if (ZSTD_isError(status) != 0) fail(std::string("the zstd data is not readable: ") + ZSTD_getErrorName(status));
        is_within_member_ = status != 0;
        unread_.remove_prefix(input.pos);
        return output.pos;
    }

    std::istream& file_;
    std::string name_;
    std::string input_ = std::string(codec_block_bytes, '\0'), output_ = std::string(codec_block_bytes, '\0');
    std::string_view unread_;
    compression method_ = compression::none;
    bool is_within_member_ = false;
    z_stream gzip_{};
    std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> zstd_{nullptr, ZSTD_freeDCtx};
};

}  // namespace

std::unique_ptr<compressor> make_compressor(compression method) {
    if (method == compression::gzip) return std::make_unique<gzip_compressor>();
    if (method == compression::zstd) return std::make_unique<zstd_compressor>();
    return nullptr;
}

decompressed_stream::decompressed_stream(std::istream& file, std::string const& name)
    : std::istream(nullptr), buffer_(std::make_unique<decompressing_buffer>(file, name)) {
    rdbuf(buffer_.get());
    exceptions(std::ios::badbit);  // Otherwise the stream would turn the buffer's errors into an end of file.
}

}  // namespace phantomsql
