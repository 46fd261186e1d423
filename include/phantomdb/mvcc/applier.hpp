/// @file Defines `applier`, which puts into the store what the log has, in its order, and makes it visible.
///
/// 1. Where the log is this machine's, whoever commits applies: the first one to come takes all that is durable by then, and the
///    others find their commit done (`apply_up_to`).
/// 2. Where it is a group's, the log hands over what the group has agreed on, of this process and of others (`apply_log`). A node
///    that is too far behind for that gets an image (`install_image`).
///
/// If the store fails on what the log has, nothing behind that is applied any more: see `commit_queue::store_failed`.
#pragma once

#include <phantomdb/base/assert.hpp>
#include <phantomdb/codec/engine.hpp>
#include <phantomdb/env/environment.hpp>
#include <phantomdb/mvcc/change_counts.hpp>
#include <phantomdb/mvcc/commit_queue.hpp>
#include <phantomdb/mvcc/key_watch.hpp>
#include <phantomdb/mvcc/row_history.hpp>
#include <phantomdb/mvcc/shard_options.hpp>
#include <phantomdb/mvcc/store_filter.hpp>
#include <phantomdb/storage/any_log.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/image.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <cstddef>
#include <functional>
#include <memory>
#include <mutex>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::mvcc {

/// Any thread may call anything; one at a time gets on, the others wait. The mutex is taken before that of the queue.
template <storage::ordered_store Store>
class applier {
public:
    /// Whether batches can be put into the store and made visible together.
    static constexpr bool in_groups = requires(Store& store, storage::write_batch const& batch) {
        store.add(batch, 1);
        store.publish(1);
    };

    /// `changes` counts the batches of other processes. Those of this one are counted by whoever commits them. `filter` may be null.
    applier(Store& store, commit_queue& queue, change_counts& changes, foreign_listener around_foreign,
            store_filter<Store>* filter = nullptr)
        : store_(store),
          filter_(filter),
          queue_(queue),
          changes_(changes),
          around_foreign_(std::move(around_foreign)) {}

    /// Applies every commit up to `lsn`, which the log holds, and what is durable behind it. Throws what the store has thrown, now or
    /// earlier.
    template <class Log>
    void apply_up_to(storage::lsn_type lsn, Log const& log) {
        std::lock_guard const one(mutex_);
        try {
            std::vector<queued_commit> group = queue_.due(lsn, log, std::move(spare_group_));
            if (!group.empty()) apply(group);
            group.clear();
            spare_group_ = std::move(group);
        } catch (...) {
            queue_.store_failed();
        }
        queue_.applied(lsn);
    }

    /// Applies what the log hands over, in its order and above what was applied before. Throws what the store throws.
    void apply_log(std::span<storage::logged_batch const> batches) {
        std::lock_guard const one(mutex_);
        try {
            while (!batches.empty()) {
                std::size_t n = 1;
                while (n < batches.size() && batches[n].is_own == batches[0].is_own) ++n;
                apply_run(batches.first(n));
                batches = batches.subspan(n);
            }
        } catch (...) {
            queue_.store_failed();
        }
    }

    /// Puts the content of the image in `file` in the place of all there is, as of `lsn`: see `shard::install_image`.
    template <env::environment Environment>
    void install_image(Environment& environment, std::string const& file, storage::lsn_type lsn)
        requires in_groups
    {
        std::lock_guard const one(mutex_);
        storage::image_reader<Environment> reader(environment, file);
        PHANTOMDB_ASSERT(lsn > store_.applied() && lsn >= reader.lsn());
        auto const install = [&] {
            history_.forget_up_to(lsn);
            for (key_watch* const watch : watches_) watch->lose_track();
            staged_until_ = unbounded;
            storage::write_batch batch;
            if constexpr (requires { store_.whereabouts(); }) {
                auto const known = store_.whereabouts();
                for (storage::route const& r : known->all()) batch.erase(codec::engine_record_key(r.object));
            }
            batch.erase_span({}, {});
            store_.add(batch, lsn);  // not below: snapshots may be there, and the LSM engine would show it to them
            batch.clear();
            reader.read_entries([&](std::string_view key, std::string_view value) {
                batch.put(key, value);
                if (batch.bytes().size() < storage::detail::image_block_bytes) return;
                store_.add(batch, lsn);
                batch.clear();
            });
            store_.add(batch, lsn);
            if (filter_ != nullptr) filter_->publish_image(lsn);
            else store_.publish(lsn);
            queue_.begin_behind(lsn);
            find_staged();
        };
        try {
            around([](std::string_view) { return true; }, install);
        } catch (...) {
            queue_.store_failed();
        }
    }

    /// Nothing is applied while the caller keeps this: for what the store wants done in the place of `apply`.
    [[nodiscard]] std::unique_lock<std::mutex> pause() { return std::unique_lock(mutex_); }

    /// Requires `pause`.
    void use_filter(store_filter<Store>& filter) { filter_ = &filter; }

    row_history& history() { return history_; }
    /// The caller keeps a `pause` while it uses the list.
    std::vector<key_watch*>& watches() { return watches_; }

    /// Returns whether the snapshot at `lsn`, which the caller has already taken, may have a staged commit's record.
    bool may_have_staged(storage::lsn_type lsn = unbounded - 1) const { return lsn < staged_until_.load(); }
    /// Must be called once the store is open and recovered.
    void find_staged() {
        staged_until_ = staging::has_commit_records(store_.snapshot()) ? unbounded : store_.applied();
    }

private:
    static constexpr storage::lsn_type unbounded = ~storage::lsn_type{0};

    void around(std::function<bool(std::string_view)> const& changes, std::function<void()> const& apply) {
        if (around_foreign_) around_foreign_(changes, apply);
        else apply();
    }

    /// Batches that are all of this process, or all of others.
    void apply_run(std::span<storage::logged_batch const> batches) {
        std::vector<queued_commit> group;
        group.reserve(batches.size());
        for (storage::logged_batch const& b : batches) {
            group.push_back({b.lsn, std::make_shared<storage::write_batch const>(
                                        storage::write_batch::from_bytes(std::string(b.bytes)))});
        }
        auto const apply_group = [&] {
            apply(group);
            queue_.applied(group.back().lsn);
        };
        if (batches[0].is_own) return apply_group();
        around(
            [&](std::string_view key) {
                bool found = false;
                auto const look = [&](std::string_view changed, auto&&...) { found = found || changed == key; };
                auto const look_in_span = [&](std::string_view from, std::string_view to) {
                    found = found || (from <= key && (to.empty() || key < to));
                };
                for (queued_commit const& commit : group) commit.batch->for_each(look, look, look_in_span);
                return found;
            },
            apply_group);
        for (queued_commit const& commit : group) changes_.count(*commit.batch);
    }

    /// Makes a group visible in one step where the store can.
    void apply(std::vector<queued_commit> const& group) {
        bool may_end_staged = false;
        for (queued_commit const& commit : group) {
            staging::batch_role const role = staging::role_of(*commit.batch);
            if (role == staging::batch_role::commit_record) staged_until_ = unbounded;
            if (role == staging::batch_role::invisible) {
                may_end_staged = true;
                continue;
            }
            history_.record(*commit.batch, commit.lsn);
            for (key_watch* const watch : watches_) watch->record(*commit.batch);
        }
        if (filter_ != nullptr) {
            for (queued_commit const& commit : group) filter_->add(commit.batch, commit.lsn);
            filter_->publish(group.back().lsn);
        } else if constexpr (in_groups) {
            for (queued_commit const& commit : group) store_.add(*commit.batch, commit.lsn);
            store_.publish(group.back().lsn);
        } else {
            for (queued_commit const& commit : group) store_.apply(*commit.batch, commit.lsn);
        }
        if (may_end_staged && may_have_staged()) find_staged();
    }

    Store& store_;
    store_filter<Store>* filter_;
    commit_queue& queue_;
    change_counts& changes_;
    foreign_listener const around_foreign_;
    std::mutex mutex_;
    std::vector<queued_commit> spare_group_;
    row_history history_;
    std::vector<key_watch*> watches_;
    std::atomic<storage::lsn_type> staged_until_{0};
};

}  // namespace phantomdb::mvcc
