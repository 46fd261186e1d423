/// @file Defines `entry_cache`, what an `entry_log` keeps in memory: all entries, but the commands of only the newest.
#pragma once

#include <phantomdb/raft/entry.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <deque>

namespace phantomdb::cluster {

/// It is not thread-safe.
class entry_cache {
public:
    struct slot {
        raft::entry entry;
        storage::lsn_type place;  ///< This record of the file has the entry.
        std::uint64_t bytes;      ///< This is `raft::size_of` the whole entry.

        bool is_evicted() const { return entry.data.empty() && bytes != raft::size_of(entry); }
    };

    explicit entry_cache(std::uint64_t most_bytes) : most_bytes_(most_bytes) {}

    std::deque<slot> const& cached() const { return slots_; }
    slot const& at(raft::log_index index) const { return slots_[index - slots_.front().entry.index]; }

    /// Replaces the entries from that index on. Returns false if this leaves a gap.
    bool append(raft::entry entry, storage::lsn_type place) {
        for (; !slots_.empty() && slots_.back().entry.index >= entry.index; slots_.pop_back())
            resident_bytes_ -= slots_.back().entry.data.size();
        evicted_ = std::min(evicted_, slots_.size());
        bool const follows = slots_.empty() || slots_.back().entry.index + 1 == entry.index;
        std::uint64_t const bytes = raft::size_of(entry);
        slots_.push_back({std::move(entry), place, bytes});
        resident_bytes_ += slots_.back().entry.data.size();
        for (; resident_bytes_ > most_bytes_ && evicted_ + 1 < slots_.size(); ++evicted_) {
            raft::entry& oldest = slots_[evicted_].entry;
            if (oldest.kind == raft::entry_kind::command) resident_bytes_ -= std::exchange(oldest.data, {}).size();
        }
        return follows;
    }

    void drop_up_to(raft::log_index index) {
        for (; !slots_.empty() && slots_.front().entry.index <= index; slots_.pop_front()) {
            resident_bytes_ -= slots_.front().entry.data.size();
            if (evicted_ > 0) --evicted_;
        }
    }

private:
    std::deque<slot> slots_;
    std::size_t evicted_ = 0;  // Eviction has passed so many slots.
    std::uint64_t most_bytes_, resident_bytes_ = 0;
};

}  // namespace phantomdb::cluster
