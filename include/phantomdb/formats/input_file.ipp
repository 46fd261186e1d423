#pragma once

#include <phantomdb/formats/input_file.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::formats {
namespace {

constexpr std::size_t input_piece_bytes = std::size_t{256} << 10;

[[noreturn]] void refuse_changed_file() {
    throw error(errc::io_error, "the file was changed while it was read").with_hint("Try again.");
}

class regular_file_source final : public byte_source {
public:
    regular_file_source(std::string const& path, env::file_stamp const& stamp) : file_(path), size_(stamp.size) {
        if (auto const now = file_.stamp(); !now || now->inode != stamp.inode) refuse_changed_file();
    }
    std::uint64_t size() const override { return size_; }

private:
    std::string_view read_within(std::uint64_t offset, std::size_t count, std::string& buffer) const override {
        buffer.resize(count);
        if (!file_.read_at(offset, buffer)) refuse_changed_file();
        return buffer;
    }

    env::readable_file file_;
    std::uint64_t size_;
};

input_file spool_stream(env::readable_file& stream, progress_callback progress) {
    spool bytes;
    std::string piece(input_piece_bytes, '\0');
    while (auto const count = stream.read_next(piece)) {
        bytes.append({piece.data(), *count});
        progress(-1);
    }
    return input_file(std::move(bytes));
}

}  // namespace

input_file::input_file(spool bytes) : spool_(std::make_shared<spool>(std::move(bytes))), bytes_(spool_->finish()) {}

input_file input_file::open(std::string const& path, progress_callback progress) {
    env::readable_file file(path);
    auto const stamp = file.stamp();
    // Files in /proc have contents, but a size of zero.
    if (!stamp || stamp->size == 0) return spool_stream(file, progress);
    input_file input;
    input.path_ = path;
    input.stamp_ = *stamp;
    return input;
}

input_file input_file::from_standard_input(progress_callback progress) {
    env::readable_file stream;
    return spool_stream(stream, progress);
}

std::shared_ptr<byte_source const> input_file::source() const {
    if (!path_.empty()) return std::make_shared<regular_file_source>(path_, stamp_);
    auto const owner = std::make_shared<std::pair<std::shared_ptr<spool>, memory_source>>(spool_, bytes_);
    return {owner, &owner->second};
}

void input_file::require_unchanged() const {
    if (!path_.empty() && env::readable_file(path_).stamp() != stamp_) refuse_changed_file();
}

std::string_view input_file::load(progress_callback progress) {
    if (!path_.empty()) {
        spool copy;
        for_each_piece(*source(), 0, progress, [&](std::string_view piece) { copy.append(piece); });
        *this = input_file(std::move(copy));
    }
    return bytes_;
}

void for_each_piece(byte_source const& source, std::uint64_t offset, progress_callback progress,
                    function_ref<void(std::string_view)> take) {
    for (std::string buffer; offset < source.size(); offset += input_piece_bytes) {
        progress(share_of(offset, source.size()));
        take(source.read(offset, std::min<std::uint64_t>(input_piece_bytes, source.size() - offset), buffer));
    }
}

}  // namespace phantomdb::formats
