/// @file Defines `log_recovery`, which finds out what is left of a commit log when it is opened.
///
/// A segment is read up to the first bytes that are no record with the right epoch and salt and a rising LSN.
/// 1. Another segment follows: the last LSN read must be the one its header names; otherwise the log is damaged.
/// 2. It is the last, and somewhere behind there is a sound record that knows (by `synced`) that a record we could not
///    read had been durable: the log is damaged. Refused, with file and offset. The same where the header cannot be read and
///    there are records, for the header was durable before them.
/// 3. Otherwise these bytes were never acknowledged: a torn tail. The file is cut off there if anything in it might be taken
///    for a record of this segment later; other bytes stay, so that the file keeps its size.
/// 4. Records of which nothing says that they are durable are written again before the sync: they may have been read from a
///    cache whose pages count as written since a sync failed.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/commit_log.hpp>
#include <phantomdb/storage/log_segment.hpp>
#include <phantomdb/storage/segment_files.hpp>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// What is left of a log, all of it durable, and where it goes on.
template <env::random_access_file File>
struct recovered_log {
    open_segment<File> newest;
    std::uint64_t end;  ///< where the next record goes in it
    lsn_type last;      ///< of the last record
    /// By number, where the records of the segments end that another followed.
    std::map<std::uint64_t, std::uint64_t> ends;
};

/// Reads a log once, before anybody else uses its files. For one thread.
template <env::environment Environment>
class log_recovery {
public:
    using file_type = typename Environment::file_type;

    /// For a log of which the records above `after` are needed. `replay` may be empty; it gets them as they are read, before it is
    /// known whether the log is whole.
    log_recovery(segment_files<Environment>& files, lsn_type after, log_reader const& replay)
        : files_(files), after_(after), replay_(replay) {}

    /// Begins a log where there is none and `after` is 0. Throws data_corrupted where the log is damaged, or does not reach down
    /// to `after`; disk_full and io_error, which leave files that the next attempt understands.
    recovered_log<file_type> run() {
        std::vector<std::uint64_t> const numbers = files_.clear_up(after_);
        bool const anywhere = after_ == wherever_it_begins;
        if (anywhere) after_ = 0;
        std::optional<open_segment<file_type>> newest;
        for (std::size_t i = 0; i < numbers.size(); ++i) {
            std::uint64_t const number = numbers[i];
            bool const is_newest = i + 1 == numbers.size();
            std::string const bytes = files_.read(number);
            std::optional<detail::segment> const header = detail::parse_header(bytes, number);
            if (!header) {
                // A crash while the file was made leaves this; so does damage, but then there are records.
                bool const first_ever = number == 1 && after_ == 0;
                if (!is_newest || (i == 0 && !first_ever) || detail::holds_records(bytes, number))
                    throw_damaged(number, 0);
                files_.remove(number);
                if (i > 0) {
                    newest = finish(files_.read(numbers[i - 1]));
                    ends_.erase(numbers[i - 1]);  // nothing follows it any more
                }
                break;
            }
            if (i == 0 && anywhere) after_ = header->previous;
            if (i == 0 && header->previous > after_)
                throw_missing(detail::segment_name(number), after_, header->previous);
            if (i > 0 && (header->previous != last_ || number != numbers[i - 1] + 1))
                throw_damaged(numbers[i - 1], end_);
            files_.add(*header);
            read(*header, bytes);
            if (is_newest) {
                newest = finish(bytes);
            } else {
                ends_[number] = end_;
            }
        }
        if (!newest) {
            if (after_ != 0) throw_missing(files_.directory(), 0, after_);
            newest = files_.begin({1, 0, files_.fresh_identity(1)});
            end_ = detail::segment_header_bytes;
        } else if (last_ < after_) {
            throw_missing(detail::segment_name(numbers.back()), last_, after_);
        }
        return {std::move(*newest), end_, last_, std::move(ends_)};
    }

private:
    void read(detail::segment const& segment, std::string_view bytes) {
        files_.sealing().require_same_kind(segment);
        std::string buffer;
        reading_ = segment;
        last_ = segment.previous;
        end_ = detail::scan(bytes, segment.identity, last_, [&](detail::log_record const& record) {
            proven_ = std::max(proven_, record.synced);
            if (record.lsn > after_ && replay_) replay_(record.lsn, files_.sealing().open(segment, record, buffer));
        });
    }

    /// Opens the segment that was read last for writing, cuts what is behind its last record if need be, and makes the rest durable.
    open_segment<file_type> finish(std::string_view bytes) {
        detail::segment_identity const identity = reading_.identity;
        if (detail::proves_loss(bytes, end_, identity, last_)) throw_damaged(reading_.number, end_);
        open_segment<file_type> newest = files_.open(reading_.number, identity, bytes.size());
        std::uint64_t rest = end_;
        // The file may end before the zeros that fill up the last record: so does a write that found no room for them.
        auto const behind = detail::parse_record(bytes.substr(std::min<std::size_t>(rest, bytes.size())), identity);
        if (behind && behind->payload.empty() && behind->lsn == last_) rest += behind->size;  // the marker
        if (detail::may_hold_records(bytes, rest, identity)) {
            newest.file.truncate(end_);
            newest.bytes = end_;
        }
        std::uint64_t const from = detail::unproven_from(bytes, end_, proven_);
        newest.file.write_at(from, bytes.substr(from, end_ - from));
        newest.file.sync();
        files_.sync_names();
        files_.mark_end(reading_.number);
        return newest;
    }

    [[noreturn]] void throw_damaged(std::uint64_t number, std::uint64_t offset) const {
        throw error(errc::data_corrupted,
                    "commit log file \"" + files_.path_of(number) + "\" is damaged at offset " + std::to_string(offset))
            .with_detail("Commits after LSN " + std::to_string(last_) + " were acknowledged and cannot be read.")
            .with_hint(
                "Restore a backup with phantomd --restore. Or give up all commits after that one: keep a copy, "
                "truncate "
                "this file to " +
                std::to_string(offset) +
                " bytes (or remove it, if that is 0), and remove the log files with higher numbers and the file "
                "DO-NOT-DELETE-*.");
    }
    [[noreturn]] void throw_missing(std::string const& name, lsn_type have, lsn_type need) const {
        throw error(errc::data_corrupted, "the commit log in \"" + files_.directory() + "\" is incomplete")
            .with_detail("Records from LSN " + std::to_string(have + 1) + " to " + std::to_string(need) +
                         " are missing; see \"" + name + "\".")
            .with_hint("Put the missing files back, or restore a backup with phantomd --restore.");
    }

    segment_files<Environment>& files_;
    lsn_type after_;
    log_reader const& replay_;
    lsn_type last_ = 0;    // read
    lsn_type proven_ = 0;  // some record says that this one is durable
    detail::segment reading_{};
    std::uint64_t end_ = 0;  // of its records
    std::map<std::uint64_t, std::uint64_t> ends_;
};

}  // namespace phantomdb::storage
