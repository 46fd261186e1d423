/// @file Defines how `sequence_states` counts, reserves and stores the numbers of sequences.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/table/sequences.hpp>
#include <phantomdb/table/table_locks.hpp>

#include <thread>

namespace phantomdb::exec {

namespace {

/// The margin allows for clocks that run at slightly different rates.
std::chrono::steady_clock::time_point end_of_new_lease() {
    return std::chrono::steady_clock::now() + sequence_states::lease_duration * 21 / 20;
}

}  // namespace

number_block sequence_states::lease(schema::sequence_descriptor const& sequence, std::int64_t most) {
    reserves_by_rate_ = true;
    return take(sequence, most, nullptr, true);
}

void sequence_states::inherit_leases() { inherited_leases_end_ = end_of_new_lease(); }

bool sequence_states::begin_lease(counter& state, schema::sequence_descriptor const& sequence) {
    constexpr std::int64_t least_values = 1'000'000;
    int128 const bound = sequence.increment > 0 ? sequence.maximum : sequence.minimum;
    if (state.is_replaced || (bound - state.state.last_value) / sequence.increment < least_values) return false;
    state.leased_until = end_of_new_lease();
    return true;
}

void sequence_states::await_leases(counter const& state) const {
    if (!state.uncommitted) std::this_thread::sleep_until(std::max(state.leased_until, inherited_leases_end_.load()));
}

void sequence_states::create(schema::sequence_descriptor const& sequence) {
    auto made = std::make_shared<counter>();
    made->state = {sequence.start, false};
    made->uncommitted = true;
    made->epoch = begin_({.read_only = true}).epoch();
    std::lock_guard hold(mutex_);
    counters_[sequence.id] = std::move(made);
}

void sequence_states::restart(schema::sequence_descriptor const& sequence, std::int64_t value,
                              sql_transaction const& transaction) {
    auto restarted = std::make_shared<counter>();
    restarted->state = {value, false};
    restarted->uncommitted = true;
    restarted->epoch = begin_({.read_only = true}).epoch();
    restarted->before = of(sequence.id, &sequence);
    restarted->restarted_by = transaction.id();
    std::shared_ptr<counter> const before = restarted->before;
    {
        std::lock_guard const hold(mutex_);
        counters_[sequence.id] = std::move(restarted);
    }
    std::lock_guard const hold(before->mutex);
    before->is_replaced = true;
    await_leases(*before);
}

void sequence_states::begin_with(sql_transaction& transaction, schema::object_id id, sequence_state state) {
    transaction.put(key(id), codec::pack(state));
}

void sequence_states::make_durable(sql_transaction& transaction, schema::object_id id) {
    auto found = of(id, nullptr);
    std::lock_guard hold(found->mutex);
    transaction.put(key(id), codec::pack(found->state));
}

void sequence_states::committed(schema::object_id id) {
    auto found = of(id, nullptr);
    std::lock_guard hold(found->mutex);
    found->uncommitted = false;
    found->reserved = 0;
    found->restarted_by = 0;
    // A loop, because the destructors of a long chain would recurse.
    for (auto older = std::move(found->before); older;) older = std::move(older->before);
}

void sequence_states::forget(schema::object_id id) {
    std::lock_guard hold(mutex_);
    auto const found = counters_.find(id);
    if (found == counters_.end()) return;
    if (!found->second->before) return void(counters_.erase(found));
    found->second = std::shared_ptr(found->second->before);
    found->second->is_replaced = false;
}

void sequence_states::forget_all() {
    std::lock_guard hold(mutex_);
    counters_.clear();
}

void sequence_states::require_within(schema::sequence_descriptor const& sequence, std::int64_t value) {
    if (value >= sequence.minimum && value <= sequence.maximum) return;
    throw error(errc::numeric_value_out_of_range,
                "setval: value " + std::to_string(value) + " is out of bounds for sequence \"" + sequence.name +
                    "\" (" + std::to_string(sequence.minimum) + ".." + std::to_string(sequence.maximum) + ")");
}

void sequence_states::take_back(schema::object_id id, number_block const& rest) {
    auto const found = find(id);
    if (!found) return;
    std::lock_guard hold(found->mutex);
    int128 const last = rest.first + static_cast<int128>(rest.step) * (rest.count - 1);
    if (found->turn != rest.turn || found->state.last_value != last) return;
    found->state.last_value = rest.first - rest.step;
    found->reserved += rest.count;
    ++found->turn;
}

void sequence_states::set(schema::sequence_descriptor const& sequence, std::int64_t value, bool is_called,
                          sql_transaction* caller) {
    require_within(sequence, value);
    auto found = of(sequence.id, &sequence);
    std::unique_lock hold(found->mutex);
    await_restart(sequence, caller, found, hold);
    await_leases(*found);
    found->state = {value, is_called};
    found->reserved = 0;
    ++found->turn;
    if (!found->uncommitted) store(sequence.id, found->state, found->epoch);
}

sequence_state sequence_states::now(schema::sequence_descriptor const& sequence) {
    auto transaction = begin_({.read_only = true});
    sequence_state state{sequence.start, false};
    if (auto const stored = transaction.get(key(sequence.id))) state = codec::unpack<sequence_state>(*stored);
    if (auto const found = find(sequence.id)) {
        std::lock_guard hold(found->mutex);
        if (found->epoch == transaction.epoch()) state = found->state;
    }
    transaction.commit();
    return state;
}

std::int64_t sequence_states::adapt_reservation(counter& state, schema::sequence_descriptor const& sequence,
                                                number_block const& block) {
    constexpr std::chrono::milliseconds interval{1000};
    auto const now = std::chrono::steady_clock::now();
    auto const elapsed =
        std::chrono::duration_cast<std::chrono::milliseconds>(now - std::exchange(state.reserved_at, now));
    // It at most doubles, so a short burst reserves no more than it has used.
    int128 const wanted =
        (int128{state.ahead} + block.count) * interval.count() / std::max(elapsed, interval / 2).count();
    // A new leader skips the rest of a reservation, which must leave most of the sequence.
    int128 const left = (int128{block.step > 0 ? sequence.maximum : sequence.minimum} - block.first) / block.step;
    return state.ahead = static_cast<std::int64_t>(std::max<int128>(std::min(wanted, left / 1024), reserved_ahead));
}

void sequence_states::await_restart(schema::sequence_descriptor const& sequence, sql_transaction* caller,
                                    std::shared_ptr<counter>& current, std::unique_lock<std::mutex>& hold) {
    while (current->restarted_by != 0 && (caller == nullptr || caller->id() != current->restarted_by)) {
        hold.unlock();
        if (caller == nullptr) {
            throw error(errc::serialization_failure,
                        "sequence \"" + sequence.name + "\" is being restarted by another transaction")
                .with_hint("Run the transaction again.");
        }
        caller->lock(table_lock_key(sequence.id), mvcc::lock_mode::key_share);
        // A transaction releases its locks a moment before its session reports the outcome here.
        check_cancelled();
        std::this_thread::yield();
        current = of(sequence.id, &sequence);
        hold = std::unique_lock(current->mutex);
    }
}

std::string sequence_states::key(schema::object_id id) {
    std::string bytes;
    schema::append_id(bytes, schema::sequence_states_id);
    schema::append_id(bytes, id);
    return bytes;
}

std::shared_ptr<sequence_states::counter> sequence_states::find(schema::object_id id) {
    std::lock_guard hold(mutex_);
    auto const found = counters_.find(id);
    return found != counters_.end() ? found->second : nullptr;
}

void sequence_states::store(schema::object_id id, sequence_state state, std::uint64_t epoch) {
    auto transaction = begin_({.synchronous = false});
    if (transaction.epoch() != epoch) {  // what is known of the sequence is of another time
        throw error(errc::serialization_failure, "could not advance the sequence, because the leader has changed")
            .with_hint("Run the transaction again.");
    }
    transaction.put(key(id), codec::pack(state));
    storage::lsn_type const lsn = transaction.commit();
    for (auto before = stored_.load(); before < lsn && !stored_.compare_exchange_weak(before, lsn);) {
    }
}

}  // namespace phantomdb::exec
