/// @file Carries out the locks, commits, prepares and outcomes of transactions on the leader of a group.
#pragma once

#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/prepared.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/replica.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/snapshot_barrier.hpp>
#include <phantomdb/cluster/groups/staged_parts.hpp>
#include <phantomdb/cluster/groups/two_phase.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/group_rows.hpp>

#include <algorithm>
#include <limits>
#include <utility>

namespace phantomdb::cluster {

namespace {

constexpr std::chrono::milliseconds record_poll{5};

/// Holds locks that belong to no transaction.
class record_locks {
public:
    explicit record_locks(mvcc::local_shard& shard) : table_(shard.locks()), owner_(shard.new_transaction_id()) {}
    record_locks(record_locks const&) = delete;
    record_locks& operator=(record_locks const&) = delete;
    // NOLINTNEXTLINE(bugprone-exception-escape): The lock table reserves memory before it has to grant a lock.
    ~record_locks() { table_.release_all(owner_); }

    bool try_lock(std::string_view key) {
        return table_.acquire(owner_, key, mvcc::lock_mode::update, mvcc::lock_wait::skip);
    }

private:
    mvcc::lock_table& table_;
    mvcc::lock_owner owner_;
};

/// Returns whether any leader of the group may have deleted the commit's record while its session still needed it.
/// The caller must look for the record first.
bool may_have_expired(mvcc::local_shard& shard, commit_id id) {
    return id.number <= stored_number(shard.stored(), id.expiry_key());
}

/// Returns whether `held_transactions::take` has failed because another thread has the claim, or has just used it.
bool is_claim_conflict(error const& failure) {
    return failure.code == errc::object_not_in_prerequisite_state || failure.code == errc::undefined_object;
}

bool can_claim(mvcc::local_shard& shard, commit_id id) {
    try {
        auto const claim = shard.held().take(id.held_name());
        return true;
    } catch (error const& failure) {
        if (!is_claim_conflict(failure)) throw;
        return false;
    }
}

/// The log gives a batch that ends with this record its commit time (stamped_entry.hpp).
void add_feed_clock(storage::write_batch& batch) { batch.put(feed_clock_key(), big_endian(mvcc::unstamped)); }

bool has_feed_clock(storage::write_batch const& batch) {
    bool has_clock = false;
    batch.for_each([&](std::string_view key, std::string_view) { has_clock |= key == feed_clock_key(); },
                   [](std::string_view) {}, [](std::string_view, std::string_view) {});
    return has_clock;
}

/// Index entries, row versions and erased spans have no locks of their own. The lock that orders their writers may lie in
/// a group that got an outcome before this one did. So a commit waits for the prepared ones that write its keys.
void await_earlier_writers(group_history const& history, storage::write_batch const& batch,
                           storage::lsn_type stored_position, std::chrono::milliseconds patience,
                           mvcc::interrupt const* cancel) {
    // A recovery may have found a prepare in the store before the history has it.
    if (!history.await_position(stored_position, patience, [] { return false; }))
        throw mvcc::lock_table::leadership_lost();
    group_moment const newest = history.newest();
    if (newest.prepared.empty()) return;

    std::vector<wanted_keys> written(1);
    auto const on_key = [&](std::string_view key, auto&&...) {
        if (is_placeable(key) || is_row_version(key)) written.front().keys.emplace_back(key);
    };
    auto const on_span = [&](std::string_view from, std::string_view to) {
        written.push_back({{}, std::pair(std::string(from), std::string(to))});
    };
    batch.for_each(on_key, on_key, on_span);
    mvcc::staging::for_each_staged_range(batch, on_span);
    std::ranges::sort(written.front().keys);
    auto const overlaps = [&](storage::write_batch const& writes) {
        return std::ranges::any_of(written, [&](wanted_keys const& keys) { return keys.overlaps(writes); });
    };
    try {
        history.late_commits(newest, newest_time, overlaps, cancel);
    } catch (not_served_here const&) {
        throw mvcc::lock_table::leadership_lost();
    }
}

}  // namespace

std::string group_replica::answer(std::string_view question, std::uint64_t epoch) {
    if (services_ == nullptr) throw error(errc::feature_not_supported, "only the root group counts for other nodes");
    return services_->answer(question, epoch);
}

void group_replica::around_commit(storage::write_batch& batch, std::function<void()> const& commit) {
    services_ != nullptr ? services_->around_commit(batch, commit) : commit();
}

std::string group_replica::carry_out(call_kind kind, std::string_view body, group_caller const& caller) {
    try {
        if (kind == call_kind::lock_in_group) return codec::pack(lock(caller, codec::unpack<lock_order>(body)));
        if (kind != call_kind::commit_in_group && kind != call_kind::prepare_in_group)
            return leader_services::carry_out(kind, body, caller);
        return codec::pack(commit(caller, codec::unpack<commit_order>(body)));
    } catch (error const& failure) {
        // This node is stopping, or has given the transaction up. The caller's session must not end for that.
        if (failure.code == errc::admin_shutdown) throw coordinator::lost_error();
        throw;
    }
}

void group_replica::require_time(std::uint64_t epoch) {
    if (group_ == root_group || timed_epoch_ == epoch) return;
    node_.await_root(node_.times().issue().barrier);  // The predecessor may also have known of a lost group.
    timed_epoch_ = epoch;
}

// ---- locks ----

lock_result group_replica::lock(group_caller const& caller, lock_order const& order) {
    if (order.identity.gives_way) {
        struct ending {
            std::atomic<std::uint64_t>& count;
            ~ending() { ++count; }
        } const at_the_end{ended_yielding_orders_};
        ++yielding_orders_;
        return take_locks(caller, order, !order.reads);
    }
    for (;; node_.pause(record_poll)) {
        std::uint64_t const ended = ended_yielding_orders_;
        try {
            return take_locks(caller, order, !order.reads);
        } catch (error const& failure) {
            if (failure.code != errc::deadlock_detected || yielding_orders_ == ended) throw;
        }
        // The lock table picks the request that closes a cycle, but one that gives way may have been in that cycle.
        for (auto const& wait : shard().locks().waits()) {
            if (wait.identity.gives_way) shard().locks().break_deadlock(wait.transaction, wait.since);
        }
    }
}

lock_result group_replica::take_locks(group_caller const& caller, lock_order const& order, bool may_wait) {
    node_.time().raise(order.time);
    mvcc::lock_table& table = shard().locks();
    mvcc::lock_owner& owner = *caller.owner;
    if (may_wait) table.identify(owner, order.identity);
    auto const acquire = [&](std::string_view key, mvcc::lock_mode mode, mvcc::lock_wait wait) {
        // Nothing would end a wait that begins after this node has been deposed.
        if (shard().epoch() != caller.epoch) throw mvcc::lock_table::leadership_lost();
        return table.acquire(owner, key, mode, may_wait ? wait : mvcc::lock_wait::skip,
                             std::chrono::milliseconds(order.timeout_ms), caller.cancel);
    };
    auto const share = [&](std::string_view key) {
        return acquire(key, mvcc::lock_mode::key_share, mvcc::lock_wait::block);
    };

    std::size_t const mark = owner.locks();
    lock_result result;
    try {
        bool const has_tables = std::ranges::all_of(order.tables, share);
        bool const has_shards = has_tables && std::ranges::all_of(order.claims, [&](shard_claim const& claim) {
                                    return share(ownership_key(claim.number));
                                });
        while (has_shards && result.granted < order.keys.size() &&
               acquire(order.keys[result.granted].key, order.keys[result.granted].mode, order.wait))
            ++result.granted;
        if (!has_tables || (!may_wait && result.granted < order.keys.size())) result.status = order_status::outdated;
        else if (!has_shards) result.status = order_status::moved;
        else result.status = check_locked(order, result, caller.cancel);
    } catch (not_served_here const&) {
        table.release_since(owner, mark);
        throw mvcc::lock_table::leadership_lost();
    } catch (...) {
        table.release_since(owner, mark);
        throw;
    }
    if (result.status != order_status::done) table.release_since(owner, mark);
    PHANTOMDB_ASSERT(result.granted <= order.keys.size() && result.rows.size() <= result.granted);
    result.time = node_.time().now();
    return result;
}

/// Checks the claims and the reads of an order whose locks are granted, and adds the values of its keys to `result`.
order_status group_replica::check_locked(lock_order const& order, lock_result& result, mvcc::interrupt const* cancel) {
    if (!order.claims.empty() && is_rebuilding()) return order_status::moved;  // The caller tries again for a while.
    // The caller's own replica of the root group catches up instead, and an order with reads has its values.
    bool const sends_rows = group_ != root_group && !order.reads;
    auto const granted = std::span(order.keys).first(sends_rows ? result.granted : 0);
    std::string const version_key = group_key(group_key_kind::schema_version);
    wanted_keys wanted{{version_key}, {}};
    for (shard_claim const& claim : order.claims) wanted.keys.push_back(ownership_key(claim.number));
    for (mvcc::lock_request const& request : granted) wanted.keys.push_back(request.key);
    if (order.reads) {
        for (auto const& [key, is_present] : order.reads->is_present) wanted.keys.push_back(key);
    }
    // A commit in a group whose locks the transaction already has checks nothing, and must not wait for DDL.
    if (order.tables.empty() && order.claims.empty() && order.keys.empty() && !order.reads) return order_status::done;
    std::ranges::sort(wanted.keys);
    storage::database_snapshot const newest =
        has_history() ? resolve({history_.newest()}, wanted, cancel).snapshot : shard().with_staged(shard().stored());

    result.schema_version = stored_number(newest, version_key);
    for (shard_claim const& claim : order.claims) {
        if (stored_number(newest, ownership_key(claim.number)) != claim.generation) return order_status::moved;
    }
    if (order.reads) {
        if (order.reads->schema_version.value_or(result.schema_version) != result.schema_version)
            return order_status::outdated;
        for (auto const& [key, is_present] : order.reads->is_present) {
            auto const row = newest.get(key);
            if (row.has_value() != is_present || (row && row->lsn > order.reads->position))
                return order_status::outdated;
        }
    }
    for (std::size_t bytes = 0; mvcc::lock_request const& request : granted) {
        auto const row = newest.get(request.key);
        if (row) bytes += row->value.size();
        if (bytes > node_.limits().pages.page_bytes) break;
        result.rows.push_back(row ? found_row{true, std::string(row->value), row->lsn} : found_row{});
    }
    return order_status::done;
}

// ---- commits ----

commit_result group_replica::commit(group_caller const& caller, commit_order order) {
    if (!order.participants.empty()) {
        // A prepare can arrive twice, and the first one then has the locks.
        if (auto const record = stored_record(order.id); record && record->state != commit_state::aborted)
            return {order_status::done, record->time, shard().stored().lsn()};
    }
    require_time(caller.epoch);
    if (group_ != root_group) node_.barrier().await_holds();
    // A commit waits for its shards, because the root group shows a new map before the hand-over frees their locks.
    lock_result const locked =
        order.locks.claims.empty() ? take_locks(caller, order.locks, false) : lock(caller, order.locks);
    if (locked.status != order_status::done) return {locked.status, node_.time().now(), 0};

    PHANTOMDB_ASSERT(node_.time().now() >= order.locks.time);  // A commit follows all that its session has seen.
    if (order.reads) order.reads->seen_commits = std::move(order.seen_commits);
    mvcc::commit_request request{storage::write_batch::from_bytes(std::move(order.batch)),
                                 order.position,
                                 order.reads ? &*order.reads : nullptr,
                                 true,
                                 caller.epoch,
                                 order.is_stamped && !has_history()};
    if (order.is_stamped) {
        if (shard().epoch() != caller.epoch) throw mvcc::lock_table::leadership_lost();
        shard().locks().acquire(*caller.owner, group_key(group_key_kind::feed_writers), mvcc::lock_mode::key_share,
                                mvcc::lock_wait::block);
    }
    if (group_ != root_group)  // The root group gets each outcome first.
        await_earlier_writers(history_, request.batch, shard().stored().lsn(), node_.limits().patience, caller.cancel);
    if (!order.participants.empty()) {
        std::size_t const mark = caller.owner->locks();
        try {
            return prepare(caller, order, std::move(request));
        } catch (...) {
            // A transaction on this node keeps its owner while it asks for the refusal, which needs the record's lock.
            if (caller.owner != nullptr) shard().locks().release_since(*caller.owner, mark);
            throw;
        }
    }
    storage::lsn_type lsn = 0;
    auto const commit = [&] {
        if (!caller.mark.empty()) request.batch.erase(caller.mark);
        std::optional<prepared_changes> prepared;
        if (group_ == root_group) prepared.emplace(shard(), request.batch);
        if (order.is_stamped && !request.is_stamped) add_feed_clock(request.batch);
        lsn = shard().commit(std::move(request));
        if (prepared) prepared->apply();
    };
    if (order.label) {
        order.label->transaction = caller.owner->id();
        request.is_stamped = false;
        shard().hold(std::move(request), {*order.label, caller.owner, order.most_held});
    } else if (order.leaves_catalog_to_leader || !caller.mark.empty()) {
        around_commit(request.batch, commit);
    } else {
        commit();
    }
    return {order_status::done, node_.time().now(), lsn};
}

commit_result group_replica::prepare(group_caller const& caller, commit_order const& order,
                                     mvcc::commit_request request) {
    auto const refusal = [] {
        return error(errc::serialization_failure, "the transaction was aborted, because its commit took too long")
            .with_hint("Run the transaction again.");
    };
    PHANTOMDB_ASSERT(std::ranges::binary_search(order.participants, group_));
    // Whoever refuses the transaction takes the same lock.
    if (!shard().locks().acquire(*caller.owner, order.id.record_key(), mvcc::lock_mode::update,
                                 mvcc::lock_wait::skip) ||
        stored_record(order.id) || node_.commits().is_forgotten(order.id) || may_have_expired(shard(), order.id))
        throw refusal();
    storage::write_batch record;
    group_time const wanted_vote = order.is_stamped ? mvcc::unstamped : 0;
    record.put(order.id.record_key(), commit_record{commit_state::prepared, wanted_vote, order.participants}.bytes());
    mvcc::held_label const label{order.id.held_name(), caller.owner->id() & ~mvcc::local_owner_bit};
    // The outcome gets the time of the change feeds. Readers of that time must wait for it, as those of the rows do.
    request.is_stamped = false;
    if (order.is_stamped) add_feed_clock(request.batch);
    if (order.label)
        shard().locks().impose(*caller.owner, mvcc::held_content_key(order.label->name), mvcc::lock_mode::update);
    constexpr std::size_t most_stored_locks = 8192;
    mvcc::hold_request const how{label, caller.owner, std::numeric_limits<std::size_t>::max(), &record};
    if (caller.owner->locks() <= most_stored_locks || order.label) shard().hold(std::move(request), how);
    else hold_without_row_locks(shard(), std::move(request), how);

    auto const vote = stored_record(order.id);
    if (!vote || vote->state == commit_state::aborted) throw refusal();
    PHANTOMDB_ASSERT(vote->time != mvcc::unstamped && vote->time <= node_.time().now());
    return {order_status::done, vote->time, shard().stored().lsn()};
}

std::optional<commit_record> group_replica::stored_record(commit_id id) const {
    storage::database_snapshot const stored = shard().stored();
    auto const record = stored.get(id.record_key());
    return record ? std::optional(commit_record::from_bytes(record->value)) : std::nullopt;
}

void group_replica::commit_records(storage::write_batch batch, std::uint64_t epoch) {
    shard().commit({std::move(batch), 0, nullptr, true, epoch});
}

commit_record group_replica::find_record(record_request const& request) {
    std::uint64_t const epoch = require_leader();
    if (!request.refuses) close_below(newest_time, epoch);
    auto const with_expiry = [&](commit_record record) {
        if (record.state != commit_state::aborted) return record;
        if (auto const rebuild = find_rebuild(node_.root().shard().stored(), group_))
            record.time = rebuild->stage == rebuild_stage::finished ? rebuild->gap_to : commit_record::after_expiry;
        if (may_have_expired(shard(), request.id)) record.time = commit_record::after_expiry;
        return record;
    };
    for (;; node_.pause(record_poll)) {
        record_locks locks(shard());
        bool const is_locked = request.refuses && locks.try_lock(request.id.record_key());
        if (auto record = stored_record(request.id); record || !request.refuses)
            return with_expiry(record.value_or(commit_record{}));
        if (shard().epoch() != epoch) throw not_served_here();
        if (!is_locked) continue;  // The prepare is on its way through the log.
        commit_record const refusal{commit_state::aborted, 0, request.participants};
        storage::write_batch batch;
        batch.put(request.id.record_key(), refusal.bytes());
        commit_records(std::move(batch), epoch);
        return with_expiry(refusal);
    }
}

commit_record group_replica::find_record_after_loss(record_request const& request) {
    std::uint64_t const epoch = require_leader();
    node_.root().catch_up();
    // An outcome that has passed the check in `apply_outcome` keeps its claim until it is applied.
    while (find_record(request).state == commit_state::prepared && !can_claim(shard(), request.id))
        node_.pause(record_poll);
    close_below(newest_time, epoch);
    return find_record(request);
}

storage::lsn_type group_replica::apply_outcome(outcome_request const& request, std::uint64_t known_losses) {
    std::uint64_t const epoch = require_leader();
    node_.time().raise(request.commit_time.value_or(0));
    if (!stored_record(request.id)) close_below(newest_time, epoch);  // A deposed leader may lack the record.
    std::string const name = request.id.held_name();
    for (;; node_.pause(record_poll)) {
        auto const record = stored_record(request.id);
        if (!record || record->state != commit_state::prepared) return shard().stored().lsn();
        if (shard().epoch() != epoch) throw not_served_here();
        auto const prepared = history_.undecided(request.id);
        if (prepared == nullptr) continue;  // The history follows the store in a moment.
        PHANTOMDB_HOT_ASSERT(request.commit_time.value_or(record->time) >=
                             record->time);  // The greatest vote is the time.
        require_time(epoch);
        try {
            auto claim = shard().held().take(name);
            if (request.commit_time &&
                count_removed(node_.root().shard().stored(), prepared->participants) > known_losses)
                throw error(no_leader_answers, "a Raft group was given up after the outcome of its commit was decided");
            storage::write_batch batch = request.commit_time ? prepared->writes : storage::write_batch();
            prepared_changes const of_clients(shard(), batch, name);
            commit_state const state = request.commit_time ? commit_state::committed : commit_state::aborted;
            batch.put(request.id.record_key(),
                      commit_record{state, request.commit_time.value_or(0), prepared->participants}.bytes());
            batch.erase(mvcc::held_label_key(name));
            batch.erase(mvcc::held_content_key(name));
            bool const is_stamped = has_feed_clock(batch);
            around_commit(batch, [&] {
                if (is_stamped) add_feed_clock(batch);
                shard().commit({std::move(batch), 0, nullptr, true, epoch});
            });
            of_clients.apply();
            claim.remove();
        } catch (error const& failure) {
            if (!is_claim_conflict(failure)) throw;
            continue;
        }
        return shard().stored().lsn();
    }
}

}  // namespace phantomdb::cluster
