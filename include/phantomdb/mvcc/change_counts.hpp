/// @file Defines `change_counts`: how many keys of a table commits have written, whichever program or node made them.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>

namespace phantomdb::mvcc {

/// Keys begin with the id of their object. Only watched objects are counted, so a program that watches none pays nothing. Thread-safe.
class change_counts {
public:
    struct object_counts {
        std::atomic<std::uint64_t> writes{0};   ///< keys put or erased one by one
        std::atomic<std::uint64_t> notices{0};  ///< see `notice_key`
    };

    /// A commit that erases this key tells every node that the object was analysed. Nothing is ever stored under it.
    static std::string notice_key(std::uint32_t object) {
        std::uint32_t const ids[] = {codec::to_big(notices_id), codec::to_big(object)};
        return {reinterpret_cast<char const*>(ids), sizeof ids};
    }

    /// The counts of an object, which go on for at least as long as the result is held.
    std::shared_ptr<object_counts const> watch(std::uint32_t object) {
        std::lock_guard const hold(mutex_);
        if (objects_.size() >= next_sweep_) {
            std::erase_if(objects_, [](auto const& entry) { return entry.second.use_count() <= 1; });
            next_sweep_ = 2 * objects_.size() + 64;
        }
        auto const counts = objects_.contains(object) ? objects_[object] : std::make_shared<object_counts>();
        objects_[object] = counts;
        is_watched_.store(true, std::memory_order_relaxed);
        return counts;
    }
    bool is_watched() const { return is_watched_.load(std::memory_order_relaxed); }
    /// Of all watched objects together.
    std::uint64_t notices() const { return notices_.load(std::memory_order_relaxed); }

    /// Counts a batch that has become visible. Allocates nothing.
    void count(storage::write_batch const& batch) {
        if (!is_watched()) return;
        std::uint32_t object = 0;
        std::uint64_t writes = 0;  // to `object`, in a row
        auto const settle = [&] {
            if (writes != 0) add(object, &object_counts::writes, writes);
            writes = 0;
        };
        auto const look = [&](std::string_view key, auto&&...) {
            if (key.size() < id_bytes) return;
            std::uint32_t const id = id_at(key.data());
            if (id != object) settle();
            object = id;
            ++writes;
            if (id == notices_id && key.size() == 2 * id_bytes &&
                add(id_at(key.data() + id_bytes), &object_counts::notices, 1))
                ++notices_;
        };
        batch.for_each(look, look, [](std::string_view, std::string_view) {});
        settle();
    }
    /// For an image, which may have changed anything.
    void count_all_as_changed() {
        std::lock_guard const hold(mutex_);
        for (auto const& entry : objects_) entry.second->writes += std::uint64_t{1} << 48;
    }

private:
    static constexpr std::uint32_t notices_id = 7;  // see schema/store_keys.hpp
    static constexpr std::size_t id_bytes = 4;

    static std::uint32_t id_at(char const* at) { return codec::to_big(codec::load_fixed<std::uint32_t>(at)); }

    /// Returns false if the object is not watched.
    bool add(std::uint32_t object, std::atomic<std::uint64_t> object_counts::* counter, std::uint64_t more) {
        std::lock_guard const hold(mutex_);
        auto const place = objects_.find(object);
        if (place == objects_.end()) return false;
        (*place->second).*counter += more;
        return true;
    }

    std::mutex mutex_;
    std::map<std::uint32_t, std::shared_ptr<object_counts>> objects_;
    std::size_t next_sweep_ = 64;
    std::atomic<bool> is_watched_{false};
    std::atomic<std::uint64_t> notices_{0};
};

}  // namespace phantomdb::mvcc
