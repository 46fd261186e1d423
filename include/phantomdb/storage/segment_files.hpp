/// @file Defines `segment_files`, the files of a commit log: its segments, and spare ones that will be segments again.
///
/// Recycling: a sync costs least where neither the size nor the blocks of the file change. So a segment that is not needed any
/// more becomes spare-<its number>, and the next segment by another rename:
/// 1. `retire` renames it and syncs the directory. Only then may it be overwritten: a loss of power before could bring the
///    old name back.
/// 2. `begin` writes the new header into the spare file and syncs it, then the file is renamed to its new name, then the
///    directory is synced, then records are written. A loss of power leaves a spare file, whose bytes mean nothing, or a
///    segment without records. (A segment made afresh has its name before its header: it may be left with a torn header and
///    without records.)
/// 3. Records the file held before have another epoch. What looks like a record inside their payloads (a copy of a log may be
///    stored in a database) has another salt, which nobody outside can know.
///
/// Segments that hold only records up to where the log is needed from may be there or not, in any combination: they were being
/// removed or renamed.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/log_end_marker.hpp>
#include <phantomdb/storage/log_sealing.hpp>
#include <phantomdb/storage/log_segment.hpp>

#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::storage {

/// For `after`: the log is read from wherever it begins, which is behind the last segment that is gone. Who opens it so has to find
/// out from the records whether something is missing before the first of them, and calls `truncate` once that is settled.
inline constexpr lsn_type wherever_it_begins = std::numeric_limits<lsn_type>::max();

namespace detail {

template <env::environment Environment>
std::string read_whole(Environment& environment, std::string const& path) {
    auto const file = environment.open(path, env::open_mode::read);
    std::string bytes(file.size(), '\0');
    bytes.resize(file.read_at(0, bytes));
    return bytes;
}

/// An identity for segment `number` with a salt that nobody knows yet.
template <env::environment Environment>
segment_identity fresh_identity(Environment& environment, std::uint64_t number) {
    std::array<char, 4> salt{};
    environment.fill_random(salt);
    return identity_of(number, codec::load_fixed<std::uint32_t>(salt.data()));
}

}  // namespace detail

/// A segment whose file is open for writing.
template <env::random_access_file File>
struct open_segment {
    std::uint64_t number;
    detail::segment_identity identity;
    File file;
    std::uint64_t bytes;  ///< of the file, with zeros and old records
};

/// The files of one log, which has `directory` for itself. Knows their names and headers; records are the business of others.
///
/// Threads: `begin` is for who writes the log, `take_unneeded` and `retire` are for one at a time beside it, `clear_up` and `add`
/// for who opens the log, before all others. Everything else is for any thread, at any time.
/// Errors are the environment's: disk_full, io_error. A step that failed is made up for when the log is opened again.
template <env::environment Environment>
class segment_files {
public:
    using segment_type = open_segment<typename Environment::file_type>;

    /// While there is one, no segment is unneeded.
    class reading {
    public:
        explicit reading(segment_files& files) : files_(files) {
            std::lock_guard const hold(files_.mutex_);
            ++files_.readers_;
        }
        reading(reading const&) = delete;
        reading& operator=(reading const&) = delete;
        ~reading() {
            std::lock_guard const hold(files_.mutex_);
            --files_.readers_;
        }

    private:
        segment_files& files_;
    };

    /// Makes the directory where there is none. Up to `most_spares` files of up to `segment_bytes` are kept to be written again.
    segment_files(Environment& environment, std::string directory, std::uint64_t segment_bytes, std::size_t most_spares)
        : environment_(environment),
          directory_(std::move(directory)),
          segment_bytes_(segment_bytes),
          most_spares_(most_spares) {
        env::create_own_directory(environment_, directory_);
    }
    segment_files(segment_files const&) = delete;
    segment_files& operator=(segment_files const&) = delete;

    std::string const& directory() const { return directory_; }
    detail::log_sealing const& sealing() const { return sealing_; }
    std::string path_of(std::uint64_t number) const { return env::join(directory_, detail::segment_name(number)); }

    /// All bytes of a segment's file.
    std::string read(std::uint64_t number) const { return detail::read_whole(environment_, path_of(number)); }

    /// The segments there are, in order. Durable, headers and names.
    std::vector<detail::segment> segments() const {
        std::lock_guard const hold(mutex_);
        return segments_;
    }
    bool has(std::uint64_t number) const {
        std::lock_guard const hold(mutex_);
        return std::any_of(segments_.begin(), segments_.end(),
                           [&](detail::segment const& s) { return s.number == number; });
    }

    /// So many segments were begun in files made afresh, which grow as they are written, and in files written before.
    std::uint64_t made() const { return made_; }
    std::uint64_t recycled() const { return recycled_; }

    // ---- opening ----

    /// Recycles or removes what is not needed of a log from which records above `after` are, and takes over the spare files. Gives
    /// the numbers of the segments that are left, in order; those that are sound have to be told by `add`.
    std::vector<std::uint64_t> clear_up(lsn_type after) {
        std::vector<std::string> const names = environment_.list(directory_);
        std::vector<std::uint64_t> segments = numbers_in(names, detail::segment_prefix);
        for (std::string const& name : names) end_marker_.note_file(name);
        end_marker_.require_end_at(segments.empty() ? 0 : segments.back());
        if (std::ranges::count(names, "resealed") != 0) environment_.remove(resealed_path());
        bool const anywhere = after == wherever_it_begins;
        if (anywhere) leftovers_ = take_below_gap(segments);
        std::vector<std::uint64_t> const unneeded = take_up_to(segments, anywhere ? 0 : after);
        adopt_spares(numbers_in(names, detail::spare_prefix), segments, unneeded);
        retire(unneeded, [](std::uint64_t) {});
        return segments;
    }

    void add(detail::segment const& sound) {
        std::lock_guard const hold(mutex_);
        segments_.push_back(sound);
    }

    /// Removes a segment that was never begun to the end. Durable.
    void remove(std::uint64_t number) {
        end_marker_.require_end_at(number - 1);
        environment_.remove(path_of(number));
        environment_.sync_directory(directory_);
    }

    /// Opens a segment for writing that has so many `bytes`.
    segment_type open(std::uint64_t number, detail::segment_identity identity, std::uint64_t bytes) {
        return {number, identity, environment_.open(path_of(number), env::open_mode::write), bytes};
    }
    /// The segment must be durable.
    void mark_end(std::uint64_t number) { end_marker_.advance(number); }
    void sync_names() { environment_.sync_directory(directory_); }

    // ---- writing ----

    detail::segment_identity fresh_identity(std::uint64_t number) {
        return detail::fresh_identity(environment_, number);
    }

    /// Begins a segment, in a spare file where there is one. Its header and its name are durable when it returns; where it throws,
    /// nothing is left of it.
    segment_type begin(detail::segment next) {
        next.is_sealed = static_cast<bool>(sealing_);
        std::string const path = path_of(next.number);
        std::optional<std::uint64_t> const spare = take_spare();
        std::string const made = spare ? spare_path_of(*spare) : path;
        try {
            auto file = environment_.open(made, spare ? env::open_mode::write : env::open_mode::create);
            file.write_at(0, detail::make_header(next));
            file.sync();
            if (spare) {
                environment_.rename(made, path);
                file = environment_.open(path, env::open_mode::write);  // so that errors tell its name
            }
            environment_.sync_directory(directory_);
            std::uint64_t const size = file.size();
            std::unique_lock hold(mutex_);
            segments_.push_back(next);
            ++(spare ? recycled_ : made_);
            has_room_ = has_room_ || !spare;
            hold.unlock();
            mark_end(next.number);
            return {next.number, next.identity, std::move(file), size};
        } catch (...) {
            environment_.remove(made);
            if (spare) environment_.remove(path);
            throw;
        }
    }

    // ---- truncating ----

    /// Takes the segments that hold only records below `below` out of `segments`; for `retire`. Never the last one.
    std::vector<std::uint64_t> take_unneeded(lsn_type below) {
        std::vector<std::uint64_t> unneeded;
        std::lock_guard const hold(mutex_);
        std::size_t n = 0;
        unneeded.swap(leftovers_);
        while (readers_ == 0 && n + 1 < segments_.size() && segments_[n + 1].previous < below)
            unneeded.push_back(segments_[n++].number);
        segments_.erase(segments_.begin(), segments_.begin() + static_cast<std::ptrdiff_t>(n));
        return unneeded;
    }

    /// Makes spare files of these segments, or removes them. Calls `gone(number)` for each as soon as it has lost its name.
    template <class Gone>
    void retire(std::vector<std::uint64_t> const& numbers, Gone&& gone) {
        if (numbers.empty()) return;
        std::vector<std::uint64_t> kept;
        for (std::uint64_t const number : numbers) {
            std::string const path = path_of(number);
            if (wants_spare(kept.size()) && is_fit(path)) {
                environment_.rename(path, spare_path_of(number));
                kept.push_back(number);
            } else {
                environment_.remove(path);
            }
            gone(number);
        }
        environment_.sync_directory(directory_);
        std::lock_guard const hold(mutex_);
        spares_.insert(spares_.end(), kept.begin(), kept.end());
    }

    // ---- rotating keys ----

    /// Returns the numbers of all segment files, also of those that could not be removed.
    std::vector<std::uint64_t> numbers_on_disk() {
        return numbers_in(environment_.list(directory_), detail::segment_prefix);
    }

    /// Writes a copy of a segment with the current key, and returns its size. Nobody may write or retire the segment.
    std::uint64_t write_resealed(std::uint64_t number) {
        std::string bytes = read(number);
        sealing_.reseal(bytes, number);
        environment_.remove(resealed_path());  // After a power cut, it may be another name of a segment.
        try {
            auto file = environment_.open(resealed_path(), env::open_mode::create);
            file.write_at(0, bytes);
            file.sync();
        } catch (error const&) {
            environment_.remove(resealed_path());
            throw;
        }
        return bytes.size();
    }
    void install_resealed(std::uint64_t number) {
        environment_.rename(resealed_path(), path_of(number));
        sync_names();
    }

    // ---- spare files ----

    /// Removes the spare files and keeps no further ones until there is room for a segment made afresh: for who met a full
    /// disk. False: there was none, and no room was made.
    bool give_up_spares() {
        std::vector<std::uint64_t> spares;
        {
            std::lock_guard const hold(mutex_);
            has_room_ = false;
            spares.swap(spares_);
        }
        for (std::uint64_t const number : spares) environment_.remove(spare_path_of(number));
        return !spares.empty();
    }

    /// From now on up to `most` are kept; removes what is there beyond.
    void keep_spares(std::size_t most) {
        std::vector<std::uint64_t> surplus;
        {
            std::lock_guard const hold(mutex_);
            most_spares_ = most;
            if (spares_.size() > most) {
                auto const from = spares_.begin() + static_cast<std::ptrdiff_t>(most);
                surplus.assign(from, spares_.end());
                spares_.erase(from, spares_.end());
            }
        }
        for (std::uint64_t const number : surplus) environment_.remove(spare_path_of(number));
    }

private:
    std::string resealed_path() const { return env::join(directory_, "resealed"); }
    std::string spare_path_of(std::uint64_t number) const { return env::join(directory_, detail::spare_name(number)); }

    std::optional<std::uint64_t> take_spare() {
        std::lock_guard const hold(mutex_);
        if (spares_.empty()) return std::nullopt;
        std::uint64_t const number = spares_.back();
        spares_.pop_back();
        return number;
    }

    bool wants_spare(std::size_t coming) const {
        std::lock_guard const hold(mutex_);
        return has_room_ && spares_.size() + coming < most_spares_;
    }

    /// Whether a file may be recycled: one that a huge record made large would waste the space for ever.
    bool is_fit(std::string const& path) {
        return environment_.open(path, env::open_mode::read).size() <= segment_bytes_;
    }

    /// The numbers of those that are called `prefix` and a number.
    static std::vector<std::uint64_t> numbers_in(std::vector<std::string> const& names, std::string_view prefix) {
        std::vector<std::uint64_t> found;
        for (std::string const& name : names) {
            if (detail::is_numbered(name, prefix)) found.push_back(detail::number_of(name));
        }
        return found;
    }

    /// Takes the first `n`.
    static std::vector<std::uint64_t> take_first(std::vector<std::uint64_t>& numbers, std::size_t n) {
        auto const end = numbers.begin() + static_cast<std::ptrdiff_t>(n);
        std::vector<std::uint64_t> const first(numbers.begin(), end);
        numbers.erase(numbers.begin(), end);
        return first;
    }

    /// Takes the segments that hold only records up to `after`.
    std::vector<std::uint64_t> take_up_to(std::vector<std::uint64_t>& segments, lsn_type after) {
        std::size_t first = 0;
        for (std::size_t i = segments.size(); i-- > 1 && first == 0;) {
            char bytes[detail::segment_header_bytes];
            auto const file = environment_.open(path_of(segments[i]), env::open_mode::read);
            std::size_t const size = file.read_at(0, bytes);
            auto const header = detail::parse_header({bytes, size}, segments[i]);
            if (header && header->previous <= after) first = i;
        }
        return take_first(segments, first);
    }

    /// Takes the segments that are followed by ones that are gone, as when a loss of power came while they were being removed, or
    /// when somebody has removed a file. Which of the two it was is for the owner of the log to find out.
    static std::vector<std::uint64_t> take_below_gap(std::vector<std::uint64_t>& segments) {
        std::size_t first = segments.size();
        while (first > 0 && (first == segments.size() || segments[first - 1] + 1 == segments[first])) --first;
        return take_first(segments, first);
    }

    /// Takes over the spare files that are there. One whose number a segment has, or may get, was never made by truncating.
    void adopt_spares(std::vector<std::uint64_t> const& spares, std::vector<std::uint64_t> const& segments,
                      std::vector<std::uint64_t> const& unneeded) {
        for (std::uint64_t const number : spares) {
            std::string const path = spare_path_of(number);
            bool const truncated = !segments.empty() && number < segments.front() &&
                                   std::find(unneeded.begin(), unneeded.end(), number) == unneeded.end();
            if (truncated && wants_spare(0) && is_fit(path)) {
                spares_.push_back(number);
            } else {
                environment_.remove(path);
            }
        }
        if (!spares.empty()) environment_.sync_directory(directory_);  // the renaming may not have been synced
    }

    Environment& environment_;
    std::string const directory_;
    detail::log_sealing const sealing_{directory_};
    log_end_marker<Environment> end_marker_{environment_, directory_};
    std::uint64_t const segment_bytes_;
    std::atomic<std::uint64_t> made_{0}, recycled_{0};

    mutable std::mutex mutex_;
    std::size_t most_spares_;
    bool has_room_ = true;               // to keep spare files
    std::vector<std::uint64_t> spares_;  // numbers of files that may be overwritten
    std::vector<detail::segment> segments_;
    std::vector<std::uint64_t> leftovers_;  // numbers of files that `truncate` was interrupted at, as it seems
    std::size_t readers_ = 0;
};

}  // namespace phantomdb::storage
