/// @file Defines `local_log`, the commit log in segment files of one directory.
///
/// 1. `append` gives a record its place in memory and returns at once.
/// 2. Whoever waits first writes, and syncs once, what all have appended by then; what arrives meanwhile is the next group.
///    `segment_writer.hpp` writes; a new segment begins only once the one before is synced.
/// 3. If a sync fails, the log is poisoned: what the disk holds is unknown, so everything is refused until it is opened again.
///    If space or memory runs out, what was appended is refused, and the next append tries again at the same place.
/// 4. `truncate` lets segments go, and they are written again (`segment_files.hpp`).
/// 5. Opening tells a torn tail from damage (`log_recovery.hpp`).
/// The bytes are drawn in `log_segment.hpp`.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/env/key_ring.hpp>
#include <phantomdb/storage/commit_log.hpp>
#include <phantomdb/storage/log_check.hpp>
#include <phantomdb/storage/log_lookup.hpp>
#include <phantomdb/storage/log_recovery.hpp>
#include <phantomdb/storage/log_segment.hpp>
#include <phantomdb/storage/segment_files.hpp>
#include <phantomdb/storage/segment_writer.hpp>

#include <algorithm>
#include <condition_variable>
#include <cstdint>
#include <exception>
#include <map>
#include <mutex>
#include <new>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

struct local_log_options {
    std::uint64_t segment_bytes = std::uint64_t{64} << 20;
    std::uint64_t fill_ahead_bytes = std::uint64_t{1} << 20;
    /// So many segments that are not needed any more are kept to be written again; about what a checkpoint sets free.
    std::size_t recycled_segments = 2;
    bool sync = true;  ///< false: `wait_durable` does not sync; a loss of power may cost the last commits or the log
};

/// Model of `commit_log`. One per directory. Records are at most 4 GiB less one page.
template <env::environment Environment>
class local_log {
public:
    /// Opens the log in `directory`, or begins one there that continues after `after`, and gives every record above
    /// `after` to `replay`. Throws data_corrupted where the log is damaged, or does not reach down to `after`.
    local_log(Environment& environment, std::string directory, local_log_options options = {}, lsn_type after = 0,
              log_reader const& replay = {})
        : options_(options),
          files_(environment, std::move(directory), options.segment_bytes, options.recycled_segments),
          lookup_(environment, files_),
          writer_(options.segment_bytes, options.fill_ahead_bytes) {
        auto found = log_recovery(files_, after, replay).run();
        identity_ = found.newest.identity;
        end_ = {found.newest.number, found.end};
        closed_ = std::move(found.ends);
        for (auto const& [number, bytes] : closed_) closed_bytes_ += bytes;
        last_ = kept_ = written_ = durable_ = found.last;
        writer_.go_on_in(std::move(found.newest));
        writer_.write_marker(end_.offset, kept_);
        enrollment_ = env::enroll_for_rotation(files_.directory(),
                                               [this](std::uint32_t, function_ref<void()> step) { reseal(step); });
    }
    local_log(local_log const&) = delete;
    local_log& operator=(local_log const&) = delete;
    ~local_log() {
        enrollment_.reset();
        bool const all_durable = pending_.empty() && durable_ == kept_ && writer_.segment() == end_.segment;
        if (poison_ == nullptr && all_durable) writer_.write_marker(end_.offset, kept_);
    }

    /// `builds_on`: records without which this one must not be kept. If one of them was refused, this throws the same; if one is refused later,
    /// so is this.
    lsn_type append(std::string_view payload, std::span<lsn_type const> builds_on = {}) {
        if (payload.size() > most_payload) {
            throw error(errc::program_limit_exceeded, "transaction is too large")
                .with_detail("Its changes have " + std::to_string(payload.size()) + " bytes; the limit is " +
                             std::to_string(most_payload) + ".")
                .with_hint("Commit in smaller steps.");
        }
        detail::log_sealing const& sealing = files_.sealing();
        std::uint32_t checksum = sealing ? 0 : codec::crc32c(payload);
        std::uint64_t const size =
            detail::padded(detail::record_header_bytes + payload.size() + sealing.overhead_bytes());
        std::lock_guard const hold(mutex_);
        refuse_if_poisoned();
        for (lsn_type const earlier : builds_on) throw_if_refused(earlier);
        bool const rotate =
            rotate_next_ || (end_.offset > detail::segment_header_bytes && end_.offset + size > options_.segment_bytes);
        // What needs memory comes first, so that an append without memory has changed nothing.
        refused_.reserve(refused_.size() + 1);
        position const at = rotate ? position{end_.segment + 1, detail::segment_header_bytes} : end_;
        detail::segment_identity const identity = rotate ? files_.fresh_identity(at.segment) : identity_;
        std::string sealed;
        if (sealing) [[unlikely]] {
            payload = sealed = sealing.seal(identity, last_ + 1, at.offset, payload);
            checksum = codec::crc32c(payload);
        }
        if (rotate || pending_.empty()) {
            group fresh{at, identity, rotate, kept_, last_ + 1, 0, {}};
            fresh.bytes.reserve(size);
            pending_.reserve(pending_.size() + 1);
            if (rotate) {
                closed_[end_.segment] = end_.offset;
                closed_bytes_ += end_.offset;
                end_ = at;
                identity_ = identity;
            }
            pending_.push_back(std::move(fresh));
        } else if (std::string& bytes = pending_.back().bytes; bytes.capacity() - bytes.size() < size) {
            bytes.reserve(std::max<std::size_t>(bytes.size() + size, 2 * bytes.capacity()));
        }
        rotate_next_ = false;
        group& into = pending_.back();
        detail::append_record(into.bytes, identity_, ++last_, durable_, payload, checksum);
        into.last = kept_ = last_;
        end_.offset += size;
        ++statistics_.records;
        return last_;
    }

    void wait_durable(lsn_type lsn) { wait(lsn, options_.sync); }
    void wait_written(lsn_type lsn) { wait(lsn, false); }

    bool is_refused(lsn_type lsn) const {
        std::lock_guard const hold(mutex_);
        return std::any_of(refused_.begin(), refused_.end(), [&](refused const& r) { return r.covers(lsn); });
    }
    lsn_type durable() const {
        std::lock_guard const hold(mutex_);
        return durable_;
    }
    lsn_type last() const {
        std::lock_guard const hold(mutex_);
        return kept_;
    }
    log_statistics statistics() const {
        std::lock_guard const hold(mutex_);
        log_statistics statistics = statistics_;
        statistics.bytes = closed_bytes_ + end_.offset;
        statistics.segments_made = files_.made();
        statistics.segments_recycled = files_.recycled();
        return statistics;
    }

    void read(lsn_type from, log_reader const& reader) {
        typename segment_files<Environment>::reading const keeps_files(files_);
        lsn_type const upto = durable();  // before the segments, which then have all of it
        std::vector<detail::segment> const segments = files_.segments();
        for (std::size_t i = 0; i < segments.size(); ++i) {
            if (i + 1 < segments.size() && segments[i + 1].previous < from) continue;
            std::string const bytes = files_.read(segments[i].number);
            lsn_type last = segments[i].previous;
            std::string buffer;
            detail::scan(bytes, segments[i].identity, last, [&](detail::log_record const& record) {
                if (record.lsn >= from && record.lsn <= upto)
                    reader(record.lsn, files_.sealing().open(segments[i], record, buffer));
            });
        }
    }

    /// See `log_lookup::read`. The caller must not have truncated the record `first`.
    void look_up(lsn_type first, typename log_lookup<Environment>::visitor visit) const { lookup_.read(first, visit); }

    /// Reads every segment again and reports, with file and offset, what is no sound record though it was acknowledged.
    /// Commits go on meanwhile; segments that are removed meanwhile are left out. Throws io_error.
    void verify(verification const& to) const {
        lsn_type const upto = durable();  // before the segments, as in `read`
        std::vector<detail::segment> const segments = files_.segments();
        for (std::size_t i = 0; i < segments.size(); ++i) {
            std::string bytes;
            try {
                bytes = files_.read(segments[i].number);
            } catch (error const&) {
                if (files_.has(segments[i].number)) throw;
                continue;
            }
            bool const newest = i + 1 == segments.size();
            lsn_type const held = newest ? std::max(upto, segments[i].previous) : segments[i + 1].previous;
            detail::verify_segment(files_.path_of(segments[i].number), bytes, segments[i].number, segments[i].identity,
                                   segments[i].previous, held, to);
            if (to.on_progress) to.on_progress(i + 1, segments.size());
        }
    }

    /// Recycles or removes the segments that hold only records below `below`. The one being written stays until the next, and
    /// all stay while somebody reads.
    void truncate(lsn_type below) {
        std::lock_guard const one(truncating_);
        std::vector<std::uint64_t> const unneeded = files_.take_unneeded(below);
        {
            std::lock_guard const hold(mutex_);
            if (last_ < below && end_.offset > detail::segment_header_bytes && pending_.empty()) rotate_next_ = true;
        }
        files_.retire(unneeded, [&](std::uint64_t number) {
            std::lock_guard const hold(mutex_);
            forget_closed(number);
        });
    }

    /// Removes the spare files and keeps no further ones until there is room for a segment made afresh: for who met a full
    /// disk. False: there was none, and no room was made. Any thread. Throws io_error.
    bool give_up_spares() { return files_.give_up_spares(); }

    /// From now on so many segments that are not needed are kept to be written again; removes what is there beyond. Any thread.
    /// Throws io_error.
    void keep_spares(std::size_t most) { files_.keep_spares(most); }

private:
    struct position {
        std::uint64_t segment = 0;
        std::uint64_t offset = 0;
    };
    /// Records that go to one place in one write.
    struct group {
        position at;
        detail::segment_identity identity;  // of the segment
        bool new_segment;
        lsn_type previous;  // the LSN before these records in the log; refused ones were never there
        lsn_type first, last;
        std::string bytes;
    };
    struct refused {
        lsn_type first, last;
        std::exception_ptr reason;
        bool covers(lsn_type lsn) const { return lsn >= first && lsn <= last; }
    };

    // ---- writing ----

    void wait(lsn_type lsn, bool sync) {
        std::unique_lock hold(mutex_);
        for (;;) {
            throw_if_refused(lsn);
            if ((sync ? durable_ : written_) >= lsn) return;
            refuse_if_poisoned();
            if (busy_) {
                progress_.wait(hold);
                continue;
            }
            busy_ = true;
            write_pending(hold, sync);
            busy_ = false;
            progress_.notify_all();
        }
    }

    void throw_if_refused(lsn_type lsn) const {
        for (refused const& r : refused_) {
            if (r.covers(lsn)) throw_again(r.reason);
        }
    }

    void refuse_if_poisoned() const {
        if (poison_ == nullptr) return;
        sqlstate code = errc::io_error;
        std::string message = "the commit log cannot be written any more: ";
        try {
            std::rethrow_exception(poison_);
        } catch (error const& e) {
            code = e.code;
            message += e.message;
        } catch (std::exception const& e) {
            message += e.what();
        }
        throw error(code, std::move(message))
            .with_hint(
                "What the disk holds is not known. Find out what is wrong with it, then open the database again.");
    }

    /// Each waiter gets an exception of its own.
    [[noreturn]] static void throw_again(std::exception_ptr const& reason) {
        try {
            std::rethrow_exception(reason);
        } catch (error const& e) {
            throw error(e);
        }
    }

    /// Writes what is pending, and syncs. Called by one thread at a time with the lock, which it lets go meanwhile. Throws
    /// nothing: a failure is kept for those who wait, and keeping it takes no memory.
    void write_pending(std::unique_lock<std::mutex>& hold, bool sync) noexcept {
        std::vector<group> groups = std::exchange(pending_, {});
        lsn_type const last = last_;
        lsn_type done = written_;
        std::exception_ptr failure;
        bool lacks_room = false;
        std::size_t n = 0;
        hold.unlock();
        try {
            for (; n < groups.size(); ++n) {
                write(groups[n]);
                done = groups[n].last;
            }
            if (sync) writer_.sync();
        } catch (error const& e) {
            failure = std::current_exception();
            lacks_room = e.code == errc::disk_full;
        } catch (std::bad_alloc const&) {
            failure = std::current_exception();
            lacks_room = true;
        } catch (...) {
            failure = std::current_exception();
        }
        hold.lock();
        statistics_.groups += n;
        if (failure == nullptr) {
            written_ = last;
            if (sync || !options_.sync) durable_ = last;
            if (sync) ++statistics_.syncs;
        } else if (writer_.has_failed_sync() || !lacks_room) {
            poison(failure);
        } else {
            written_ = kept_ = done;
            refuse_from(groups[n], failure);
        }
    }

    void write(group const& g) {
        if (g.new_segment) {
            writer_.sync();
            writer_.go_on_in(files_.begin({g.at.segment, g.previous, g.identity}));
        }
        writer_.write(g.at.offset, g.bytes);
    }

    /// Room ran out at `failed`: it and everything appended since is refused; the next append goes to its place.
    void refuse_from(group const& failed, std::exception_ptr const& reason) {
        refused_.push_back({failed.first, last_, reason});
        pending_.clear();
        rotate_next_ = writer_.segment() != failed.at.segment;
        identity_ = writer_.identity();
        end_ = rotate_next_ ? position{failed.at.segment - 1, closed_[failed.at.segment - 1]} : failed.at;
        while (!closed_.empty() && closed_.rbegin()->first >= end_.segment) forget_closed(closed_.rbegin()->first);
        if (rotate_next_) return;
        try {
            writer_.take_back(end_.offset);
        } catch (...) {
            refused_.pop_back();  // Complete records may remain in the file, so their outcome is unknown.
            poison(std::current_exception());
        }
    }

    /// Writes all segments again with the current key. Commits wait while the newest one is replaced.
    void reseal(function_ref<void()> step) {
        std::lock_guard const keeps_segments(truncating_);
        std::uint64_t const newest = reseal_newest();
        for (std::uint64_t const number : files_.numbers_on_disk()) {
            if (number >= newest) break;
            step();
            files_.write_resealed(number);
            files_.install_resealed(number);
        }
    }

    std::uint64_t reseal_newest() {
        std::unique_lock hold(mutex_);
        progress_.wait(hold, [this] { return !busy_; });
        refuse_if_poisoned();
        busy_ = true;
        write_pending(hold, true);  // These records may have an earlier key.
        busy_ = false;
        progress_.notify_all();
        refuse_if_poisoned();
        std::uint64_t const number = writer_.segment(), size = files_.write_resealed(number);
        try {
            files_.install_resealed(number);
            writer_.go_on_in(files_.open(number, writer_.identity(), size));
        } catch (...) {
            poison(std::current_exception());  // It is not known which file has the segment's name.
            throw;
        }
        return number;
    }

    void forget_closed(std::uint64_t number) {
        if (auto const closed = closed_.extract(number)) closed_bytes_ -= closed.mapped();
    }

    void poison(std::exception_ptr reason) {
        poison_ = std::move(reason);
        pending_.clear();
    }

    static constexpr std::uint64_t most_payload = 0xffff'f000u - detail::record_header_bytes;

    local_log_options const options_;
    segment_files<Environment> files_;
    mutable log_lookup<Environment> lookup_;

    mutable std::mutex mutex_;
    std::mutex truncating_;  // taken before the other
    std::condition_variable progress_;
    bool busy_ = false;  // somebody writes; then only that thread touches `writer_`
    std::vector<group> pending_;
    position end_;                         // where the next record goes
    detail::segment_identity identity_{};  // of the segment that is in
    bool rotate_next_ = false;
    lsn_type last_ = 0;  // given out
    lsn_type kept_ = 0;  // given out and not refused
    lsn_type written_ = 0;
    lsn_type durable_ = 0;
    std::map<std::uint64_t, std::uint64_t> closed_;  // bytes of the segments before the one `end_` is in
    std::uint64_t closed_bytes_ = 0;
    std::vector<refused> refused_;
    std::exception_ptr poison_;
    log_statistics statistics_;

    segment_writer<typename Environment::file_type> writer_;
    std::shared_ptr<void> enrollment_;
};

}  // namespace phantomdb::storage
