/// @file Commits a `distributed_transaction`, in one group or in several, and finishes its attempts.
#pragma once

#include <phantomdb/cluster/groups/deadlocks.hpp>
#include <phantomdb/cluster/groups/divided_commit.hpp>
#include <phantomdb/cluster/groups/everywhere_tables.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/shard_numbers.hpp>
#include <phantomdb/cluster/groups/staged_parts.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/cluster/groups/two_phase.hpp>
#include <phantomdb/mvcc/staging/commit_writer.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

namespace {

/// Gives each `rewrite_key` of a DDL commit its version in all groups. The key of a dropped object is erased instead.
void stamp_rewrites(divided_commit& commit, storage::write_batch const& batch, std::string const& version) {
    std::string const prefix = rewrite_prefix();
    auto const stamp = [&](std::string_view key, std::string_view) {
        if (!key.starts_with(prefix)) return;
        bool const exists = commit.after->rule_of(storage::object_of(key.substr(prefix.size()))) != nullptr;
        for (group_id const group : commit.after->ready_groups())
            exists ? commit.parts[group].batch.put(key, version) : commit.parts[group].batch.erase(key);
    };
    batch.for_each(stamp, [](std::string_view) {}, [](std::string_view, std::string_view) {});
}

error moved_during_commit() {
    return error(errc::serialization_failure, "could not serialize access, because a shard moved during the commit")
        .with_hint("Run the transaction again.");
}

}  // namespace

// ---- dividing ----

void distributed_transaction::lock_changed_shards(owner_type& owner, group_map const& before, group_map const& after) {
    if (finishes_prepared_) return;
    for (group_shard const* const shard : replaced_shards(before, after)) {
        if (shard->group != root_group && !after.groups().contains(shard->group)) continue;  // The group is lost.
        std::string key = ownership_key(shard->number);
        if (!holds_in(owner, shard->group, key, mvcc::lock_mode::update))
            lock_in(owner, shard->group, {std::move(key), mvcc::lock_mode::update}, mvcc::lock_wait::block);
    }
}

/// Commits that change the map or the schema version take turns, so that each builds on the one before.
void distributed_transaction::lock_metadata(owner_type& owner, divided_commit& commit,
                                            storage::write_batch const& batch) {
    if (commit.changes.changes_map) {
        // Writers can hold a shard for long, and other DDL must not wait for them too.
        storage::write_batch scratch = batch;
        auto const known = node_.map();
        lock_changed_shards(owner, *known, *map_after(*known, scratch));
    }
    mvcc::lock_request const version{group_key(group_key_kind::schema_version), mvcc::lock_mode::update};
    lock_in(owner, root_group, version, mvcc::lock_wait::block);
    if (!commit.changes.defines) return;
    for (group_id const group : node_.map()->ready_groups()) {
        if (finishes_prepared_ && was_removed(node_.root().shard().stored(), group)) continue;
        if (group != root_group) lock_in(owner, group, version, mvcc::lock_wait::block);
    }
}

/// Returns false if the map was outdated.
bool distributed_transaction::lock_moving_shards(owner_type& owner, divided_commit const& commit) {
    for (auto const& [group, part] : commit.parts) {
        lock_order order;
        for (shard_claim const& claim : part.claims) {
            if (holds_in(owner, group, ownership_key(claim.number), mvcc::lock_mode::key_share)) continue;
            if (commit.after->find(claim.number)->is_moving) order.claims.insert(claim);
        }
        if (!order.claims.empty() && order_locks(owner, group, order).status != order_status::done) return false;
    }
    return true;
}

void distributed_transaction::add_lock_notices(owner_type const& owner, storage::write_batch& batch) const {
    for (std::string const& key : exclusive_tables_) {
        if (owner.holds_in_root(key, mvcc::lock_mode::update))
            batch.erase(table_lock_notice(storage::object_of(std::string_view(key).substr(schema::id_bytes))));
    }
}

divided_commit distributed_transaction::divide(owner_type& owner, storage::write_batch batch, bool is_stamped) {
    take_table_locks(owner);
    add_lock_notices(owner, batch);
    divided_commit commit;
    commit.changes = metadata_changes::of(batch);
    commit.changes.defines = commit.changes.defines || writes_everywhere_table(node_, batch) ||
                             (staged_ != nullptr && staged_->has_everywhere_table());
    commit.is_stamped = is_stamped;
    bool has_locked_map = commit.changes.changes_map || commit.changes.defines;
    if (has_locked_map) lock_metadata(owner, commit, batch);
    for (std::optional<std::chrono::milliseconds> until;; await_move(until)) {
        cluster_metadata const metadata = node_.root().history().metadata();
        commit.before = commit.after = metadata.map;
        if (commit.changes.changes_map) {
            commit.after = map_after(*commit.before, batch);
            lock_changed_shards(owner, *commit.before, *commit.after);
        }
        commit.parts.clear();
        if (staged_ != nullptr && !staged_->add_records(commit)) throw moved_during_commit();
        for (auto const& [group, writes] : direct_writes_) {
            storage::write_batch& first = commit.parts[group].batch;
            first = first.empty() ? writes : storage::write_batch::from_bytes(first.bytes() + writes.bytes());
        }
        commit.add(batch);
        commit.add_ownership();
        commit.is_stamped |= commit.erases_feeds_everywhere;
        if (commit.erases_feeds_everywhere && !std::exchange(has_locked_map, true)) {
            lock_in(owner, root_group, {group_key(group_key_kind::schema_version), mvcc::lock_mode::key_share},
                    mvcc::lock_wait::block);
            node_.root().catch_up();
            continue;
        }
        if (commit.erases_feeds_everywhere) {
            // Removing one lost group must not need another one.
            storage::database_snapshot const root = node_.root().shard().stored();
            std::erase_if(commit.parts, [&](auto const& part) {
                return part.second.claims.empty() && was_removed(root, part.first);
            });
        }
        // A group that becomes ready gets the version that the others have.
        std::vector<group_id> const were_ready = commit.before->ready_groups();
        std::string const version = big_endian(metadata.schema_version + (commit.changes.defines ? 1 : 0));
        if (commit.changes.defines) stamp_rewrites(commit, batch, version);
        for (group_id const group : commit.before != commit.after || commit.changes.defines
                                        ? commit.after->ready_groups()
                                        : std::vector<group_id>()) {
            if (commit.changes.defines || std::ranges::count(were_ready, group) == 0)
                commit.parts[group].batch.put(group_key(group_key_kind::schema_version), version);
        }
        if (finishes_prepared_) {
            for (auto& [group, part] : commit.parts) part.claims.clear();
            // The rows of a lost group were given up, and the rest of the transaction must still be able to commit.
            std::erase_if(commit.parts,
                          [&](auto const& part) { return was_removed(node_.root().shard().stored(), part.first); });
        }
        if (lock_moving_shards(owner, commit)) return commit;
    }
}

std::map<group_id, commit_order> distributed_transaction::orders_of(owner_type& owner, divided_commit& commit,
                                                                    mvcc::read_set const* reads) {
    std::map<group_id, commit_order> orders;
    for (auto& [group, part] : commit.parts) {
        commit_order& order = orders[group];
        order.batch = part.batch.bytes();
        for (shard_claim const& claim : part.claims) {
            if (!holds_in(owner, group, ownership_key(claim.number), mvcc::lock_mode::key_share))
                order.locks.claims.insert(claim);
        }
    }
    if (owner.root_locks() > 0) orders.try_emplace(root_group);
    for (auto const& [group, part] : parts_) {
        if (locks_in(owner, group) > 0) orders.try_emplace(group);
    }
    if (reads != nullptr) {
        group_snapshot const* const snapshot = group_snapshot::of(owner.snapshot());
        if (snapshot == nullptr) throw moved_during_commit();  // It was taken while the cluster had one group.
        for (auto const& [group, read] : snapshot->reads()) {
            commit_order& order = orders[group];
            order.reads = *reads;
            for (shard_claim const& claim : read.claims) order.reads->add_key(ownership_key(claim.number));
            order.reads->stretch_to(order.reads->add_span(rule_change_key(), {}), rule_change_key() + '\0');
            order.position = read.position;
            order.seen_commits = read.late_commits;
        }
    }
    // With an empty set of reads, a commit still gives way to prepared transactions that have read what it writes.
    bool const gives_way = reads != nullptr || commit.hands_over();
    for (auto& [group, order] : orders) {
        if (gives_way && !order.reads) {
            order.reads.emplace();
            order.position = ~storage::lsn_type{0};
        }
        order.locks.identity.id = lock_identity(node_.process(), owner.id());
        order.locks.timeout_ms = owner.options().lock_timeout.count;
        order.is_stamped = commit.is_stamped;
        order.leaves_catalog_to_leader = leaves_catalog_;
    }
    return orders;
}

// ---- committing ----

storage::lsn_type distributed_transaction::commit(owner_type& owner, mvcc::own_writes const& writes,
                                                  mvcc::read_set const* reads) {
    PHANTOMDB_ASSERT(!attempt_);
    needs_all_definitions_ = false;
    bool is_stamped = false;
    join_prepared_groups(owner, writes);
    storage::write_batch batch;
    if (staged_ != nullptr) batch = staged_->unstaged_batch(writes, is_stamped);
    else if (writes) batch = mvcc::staging::whole_batch(writes, is_stamped);
    divided_commit commit = divide(owner, std::move(batch), is_stamped);
    std::map<group_id, commit_order> orders = orders_of(owner, commit, reads);
    // A group that holds a lock must confirm it, and the map changes only in the root group.
    PHANTOMDB_ASSERT(std::ranges::all_of(
        runs_, [&](auto const& run) { return locks_in(owner, run.first) == 0 || orders.contains(run.first); }));
    PHANTOMDB_ASSERT((!commit.changes.defines && !commit.changes.changes_map) || orders.contains(root_group));
    // The new owner's commits of a key must have later times than those of the old owner.
    if (commit.hands_over()) node_.times().issue();

    bool const is_single = orders.size() == 1;
    // A worker passes over a saga whose record is still locked.
    bool const awaits_outcomes =
        reads != nullptr || orders.contains(root_group) || staged_ != nullptr || commit.changes.writes_sagas;
    storage::lsn_type const lsn = orders.empty() ? 0 : commit_orders(owner, std::move(orders), awaits_outcomes);
    for (auto const& [group, part] : commit.parts) note_commit(group, part.batch, is_single ? lsn : 0);
    direct_writes_.clear();
    return lsn;
}

storage::lsn_type distributed_transaction::commit_orders(owner_type& owner, std::map<group_id, commit_order> orders,
                                                         bool awaits_outcomes) {
    std::vector<group_id> participants;
    std::vector<group_contact> contacts;
    constexpr std::size_t bytes_of_staged_commit = std::size_t{1} << 30;  // Its batches only name its blocks.
    std::size_t bytes = staged_ != nullptr ? bytes_of_staged_commit : 0;
    for (auto const& [group, order] : orders) {
        bytes += order.batch.size();
        participants.push_back(group);
        contacts.push_back(contact(owner, group));
    }
    // The oracle could not commit its bound while a staged commit of its own group waits for a time.
    bool const needs_prepare = staged_ != nullptr && orders.contains(root_group) && orders.at(root_group).is_stamped;
    if (participants.size() == 1 && !needs_prepare) {
        commit_result const result = contacts.front().commit(std::move(orders.begin()->second));
        if (result.status != order_status::done) throw moved_during_commit();
        ++node_.counters().one_group_commits;
        return result.lsn;
    }

    auto const prepare = [&](std::size_t index, commit_id id) {
        commit_order& order = orders.at(participants[index]);
        order.id = id;
        order.participants = participants;
        commit_result const result = contacts[index].commit(std::move(order));
        if (result.status != order_status::done) throw moved_during_commit();
        node_.raise_own_position(participants[index], result.lsn);
        return result.time;
    };
    node_.commits().commit(participants, prepare, awaits_outcomes, bytes);
    return node_.root().history().position();
}

void distributed_transaction::note_commit(group_id group, storage::write_batch const& batch, storage::lsn_type lsn) {
    constexpr std::size_t most_remembered_keys = 8;
    if (group == root_group) return;
    node_.raise_own_position(group, lsn);
    if (node_.replica(group) == nullptr) return node_.root().shard().changes().count(batch);
    if (lsn == 0 || batch.size() > most_remembered_keys) return;
    auto const remember = [&](std::string_view key, auto&&...) { node_.last_commit_of(group, key) = lsn; };
    batch.for_each(remember, remember, [](std::string_view, std::string_view) {});
}

// ---- attempts ----

void distributed_transaction::begin_attempt(owner_type& owner, std::string guard) {
    if (group_snapshot::of(owner.snapshot()) == nullptr)
        owner.adopt_snapshot({node_.route(owner.snapshot()), {}, nullptr});
    group_snapshot::of(owner.snapshot())->read_for_attempt();
    PHANTOMDB_ASSERT(staged_ == nullptr && direct_writes_.empty());  // A failed attempt leaves nothing behind.
    attempt_ = attempt{{}, std::move(guard)};
    ++node_.counters().attempts;
}

std::map<group_id, lock_order> distributed_transaction::attempt_orders(owner_type& owner, attempt const& tried,
                                                                       group_map const& map) {
    group_snapshot const& snapshot = *group_snapshot::of(owner.snapshot());
    std::map<group_id, lock_order> orders;
    for (mvcc::lock_request const& request : tried.locks) {
        group_id const group = map.group_of(request.key);
        add_key(owner, map, group, request, orders[group]);
    }
    for (auto& [group, read] : snapshot.reads()) {
        lock_order& order = orders[group];
        order.claims.merge(read.claims);
        order.reads = unchecked_reads{read.position, std::move(read.is_present), {}};
    }
    for (std::string const& key : deferred_tables_) {
        std::uint32_t const table = storage::object_of(std::string_view(key).substr(schema::id_bytes));
        group_id const group =
            orders.empty() || map.rule_of(table) == nullptr ? group_for_table(owner, table) : orders.begin()->first;
        orders[group].tables.insert(orders[group].tables.begin(), key);
    }
    for (auto& [group, order] : orders) {
        if (!order.reads) order.reads = unchecked_reads{group == root_group ? owner.snapshot_lsn() : 0, {}, {}};
        order.reads->schema_version = snapshot.schema_version();
        if (map.empty()) order.reads->is_present[tried.guard] = true;  // Nobody keeps the schema version yet.
    }
    return orders;
}

bool distributed_transaction::finish_attempt(owner_type& owner, bool commits) {
    attempt const tried = *std::exchange(attempt_, std::nullopt);
    try {
        auto const map = group_snapshot::of(owner.snapshot())->map();
        std::map<group_id, lock_order> orders = attempt_orders(owner, tried, *map);
        if (commits && orders.size() == 1 && commit_attempt(owner, orders.begin()->first, orders.begin()->second)) {
            deferred_tables_.clear();
            return true;
        }
        for (auto& [group, order] : orders) {
            if (order_locks(owner, group, order).status != order_status::done) throw mvcc::statement_restart();
        }
        return false;
    } catch (mvcc::statement_restart const&) {
        ++node_.counters().failed_attempts;
        release_locks_since(owner, 0);
        throw;
    }
}

/// Returns false, and does nothing, if the writes need more than this one order.
bool distributed_transaction::commit_attempt(owner_type& owner, group_id group, lock_order locks) {
    divided_commit commit;
    commit.before = commit.after = group_snapshot::of(owner.snapshot())->map();
    commit.add(mvcc::staging::whole_batch(owner.untracked_view().own(), commit.is_stamped));
    if (commit.parts.size() != 1 || !commit.parts.contains(group)) return false;
    divided_commit::part& part = commit.parts.begin()->second;
    if (group == root_group && writes_everywhere_table(node_, part.batch)) return false;
    commit_order order;
    order.locks = std::move(locks);
    order.locks.claims.merge(part.claims);
    order.batch = part.batch.bytes();
    order.is_stamped = commit.is_stamped;

    // The commit ends its link, so the transaction's own link to the root group must stay out of it.
    std::unique_ptr<mvcc::leader_link> root_link;
    if (group == root_group && owner.choose_leader() != nullptr) {
        root_link = node_.root().shard().link_to_leader();
        root_link->patience = owner.link()->patience;
    }
    commit_result result{order_status::outdated};
    try {
        result = (root_link ? group_contact(node_, dynamic_cast<transaction_link&>(*root_link)) : contact(owner, group))
                     .commit(std::move(order));
    } catch (error const& failure) {
        parts_.erase(group);
        if (failure.code != errc::serialization_failure) throw;
    }
    parts_.erase(group);
    if (result.status != order_status::done) throw mvcc::statement_restart();
    ++node_.counters().one_group_commits;
    note_commit(group, part.batch, result.lsn);
    release_locks_since(owner, 0);
    return true;
}

}  // namespace phantomdb::cluster
