/// @file Defines `log_end_marker`, an empty file whose name has the number of the WAL's newest segment.
///
/// Each segment names the end of the one before, but nothing in the segments shows that the last one is missing. The
/// marker is created after the segment is durable, and is not synced. A crash can leave it behind, but never ahead.
#pragma once

#include <phantomdb/base/error.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/storage/log_segment.hpp>

#include <cstdint>
#include <exception>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::storage {

inline constexpr std::string_view log_end_marker_prefix = "DO-NOT-DELETE-commits-end-in-";

/// Only the thread that opens or writes the WAL uses it.
template <env::environment Environment>
class log_end_marker {
public:
    log_end_marker(Environment& environment, std::string const& directory)
        : environment_(environment), directory_(directory) {}

    /// Must be called with each name in the directory, in sorted order, before the other members.
    void note_file(std::string const& name) {
        if (!detail::is_numbered(name, log_end_marker_prefix)) return;
        if (segment_ != 0) environment_.remove(path_of(segment_));
        segment_ = detail::number_of(name);
    }

    /// Throws `data_corrupted` if the WAL has had a segment after `newest`.
    void require_end_at(std::uint64_t newest) const {
        if (segment_ <= newest) return;
        std::string hint = "Put the file back, or restore a backup with phantomd --restore.";
        if (environment_.exists(env::join(directory_, detail::segment_name(newest))))
            hint += " To give up those commits, delete \"" + path_of(segment_) + "\".";
        throw error(errc::data_corrupted,
                    "WAL segment \"" + env::join(directory_, detail::segment_name(segment_)) + "\" is missing or empty")
            .with_detail("It may contain acknowledged commits.")
            .with_hint(std::move(hint));
    }

    /// A failure leaves the marker behind until the next segment, and must not fail a commit.
    void advance(std::uint64_t segment) noexcept {
        if (segment == segment_) return;
        try {
            if (segment_ == 0 || !environment_.exists(path_of(segment_)))
                environment_.open(path_of(segment), env::open_mode::create);
            else environment_.rename(path_of(segment_), path_of(segment));
            segment_ = segment;
        } catch (std::exception const&) {  // NOLINT(bugprone-empty-catch)
        }
    }

private:
    std::string path_of(std::uint64_t segment) const {
        return env::join(directory_, detail::numbered(log_end_marker_prefix, segment));
    }

    Environment& environment_;
    std::string const& directory_;
    std::uint64_t segment_ = 0;
};

}  // namespace phantomdb::storage
