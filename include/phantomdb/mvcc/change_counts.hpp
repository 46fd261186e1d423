/// @file Defines `change_counts`: how many keys of a table commits have written, whichever program or node made them.
#pragma once

#include <phantomdb/codec/varint.hpp>
#include <phantomdb/mvcc/notice_keys.hpp>
#include <phantomdb/storage/write_batch.hpp>

#include <array>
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

    /// What `count_all_as_changed` adds to `writes`.
    static constexpr std::uint64_t writes_of_image = std::uint64_t{1} << 48;

    /// A commit that erases this key tells the nodes that watch the object that it was analysed. Nothing is ever stored under it.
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

    /// Counts a batch that has become visible. Allocates nothing, and takes the mutex once: for most batches, after reading them.
    void count(storage::write_batch const& batch) {
        if (!is_watched()) return;
        std::array<key_run, 32> runs;
        std::size_t used = 0;
        std::unique_lock hold(mutex_, std::defer_lock);
        auto const settle = [&] {
            if (!hold.owns_lock()) hold.lock();
            for (std::size_t i = 0; i < used; ++i) add(runs[i]);
            used = 0;
        };
        auto const look = [&](std::string_view key, auto&&...) {
            if (key.size() < id_bytes) return;
            bool const is_notice = key.size() == 2 * id_bytes && id_at(key.data()) == notices_id;
            std::uint32_t const object = id_at(key.data() + (is_notice ? id_bytes : 0));
            if (used == 0 || runs[used - 1].object != object || runs[used - 1].is_notice != is_notice) {
                if (used == runs.size()) settle();
                runs[used++] = {object, is_notice, 0};
            }
            ++runs[used - 1].keys;
        };
        batch.for_each(look, look, [](std::string_view, std::string_view) {});
        if (used != 0) settle();
    }
    /// For an image, which may have changed anything.
    void count_all_as_changed() {
        std::lock_guard const hold(mutex_);
        for (auto const& entry : objects_) entry.second->writes += writes_of_image;
    }

private:
    static constexpr std::size_t id_bytes = 4;

    static std::uint32_t id_at(char const* at) { return codec::to_big(codec::load_fixed<std::uint32_t>(at)); }

    /// Keys of one object that follow each other in a batch.
    struct key_run {
        std::uint32_t object;
        bool is_notice;
        std::uint64_t keys;
    };

    /// The caller holds the mutex.
    void add(key_run const& run) {
        auto const place = objects_.find(run.object);
        if (place == objects_.end()) return;
        (run.is_notice ? place->second->notices : place->second->writes) += run.keys;
        if (run.is_notice) notices_ += run.keys;
    }

    std::mutex mutex_;
    std::map<std::uint32_t, std::shared_ptr<object_counts>> objects_;
    std::size_t next_sweep_ = 64;
    std::atomic<bool> is_watched_{false};
    std::atomic<std::uint64_t> notices_{0};
};

}  // namespace phantomdb::mvcc
