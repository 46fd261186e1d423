/// @file Defines `recent`, which keeps the last so many of something, and `log_event`, which the server keeps in one.
#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <utility>

namespace phantomdb::sql::monitor {

/// Oldest first. Items that have an `id` are numbered from 1. Thread-safe.
template <class Item>
class recent {
public:
    explicit recent(std::size_t capacity) : capacity_(capacity) {}

    void add(Item item) {
        std::lock_guard const hold(mutex_);
        if constexpr (requires { item.id; }) item.id = ++last_id_;
        if (items_.size() == capacity_) items_.pop_front();
        items_.push_back(std::move(item));
    }
    std::deque<Item> copy() const {
        std::lock_guard const hold(mutex_);
        return items_;
    }
    /// Calls `work` with the items; whoever adds one waits meanwhile.
    template <class Work>
    void with_items(Work const& work) {
        std::lock_guard const hold(mutex_);
        work(items_);
    }

private:
    std::size_t const capacity_;
    mutable std::mutex mutex_;
    std::deque<Item> items_;
    std::int64_t last_id_ = 0;
};

/// A line of the server's log.
struct log_event {
    std::int64_t id = 0, at = 0;
    std::string level;
    std::string fields;  ///< a JSON object, with `event`
};

}  // namespace phantomdb::sql::monitor
