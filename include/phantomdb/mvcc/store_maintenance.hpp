/// @file Defines `store_maintenance`, which has a store in files tidy up and give back room, while commits go on.
#pragma once

#include <phantomdb/base/function_ref.hpp>
#include <phantomdb/mvcc/applier.hpp>
#include <phantomdb/mvcc/background_work.hpp>
#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/storage/persistent_store.hpp>

#include <cstdint>
#include <mutex>

namespace phantomdb::mvcc {

/// One piece of work at a time, under a mutex that is taken before all others of the shard. Work ends early once `background` is stopping.
/// Throws what the store throws.
template <storage::ordered_store Store>
class store_maintenance {
public:
    static constexpr bool has_engines = requires(Store const& store) { store.whereabouts(); };

    /// Keeps the references, and uses none of them before the first call.
    store_maintenance(Store& store, applier<Store>& applying, background_work const& background)
        : store_(store), applying_(applying), background_(background) {}

    /// The caller keeps it around each call below.
    [[nodiscard]] std::unique_lock<std::mutex> turn() { return std::unique_lock(mutex_); }

    /// Has the store do what there is to do.
    void catch_up() {
        if (tidy_up()) let_go_of_files();
    }

    /// See `shard::reclaim`.
    void reclaim(std::uint32_t object, bool whole, move_progress const& progress, function_ref<void()> checkpoint) {
        if constexpr (has_engines) {
            auto const step = [&] {
                if (progress) progress(0, 0);
            };
            if (whole) store_.merge_fully(object, step);
        }
        tidy_up();
        let_go_of_files();
        if constexpr (has_engines) shorten_files(whole, progress, checkpoint);
    }

    /// Writes the store's files again with the current key. The caller must not hold `turn`, so that flushes go on.
    void reseal(std::uint32_t first_key, function_ref<void()> step, function_ref<void()> checkpoint) {
        auto const as_writer = [this](function_ref<void()> piece) {
            auto const paused = applying_.pause();
            piece();
        };
        store_.reseal(first_key, as_writer, step, checkpoint);
        auto const one = turn();
        let_go_of_files();
    }

private:
    /// Whether there was anything to do.
    bool tidy_up() {
        bool any = false;
        while (!background_.is_stopping() && store_.maintain()) any = true;
        return any;
    }

    /// The last commit's readers use what merges have replaced since: they get what is there now, and the old files go.
    void let_go_of_files() {
        if constexpr (has_engines) {
            {
                auto const paused = applying_.pause();
                store_.refresh();
            }
            tidy_up();
        }
    }

    void shorten_files(bool whole, move_progress const& progress, function_ref<void()> checkpoint) {
        auto const as_writer = [&](auto&& piece) {
            if (progress) progress(0, 0);
            auto const paused = applying_.pause();
            piece();
        };
        // What was moved leaves its old place free with a checkpoint. Commits meanwhile, and inner nodes, may want another pass.
        for (int passes = whole ? 8 : 1;; --passes) {
            if (!store_.move_to_front(passes > 0 ? most_moved(whole) : 0, as_writer)) break;
            checkpoint();
        }
        tidy_up();
    }

    /// Bytes. VACUUM writes no more than that, and only where it is worth it.
    std::uint64_t most_moved(bool whole) const {
        if (whole) return ~std::uint64_t{0};
        storage::store_statistics const now = store_.statistics();
        return now.free_bytes > now.file_bytes / 4 ? std::uint64_t{64} << 20 : 0;
    }

    Store& store_;
    applier<Store>& applying_;
    background_work const& background_;
    std::mutex mutex_;
};

}  // namespace phantomdb::mvcc
