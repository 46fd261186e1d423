/// @file Records the changed keys of a `change_watch`.
#pragma once

#include <phantomdb/cluster/groups/change_watch.hpp>
#include <phantomdb/mvcc/staging/records.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

void change_watch::watch::add_key(std::string_view key) {
    constexpr std::size_t most_bytes = std::size_t{8} << 20, entry_bytes = 64;
    auto const range = std::ranges::upper_bound(ranges, key, std::less<>(), &key_range::second);
    if (range == ranges.end() || key < range->first || !keys.emplace(key).second) return;
    bytes += key.size() + entry_bytes;
    if (bytes <= most_bytes) return;
    for (std::string const& one : std::exchange(keys, {})) add_span(one, one + '\0');
    bytes = 0;
}

void change_watch::watch::add_span(std::string_view from, std::string_view to) {
    auto range = std::ranges::upper_bound(ranges, from, std::less<>(), &key_range::second);
    for (; range != ranges.end() && (to.empty() || range->first < to); ++range) {
        std::string_view const first = std::max<std::string_view>(from, range->first);
        std::string_view const end = to.empty() ? range->second : std::min<std::string_view>(to, range->second);
        if (first >= end) continue;
        key_range& span = spans[static_cast<std::size_t>(range - ranges.begin())];
        if (span.second.empty() || first < span.first) span.first = first;
        if (end > span.second) span.second = end;
    }
}

void change_watch::begin(std::uint64_t id, std::vector<key_range> ranges, milliseconds now) {
    watch next{id, std::move(ranges), 0, now};
    next.spans.resize(next.ranges.size());
    std::lock_guard const hold(mutex_);
    watch_ = std::move(next);
}

void change_watch::end(std::optional<std::uint64_t> id) {
    std::lock_guard const hold(mutex_);
    if (watch_ && id.value_or(watch_->id) == watch_->id) watch_.reset();
}

void change_watch::expire(milliseconds now) {
    std::lock_guard const hold(mutex_);
    if (watch_ && now - watch_->asked_at > std::chrono::minutes(1)) watch_.reset();
}

void change_watch::applied(std::span<mvcc::queued_commit const> commits, storage::lsn_type position) {
    std::lock_guard const hold(mutex_);
    if (!watch_) return;
    auto const on_key = [&](std::string_view key, auto&&...) { watch_->add_key(key); };
    auto const on_span = [&](std::string_view from, std::string_view to) { watch_->add_span(from, to); };
    try {
        for (mvcc::queued_commit const& commit : commits) {
            if (mvcc::staging::role_of(*commit.batch) == mvcc::staging::batch_role::invisible) continue;
            commit.batch->for_each(on_key, on_key, on_span);
            mvcc::staging::for_each_staged_range(*commit.batch, on_span);
        }
        watch_->position = std::max(watch_->position, position);
    } catch (std::exception const&) {
        watch_.reset();  // The move fails, and the replica goes on.
    }
}

std::optional<std::vector<key_range>> change_watch::ranges(std::uint64_t id) const {
    std::lock_guard const hold(mutex_);
    return watch_ && watch_->id == id ? std::optional(watch_->ranges) : std::nullopt;
}

bool change_watch::has_seen(storage::lsn_type position) const {
    std::lock_guard const hold(mutex_);
    return !watch_ || watch_->position >= position;
}

std::optional<watched_changes> change_watch::take(std::uint64_t id, std::uint64_t round, milliseconds now) {
    std::lock_guard const hold(mutex_);
    if (!watch_ || watch_->id != id || round < watch_->round) return std::nullopt;
    watch_->asked_at = now;
    if (round == watch_->round) return watch_->taken;
    watched_changes changes;
    for (key_range const& span : watch_->spans) {
        if (!span.second.empty()) changes.ranges.push_back(span);
    }
    changes.keys.swap(watch_->keys);
    std::ranges::fill(watch_->spans, key_range());
    watch_->bytes = 0;
    watch_->round = round;
    watch_->taken = std::move(changes);
    return watch_->taken;
}

}  // namespace phantomdb::cluster
