/// @file Trims the change feeds of a cluster with several Raft groups, and drains those of surplus groups.
#pragma once

#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/instance/system/outcome_expiry.hpp>
#include <phantomdb/instance/system/outcome_records.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/shards/feed_keeper.hpp>
#include <phantomdb/table/feed/feed_expiry.hpp>
#include <phantomdb/table/feed/slot_records.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <algorithm>

namespace phantomdb::sql {

bool feed_keeper::round() {
    constexpr std::chrono::milliseconds share{500}, retry_after{1000};
    cluster::group_node const& node = shared_.replicated->groups();
    auto const has_leader = [&](cluster::group_id group) { return node.has_leader(group); };
    if (clock::now() < next_attempt_ || !std::ranges::all_of(node.map()->feed_groups(), has_leader)) return false;
    try {
        expire_due_tables(clock::now() + share);
        expire_outcomes();
        return drain(clock::now() + share);
    } catch (error const& failure) {  // The shards are balanced meanwhile.
        next_attempt_ = clock::now() + retry_after;
        if (!cluster::is_passing_failure(failure)) throw;
        return false;
    }
}

void feed_keeper::expire_due_tables(clock::time_point until) {
    using std::chrono::milliseconds;
    constexpr milliseconds shortest_period{500}, longest_period{60'000};
    constexpr int checks_per_retention = 16;
    auto const catalog = shared_.catalog.settled();
    std::erase_if(checked_at_, [&](auto const& entry) { return !catalog->table(entry.first); });
    for (auto const& [id, table] : catalog->tables()) {
        if (table->feed.keep_seconds == 0) continue;
        milliseconds const kept = std::chrono::seconds(table->feed.keep_seconds);
        clock::time_point const now = clock::now();
        clock::time_point& checked_at = checked_at_.try_emplace(id, now).first->second;
        if (now < checked_at + std::clamp(kept / checks_per_retention, shortest_period, longest_period)) continue;
        if (now >= until) return;
        checked_at = now;
        expire(id);
    }
}

void feed_keeper::expire(schema::object_id table) const {
    cluster::move_transaction transaction(shared_.replicated->groups(), {});
    if (!transaction.owner.lock(exec::table_lock_key(table), mvcc::lock_mode::key_share, mvcc::lock_wait::skip)) return;
    if (auto const current = shared_.catalog.settled()->table(table)) exec::expire_changes(transaction.owner, *current);
    if (transaction.owner.has_writes()) transaction.owner.commit();  // Confirming the lock alone would cost a call.
}

void feed_keeper::expire_outcomes() {
    // After the loss of a group, the records that are left are still of use.
    auto const expired = static_cast<std::uint64_t>(shared_.engine.clock() - outcome_lifetime);
    std::uint64_t const known_since = outcomes_known_since(shared_.shard->view());
    if (known_since <= outcomes_erased_before_ || known_since > expired) return;
    cluster::move_transaction transaction(shared_.replicated->groups(), {});
    erase_outcomes_before(transaction.owner, known_since);
    transaction.owner.commit();
    outcomes_erased_before_ = known_since;
}

bool feed_keeper::drain(clock::time_point until) {
    constexpr std::chrono::seconds progress_period{10};
    cluster::group_node& node = shared_.replicated->groups();
    if (!drain_) {
        auto const source = cluster::feed_drain::find_source(*node.map());
        if (!source) return false;
        drain_.emplace(node, *source);
        next_progress_ = clock::now() + progress_period;
    }
    bool has_more = true;
    while (has_more && clock::now() < until) has_more = drain_->step();
    if (has_more ? clock::now() >= next_progress_ : drain_->moved_bytes() > 0) {
        next_progress_ = clock::now() + progress_period;
        log_("moving the change feeds out of Raft group " + std::to_string(drain_->source()) + ": " +
             std::to_string(drain_->moved_bytes() >> 10) + (has_more ? " kB so far" : " kB in all"));
    }
    if (!has_more) drain_.reset();
    return true;
}

void give_up_feeds(instance::shared_state& shared, exec::sql_transaction& transaction, cluster::group_id group) {
    cluster::group_node& node = shared.replicated->groups();
    if (std::ranges::count(node.map()->feed_groups(), group) == 0) return;
    give_up_outcomes(transaction, shared.engine.clock());
    auto const catalog = shared.catalog.settled();
    auto const has_feed = [](auto const& entry) { return entry.second->feed.keep_seconds != 0; };
    if (std::none_of(catalog->tables().begin(), catalog->tables().end(), has_feed)) return;

    transaction.lock(exec::slot_creation_lock());
    mvcc::commit_time const now = node.times().issue().time;
    for (auto const& [id, table] : catalog->tables()) exec::give_up_changes(transaction, *table, now);
    for (auto const& [name, known] : exec::stored_slots(transaction.latest_view())) {
        std::string const key = exec::slot_key(name);
        transaction.lock(key);
        auto const stored = transaction.latest(key);
        if (!stored) continue;
        auto slot = codec::unpack<exec::slot_record>(*stored);
        slot.is_lost = true;
        transaction.put(key, codec::pack(slot));
    }
}

}  // namespace phantomdb::sql
