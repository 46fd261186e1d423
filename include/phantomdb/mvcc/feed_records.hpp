/// @file Defines the keys of change feeds, and how a commit writes its time into them. docs/internals/change-feeds.md has the reasons.
///
///     11 · 0 · 't'                          →  time of the newest commit that wrote any of these keys
///     11 · 0 · 'r'                          →  table/feed/restore_history.hpp
///     11 · 0 · 's' · subscription · …       →  sql/replication/subscription_records.hpp
///     11 · 0 · 'h', 11 · table · 'k'        →  what DDL preserves for slots: table/feed/slot_records.hpp
///     11 · table · 'c' · time · number      →  a change of a row: table/feed/change_feed.hpp
///     11 · table · 'e' · time · number      →  the same for an erasure that is only passed on to subscribers
///     11 · table · 'v' · primary key        →  time · …: the version of a row, also of an erased one
///     11 · table · 'a' · primary key        →  who has added what to its reservable columns: table/feed/tallies.hpp
///
/// Numbers are big-endian. A time is microseconds since 1970 in 8 bytes. A transaction writes `unstamped` in its place.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::mvcc {

inline constexpr std::uint32_t feed_records_id = 11;
/// The commit record of a staged commit (mvcc/staging/records.hpp) gets the time for the keys in its blocks.
inline constexpr std::uint32_t staged_commits_id = 15;

/// Rises with every commit that is stamped, in the order of the log, whatever the machine's clock does.
using commit_time = std::uint64_t;
inline constexpr commit_time unstamped = ~commit_time{0};

enum class feed_part : char {
    clock = 't',
    restores = 'r',
    subscriptions = 's',
    changes = 'c',
    erasures = 'e',
    history = 'h',
    retired = 'k',
    versions = 'v',
    tallies = 'a'
};
inline constexpr std::size_t feed_prefix_bytes = 9;

template <class Number>
void append_big_endian(std::string& out, Number value) {
    codec::append_fixed(out, codec::reverse_bytes(value));
}
template <class Number>
Number load_big_endian(std::string_view bytes, std::size_t offset = 0) {
    if (bytes.size() < offset + sizeof(Number))
        throw error(errc::data_corrupted, "a record of a change feed is too short");
    return codec::reverse_bytes(codec::load_fixed<Number>(bytes.data() + offset));
}

inline std::string feed_prefix(std::uint32_t table, feed_part part) {
    std::string key;
    append_big_endian(key, feed_records_id);
    append_big_endian(key, table);
    return key += static_cast<char>(part);
}
/// The first key behind all that begin with `feed_prefix`.
inline std::string feed_end(std::uint32_t table, feed_part part) {
    std::string key = feed_prefix(table, part);
    ++key.back();
    return key;
}
inline bool is_feed_key(std::string_view key) { return key.starts_with(std::string_view("\0\0\0\x0b", 4)); }

/// The time of the newest stamped commit that a snapshot shows; 0: none. Every later commit has a greater one.
template <class Snapshot>
commit_time newest_commit_time(Snapshot const& snapshot) {
    auto const stored = snapshot.get(feed_prefix(0, feed_part::clock));
    return stored ? load_big_endian<commit_time>(stored->value) : 0;
}

/// Returns whether a time follows the prefix of `key`.
inline bool is_keyed_by_time(std::string_view key) {
    if (!is_feed_key(key) || key.size() < feed_prefix_bytes) return false;
    auto const part = static_cast<feed_part>(key[feed_prefix_bytes - 1]);
    return part == feed_part::changes || part == feed_part::erasures || part == feed_part::history ||
           part == feed_part::retired;
}

/// Returns the place in `key` or `value` where a put has `unstamped` as its time, or null.
inline char const* unstamped_place(std::string_view key, std::string_view value) {
    std::string_view place = value;
    if (is_keyed_by_time(key)) {
        place = key.substr(feed_prefix_bytes);
    } else if (is_feed_key(key) && key.size() >= feed_prefix_bytes) {
        auto const part = static_cast<feed_part>(key[feed_prefix_bytes - 1]);
        if (part != feed_part::clock && part != feed_part::versions) return nullptr;
    } else if (key.size() < sizeof staged_commits_id || load_big_endian<std::uint32_t>(key) != staged_commits_id) {
        return nullptr;
    }
    return place.size() >= sizeof unstamped && load_big_endian<commit_time>(place) == unstamped ? place.data()
                                                                                                : nullptr;
}

/// The places of a batch that wait for its time. Finding them takes as long as the batch is; `write` is quick, for under a lock.
class stamp_places {
public:
    stamp_places() = default;
    /// Adds the record of the newest time to `batch`.
    explicit stamp_places(storage::write_batch& batch) {
        std::string const blank(sizeof(commit_time), '\xff');
        batch.put(feed_prefix(0, feed_part::clock), blank);
        auto const note = [&](std::string_view key, std::string_view value) {
            if (char const* const place = unstamped_place(key, value))
                offsets_.push_back(static_cast<std::size_t>(place - batch.bytes().data()));
        };
        batch.for_each(note, [](std::string_view) {}, [](std::string_view, std::string_view) {});
    }

    void write(storage::write_batch& batch, commit_time time) const {
        char bytes[sizeof time];
        codec::store_fixed(bytes, codec::reverse_bytes(time));
        for (std::size_t const offset : offsets_) batch.overwrite(offset, {bytes, sizeof bytes});
    }

private:
    std::vector<std::size_t> offsets_;
};

}  // namespace phantomdb::mvcc
