/// @file Reads the due entries of each Raft group for a `group_queue`.
#pragma once

#include <phantomdb/instance/sagas/group_queue.hpp>

#include <algorithm>
#include <cstddef>
#include <exception>

namespace phantomdb::sagas {

namespace {

constexpr std::int64_t group_poll_us = one_second, group_retry_us = one_second / 4;
constexpr std::size_t group_batch_entries = 64;

}  // namespace

std::string group_queue::take(mvcc::placed_sagas const& placed, std::int64_t now, std::unique_lock<std::mutex>& hold,
                              claim_test may_claim) {
    auto const versions = placed.queue_versions();
    if (std::string key = take_known(versions, may_claim); !key.empty()) return key;
    for (auto const& [group, version] : versions) {
        if (next_read_of(group, version, now) > now) continue;
        // Other workers leave this version of the group alone meanwhile.
        last_read& read = reads_[group];
        read = {std::max(read.version, version), now + group_poll_us};
        std::int64_t const next = read_group(placed, group, now, hold, may_claim);
        read.valid_until = std::min(read.valid_until, next);
    }
    return take_known(versions, may_claim);
}

std::int64_t group_queue::next_time(mvcc::placed_sagas const& placed, std::int64_t now) const {
    if (!due_.empty()) return now;
    std::int64_t next = now + group_poll_us;
    for (auto const& [group, version] : placed.queue_versions())
        next = std::min(next, next_read_of(group, version, now));
    return next;
}

std::string group_queue::take_known(std::map<std::uint32_t, std::uint64_t> const& reachable, claim_test may_claim) {
    while (!due_.empty()) {
        auto const entry = due_.extract(due_.begin());
        if (reachable.contains(entry.mapped()) && may_claim(entry.key().second)) return entry.key().second;
    }
    return {};
}

std::int64_t group_queue::next_read_of(std::uint32_t group, std::uint64_t version, std::int64_t now) const {
    auto const read = reads_.find(group);
    if (read == reads_.end() || read->second.version < version) return now;
    bool const has_clock_gone_back = read->second.valid_until > now + 2 * group_poll_us;
    return has_clock_gone_back ? now : read->second.valid_until;
}

std::int64_t group_queue::read_group(mvcc::placed_sagas const& placed, std::uint32_t group, std::int64_t now,
                                     std::unique_lock<std::mutex>& hold, claim_test may_claim) {
    // The saga may have been started on a node whose clock is ahead.
    auto const is_misdated = [&](std::string_view key) {
        auto const saga = read_record({placed.newest(), {}, nullptr}, key);
        return saga && saga->is_due(now);
    };
    std::int64_t next = now + group_poll_us;
    std::size_t unfinished = 0, finished = 0;
    auto const visit = [&](queue_entry entry, bool is_over) {
        std::size_t& count = is_over ? finished : unfinished;
        bool const is_near = entry.due <= now + group_retry_us;
        if (count == group_batch_entries ||
            (entry.due > now && (is_over || is_near || !is_misdated(entry.record_key)))) {
            next = std::min(next, count == group_batch_entries ? now : entry.due);
            return false;
        }
        // No report follows if the entry's record turns out to be locked, or if its pause ends.
        next = std::min(next, now + group_retry_us);
        std::lock_guard const relock(hold);
        if (!may_claim(entry.record_key)) return true;
        due_[{entry.due, std::string(entry.record_key)}] = group;
        ++count;
        return true;
    };
    hold.unlock();
    try {
        each_queued(placed, group, queue_, visit);
    } catch (std::exception const&) {  // The group is electing a leader.
        next = std::min(next, now + group_retry_us);
    }
    hold.lock();
    return next;
}

}  // namespace phantomdb::sagas
