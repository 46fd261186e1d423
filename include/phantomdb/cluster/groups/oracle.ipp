/// @file Issues times and row numbers.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>

namespace phantomdb::cluster {

issued_time time_source::issue(std::uint64_t count, mvcc::interrupt const* cancel) {
    ++node_.counters().times;
    group_time const known = node_.time().now();
    auto const issued =
        codec::unpack<issued_time>(node_.ask(root_group, group_request_kind::time, codec::pack(count), cancel));
    PHANTOMDB_ASSERT(known < issued.time && issued.time <= node_.time().now());  // Both messages carry the time.
    return issued;
}

issued_time time_source::issue_shared() {
    // A distant oracle must not cost two round trips, and a caller must notice by itself that there is no oracle.
    constexpr std::chrono::milliseconds longest_delay{10}, longest_wait{250};
    std::unique_lock hold(shared_mutex_);
    std::uint64_t const first_usable = last_sent_ + 1;
    auto const wait = [&](std::uint64_t request, std::chrono::milliseconds limit) {
        if (last_ended_ < request)
            node_.around().wait(hold, shared_changed_, [&] { return last_ended_ >= request; }, limit);
    };
    wait(first_usable - 1, longest_delay);
    if (last_sent_ >= first_usable) wait(first_usable, longest_wait);
    if (last_answered_ >= first_usable) return last_answer_;

    std::uint64_t const request = ++last_sent_;
    auto const end_request = [&] {
        hold.lock();
        last_ended_ = std::max(last_ended_, request);
        shared_changed_.notify_all();
    };
    hold.unlock();
    issued_time answer;
    try {
        answer = issue();
    } catch (...) {
        end_request();
        throw;
    }
    end_request();
    if (request > last_answered_) {
        last_answered_ = request;
        last_answer_ = answer;
    }
    return answer;
}

issued_time time_source::issue_here(std::uint64_t count) {
    std::uint64_t const epoch = node_.root().require_leader();
    group_time const time = advance(count, epoch);
    return {time, node_.root().close_below(time, epoch)};
}

group_time time_source::issue_stamps(std::uint64_t count) {
    return codec::unpack<group_time>(node_.ask(root_group, group_request_kind::stamps, codec::pack(count)));
}

group_time time_source::advance(std::uint64_t count, std::uint64_t epoch) {
    mvcc::local_shard& shard = node_.root().shard();
    for (;;) {
        storage::database_snapshot const stored = shard.stored();
        // A bound that a successor has committed is the successor's to use.
        if (shard.epoch() != epoch) throw not_served_here();
        // Change feeds may have later times from before the cluster had groups, or from a publisher.
        group_time const of_feeds = std::max(mvcc::newest_commit_time(stored), shard.feed().next(0));
        group_time const known = node_.time().now();
        group_time const time = std::max<group_time>(std::max(known, of_feeds) + count, shard.wall_time());
        PHANTOMDB_ASSERT(time - count >= known);  // No time is issued twice.
        if (time > stored_number(stored, group_key(group_key_kind::bound))) extend_bound(time, epoch);
        else if (node_.time().advance(known, time)) return time;
    }
}

void time_source::extend_bound(group_time time, std::uint64_t epoch) {
    constexpr group_time lead_us = 1'000'000;
    mvcc::local_shard& shard = node_.root().shard();
    std::string const key = group_key(group_key_kind::bound);
    mvcc::lock_owner owner(shard.new_transaction_id());
    shard.locks().acquire(owner, key, mvcc::lock_mode::update, mvcc::lock_wait::block);
    try {
        if (time > stored_number(shard.stored(), key)) {
            storage::write_batch batch;
            batch.put(key, big_endian(time + lead_us));
            node_.root().commit_records(std::move(batch), epoch);
        }
    } catch (...) {
        shard.locks().release_all(owner);
        throw;
    }
    shard.locks().release_all(owner);
}

std::uint64_t time_source::next_row_number() {
    constexpr std::uint64_t rows_per_time = 16, taken_singly = 32, largest_block = 65536;
    constexpr std::chrono::milliseconds period{1000};
    std::unique_lock hold(mutex_);
    if (auto const now = node_.around().now(); now - period_start_ > period) {
        period_start_ = now;
        rows_in_period_ = 0;
    }
    std::uint64_t const taken = ++rows_in_period_;
    if (taken > taken_singly && next_row_ < row_end_) return next_row_++;
    hold.unlock();
    std::uint64_t const count = std::min(taken, largest_block) / rows_per_time + 1;
    std::uint64_t const end = (issue(count).time + 1) * rows_per_time, first = end - count * rows_per_time;
    hold.lock();
    if (end > row_end_) {
        next_row_ = first + 1;
        row_end_ = end;
    }
    return first;
}

}  // namespace phantomdb::cluster
