/// @file Measures the changes that slots retain, and invalidates slots that retain too many.
#pragma once

#include <phantomdb/cluster/replica.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/sql/replication/schema_history.hpp>
#include <phantomdb/sql/replication/slot_limits.hpp>
#include <phantomdb/sql/replication/slots.hpp>

#include <algorithm>

namespace phantomdb::sql::replication {

namespace {

/// Makes the meter cover the changes from `horizon` to the end of `view`.
void extend_meter(feed_meter& meter, exec::sql_view const& view, std::shared_ptr<schema::catalog const> const& catalog,
                  logical_lsn horizon) {
    constexpr std::uint64_t resolution_bytes = 16 << 10;
    constexpr std::size_t overhead_bytes =
        mvcc::feed_prefix_bytes + sizeof(exec::feed_position) + exec::change_version::bytes;
    auto& marks = meter.bytes_before;
    if (marks.empty() || horizon < marks.begin()->first || horizon >= meter.end_lsn) {
        marks = {{horizon, 0}};
        meter.end_lsn = horizon;
        meter.total_bytes = 0;
    }
    marks.erase(marks.begin(), std::prev(marks.upper_bound(horizon)));
    if (meter.end_lsn >= exec::end_lsn(view)) return;

    schema_history const history(view, catalog, 0, meter.end_lsn);
    exec::feed_reader reader(view, history.feeds(view, exec::position_before(meter.end_lsn)));
    std::uint64_t total = meter.total_bytes;
    exec::feed_entry entry;
    for (bool has_entry = reader.next(entry); has_entry;) {
        logical_lsn const commit = entry.position.time;
        for (; has_entry && entry.position.time == commit; has_entry = reader.next(entry))
            total += overhead_bytes + entry.before.size() + entry.after.size() + entry.tallies.size();
        if (total - marks.rbegin()->second >= resolution_bytes) marks[commit + 1] = total;
        meter.end_lsn = commit + 1;
        meter.total_bytes = total;
    }
}

/// Runs `change` on a slot's newest record, under its lock. The slot is skipped while a session is changing it.
template <class Change>
void change_idle_slot(instance::shared_state& shared, std::string const& name, Change const& change) {
    std::string const key = exec::slot_key(name);
    exec::sql_transaction transaction = shared.shard->begin();
    if (transaction.lock(key, mvcc::lock_mode::update, mvcc::lock_wait::skip)) {
        if (auto const stored = transaction.latest(key))
            change(transaction, key, codec::unpack<exec::slot_record>(*stored));
    }
    transaction.commit();
}

void erase_abandoned_slots(instance::shared_state& shared) {
    for (auto const& entry : exec::stored_slots(shared.engine.view())) {
        if (!is_abandoned(shared, entry.first, entry.second)) continue;
        change_idle_slot(shared, entry.first, [&](auto& transaction, auto const& key, exec::slot_record newest) {
            if (is_abandoned(shared, entry.first, newest)) transaction.erase(key);
        });
    }
}

void invalidate_slot(instance::shared_state& shared, slot_status const& slot) {
    change_idle_slot(shared, slot.name, [&](auto& transaction, auto const& key, exec::slot_record newest) {
        if (newest.confirmed != slot.record.confirmed) return;
        newest.is_lost = true;
        transaction.put(key, codec::pack(newest));
    });
}

bool is_at_risk(slot_status const& slot) {
    constexpr std::int64_t threshold_without_limit_bytes = std::int64_t{2} << 30;
    return slot.record.is_lost ||
           static_cast<std::int64_t>(slot.retained_bytes) > slot.safe_bytes.value_or(threshold_without_limit_bytes);
}

}  // namespace

std::vector<slot_status> measure_slots(instance::shared_state& shared) {
    feed_meter& meter = shared.replication_slots->meter;
    std::lock_guard const hold(meter.mutex);
    exec::sql_view view;
    if (exec::stored_slots(shared.engine.view()).empty()) return {};
    auto const catalog = take_feed_view(shared.engine, view);
    extend_meter(meter, view, catalog, exec::slot_horizon(view));
    std::int64_t const limit_mb = shared.configuration.number("max_slot_wal_keep_size");
    std::vector<slot_status> statuses;
    for (auto const& [name, record] : exec::stored_slots(view)) {
        if (is_abandoned(shared, name, record)) continue;
        slot_status& slot = statuses.emplace_back(slot_status{name, record, 0, {}});
        if (record.is_lost) continue;
        if (record.confirmed < meter.end_lsn)
            slot.retained_bytes =
                meter.total_bytes - std::prev(meter.bytes_before.upper_bound(record.confirmed))->second;
        if (limit_mb >= 0) slot.safe_bytes = (limit_mb << 20) - static_cast<std::int64_t>(slot.retained_bytes);
    }
    return statuses;
}

void enforce_slot_limits(instance::shared_state& shared) {
    std::uint64_t retained_bytes = 0, at_risk = 0;
    bool const leads = !shared.replica || shared.replica->takes_writes();
    if (leads && shared.engine.view().get(exec::system_identifier_key())) {
        erase_abandoned_slots(shared);
        for (slot_status const& slot : measure_slots(shared)) {
            if (slot.exceeds_limit()) invalidate_slot(shared, slot);
            retained_bytes = std::max(retained_bytes, slot.retained_bytes);
            at_risk += is_at_risk(slot);
        }
        exec::sql_transaction transaction = shared.shard->begin();
        exec::purge_slot_history(transaction);
        transaction.commit();
    }
    shared.replication_slots->retained_bytes = retained_bytes;
    shared.replication_slots->slots_at_risk = at_risk;
}

}  // namespace phantomdb::sql::replication
