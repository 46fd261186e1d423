/// @file Takes epochs for transaction IDs, and remembers how the most recent transactions have ended.
#pragma once

#include <phantomdb/base/cancellation.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/instance/transaction_ids.hpp>
#include <phantomdb/mvcc/held_records.hpp>
#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/schema/store_keys.hpp>

#include <algorithm>
#include <string>

namespace phantomdb {

namespace {

std::string epoch_count_key() { return storage::object_prefix(schema::origins_and_epochs_id) + 'e'; }

template <class View>
std::uint64_t stored_epoch_count(View const& view) {
    auto const stored = view.get(epoch_count_key());
    return stored ? codec::unpack<std::uint64_t>(*stored) : 0;
}

std::uint64_t take_id_epoch(mvcc::local_shard& shard) {
    cancellable const uninterrupted(nullptr);
    auto transaction = shard.begin();
    transaction.lock(epoch_count_key());
    std::uint64_t const epoch = stored_epoch_count(transaction.latest_view());
    transaction.put(epoch_count_key(), codec::pack(epoch + 1));
    transaction.commit();
    return epoch;
}

[[noreturn]] void refuse_unknown_status(std::uint64_t id, char const* reason) {
    throw error(errc::object_not_in_prerequisite_state, "status of transaction " + std::to_string(id) + " is not known")
        .with_detail(reason);
}

bool is_cluster_node(mvcc::local_shard const& shard) { return !shard.moves_online(); }

}  // namespace

std::uint64_t transaction_ids::id_of(mvcc::local_shard& shard, std::uint64_t number) {
    std::unique_lock hold(mutex_);
    if (!epochs_.contains(number >> 32)) {
        if (is_cluster_node(shard)) return number;  // A server that has become a node keeps the epoch that it had.
        hold.unlock();
        std::uint64_t const epoch = take_id_epoch(shard);
        hold.lock();
        epochs_.try_emplace(number >> 32, epoch);
    }
    return epochs_.at(number >> 32) << 32 | (number & UINT32_MAX);
}

void transaction_ids::track(std::uint64_t number) {
    constexpr std::size_t capacity = 100'000;
    std::lock_guard const hold(mutex_);
    states_.try_emplace(number, transaction_state::running);
    if (states_.size() <= capacity) return;
    auto const oldest =
        std::ranges::find_if(states_, [](auto const& entry) { return entry.second != transaction_state::running; });
    if (oldest == states_.end()) return;
    newest_discarded_ = std::max(newest_discarded_, oldest->first);
    states_.erase(oldest);
}

void transaction_ids::finish(std::uint64_t number, transaction_state state) {
    std::lock_guard const hold(mutex_);
    auto const entry = states_.find(number);
    if (entry != states_.end() && entry->second == transaction_state::running) entry->second = state;
}

/// Returns nothing unless this process has taken the ID's epoch.
std::optional<std::uint64_t> transaction_ids::number_of(std::uint64_t id) const {
    std::lock_guard const hold(mutex_);
    for (auto const& [upper_half, epoch] : epochs_) {
        if (epoch == id >> 32) return upper_half << 32 | (id & UINT32_MAX);
    }
    return std::nullopt;
}

std::optional<std::string_view> transaction_ids::status_of(mvcc::local_shard& shard, std::uint64_t id) const {
    if (is_cluster_node(shard)) {
        throw error(errc::feature_not_supported, "the status of a transaction ID is not available in a cluster")
            .with_hint("Use phantom.transaction_id() and phantom.transaction_status().");
    }
    if ((id & UINT32_MAX) == 0) return std::nullopt;
    if (id <= 2) return "committed";  // PostgreSQL reserves these IDs for bootstrapping and for frozen rows.
    auto const number = number_of(id);
    if (number ? *number >= shard.new_transaction_id() : id >> 32 >= stored_epoch_count(shard.view()))
        throw error(errc::invalid_parameter_value, "transaction ID " + std::to_string(id) + " is in the future");
    if (!number) {
        for (mvcc::held_label const& label : mvcc::held_labels(shard.view())) {
            if ((label.transaction & UINT32_MAX) == (id & UINT32_MAX))
                refuse_unknown_status(id, "It may have been prepared before the restart; see pg_prepared_xacts.");
        }
        return std::nullopt;
    }
    std::lock_guard const hold(mutex_);
    auto const entry = states_.find(*number);
    if (entry == states_.end()) {
        if (*number <= newest_discarded_) return std::nullopt;
        refuse_unknown_status(id, "Only SQL transactions that have requested their ID are tracked.");
    }
    if (entry->second == transaction_state::in_doubt)
        refuse_unknown_status(id, "Its commit has failed, but may have reached the WAL.");
    if (entry->second == transaction_state::running) return "in progress";
    return entry->second == transaction_state::committed ? "committed" : "aborted";
}

}  // namespace phantomdb
