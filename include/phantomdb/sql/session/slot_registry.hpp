/// @file Defines `slot_registry`, the part of replication slots that a node keeps in memory. Private to the library.
#pragma once

#include <atomic>
#include <cstdint>
#include <map>
#include <mutex>
#include <string>

namespace phantomdb::sql {

/// The running total of the bytes in all feeds, at some transaction boundaries (sql/replication/slot_limits.hpp).
struct feed_meter {
    std::mutex mutex;
    std::map<std::uint64_t, std::uint64_t> bytes_before;  ///< The key is an LSN.
    std::uint64_t end_lsn = 0, total_bytes = 0;
};

/// Records which session uses which slot. The instance owns it. Thread-safe.
class slot_registry {
public:
    struct holder {
        std::int32_t session = 0;
        bool is_in_use = false;
        bool is_temporary = false;  ///< The session holds the slot between uses too.
    };

    /// Returns 0, or the session that prevents the use.
    std::int32_t acquire(std::string const& name, std::int32_t session) {
        std::lock_guard const hold(mutex_);
        holder& entry = holders_.try_emplace(name, holder{session}).first->second;
        if (entry.session != session || entry.is_in_use) return entry.session;
        entry.is_in_use = true;
        return 0;
    }
    /// The caller has acquired the slot.
    void set_temporary(std::string const& name, bool is_temporary) {
        std::lock_guard const hold(mutex_);
        holders_.at(name).is_temporary = is_temporary;
    }
    void release(std::string const& name) {
        std::lock_guard const hold(mutex_);
        auto const entry = holders_.find(name);
        if (entry->second.is_temporary) entry->second.is_in_use = false;
        else holders_.erase(entry);
    }
    /// Ends a session's temporary slots. Their records are ignored from now on, and erased later.
    void release_temporary(std::int32_t session) {
        std::lock_guard const hold(mutex_);
        std::erase_if(holders_,
                      [&](auto const& entry) { return entry.second.session == session && !entry.second.is_in_use; });
    }
    /// The session is 0 for a slot that nobody holds.
    holder holder_of(std::string const& name) const {
        std::lock_guard const hold(mutex_);
        auto const entry = holders_.find(name);
        return entry == holders_.end() ? holder() : entry->second;
    }

    feed_meter meter;
    /// These are the results of the last check of the size limit.
    std::atomic<std::uint64_t> retained_bytes{0}, slots_at_risk{0};

private:
    mutable std::mutex mutex_;
    std::map<std::string, holder> holders_;
};

}  // namespace phantomdb::sql
