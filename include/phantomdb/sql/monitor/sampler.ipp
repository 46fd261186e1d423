/// @file Defines the members of `sampler`.
#pragma once

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/session/core.hpp>

namespace phantomdb::sql::monitor {

namespace {

/// A counter that went down was reset in between.
double counter_growth(std::uint64_t before, std::uint64_t now) {
    return static_cast<double>(now >= before ? now - before : now);
}

void add_history_rates(history_point& point, readings const& before, readings const& now, double seconds) {
    duration_histogram durations;
    for (std::size_t kind = 0; kind < statement_kind_names.size(); ++kind)
        durations.add_growth(before.statements.by_kind[kind], now.statements.by_kind[kind]);
    point.statements = static_cast<double>(durations.count) / seconds;
    point.p50_ms = durations.percentile_ms(0.5);
    point.p95_ms = durations.percentile_ms(0.95);
    point.p99_ms = durations.percentile_ms(0.99);
    auto const errors = [](readings const& of) {
        std::uint64_t sum = 0;
        for (auto const& entry : of.troubles.errors) sum += entry.second;
        return sum;
    };
    point.errors = counter_growth(errors(before), errors(now)) / seconds;
    using counts = database_statistics;
    auto const rate = [&](std::uint64_t counts::* counter) {
        double sum = 0;
        for (auto const& [id, counted] : now.databases) {
            auto const old = before.databases.find(id);
            sum += counter_growth(old == before.databases.end() ? 0 : old->second.*counter, counted.*counter);
        }
        return sum / seconds;
    };
    point.commits = rate(&counts::commits);
    point.rollbacks = rate(&counts::rollbacks);
    point.rows_read = rate(&counts::rows_read) + rate(&counts::rows_fetched);
    point.rows_written = rate(&counts::inserted) + rate(&counts::updated) + rate(&counts::deleted);
    if (double const requests = rate(&counts::hits) + rate(&counts::reads); requests > 0)
        point.cache_hit_ratio = rate(&counts::hits) / requests;
    point.log_bytes = counter_growth(before.shard.log.bytes, now.shard.log.bytes) / seconds;
    point.deadlocks = counter_growth(before.shard.deadlocks, now.shard.deadlocks);
}

history_point history_gauges(readings const& now) {
    history_point point;
    point.at = now.at;
    for (auto const& [pid, row] : now.present.sessions) {
        ++point.sessions;
        point.active += row.phase == session_phase::active;
        point.idle_in_transaction += row.phase >= session_phase::in_transaction;
        point.waiting_lock += row.wait == wait_kind::lock;
        point.waiting_io += row.wait == wait_kind::io;
        point.waiting_cluster += row.wait == wait_kind::cluster;
    }
    if (now.disk) point.disk_free_bytes = static_cast<double>(now.disk->available);
    point.memory_bytes = static_cast<double>(now.memory_bytes);
    if (!now.group) return point;
    for (auto const& member : now.group->members)
        point.lag_entries = std::max(point.lag_entries, static_cast<double>(now.lag_of(member).value_or(0)));
    return point;
}

}  // namespace

std::chrono::milliseconds sampler::step() {
    using namespace std::chrono_literals;
    bool const has_waiters = has_lock_waits(shared_);
    if (has_waiters) follow_lock_waits();
    if (auto const time = clock::now(); time >= next_sample_) {
        next_sample_ = std::max(next_sample_ + 1s, time + 500ms);
        records& kept = *shared_.monitored;
        readings now(shared_);
        sample_sessions(now);
        kept.alerts.update(kept, now);
        kept.audit.sync();
        if (time - last_point_ > history_interval - 500ms) {
            history_point point = history_gauges(now);
            add_history_rates(point, before_, now, std::chrono::duration<double>(time - last_point_).count());
            kept.history.add(point);
            // Once writers are kept away for it, no commit would show that the disk works again.
            auto const is_quiet = [&](char const* errors) {
                return now.troubles.errors[errors] == before_.troubles.errors[errors];
            };
            if (is_quiet("53") && is_quiet("58")) kept.disk_refuses_commits = false;
            before_ = std::move(now);
            last_point_ = time;
        }
    }
    return has_waiters ? 20ms : 100ms;
}

/// Credits each waiter with the time since the last look, and logs the waits that have just passed deadlock_timeout.
void sampler::follow_lock_waits() {
    activity const present(shared_);
    std::int64_t const now = moment_now(), before = std::exchange(waits_seen_at_, now);
    for (auto const& request : present.waits) {
        session_row const* const waiter = present.session_of(request.transaction);
        if (waiter == nullptr) continue;
        std::int64_t const since = moment_at(unix_ns(request.since)), due = since + waiter->logged_lock_wait_ms * 1000;
        {
            std::lock_guard const hold(shared_.sessions_mutex);
            auto const entry = shared_.sessions.find(waiter->who.pid);
            if (entry != shared_.sessions.end()) entry->second.core->watch.add_lock_wait(now - std::max(since, before));
        }
        if (waiter->logged_lock_wait_ms < 0 || due <= before || due > now) continue;
        std::string blockers;
        for (auto const& blocker : request.blockers) {
            if (auto const* const other = present.session_of(blocker.transaction))
                blockers.append(blockers.empty() ? "" : ",").append(std::to_string(other->who.pid));
        }
        std::string const lock = shared_.describe_key(request.key);
        shared_.monitored->tell(
            [&](server_facts& server) { server.log_lock_wait(*waiter, lock, blockers, now - since); });
    }
}

void sampler::sample_sessions(readings const& now) {
    records& kept = *shared_.monitored;
    for (auto const& [pid, row] : now.present.sessions) {
        if (row.phase != session_phase::active) continue;
        // Samples share the text with the statistics, which know a statement from the end of its first run on.
        auto identity = kept.statements.of({row.statement_id, row.role, row.database}).identity;
        if (!identity) identity = std::make_shared<statement_identity const>(identify(row.text, statement_kind::other));
        kept.samples.add(
            {now.at, row.statement_id, row.who, row.role, row.wait_type, row.wait_event, {identity, &identity->text}});
    }
    kept.samples.with_items([&](auto& samples) {
        while (!samples.empty() && samples.front().at < now.at - hour_us) samples.pop_front();
    });
}

}  // namespace phantomdb::sql::monitor
