/// @file Runs the steps of a move, and its hand-over.
#pragma once

#include <phantomdb/cluster/groups/divided_commit.hpp>
#include <phantomdb/cluster/groups/move_copier.hpp>
#include <phantomdb/cluster/groups/mover.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <exception>

namespace phantomdb::cluster {

namespace {

error writers_keep_shards() {
    return error(errc::lock_not_available, "the shards could not be moved, because transactions keep writing them")
        .with_hint("End long transactions, and try again.");
}

/// Afterwards this node has the newest map, and no other commit changes it.
void lock_group_map(group_node& node, move_transaction& transaction) {
    transaction.groups.lock_in(transaction.owner, root_group,
                               {group_key(group_key_kind::schema_version), mvcc::lock_mode::update},
                               mvcc::lock_wait::block);
    node.root().catch_up();
}

/// Returns the transactions that hold these locks, each with its group. A leader of an earlier release reports none.
std::set<std::pair<group_id, std::uint64_t>> lock_holders(group_node& node,
                                                          std::map<group_id, std::vector<key_range>> const& locks) {
    std::set<std::pair<group_id, std::uint64_t>> holders;
    for (auto const& [group, keys] : locks) {
        try {
            for (std::uint64_t const holder :
                 ask_leader<std::set<std::uint64_t>>(node, group, {move_request_kind::holders, 0, 0, keys}))
                holders.emplace(group, holder);
        } catch (error const& failure) {
            if (failure.code != errc::feature_not_supported) throw;
        }
    }
    return holders;
}

/// Returns the shards that the change replaces, and those that an object leaves by a new rule.
std::set<std::uint64_t> shards_to_lock(map_change const& change, group_map const& after) {
    std::set<std::uint64_t> shards;
    for (group_shard const* const shard : replaced_shards(*change.base, after)) shards.insert(shard->number);
    for (auto const& [object, rule] : change.rules) {
        object_rule const* const old = change.base->rule_of(object);
        if (old == nullptr) continue;
        for (group_shard const& shard : change.base->shards_of(old->family)) shards.insert(shard.number);
    }
    return shards;
}

}  // namespace

map_change shard_mover::begin_change() const {
    storage::lsn_type const position = node_.root().history().position();
    return {node_.map(), position};
}

move_fence shard_mover::new_fence() {
    copied_bytes_ = 0;
    return {node_, limits_, [this] {
                if (on_progress_) on_progress_(copied_bytes_);
            }};
}

void shard_mover::wait_until(std::chrono::milliseconds time) const {
    for (auto now = node_.around().now(); now < time; now = node_.around().now()) {
        node_.pause(std::min(time - now, node_.limits().report_interval));
        if (on_progress_) on_progress_(copied_bytes_);
    }
}

void shard_mover::mark(std::set<std::uint64_t> const& shards, bool is_moving) const {
    if (shards.empty()) return;
    if (on_progress_) on_progress_(copied_bytes_);
    move_transaction transaction(node_, limits_);
    lock_group_map(node_, transaction);
    auto const map = node_.map();
    for (group_shard shard : map->shards()) {
        if (shards.contains(shard.number) && std::exchange(shard.is_moving, is_moving) != is_moving)
            transaction.owner.put(group_shard_key(shard.number), codec::pack(shard));
    }
    transaction.owner.commit();
}

// ---- the hand-over ----

std::chrono::milliseconds shard_mover::await_open_writers(map_change const& change,
                                                          std::set<std::uint64_t> const& shards) const {
    std::map<group_id, std::vector<key_range>> locks;
    for (auto const& [object, rule] : change.rules) locks[root_group].emplace_back(unplaced_lock_key(object), "");
    for (group_shard const& shard : change.base->shards()) {
        if (shards.contains(shard.number)) locks[shard.group].emplace_back(ownership_key(shard.number), "");
    }
    auto const start = node_.around().now();
    auto writers = lock_holders(node_, locks);
    for (std::chrono::milliseconds pause{5}; !writers.empty();
         pause = std::min(2 * pause, node_.limits().report_interval)) {
        if (node_.around().now() - start > limits_.longest_writer) throw writers_keep_shards();
        wait_until(node_.around().now() + pause);
        std::erase_if(writers,
                      [open = lock_holders(node_, locks)](auto const& writer) { return !open.contains(writer); });
    }
    return node_.around().now() - start;
}

void shard_mover::lock_out_writers(move_transaction& transaction, map_change const& change,
                                   std::set<std::uint64_t> const& shards, std::chrono::milliseconds patience) const {
    auto const until = node_.around().now() + patience;
    auto const limit_wait = [&] {
        auto const left = until - node_.around().now();
        if (left.count() <= 0) throw writers_keep_shards();
        transaction.owner.set_lock_timeout(left);
    };
    auto const lock = [&](group_id group, std::string key) {
        limit_wait();
        transaction.groups.lock_in(transaction.owner, group, {std::move(key), mvcc::lock_mode::update},
                                   mvcc::lock_wait::block);
    };
    for (std::string const& key : change.shared_locks) {
        limit_wait();
        transaction.owner.lock(key, mvcc::lock_mode::key_share);
    }
    for (std::uint32_t const table : change.tables) {
        limit_wait();
        transaction.owner.lock(storage::object_prefix(schema::lock_names_id) + storage::object_prefix(table));
    }
    // A row lock, as for a foreign key, comes without the lock of its table.
    move_request row_locks{move_request_kind::row_locks};
    for (auto const& [object, rule] : change.rules) {
        if (change.base->rule_of(object) != nullptr) continue;
        lock(root_group, unplaced_lock_key(object));
        row_locks.ranges.emplace_back(storage::object_prefix(object), storage::object_end(object));
    }
    for (group_shard const& shard : change.base->shards()) {
        if (shards.contains(shard.number)) lock(shard.group, ownership_key(shard.number));
    }
    if (!row_locks.ranges.empty()) {
        row_locks.id = transaction.owner.leader_epoch();
        for (; ask_leader<bool>(node_, root_group, row_locks); limit_wait()) node_.pause(std::chrono::milliseconds(10));
    }
    transaction.owner.set_lock_timeout(limits_.lock_patience);
}

void shard_mover::hand_over(map_change const& change, std::set<std::uint64_t> const& shards, move_fence const& fence,
                            move_copier& copier, std::chrono::milliseconds patience) const {
    move_transaction transaction(node_, limits_);
    lock_out_writers(transaction, change, shards, patience);
    if (!copier.finish()) throw writers_keep_shards();
    for (auto const& [group, ranges] : copier.ranges_by_group()) fence.lock(transaction, group);
    lock_group_map(node_, transaction);
    auto const map = node_.map();
    copier.require_current(*map);

    change.writes(*map).for_each(
        [&](std::string_view key, std::string_view value) { transaction.owner.put(key, value); },
        [&](std::string_view key) { transaction.owner.erase(key); }, [](std::string_view, std::string_view) {});
    for (auto const& [object, rule] : change.rules) transaction.owner.erase(definition_notice(object));
    for (std::uint32_t const table : change.tables) transaction.owner.erase(definition_notice(table));
    if (!change.rules.empty()) {
        for (group_id const source : copier.sources()) transaction.groups.writes_in(source).erase(rule_change_key());
    }
    transaction.owner.commit();
}

// ---- a whole move ----

void shard_mover::copy_and_hand_over(map_change const& change, std::set<std::uint64_t> const& shards, move_fence& fence,
                                     move_copier& copier) {
    copier.begin();
    copier.catch_up();
    // The marks cost each writer a call, so they come after the long part.
    mark(shards, true);
    auto next_attempt = node_.around().now() + (shards.empty() ? std::chrono::milliseconds() : limits_.marked_for);
    for (int attempt = 1;; ++attempt) {
        wait_until(next_attempt);
        // New writers queue behind the hand-over, so it begins only if the open ones end, and waits as long as they take.
        auto const patience = limits_.lock_patience + await_open_writers(change, shards);
        copier.catch_up();
        try {
            return hand_over(change, shards, fence, copier, patience);
        } catch (error const& failure) {
            if (!is_passing_failure(failure) || attempt >= limits_.most_attempts) throw;
        }
        next_attempt = node_.around().now() + attempt * limits_.lock_patience;
    }
}

void shard_mover::apply(map_change change) {
    auto const take_numbers = [&](std::uint64_t count) {
        return take_shard_numbers(move_transaction(node_, limits_).owner, count);
    };
    change.number_shards(take_numbers, [&] { return node_.unique_number(); });
    storage::write_batch writes = change.writes(*change.base);
    if (writes.empty()) return;
    auto const after = map_after(*change.base, writes);
    std::set<std::uint64_t> const shards = shards_to_lock(change, *after);

    move_fence fence = new_fence();
    move_copier copier(node_, fence, limits_, change, *after, copied_bytes_);
    copier.require_current(*node_.map());
    auto const ranges = copier.ranges_by_group();
    for (auto const& [group, its_ranges] : ranges) fence.claim(group);
    std::exception_ptr failure;
    try {
        copy_and_hand_over(change, shards, fence, copier);
    } catch (error const&) {
        failure = std::current_exception();
    }
    try {
        if (failure || !change.rules.empty()) mark(shards, false);
        copier.end();
        for (auto const& [group, its_ranges] : ranges) fence.release(group, its_ranges);
    } catch (error const&) {
        if (!failure) throw;
    }
    if (failure) std::rethrow_exception(failure);
}

void shard_mover::recover() {
    node_.root().catch_up();
    auto const map = node_.map();
    std::set<std::uint64_t> marked;
    for (group_shard const& shard : map->shards()) {
        if (shard.is_moving) marked.insert(shard.number);
    }
    mark(marked, false);
    move_fence fence = new_fence();
    for (group_id const group : map->ready_groups()) {
        if (!fence.is_claimed(group)) continue;
        fence.claim(group);
        fence.release(group, {});
    }
}

}  // namespace phantomdb::cluster
