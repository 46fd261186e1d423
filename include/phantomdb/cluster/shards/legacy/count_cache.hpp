/// @file Defines `count_cache`: how many keys an object has in the spans of other nodes. Each plan asks for that.
///
/// A count is used until commits have written a 64th as many keys of its object, so small ones are always exact.
#pragma once

#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <array>
#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

/// Thread-safe. A span is named by its first key.
class count_cache {
public:
    // By the applier, before the commit becomes visible.
    void note_write(std::string_view key, storage::lsn_type lsn) {
        object_writes& writes = slot_of(key);
        writes.last.store(lsn, std::memory_order_relaxed);
        writes.keys.store(writes.keys.load(std::memory_order_relaxed) + 1, std::memory_order_release);
    }
    void note_write_of_all(storage::lsn_type lsn) {
        std::lock_guard const hold(mutex_);
        all_written_ = lsn;
        counts_.clear();
    }

    std::optional<std::uint64_t> find(std::string const& from, storage::lsn_type lsn) {
        std::lock_guard const hold(mutex_);
        auto const known = counts_.find(from);
        if (known == counts_.end() || lsn < all_written_) return std::nullopt;
        auto const [count, writes_then] = known->second;
        return slot_of(from).keys.load() - writes_then <= count / 64 ? std::optional(count) : std::nullopt;
    }
    /// A count as of `lsn`. It is dropped if the object has been written since, as those writes would never be held against it.
    void keep(std::string from, std::uint64_t count, storage::lsn_type lsn) {
        object_writes const& writes = slot_of(from);
        std::uint64_t const keys = writes.keys.load(std::memory_order_acquire);
        std::lock_guard const hold(mutex_);
        if (writes.last.load(std::memory_order_relaxed) <= lsn && all_written_ <= lsn)
            counts_[std::move(from)] = {count, keys};
    }

private:
    struct object_writes {
        std::atomic<std::uint64_t> keys{0};
        std::atomic<storage::lsn_type> last{0};
    };

    object_writes& slot_of(std::string_view key) { return writes_[storage::object_of(key) % writes_.size()]; }

    std::array<object_writes, 1024> writes_;
    std::mutex mutex_;
    storage::lsn_type all_written_ = 0;
    std::map<std::string, std::pair<std::uint64_t, std::uint64_t>> counts_;  // with the object's writes at that time
};

}  // namespace phantomdb::cluster
