/// @file Defines the files of a cluster's WAL archive, which all nodes share. Private to the library.
///
///     cluster                      "PhantomDB cluster archive " · format (1) · newline
///     cluster-id                   the value of `archive_identity_key` in the cluster that writes here
///     group-G/log-FIRST-NODE       a segment: the `archive_position` before entry FIRST, then entries without gaps
///     group-G/positions/NODE       the `archive_position` up to which the archive is durable, as this node last made it
///
///     position   "PhantomG" · u32 format (1) · u32 checksum · u64 LSN · u64 time · u64 mark · u64 segment · u32 CRC32C
///     entry      u32 length · u32 `entry_checksum` · write batch; it is empty for an entry that only Raft uses
///
/// Each file has one writer, so the folder needs no locks. Segments of different nodes may overlap, but they never
/// disagree, because replicas archive only committed entries.
#pragma once

#include <phantomdb/cluster/groups/keys.hpp>
#include <phantomdb/codec/crc32c.hpp>
#include <phantomdb/codec/varint.hpp>
#include <phantomdb/env/native.hpp>
#include <phantomdb/instance/archive/marks.hpp>
#include <phantomdb/storage/log_segment.hpp>

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::log_archive {

using cluster::group_id;
using cluster::group_time;

inline constexpr std::uint32_t group_archive_format = 1;
inline constexpr std::size_t entry_header_bytes = 8;

inline std::string group_folder(std::string const& archive, group_id group) {
    return env::join(archive, "group-" + std::to_string(group));
}
inline std::string group_segment_name(storage::lsn_type first, std::uint64_t node) {
    return storage::detail::segment_name(first) + '-' + std::to_string(node);
}

inline std::uint32_t entry_checksum(storage::lsn_type lsn, std::string_view batch) {
    return codec::crc32c(batch, codec::crc32c(cluster::big_endian(lsn)));
}

/// One change of a write batch, borrowed from its bytes.
struct batch_change {
    enum class kind : char { put = 1, erase = 2, erase_span = 3 };
    kind what = kind::erase;
    std::string_view key, value;

    /// Removes the first change from `rest`, which must not be empty.
    static batch_change take(std::string_view& rest) {
        batch_change change{static_cast<kind>(rest.front()), {}, {}};
        rest.remove_prefix(1);
        codec::take_bytes(rest, change.key);
        if (change.what != kind::erase) codec::take_bytes(rest, change.value);
        return change;
    }
    /// Returns the time if this change is a `time_mark`.
    std::optional<instant> marked_time() const {
        static std::string const sample(time_mark({}).first_key());
        std::size_t const prefix = sample.size() - sizeof(std::uint64_t);
        if (key.size() != sample.size() || !key.starts_with(std::string_view(sample).substr(0, prefix))) return {};
        return instant(std::chrono::microseconds(codec::load_fixed<std::uint64_t>(key.data() + prefix)));
    }
};

/// Describes a group's log up to and including one entry.
struct archive_position {
    static constexpr std::size_t stored_bytes = 52;
    /// The archive began within the log, and no entry has had a time since.
    static constexpr group_time unknown_time = cluster::newest_time;

    storage::lsn_type lsn = 0;
    std::uint32_t checksum = 0;  ///< This is the entry's. It is 0 before the first archived entry.
    group_time time = 0;
    instant mark{};                 ///< This is the latest wall-clock mark so far.
    storage::lsn_type segment = 0;  ///< This is the first LSN of the segment.

    group_time time_or_zero() const { return time == unknown_time ? 0 : time; }

    /// Moves on to the next entry, and returns its own wall-clock mark.
    std::optional<instant> advance(std::string_view batch) {
        constexpr int changes_with_marks = 3;
        checksum = entry_checksum(++lsn, batch);
        std::optional<instant> own_mark;
        for (int i = 0; i < changes_with_marks && !batch.empty(); ++i) {
            batch_change const change = batch_change::take(batch);
            if (change.what == batch_change::kind::put && has_kind(change.key, cluster::group_key_kind::time))
                time = std::max(time_or_zero(), mvcc::load_big_endian<group_time>(change.value));
            if (auto const at = change.marked_time()) own_mark = at;
        }
        mark = std::max(mark, own_mark.value_or(mark));
        return own_mark;
    }

    std::string bytes() const {
        std::string result(magic);
        for (std::uint32_t const number : {group_archive_format, checksum}) codec::append_fixed(result, number);
        auto const mark_us = static_cast<std::uint64_t>(mark.time_since_epoch().count());
        for (std::uint64_t const number : {lsn, time, mark_us, segment}) codec::append_fixed(result, number);
        codec::append_fixed(result, codec::crc32c(result));
        return result;
    }
    /// Returns nothing unless `file` begins with a sound position.
    static std::optional<archive_position> read(env::native::file_type const& file) {
        std::array<char, stored_bytes> stored{};
        return parse({stored.data(), file.read_at(0, stored)});
    }
    static std::optional<archive_position> parse(std::string_view stored) {
        if (stored.size() < stored_bytes) return std::nullopt;
        auto const u32_at = [&](std::size_t at) { return codec::load_fixed<std::uint32_t>(stored.data() + at); };
        auto const u64_at = [&](std::size_t at) { return codec::load_fixed<std::uint64_t>(stored.data() + at); };
        std::string_view const content = stored.substr(0, stored_bytes - sizeof(std::uint32_t));
        if (!content.starts_with(magic) || u32_at(8) != group_archive_format ||
            u32_at(content.size()) != codec::crc32c(content))
            return std::nullopt;
        return archive_position{u64_at(16), u32_at(12), u64_at(24), instant(std::chrono::microseconds(u64_at(32))),
                                u64_at(40)};
    }

private:
    static constexpr std::string_view magic = "PhantomG";
};

/// The archive of a group is durable up to `position`, which lies in a segment of `node`.
struct archive_end {
    archive_position position;
    std::uint64_t node = 0;
};

/// Returns nothing if the group has archived nothing yet. Throws `data_corrupted` and `io_error`.
inline std::optional<archive_end> read_archive_end(std::string const& folder_of_group) {
    constexpr int most_attempts = 3;  // A read can overlap the node's write.
    env::native environment;
    std::string const folder = env::join(folder_of_group, "positions");
    std::optional<archive_end> end;
    if (!environment.exists(folder)) return end;
    for (std::string const& name : environment.list(folder)) {
        if (name.size() > 10 || name.find_first_not_of("0123456789") != std::string::npos) continue;
        std::string const path = env::join(folder, name);
        auto const file = environment.open(path, env::open_mode::read);
        if (file.size() == 0) continue;
        std::optional<archive_position> position;
        for (int attempt = 0; !position && attempt < most_attempts; ++attempt) position = archive_position::read(file);
        if (!position) {
            throw error(errc::data_corrupted, "archive file \"" + path + "\" is damaged")
                .with_hint("Use another copy of the file, or remove it.");
        }
        if (!end || position->lsn > end->position.lsn) end = {*position, std::stoull(name)};
    }
    return end;
}

}  // namespace phantomdb::log_archive
