/// @file Prepares and finishes the transactions of PREPARE TRANSACTION in several Raft groups.
#pragma once

#include <phantomdb/cluster/groups/divided_commit.hpp>
#include <phantomdb/cluster/groups/prepared.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/staging/commit_writer.hpp>

#include <thread>
#include <utility>

namespace phantomdb::cluster {

// ---- on the session's node ----

/// Returns the parts of `batch`, after it has locked every shard that they write.
divided_commit distributed_transaction::pin_shards(owner_type& owner, storage::write_batch const& batch) {
    divided_commit commit;
    commit.changes = metadata_changes::of(batch);
    for (std::optional<std::chrono::milliseconds> until;; await_move(until)) {
        commit.before = commit.after = node_.map();
        if (commit.changes.changes_map) {
            storage::write_batch scratch = batch;
            commit.after = map_after(*commit.before, scratch);
        }
        if (commit.hands_over() || !direct_writes_.empty()) {
            throw error(errc::feature_not_supported,
                        "cannot PREPARE a transaction that has changed the shards of a table")
                .with_hint("Change them in a transaction of its own.");
        }
        lock_changed_shards(owner, *commit.before, *commit.after);
        commit.parts.clear();
        commit.add(batch);
        commit.add_ownership();
        bool has_all = true;
        for (auto const& [group, part] : commit.parts) {
            lock_order order;
            for (shard_claim const& claim : part.claims) {
                if (!holds_in(owner, group, ownership_key(claim.number), mvcc::lock_mode::key_share))
                    order.claims.insert(claim);
            }
            if (has_all && !order.claims.empty())
                has_all = order_locks(owner, group, order).status == order_status::done;
        }
        if (has_all) return commit;
    }
}

void distributed_transaction::hold(owner_type& owner, mvcc::own_writes const& writes, mvcc::read_set const* reads,
                                   mvcc::held_label const& label, std::size_t most_held) {
    using mvcc::lock_mode;
    constexpr std::uint64_t most_bytes = std::uint64_t{1} << 30;
    needs_all_definitions_ = false;
    take_table_locks(owner);
    bool is_stamped = false;
    storage::write_batch batch =
        writes ? mvcc::staging::whole_batch(writes, is_stamped, most_bytes) : storage::write_batch();
    add_lock_notices(owner, batch);

    std::string const label_key = mvcc::held_label_key(label.name);
    if (!owner.lock(label_key, lock_mode::update, mvcc::lock_wait::skip) || owner.latest(label_key))
        throw error(errc::duplicate_object, "transaction identifier \"" + label.name + "\" is already in use");
    if (mvcc::held_labels(owner.latest_view()).size() >= most_held) {
        throw error(errc::out_of_memory, "maximum number of prepared transactions reached")
            .with_hint("Increase max_prepared_transactions (currently " + std::to_string(most_held) + ").");
    }

    divided_commit commit = pin_shards(owner, batch);
    std::map<group_id, commit_order> orders = orders_of(owner, commit, reads);
    orders[root_group].batch = batch.bytes();
    orders[root_group].most_held = most_held;
    for (auto& [group, order] : orders) order.label = label;
    if (orders.size() > 1) {
        // A group that is removed would take the locks along.
        owner.lock(group_key(group_key_kind::group_list), lock_mode::key_share);
        owner.lock(mvcc::held_content_key(label.name));
        prepared_groups others{'\1' + big_endian(id_), {}};
        for (auto const& [group, order] : orders) {
            if (group != root_group) others.groups.push_back(group);
        }
        for (auto& [group, order] : orders) {
            storage::write_batch records;
            if (group == root_group) records.put(prepared_groups_key(label.name), codec::pack(others));
            else order.label->name = others.name;
            records.put(mvcc::held_label_key(order.label->name), codec::pack(*order.label));
            order.batch.insert(0, records.bytes());
        }
    }
    commit_orders(owner, std::move(orders), true);
}

/// If the writes finish a prepared transaction, the commit must erase its records in the other groups too.
void distributed_transaction::join_prepared_groups(owner_type& owner, mvcc::own_writes const& writes) {
    if (finishes_prepared_ || !writes || owner.root_locks() == 0) return;
    std::string const prefix = mvcc::held_label_key({});
    auto cursor = writes->cursor();
    cursor.seek(prefix);
    if (!cursor.valid() || !cursor.key().starts_with(prefix)) return;
    finishes_prepared_ = true;
    std::string const key = prepared_groups_key(cursor.key().substr(prefix.size()));
    auto const record = owner.latest(key);
    if (!record) return;
    writes_in(root_group).erase(key);
    auto const others = codec::unpack<prepared_groups>(*record);
    for (group_id const group : others.groups) {
        if (was_removed(node_.root().shard().stored(), group)) continue;
        // The lock waits for the outcome of PREPARE TRANSACTION, which reaches the root group first.
        lock_in(owner, group, {mvcc::held_content_key(others.name), mvcc::lock_mode::update}, mvcc::lock_wait::block);
        writes_in(group).erase(mvcc::held_label_key(others.name));
        writes_in(group).erase(mvcc::held_content_key(others.name));
    }
}

// ---- on a leader ----

namespace {

/// Returns false if another thread has the claim.
bool release_prepared(mvcc::local_shard& shard, std::string const& name) {
    try {
        shard.held().take(name).remove();
        return true;
    } catch (error const& failure) {
        if (failure.code == errc::object_not_in_prerequisite_state) return false;
        if (failure.code != errc::undefined_object) throw;
        return true;  // This node no longer leads, and has released the locks already.
    }
}

}  // namespace

prepared_changes::prepared_changes(mvcc::local_shard& shard, storage::write_batch& batch, std::string_view held_name)
    : shard_(shard) {
    static std::string const prefix = mvcc::held_label_key({});
    auto const on_put = [&](std::string_view key, std::string_view value) {
        if (key.starts_with(prefix)) label_ = codec::unpack<mvcc::held_label>(value);
    };
    auto const on_erase = [&](std::string_view key) {
        if (key.starts_with(prefix)) finished_.emplace_back(key.substr(prefix.size()));
    };
    batch.for_each(on_put, on_erase, [](std::string_view, std::string_view) {});
    if (label_) hold_writes(batch, held_name);
}

void prepared_changes::hold_writes(storage::write_batch& batch, std::string_view held_name) {
    std::string const content_key = mvcc::held_content_key(label_->name);
    mvcc::read_view<storage::database_store> const stored(shard_.stored(), {}, nullptr);
    content_ = mvcc::held_content_of(stored, held_name);
    std::erase_if(content_.locks, [&](auto const& lock) {
        return lock.first == content_key || has_kind(lock.first, group_key_kind::commit_record);
    });
    label_->transaction = codec::unpack<mvcc::held_label>(*stored.get(mvcc::held_label_key(held_name))).transaction;

    storage::write_batch records, writes;
    auto const on_put = [&](std::string_view key, std::string_view value) {
        (storage::object_of(key) == mvcc::held_records_id ? records : writes).put(key, value);
    };
    batch.for_each(
        on_put, [&](std::string_view key) { writes.erase(key); },
        [&](std::string_view from, std::string_view to) { writes.erase_span(from, to); });
    content_.writes = writes.bytes();
    records.put(mvcc::held_label_key(label_->name), codec::pack(*label_));
    records.put(content_key, codec::pack(content_));
    batch = std::move(records);
}

void prepared_changes::apply() const {
    if (label_) shard_.held().adopt(*label_, content_);
    for (std::string const& name : finished_) {
        // The thread that has prepared it may not have given up its claim yet.
        while (!release_prepared(shard_, name)) std::this_thread::yield();
    }
}

}  // namespace phantomdb::cluster
