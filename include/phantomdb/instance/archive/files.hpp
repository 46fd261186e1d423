/// @file Defines how the files of an archive are read and appended to. Private to the library.
///
/// They are segments as the commit log has them (storage/log_segment.hpp), with its LSNs. None is recycled, and the oldest may be removed.
#pragma once

#include <phantomdb/env/native.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/storage/image.hpp>
#include <phantomdb/storage/segment_files.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::log_archive {

inline constexpr std::uint64_t segment_bytes = std::uint64_t{16} << 20;

/// The segments of an archive as they were when this was made. Throws io_error, data_corrupted.
class segment_list {
public:
    explicit segment_list(std::string folder) : folder_(std::move(folder)) {
        using namespace storage::detail;
        for (std::string const& name : environment_.list(folder_)) {
            if (!is_numbered(name, segment_prefix)) continue;
            char bytes[segment_header_bytes];
            std::size_t const size =
                environment_.open(env::join(folder_, name), env::open_mode::read).read_at(0, bytes);
            // One with a damaged header fails only when it is needed.
            segments.push_back(parse_header({bytes, size}, number_of(name))
                                   .value_or(segment{number_of(name), storage::wherever_it_begins, {}}));
        }
    }

    std::string path_of(std::uint64_t number) const {
        return env::join(folder_, storage::detail::segment_name(number));
    }

    /// Gives the records of `segments[place]` to `use`, and returns the offset behind the last. Only the newest may have a torn tail.
    /// Damage is thrown after the sound records before it were given.
    std::uint64_t read(std::size_t place, storage::log_reader const& use) {
        auto const& segment = segments[place];
        std::string const path = path_of(segment.number), bytes = storage::detail::read_whole(environment_, path);
        storage::lsn_type last = segment.previous;
        std::uint64_t const end = storage::detail::scan(bytes, segment.identity, last,
                                                        [&](auto const& record) { use(record.lsn, record.payload); });
        bool const is_whole = place + 1 < segments.size()
                                  ? segments[place + 1].previous == last
                                  : !storage::detail::proves_loss(bytes, end, segment.identity, last);
        if (is_whole && last != segment.previous) return end;
        throw error(errc::data_corrupted, "archive file \"" + path + "\" is damaged at offset " + std::to_string(end) +
                                              ", or the next one is damaged or missing")
            .with_hint("Use another copy of the file, a later backup, or an earlier time.");
    }

    std::vector<storage::detail::segment> segments;

private:
    env::native environment_;
    std::string folder_;
};

/// Appends to an archive, which it keeps locked. For one thread. After it has thrown, a new one has to be made.
class appender final : public record_appender {
public:
    explicit appender(std::string const& folder) : lock_(environment_.lock(env::join(folder, "lock"))), list_(folder) {
        if (list_.segments.empty()) return;
        segment_ = list_.segments.back();
        end_ = list_.read(list_.segments.size() - 1, [this](storage::lsn_type lsn, std::string_view batch) {
            last_ = lsn;
            last_checksum_ = codec::crc32c(batch);
        });
        // Written again: after a failed sync, what was read may be in the cache alone.
        std::string const path = list_.path_of(segment_.number);
        pending_ = storage::detail::read_whole(environment_, path);
        pending_.resize(std::exchange(end_, 0));
        sync();
    }

    /// The newest record's; 0 in an empty archive.
    storage::lsn_type last() const override { return last_; }
    bool ends_with(std::string_view batch) const override { return codec::crc32c(batch) == last_checksum_; }
    std::uint64_t newest_segment() const override { return segment_.number; }

    void add(storage::lsn_type lsn, std::string_view batch) override {
        if (last_ == 0 || end_ + pending_.size() >= segment_bytes) {
            sync();
            std::uint64_t const number = segment_.number + 1;
            segment_ = {number, last_ == 0 ? lsn - 1 : last_, storage::detail::fresh_identity(environment_, number)};
            end_ = 0;
            pending_ = storage::detail::make_header(segment_);
        }
        last_ = lsn;
        last_checksum_ = codec::crc32c(batch);
        storage::detail::append_record(pending_, segment_.identity, lsn, synced_, batch, last_checksum_);
    }

    /// Makes what was added durable. A segment gets its name only once it has a record.
    void sync() override {
        if (pending_.empty()) return;
        bool const is_new = end_ == 0;
        std::string const path = list_.path_of(segment_.number), written = is_new ? path + ".unfinished" : path;
        if (!is_new && !environment_.exists(path))
            throw error(errc::undefined_file, "archive file \"" + path + "\" is gone");
        auto file = environment_.open(written, is_new ? env::open_mode::create : env::open_mode::write);
        file.write_at(end_, pending_);
        file.sync();
        end_ += std::exchange(pending_, {}).size();
        synced_ = last_;
        std::string marker;  // tells damage in the last records from a torn tail
        storage::detail::append_record(marker, segment_.identity, last_, last_, {}, codec::crc32c({}));
        file.write_at(end_, marker);
        if (!is_new) return;
        environment_.rename(written, path);
        environment_.sync_directory(env::parent(path));
    }

private:
    env::native environment_;
    env::native::lock_type lock_;
    segment_list list_;
    storage::detail::segment segment_{};
    std::uint64_t end_ = 0;
    std::string pending_;
    storage::lsn_type last_ = 0, synced_ = 0;
    std::uint32_t last_checksum_ = 0;
};

}  // namespace phantomdb::log_archive
