/// @file Defines `row_cache`: what a node has read of other nodes' keys, and how long that stays true.
///
/// A node sees every commit, also those whose keys it does not keep, and notes the position of each write under a hash of the key. A
/// value that was read at one position is right at another if the key's last write is below both. Keys that share a slot only cost calls.
/// A value that is kept here is replaced by what a commit writes, so a row that is updated again and again is fetched once.
#pragma once

#include <phantomdb/cluster/shards/legacy/messages.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/hash64.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <functional>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

/// Thread-safe.
class row_cache {
public:
    explicit row_cache(shard_limits const& limits) : most_bytes_(limits.cache_bytes), writes_(limits.write_slots) {}

    // These three by the applier, before the commit becomes visible.
    void note_write(std::string_view key, storage::lsn_type lsn) { slot_of(key).store(lsn, std::memory_order_relaxed); }
    void note_write_of_all(storage::lsn_type lsn) { all_written_.store(lsn, std::memory_order_relaxed); }
    /// After `note_write`, for each change of a commit in its order. Nothing: erased. Not for a commit that writes all.
    void follow_write(std::string_view key, std::optional<std::string_view> value, storage::lsn_type lsn) {
        std::lock_guard const hold(mutex_);
        auto const known = ranges_.find(key);
        if (known == ranges_.end() || !known->second.value) return;
        std::size_t const before = known->second.value->value.size();
        std::size_t const growth = value ? std::max(value->size(), before) - before : 0;
        if (!value || value->size() > most_bytes_ / 8 || bytes_ + growth > most_bytes_)
            return void(ranges_.erase(known));
        known->second.value = pinned_value(std::string(*value), lsn);
        known->second.read_at = lsn;
        bytes_ += growth;
    }

    /// `key` has not changed between the result and the newest visible commit.
    storage::lsn_type last_write(std::string_view key) {
        return std::max(slot_of(key).load(std::memory_order_relaxed), all_written_.load(std::memory_order_relaxed));
    }

    /// Returns true if it is known what `key` was at `lsn`, and puts that into `value`.
    bool find(std::string_view key, storage::lsn_type lsn, std::optional<storage::stored_value>& value) {
        std::lock_guard const hold(mutex_);  // first, or a newer value could come in after the look at the last write
        storage::lsn_type const written = last_write(key);
        if (written > lsn) return false;
        auto known = ranges_.upper_bound(key);
        if (known == ranges_.begin() || key >= (--known)->second.to || written > known->second.read_at) return false;
        value = known->second.value;
        return true;
    }

    /// Returns the value of `found`.
    std::optional<storage::stored_value> keep(std::string const& key, found_key found, storage::lsn_type read_at) {
        std::string from = found.is_there ? key : std::move(found.gap_from);
        known_range range{found.is_there ? key + '\0' : std::move(found.gap_to), {}, read_at};
        std::size_t const bytes = from.size() + range.to.size() + found.value.size() + entry_bytes;
        if (found.is_there) range.value = pinned_value(std::move(found.value), found.lsn);
        auto value = range.value;
        if (range.to.empty() || bytes > most_bytes_ / 8) return value;

        std::lock_guard const hold(mutex_);
        // It serves the statements that are running, so forgetting all at once costs each of them a few calls.
        if ((bytes_ += bytes) > most_bytes_) ranges_.clear(), bytes_ = bytes;
        auto first = ranges_.lower_bound(from);
        if (first != ranges_.begin() && std::prev(first)->second.to > from) --first;
        ranges_.erase(first, ranges_.lower_bound(range.to));
        ranges_.emplace(std::move(from), std::move(range));
        return value;
    }

private:
    static constexpr std::size_t entry_bytes = 200;

    /// One key with its value, or a range without keys.
    struct known_range {
        std::string to;
        std::optional<storage::stored_value> value;
        storage::lsn_type read_at = 0;
    };

    std::atomic<storage::lsn_type>& slot_of(std::string_view key) {
        return writes_[codec::hash64(key) % writes_.size()];
    }

    std::size_t const most_bytes_;
    std::vector<std::atomic<storage::lsn_type>> writes_;
    std::atomic<storage::lsn_type> all_written_{0};
    std::mutex mutex_;
    std::map<std::string, known_range, std::less<>> ranges_;  // by their first keys; they do not overlap
    std::size_t bytes_ = 0;                                   // added since it was last emptied
};

}  // namespace phantomdb::cluster
