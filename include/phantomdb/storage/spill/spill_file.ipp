#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/open_files.hpp>
#include <phantomdb/storage/spill/spill_file.hpp>

#include <algorithm>

namespace phantomdb::storage {

namespace {

std::uint64_t extent_capacity(std::uint64_t bytes) {
    std::uint64_t const unit = bytes < 4096 ? 64 : 4096;
    return (bytes + unit - 1) / unit * unit;
}

/// An encrypted extent has a seal behind each piece, so that a part of it can be read.
constexpr std::size_t sealed_piece_bytes = 4096, plain_piece_bytes = sealed_piece_bytes - env::seal_bytes,
                      pieces_per_call = 32;

std::uint64_t sealed_extent_bytes(std::uint64_t bytes) {
    return bytes + (bytes + plain_piece_bytes - 1) / plain_piece_bytes * env::seal_bytes;
}

void write_sealed_extent(spill_space::file& file, std::uint64_t offset, std::string_view bytes) {
    for (std::string pieces; !bytes.empty(); offset += pieces.size()) {
        pieces.clear();
        for (std::size_t i = 0; i < pieces_per_call && !bytes.empty(); ++i) {
            std::size_t const start = pieces.size();
            pieces += bytes.substr(0, plain_piece_bytes);
            bytes.remove_prefix(pieces.size() - start);
            file.sealing.append_seal({env::unit_address::block, offset + start}, pieces, start);
        }
        file.write(offset, pieces);
    }
}

/// Fills `out` from the byte `first` on of the extent at `offset`, which has `size` plain bytes.
void read_sealed_extent(spill_space::file const& file, std::uint64_t offset, std::size_t size, std::size_t first,
                        std::span<char> out) {
    std::size_t skipped = first % plain_piece_bytes;
    std::uint64_t const end =
        offset + std::min<std::uint64_t>(sealed_extent_bytes(size), (first + out.size() + plain_piece_bytes - 1) /
                                                                        plain_piece_bytes * sealed_piece_bytes);
    offset += first / plain_piece_bytes * sealed_piece_bytes;
    for (std::string pieces; !out.empty(); offset += pieces.size()) {
        pieces.resize(std::min<std::uint64_t>(end - offset, pieces_per_call * sealed_piece_bytes));
        if (file.read(offset, pieces) != pieces.size()) throw_damaged_spill_file();
        for (std::size_t at = 0; at < pieces.size(); at += sealed_piece_bytes) {
            std::span const piece(&pieces[at], std::min(sealed_piece_bytes, pieces.size() - at));
            if (!file.sealing.unseal({env::unit_address::block, offset + at}, piece)) throw_damaged_spill_file();
            std::string_view const plain(piece.data(), piece.size() - env::seal_bytes);
            out = out.subspan(plain.copy(out.data(), out.size(), std::exchange(skipped, 0)));
        }
    }
}

constinit std::atomic<std::int64_t> open_spill_files{0};

/// Half of the descriptors stay free, because the WAL stops for good if it cannot open its next segment.
std::unique_ptr<spill_space::file> create_counted_file(spill_space& space) {
    if (std::int64_t const most = env::most_open_files() / 2; open_spill_files >= most) {
        throw error(sqlstate{"53400"}, "too many temporary files are open")
            .with_detail("The limit is " + std::to_string(most) + ", which is half of the limit on open files.")
            .with_hint("Close cursors that are no longer needed, or raise the limit with ulimit -n.");
    }
    auto file = space.create();
    ++open_spill_files;
    return file;
}

}  // namespace

void throw_damaged_spill_file() { throw error(errc::io_error, "a temporary file is truncated or damaged"); }

spill_extent::~spill_extent() {
    if (file_ != nullptr) file_->deallocate(offset_, file_->capacity_for(size_));
}

void spill_extent::read(std::size_t offset, std::size_t bytes, std::string& out) const {
    if (offset > size_ || bytes > size_ - offset) throw_damaged_spill_file();
    out.resize(bytes);
    file_->account_->bytes_read += bytes;
    if (file_->file_->sealing) return read_sealed_extent(*file_->file_, offset_, size_, offset, out);
    if (file_->file_->read(offset_ + offset, out) != bytes) throw_damaged_spill_file();
}

spill_file::spill_file(spill_account& account)
    : account_(account.shared_from_this()), file_(create_counted_file(account.space)) {
    ++account.files_created;
}

spill_file::~spill_file() {
    --open_spill_files;
    account_->file_bytes -= end_;
    try {
        if (account_->on_removal) account_->on_removal(file_->path(), end_);
    } catch (std::exception const&) {
        return;  // Only a statistic or a log line is lost.
    }
}

spill_extent spill_file::write(std::string_view bytes) {
    spill_extent extent(shared_from_this(), allocate(capacity_for(bytes.size())), bytes.size());
    if (file_->sealing) write_sealed_extent(*file_, extent.offset_, bytes);
    else file_->write(extent.offset_, bytes);
    account_->bytes_written += bytes.size();
    return extent;
}

std::uint64_t spill_file::capacity_for(std::uint64_t bytes) const {
    return extent_capacity(file_->sealing ? sealed_extent_bytes(bytes) : bytes);
}

std::uint64_t spill_file::allocate(std::uint64_t bytes) {
    std::lock_guard const hold(mutex_);
    if (auto const fit = free_offsets_.lower_bound(bytes); fit != free_offsets_.end()) {
        auto rest = free_offsets_.extract(fit);
        std::uint64_t const offset = rest.mapped();
        rest.key() -= bytes;
        rest.mapped() += bytes;
        if (rest.key() != 0) free_offsets_.insert(std::move(rest));
        return offset;
    }
    if (std::uint64_t const limit = account_->most_file_bytes; account_->file_bytes + bytes > limit) {
        throw error(sqlstate{"53400"},
                    "temporary file size exceeds temp_file_limit (" + std::to_string(limit >> 10) + "kB)");
    }
    account_->file_bytes += bytes;
    return std::exchange(end_, end_ + bytes);
}

void spill_file::deallocate(std::uint64_t offset, std::uint64_t bytes) noexcept {
    std::lock_guard const hold(mutex_);
    try {
        free_offsets_.emplace(bytes, offset);
    } catch (std::bad_alloc const&) {
        return;  // The space is freed with the file.
    }
}

}  // namespace phantomdb::storage
