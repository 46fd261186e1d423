/// @file Defines the checkpoints, background work, tuning and statistics of a `shard`.
#pragma once

#include <phantomdb/env/heap.hpp>
#include <phantomdb/mvcc/shard.hpp>

namespace phantomdb::mvcc {

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::checkpoint() {
    if (!is_in_files()) sync();
    else if constexpr (in_files) checkpoints_.write(*log_);
    give_back_memory();
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::maintain() {
    if (options_.in_memory) return;
    auto const one = maintenance_.turn();
    do {
        if constexpr (in_files) maintenance_.catch_up();
    } while (stages && is_writer() && !background_.is_stopping() && merger_.step(epoch()));
    if constexpr (has_engines) {
        if (moves_online())
            moves_.follow_advice(environment_.steady_now(), [this] { return background_.is_stopping(); });
    }
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::tune(store_tuning const& tuning) {
    checkpoints_.let_log_grow(tuning.checkpoint_log_bytes);
    background_.set_checkpoint_timeout(std::chrono::seconds(tuning.checkpoint_seconds));
    if constexpr (requires { store_.tune(tuning.store); }) {
        if (is_in_files()) store_.tune(tuning.store);
    }
    background_.wake();  // a checkpoint may be due by now
    if constexpr (requires { log_->keep_spares(std::size_t{}); })
        log_->keep_spares(tuning.recycle_log ? tuning.recycled_segments : 0);
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::verify(storage::verification const& to) const {
    if constexpr (in_files) {
        if (is_in_files()) store_.verify(to);
    }
    if constexpr (requires { log_->verify(to); }) log_->verify(to);
}

template <storage::ordered_store Store, class Log, env::environment Environment>
shard_statistics shard<Store, Log, Environment>::statistics() const {
    shard_statistics s;
    s.commits = commits_.load(std::memory_order_relaxed);
    s.rollbacks = rollbacks_.load(std::memory_order_relaxed);
    s.serialization_failures = queue_.serialization_failures();
    s.deadlocks = locks_.deadlocks();
    s.locked_keys = locks_.locked_keys();
    s.checkpoints = checkpoints_.count();
    s.replayed = replayed_;
    s.moves = moves_.count();
    if constexpr (requires { store_.statistics(); }) {
        s.store = store_.statistics();
        s.memory_bytes = s.store.memory_bytes;
    } else if constexpr (requires { store_.memory_bytes(); }) {
        s.memory_bytes = store_.memory_bytes();
    }
    s.log = log_->statistics();
    return s;
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::give_back_memory() {
    if (freed_much_.exchange(false, std::memory_order_relaxed)) env::trim_heap();
}

template <storage::ordered_store Store, class Log, env::environment Environment>
background_work::duties shard<Store, Log, Environment>::duties() {
    background_work::duties all;
    all.sync = [this] { sync(); };
    all.checkpoint = [this](bool again, bool overdue) {
        bool const room = checkpoints_.may_make_room(*log_);
        if (!again && !room && !checkpoints_.is_due(*log_, overdue)) {
            if (overdue) give_back_memory();
            return false;
        }
        checkpoint();
        return true;
    };
    all.put_off_checkpoint = [this] { checkpoints_.put_off(); };
    if constexpr (in_files) all.maintain = [this] { maintain(); };
    all.is_refusing = [this] { return checkpoints_.is_refusing(); };
    return all;
}

}  // namespace phantomdb::mvcc
