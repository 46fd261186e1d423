/// @file Defines `engine_moves`, which takes objects from one engine of a store to another while they are read and written.
///
/// The steps are those of storage/hybrid/hybrid_store.hpp:
/// 1. A record is committed that says where the object is going; from then on its changes go to both engines.
/// 2. What is there already is copied, some rows at a time, between two commits.
/// 3. The copy is made durable, for it is in no log.
/// 4. A second record says that the object lives there now.
/// Who fails in between takes the first record back. Where a crash came in between, opening the database does (`give_up_interrupted`).
#pragma once

#include <phantomdb/codec/engine.hpp>
#include <phantomdb/mvcc/applier.hpp>
#include <phantomdb/mvcc/checkpointer.hpp>
#include <phantomdb/mvcc/engine_advice.hpp>
#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/mvcc/transaction.hpp>
#include <phantomdb/storage/hybrid/routes.hpp>
#include <phantomdb/storage/ordered_store.hpp>

#include <algorithm>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

namespace phantomdb::mvcc {

/// One move at a time, under a mutex that is taken before those of checkpoints and of applying.
template <storage::ordered_store Store>
class engine_moves {
public:
    /// Commits its records to `host`.
    engine_moves(transaction_host<Store>& host, Store& store, applier<Store>& applying,
                 checkpointer<Store>& checkpoints, engine_advice_options advice)
        : host_(host), store_(store), applying_(applying), checkpoints_(checkpoints), advice_(advice) {}

    /// See `shard::move_object`. Any thread.
    void move(std::uint32_t object, codec::engine target, move_progress const& progress = {}) {
        std::lock_guard const one(mutex_);
        if (!store_.has_engines() || target == codec::engine::hybrid) return;
        storage::route moving;
        moving.object = object;
        if (auto const known = store_.whereabouts(); auto const* found = known->find(object)) moving = *found;
        if (moving.where == target) return;
        moving.moving_to = target;
        commit(moving);
        try {
            copy(object, target, progress);
        } catch (...) {
            moving.moving_to.reset();
            try {
                commit(moving);
            } catch (std::exception const&) {  // opening the database again gives the move up
            }
            throw;
        }
        // It may have been dropped, or written anew elsewhere, meanwhile; then the record is not heeded.
        moving.where = target;
        moving.moving_to.reset();
        commit(moving);
        if (store_.whereabouts()->where(object) == target) count_.fetch_add(1, std::memory_order_relaxed);
    }

    /// Moves objects whose engine the store may choose to where `engine_advice` would have them, until `is_stopping()`. One thread at a
    /// time. Throws as `move` does.
    template <class Stopping>
    void follow_advice(engine_advice::time_point now, Stopping&& is_stopping) {
        if (!store_.has_engines()) return;
        for (auto const& [object, target] : advice_.look(*store_.whereabouts(), now)) {
            if (is_stopping()) return;
            move(object, target);
        }
    }

    /// For opening: gives up what a crash has interrupted. `on_failure(exception)` is told where that fails.
    template <class OnFailure>
    void give_up_interrupted(OnFailure&& on_failure) {
        auto const known = store_.whereabouts();
        for (storage::route r : known->all()) {
            if (!r.moving_to) continue;
            r.moving_to.reset();
            try {
                commit(r);
            } catch (std::exception const& e) {
                on_failure(e);  // the next opening tries again; meanwhile both engines are kept the same
            }
        }
    }

    /// No move begins while the caller keeps the lock. It does not own its mutex if a move is running.
    [[nodiscard]] std::unique_lock<std::mutex> try_pause() { return std::unique_lock(mutex_, std::try_to_lock); }

    /// Objects moved.
    std::uint64_t count() const { return count_.load(std::memory_order_relaxed); }

private:
    static constexpr std::size_t rows_a_piece = 256;  // copied between two commits

    void commit(storage::route const& r) {
        commit_request request;
        request.batch.put(codec::engine_record_key(r.object), storage::encode_step(r));
        host_.commit(std::move(request));
    }

    void copy(std::uint32_t object, codec::engine target, move_progress const& progress) {
        std::string const from = storage::object_prefix(object);
        std::uint64_t const total = progress ? store_.snapshot().count(from, storage::object_end(object)) : 0;
        std::uint64_t done = 0;
        for (std::optional<std::string> next = from; next;) {
            {
                auto const paused = applying_.pause();
                next = store_.copy_piece(object, *next, rows_a_piece);
            }
            done += rows_a_piece;
            if (progress) progress(std::min(done, total), total);
        }
        auto const paused = checkpoints_.pause();
        store_.make_durable(target);
    }

    transaction_host<Store>& host_;
    Store& store_;
    applier<Store>& applying_;
    checkpointer<Store>& checkpoints_;
    std::mutex mutex_;
    engine_advice advice_;
    std::atomic<std::uint64_t> count_{0};
};

}  // namespace phantomdb::mvcc
