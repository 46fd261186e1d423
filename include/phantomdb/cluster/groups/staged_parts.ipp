/// @file Stages the writes of a large `distributed_transaction` in the groups that own them.
#pragma once

#include <phantomdb/cluster/groups/everywhere_tables.hpp>
#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/part.hpp>
#include <phantomdb/cluster/groups/staged_parts.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/storage/spill/entry_block.hpp>

#include <algorithm>
#include <exception>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

namespace {

std::optional<object_rule> copied_rule(group_map const& map, std::uint32_t object) {
    object_rule const* const rule = map.rule_of(object);
    return rule != nullptr ? std::optional(*rule) : std::nullopt;
}

bool has_shard(group_map const& map, shard_claim const& claim) {
    group_shard const* const shard = map.find(claim.number);
    return shard != nullptr && shard->generation == claim.generation;
}

/// Returns the map as it will be after the transaction's own DDL.
std::shared_ptr<group_map const> map_with_writes(std::shared_ptr<group_map const> committed,
                                                 mvcc::own_writes const& writes) {
    storage::write_batch changes;
    std::string const prefix = group_key(group_key_kind::map);
    auto cursor = writes->cursor();
    for (cursor.seek(prefix); cursor.valid() && cursor.key().starts_with(prefix); cursor.next())
        cursor.lsn() == mvcc::erased_mark ? changes.erase(cursor.key()) : changes.put(cursor.key(), cursor.value());
    return changes.empty() ? std::move(committed) : map_after(*committed, changes);
}

/// Returns a key whose group can store a new record of a table's feed.
std::string key_beside_feed_row(group_map const& map, mvcc::own_writes const& writes, std::string_view key) {
    if (auto row = likely_row_key(map, key)) return *std::move(row);
    std::uint32_t const table = table_of_feed_key(key);
    auto cursor = writes->cursor();
    cursor.seek(storage::object_prefix(table));
    return std::string(cursor.valid() && storage::object_of(cursor.key()) == table ? cursor.key() : key);
}

}  // namespace

// ---- the transaction's steps ----

void distributed_transaction::stage(owner_type& owner, mvcc::own_writes const& writes) {
    if (staged_ != nullptr) return;
    needs_all_definitions_ = false;
    take_table_locks(owner);
    join_prepared_groups(owner, writes);
    mvcc::interrupt const* const cancel = owner.options().cancel;
    staged_ = std::make_shared<staged_parts>(node_, owner.random_number() >> 1, cancel);

    auto const map = map_with_writes(node_.map(), writes);
    auto const group_of = [&](std::string_view key) {
        auto const group = staged_->pinned_group(key);
        return group ? *group : pin_staged_key(owner, writes, key);
    };
    std::uint64_t const part_bytes = std::min(std::uint64_t{1} << 20, owner.spill_account()->most_memory_bytes.load());
    staged_->writer().stage(writes, part_bytes, [&](storage::write_batch const& part) {
        if (cancel != nullptr) cancel->check();
        std::map<group_id, storage::write_batch> parts;
        auto const divide_block = [&](std::string_view block_key, std::string_view block) {
            std::map<group_id, std::string> blocks;
            while (!block.empty()) {
                storage::entry_block::entry const item = storage::entry_block::take(block);
                if (!is_scattered(item.key)) storage::entry_block::append(blocks[group_of(item.key)], item);
                else if (item.mark == mvcc::erased_mark) staged_->leave_unstaged(item.key, std::nullopt);
                else if (replaces_scattered(item.key, item.value)) staged_->leave_unstaged(item.key, item.value);
                else storage::entry_block::append(blocks[group_of(key_beside_feed_row(*map, writes, item.key))], item);
            }
            for (auto const& [group, entries] : blocks) parts[group].put(block_key, entries);
        };
        part.for_each(divide_block, [](std::string_view) {}, [](std::string_view, std::string_view) {});
        throw_if_locks_are_lost();
        if (owner.link() != nullptr) owner.link()->require_locks();
        staged_->commit_parts(owner, parts);
    });
}

/// Returns the key's group, where it then stays until the transaction ends.
group_id distributed_transaction::pin_staged_key(owner_type& owner, mvcc::own_writes const& writes,
                                                 std::string_view key) {
    for (std::optional<std::chrono::milliseconds> until;; await_move(until)) {
        auto const committed = node_.map();
        auto const map = map_with_writes(committed, writes);
        group_shard const* const shard = map->shard_of(key);
        group_id const group = map->group_of(key);
        lock_order order;
        if (!finishes_prepared_ && (shard == nullptr || has_shard(*committed, {shard->number, shard->generation})))
            add_key(owner, *map, group, {std::string(key), mvcc::lock_mode::key_share}, order);
        order.keys.clear();
        if (!order.claims.empty() || !order.tables.empty()) {
            // The object may have been placed during the wait.
            if (order_locks(owner, group, order).status != order_status::done || node_.map() != committed) continue;
        }
        if (staged_->pin(map, key))
            lock_in(owner, group, {staged_->owner_lock(), mvcc::lock_mode::update}, mvcc::lock_wait::block);
        return group;
    }
}

// ---- staged_parts ----

// NOLINTNEXTLINE(bugprone-exception-escape): Without memory for a few requests, the session cannot go on.
staged_parts::~staged_parts() {
    env::memory_gauge::exemption const after_the_commit;
    std::vector<group_id> const groups(groups_.begin(), groups_.end());
    node_.in_parallel(groups.size(), [&](std::size_t i) {
        try {
            node_.ask(groups[i], group_request_kind::merge, codec::pack(id_), cancel_);
        } catch (std::exception const&) {
            return;  // The group's leader continues in the background.
        }
    });
}

std::optional<group_id> staged_parts::pinned_group(std::string_view key) const {
    if (!rules_.contains(storage::object_of(key))) return std::nullopt;
    group_shard const* const shard = map_->shard_of(key);
    if (shard == nullptr) return root_group;
    return shards_.contains({shard->number, shard->generation}) ? std::optional(shard->group) : std::nullopt;
}

bool staged_parts::pin(std::shared_ptr<group_map const> map, std::string_view key) {
    map_ = std::move(map);
    rules_.try_emplace(storage::object_of(key), copied_rule(*map_, storage::object_of(key)));
    if (group_shard const* const shard = map_->shard_of(key)) shards_.insert({shard->number, shard->generation});
    return groups_.insert(map_->group_of(key)).second;
}

bool staged_parts::has_everywhere_table() const {
    return std::ranges::any_of(rules_, [&](auto const& entry) { return is_marked_everywhere(node_, entry.first); });
}

void staged_parts::commit_parts(mvcc::local_transaction& owner, std::map<group_id, storage::write_batch> const& parts) {
    std::vector<group_id> groups;
    groups.reserve(parts.size());
    for (auto const& [group, part] : parts) groups.push_back(group);
    std::vector<std::exception_ptr> failures(groups.size());
    node_.in_parallel(groups.size(), [&](std::size_t i) {
        try {
            commit_part(owner, groups[i], parts.at(groups[i]));
        } catch (...) {
            failures[i] = std::current_exception();
        }
    });
    try {
        for (std::exception_ptr const& failure : failures) {
            if (failure != nullptr) std::rethrow_exception(failure);
        }
    } catch (error const& failure) {
        // The part may have committed, but the transaction has not.
        if (failure.code == sqlstate{"08007"}) throw mvcc::lock_table::leadership_lost();
        throw;
    }
}

/// A commit ends its link, so each part needs one of its own.
void staged_parts::commit_part(mvcc::local_transaction& owner, group_id group, storage::write_batch const& part) {
    commit_order order;
    order.batch = part.bytes();
    mvcc::local_shard& root = node_.root().shard();
    if (group != root_group) {
        group_part(node_, group, owner.options(), nullptr, owner.id()).contact().commit(std::move(order));
    } else if (owner.link() != nullptr) {
        auto const link = root.link_to_leader();
        group_contact(node_, dynamic_cast<transaction_link&>(*link)).commit(std::move(order));
    } else {
        auto locks = std::make_unique<mvcc::lock_owner>(root.new_transaction_id());
        group_contact(node_, node_.root(), locks, owner.epoch()).commit(std::move(order));
    }
}

storage::write_batch staged_parts::unstaged_batch(mvcc::own_writes const& writes, bool& is_stamped) {
    storage::write_batch batch = writer_.final_batch(writes, is_stamped);
    if (mvcc::staging::role_of(batch) != mvcc::staging::batch_role::commit_record) return batch;
    record_.put(batch.first_key(), batch.first_value());
    return storage::write_batch::from_bytes(batch.bytes().substr(record_.bytes().size()) + unstaged_.bytes());
}

bool staged_parts::add_records(divided_commit& commit) const {
    for (group_id const group : groups_) commit.parts[group].batch = record_;
    auto const has_rule = [&](auto const& entry) { return copied_rule(*commit.after, entry.first) == entry.second; };
    return std::ranges::all_of(rules_, has_rule) &&
           std::ranges::all_of(shards_, [&](shard_claim const& claim) { return has_shard(*commit.after, claim); });
}

// ---- on a leader ----

void hold_without_row_locks(mvcc::local_shard& shard, mvcc::commit_request request, mvcc::hold_request const& how) {
    mvcc::held_content content{request.batch.bytes(), {}, {}};
    shard.locks().for_each_held([&](std::uint64_t owner, std::string_view key, mvcc::lock_mode mode) {
        if (owner != how.locks->id() || is_placeable(key)) return;
        // Whoever locks a row first shares one of these two.
        bool const covers_rows = has_kind(key, group_key_kind::ownership) || has_kind(key, group_key_kind::unplaced);
        content.locks.emplace_back(key, covers_rows ? mvcc::lock_mode::update : mode);
    });
    if (request.reads != nullptr) content.reads = *std::exchange(request.reads, nullptr);
    request.batch = *how.first;
    request.batch.put(mvcc::held_label_key(how.label.name), codec::pack(how.label));
    request.batch.put(mvcc::held_content_key(how.label.name), codec::pack(content));
    auto claim = shard.held().add(how.label, content, how.locks, request.snapshot, how.most_held);
    content = {};
    try {
        shard.commit(std::move(request));
    } catch (...) {
        claim.remove();
        throw;
    }
}

}  // namespace phantomdb::cluster
