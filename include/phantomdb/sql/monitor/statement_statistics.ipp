/// @file Defines the members of `statement_statistics`.
#pragma once

#include <phantomdb/sql/monitor/statement_statistics.hpp>

namespace phantomdb::sql::monitor {

void statement_statistics::add(std::uint32_t database, std::span<finished_run const> runs) {
    std::lock_guard const hold(mutex_);
    // A session mostly runs one statement again and again, in about the same time.
    finished_run const* before = nullptr;
    statement_figures* figures = nullptr;  // of `before`
    std::size_t bucket = 0;
    for (finished_run const& run : runs) {
        bucket = duration_histogram::bucket_of(run.duration_ns, bucket);
        if (!run.identity) {
            totals_.commits.add(run.duration_ns, bucket);
            continue;
        }
        if (!run.is_later_fetch)
            totals_.by_kind[static_cast<std::size_t>(run.identity->kind)].add(run.duration_ns, bucket);
        if (before == nullptr || before->identity != run.identity || before->role != run.role)
            figures = &entry_for(database, run);
        before = &run;
        statement_figures& entry = *figures;
        entry.first_call = std::min(entry.first_call, run.at);
        entry.last_call = std::max(entry.last_call, run.at);
        if (run.has_failed) {
            ++entry.errors;
            continue;
        }
        entry.rows += run.rows;
        entry.hits += run.hits;
        entry.reads += run.reads;
        if (run.is_later_fetch) {
            entry.durations.sum_ns += run.duration_ns;
            continue;
        }
        entry.min_ns = entry.durations.count == 0 ? run.duration_ns : std::min(entry.min_ns, run.duration_ns);
        entry.max_ns = std::max(entry.max_ns, run.duration_ns);
        entry.squares_ms += as_ms(run.duration_ns) * as_ms(run.duration_ns);
        entry.durations.add(run.duration_ns, bucket);
    }
}

statement_figures& statement_statistics::entry_for(std::uint32_t database, finished_run const& run) {
    statement_key const key{run.identity->id, run.role, database};
    if (auto const known = entries_.find(key); known != entries_.end()) return known->second;
    if (entries_.size() >= most_statements) evict();
    statement_figures& entry = entries_[key];
    entry.identity = run.identity;
    entry.first_call = run.at;
    return entry;
}

/// Drops the tenth that took the least time. Time counts less the longer a statement has not run, or new ones could never stay.
void statement_statistics::evict() {
    std::int64_t const now = moment_now();
    std::vector<std::pair<double, statement_key>> weights;
    for (auto const& [key, entry] : entries_) {
        double const age = as_seconds(std::max(now - entry.last_call, second_us));
        weights.emplace_back(as_ms(entry.durations.sum_ns) / age, key);
    }
    auto const kept = weights.begin() + most_statements / 10;
    std::nth_element(weights.begin(), kept, weights.end());
    for (auto light = weights.begin(); light != kept; ++light) entries_.erase(light->second);
    ++totals_.evictions;
}

void statement_statistics::reset(statement_key const& pattern) {
    std::lock_guard const hold(mutex_);
    std::erase_if(entries_, [&](auto const& entry) { return entry.first.matches(pattern); });
    if (!entries_.empty()) return;
    totals_.evictions = 0;
    totals_.reset_at = moment_now();
}

std::vector<std::pair<statement_key, statement_figures>> statement_statistics::all() const {
    std::lock_guard const hold(mutex_);
    return {entries_.begin(), entries_.end()};
}

statement_figures statement_statistics::of(statement_key const& key) const {
    std::lock_guard const hold(mutex_);
    auto const known = entries_.find(key);
    return known == entries_.end() ? statement_figures() : known->second;
}

statement_statistics::summary statement_statistics::totals() const {
    std::lock_guard const hold(mutex_);
    return totals_;
}

}  // namespace phantomdb::sql::monitor
