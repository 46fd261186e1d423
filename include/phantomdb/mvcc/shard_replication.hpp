/// @file Defines the members by which a `shard` follows the log of a Raft group.
#pragma once

#include <phantomdb/mvcc/shard.hpp>

namespace phantomdb::mvcc {

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::apply_log(std::span<storage::logged_batch const> batches) {
    if (epoch() == 0) held_.forget_all();
    applier_.apply_log(batches);
    announce_feed();
    if (checkpoints_.is_log_long(*log_)) background_.wake();
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::begin_epoch() {
    if (continues_epoch_.exchange(false)) return;
    queue_.begin_epoch();
    merger_.note_work();
    restore_held();
}

template <storage::ordered_store Store, class Log, env::environment Environment>
storage::lsn_type shard<Store, Log, Environment>::drain_commits() {
    queue_.await_entering();
    storage::lsn_type const last = log_->last();
    log_->wait_durable(last);
    applier_.apply_up_to(last, *log_);
    return last;
}

template <storage::ordered_store Store, class Log, env::environment Environment>
void shard<Store, Log, Environment>::continue_in_group(std::unique_ptr<store_filter<Store>> filter) {
    auto const paused = applier_.pause();
    filter->open(store_);
    applier_.use_filter(*filter);
    filter_.prepare(std::move(filter));
    filter_.publish();
    continues_epoch_ = true;
}

}  // namespace phantomdb::mvcc
