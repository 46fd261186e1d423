/// @file Defines `segment_writer`, which writes the newest segment of a commit log.
///
/// A sync is cheapest over bytes that the file has already. So where a small group of records would make the file longer, it is first
/// filled with zeros ahead, up to the size of a segment: one sync in thousands pays for metadata.
#pragma once

#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/log_segment.hpp>
#include <phantomdb/storage/segment_files.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <optional>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

/// Writes into one segment at a time, from `go_on_in` on. For one thread at a time. What is written is durable once `sync`
/// has returned. Throws disk_full, io_error; out of memory, nothing has changed.
template <env::random_access_file File>
class segment_writer {
public:
    segment_writer(std::uint64_t segment_bytes, std::uint64_t fill_ahead_bytes)
        : segment_bytes_(segment_bytes), fill_ahead_bytes_(fill_ahead_bytes) {}

    /// Before anything else. What was written to the segment before has to be durable.
    void go_on_in(open_segment<File> segment) { into_.emplace(std::move(segment)); }
    std::uint64_t segment() const { return into_->number; }
    detail::segment_identity identity() const { return into_->identity; }

    void write(std::uint64_t offset, std::string_view records) {
        std::uint64_t const end = offset + records.size();
        if (end > into_->bytes && records.size() < fill_ahead_bytes_) {
            std::uint64_t const whole = std::max(segment_bytes_, end);
            fill_up_to(std::min(std::max(into_->bytes + fill_ahead_bytes_, end), whole));
        }
        into_->file.write_at(offset, records);
        into_->bytes = std::max(into_->bytes, end);
    }

    void sync() {
        syncing_ = true;
        into_->file.sync();
        syncing_ = false;
    }
    /// Whether a `sync` has thrown. That is final: what the disk holds is not known, and nothing may be written any more.
    bool has_failed_sync() const { return syncing_; }

    /// Sees to it that the records written from `offset` on, as far as they were, come back neither after a restart nor after a
    /// loss of power. What throws in here is as final as a failed sync.
    void take_back(std::uint64_t offset) {
        into_->file.truncate(into_->bytes);
        constexpr char zeros[detail::record_header_bytes]{};
        if (offset < into_->bytes)
            into_->file.write_at(offset, {zeros, std::min<std::uint64_t>(sizeof zeros, into_->bytes - offset)});
        sync();
    }

    /// Says at `offset`, behind the last record, that this is `last` and durable, so that damage to it is not taken for a torn tail.
    /// Nothing depends on it, so that it may fail.
    void write_marker(std::uint64_t offset, lsn_type last) noexcept {
        char marker[detail::record_header_bytes]{};
        codec::store_fixed(marker + 8, last);
        codec::store_fixed(marker + 16, last);
        codec::store_fixed(marker + 24, static_cast<std::uint64_t>(into_->identity));
        codec::store_fixed(marker + 4, detail::record_checksum(marker, codec::crc32c({})));
        try {
            into_->file.write_at(offset, {marker, sizeof marker});
            into_->bytes = std::max<std::uint64_t>(into_->bytes, offset + sizeof marker);
        } catch (std::exception const&) {  // the disk may be full
        }
    }

private:
    /// In small pieces: Linux caches a file in units as large as the writes that made them, and each sync walks the whole unit it touches.
    void fill_up_to(std::uint64_t size) {
        static constexpr char zeros[16 << 10]{};
        for (std::uint64_t at = into_->bytes; at < size;) {
            std::uint64_t const next = std::min(size, (at / sizeof zeros + 1) * sizeof zeros);
            into_->file.write_at(at, {zeros, static_cast<std::size_t>(next - at)});
            at = next;
        }
        into_->bytes = size;
    }

    std::uint64_t const segment_bytes_;
    std::uint64_t const fill_ahead_bytes_;
    std::optional<open_segment<File>> into_;
    bool syncing_ = false;
};

}  // namespace phantomdb::storage
