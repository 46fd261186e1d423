/// @file Takes the locks of a `distributed_transaction`, and prepares its reads.
#pragma once

#include <phantomdb/cluster/groups/deadlocks.hpp>
#include <phantomdb/cluster/groups/everywhere_tables.hpp>
#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

namespace {

/// See table/table_locks.hpp.
bool is_table_lock(std::string_view key) {
    return key.size() == 2 * schema::id_bytes && storage::object_of(key) == schema::lock_names_id;
}
std::uint32_t locked_table(std::string_view key) { return storage::object_of(key.substr(schema::id_bytes)); }

/// Any group can have the lock of a transaction's outcome, and then takes part in its commit.
group_id group_for_outcome(group_node const& node, std::uint64_t transaction) {
    std::set<group_id> reachable;
    auto const map = node.map();
    for (auto const& [group, record] : map->groups()) {
        if (!record.is_ready || record.is_surplus || !record.region.empty() || !node.has_leader(group)) continue;
        if (node.leader_of(group) == node.self()) return group;
        reachable.insert(group);
    }
    if (reachable.empty()) return root_group;
    return *std::next(reachable.begin(), static_cast<std::ptrdiff_t>(transaction % reachable.size()));
}

}  // namespace

// ---- counting locks ----

group_contact distributed_transaction::contact(owner_type& owner, group_id group) {
    if (group == root_group) {
        if (mvcc::leader_link* const link = owner.choose_leader())
            return {node_, dynamic_cast<transaction_link&>(*link)};
        return {node_, node_.root(), owner.root_owner(), owner.epoch()};
    }
    auto& part = parts_[group];
    if (part == nullptr)
        part = std::make_unique<group_part>(node_, group, owner.options(), owner.spill_account(), owner.id());
    return part->contact();
}

std::size_t distributed_transaction::locks_in(owner_type const& owner, group_id group) const {
    if (group == root_group) return owner.root_locks();
    auto const part = parts_.find(group);
    return part != parts_.end() && part->second != nullptr ? part->second->locks() : 0;
}

bool distributed_transaction::holds_in(owner_type const& owner, group_id group, std::string_view key,
                                       mvcc::lock_mode mode) const {
    if (group == root_group) return owner.holds_in_root(key, mode);
    return locks_in(owner, group) > 0 && parts_.at(group)->holds(key, mode);
}

/// The transaction may have taken locks in the root group by itself.
void distributed_transaction::count_root_locks(owner_type const& owner) {
    if (std::size_t const added = owner.root_locks() - counted_in_root_; owner.root_locks() > counted_in_root_) {
        runs_.emplace_back(root_group, added);
        counted_ += added;
        counted_in_root_ += added;
    }
}

std::size_t distributed_transaction::locks(owner_type const& owner) const {
    return counted_ + std::max(owner.root_locks(), counted_in_root_) - counted_in_root_;
}

bool distributed_transaction::holds(owner_type const& owner, std::string_view key, mvcc::lock_mode mode) const {
    if (!is_table_lock(key) && !schema::is_saga_definition(key))
        return holds_in(owner, node_.map()->group_of(key), key, mode);
    if (owner.holds_in_root(key, mode)) return true;
    if (mode != mvcc::lock_mode::key_share) return false;
    return std::ranges::count(deferred_tables_, key) > 0 ||
           std::ranges::any_of(parts_, [&](auto const& part) { return holds_in(owner, part.first, key, mode); });
}

// NOLINTNEXTLINE(bugprone-exception-escape): The lock table reserves memory before it has to grant a lock.
void distributed_transaction::release_locks_since(owner_type& owner, std::size_t mark) noexcept {
    deferred_tables_.clear();
    if (locks(owner) <= mark) return;
    batch_ = {};
    std::size_t const kept_in_root = counted_in_root_ + (std::max(mark, counted_) - counted_);
    while (counted_ > mark) {
        std::size_t const released = std::min(runs_.back().second, counted_ - mark);
        counted_ -= released;
        runs_.back().second -= released;
        if (runs_.back().second == 0) runs_.pop_back();
    }
    auto const kept_in = [&](group_id group) {
        std::size_t kept = 0;
        for (auto const& [its_group, count] : runs_) kept += its_group == group ? count : 0;
        return kept;
    };
    std::size_t const uncounted = kept_in_root - counted_in_root_;
    counted_in_root_ = kept_in(root_group);
    owner.release_root_locks_since(counted_in_root_ + uncounted);
    std::lock_guard const hold(knowledge_->mutex);
    for (auto part = parts_.begin(); part != parts_.end();) {
        if (std::size_t const kept = kept_in(part->first); kept > 0) {
            (part++)->second->release_since(kept);
        } else {
            knowledge_->epochs.erase(part->first);
            part = parts_.erase(part);
        }
    }
    knowledge_->rows.clear();
    knowledge_->bytes = 0;
}

void distributed_transaction::throw_if_locks_are_lost() const {
    for (auto const& [group, part] : parts_) {
        if (part != nullptr) part->require_locks();
    }
}

void distributed_transaction::require_locks() const {
    throw_if_locks_are_lost();
    // No commit will show whether the rows that came with these locks are those of a deposed leader.
    for (auto const& [group, epoch] : unconfirmed_locks_) {
        if (parts_.contains(group) && confirmed_epoch(group) != epoch) throw coordinator::lost_error();
    }
}

std::uint64_t distributed_transaction::confirmed_epoch(group_id group) const {
    return codec::unpack<read_result>(node_.ask(group, group_request_kind::read, codec::pack(read_request()))).epoch;
}

// ---- taking locks ----

lock_result distributed_transaction::order_locks(owner_type& owner, group_id group, lock_order& order) {
    constexpr int most_attempts = 3;
    order.identity.id = lock_identity(node_.process(), owner.id());
    order.identity.gives_way |= gives_way_;
    order.timeout_ms = owner.options().lock_timeout.count;
    count_root_locks(owner);
    std::size_t const before = locks_in(owner, group);
    lock_result result;
    for (int attempt = 1;; ++attempt) {
        try {
            result = contact(owner, group).lock(order, owner.options().cancel);
            break;
        } catch (error const& failure) {
            // A transaction without locks in the group loses nothing with its leader.
            if (group == root_group || before > 0) throw;
            parts_.erase(group);
            if (failure.code != errc::serialization_failure || attempt == most_attempts) throw;
        }
    }
    if (std::size_t const added = locks_in(owner, group) - before; added > 0 && group != root_group) {
        if (runs_.empty() || runs_.back().first != group) runs_.emplace_back(group, 0);
        runs_.back().second += added;
        counted_ += added;
    }
    count_root_locks(owner);
    {
        std::lock_guard const hold(knowledge_->mutex);
        knowledge_->is_root_current = group == root_group;
        if (group != root_group && locks_in(owner, group) > 0)
            unconfirmed_locks_[group] = knowledge_->epochs[group] = contact(owner, group).epoch();
    }
    if (group != root_group && locks_in(owner, group) == 0) parts_.erase(group);
    if (result.status == order_status::moved ||
        result.schema_version > node_.root().history().metadata().schema_version)
        node_.root().catch_up();
    if (result.status != order_status::done) return result;
    keep_rows(order, result);

    std::vector<std::string> tables;
    std::erase_if(deferred_tables_, [&](std::string const& key) {
        if (std::ranges::count(order.tables, key) == 0) return false;
        tables.push_back(key);
        return true;
    });
    if (!order.reads) check_tables(owner, tables, result.schema_version);
    return result;
}

void distributed_transaction::forget_rows_above(std::size_t bytes) {
    std::lock_guard const hold(knowledge_->mutex);
    if (knowledge_->bytes <= bytes) return;
    knowledge_->rows.clear();
    knowledge_->bytes = 0;
}

void distributed_transaction::keep_rows(lock_order const& order, lock_result& result) {
    constexpr std::size_t entry_bytes = 120;
    forget_rows_above(node_.limits().pages.cache_bytes / 4);
    std::lock_guard const hold(knowledge_->mutex);
    for (std::size_t i = 0; i < result.granted; ++i) {
        std::string const& key = order.keys.at(i).key;
        if (i >= result.rows.size()) {
            knowledge_->rows.erase(key);  // It may have changed since a weaker lock.
            continue;
        }
        found_row const& row = result.rows[i];
        knowledge_->bytes += key.size() + row.value.size() + entry_bytes;
        knowledge_->rows[key] = row.is_present ? std::optional(pinned_value(row.value, row.lsn)) : std::nullopt;
    }
}

/// The statement has begun before it had the locks of `tables`.
void distributed_transaction::check_tables(owner_type const& owner, std::vector<std::string> const& tables,
                                           std::uint64_t schema_version) const {
    if (tables.empty() && !needs_all_definitions_) return;
    if (schema_version == stored_number(owner.snapshot(), group_key(group_key_kind::schema_version))) return;
    if (needs_all_definitions_) throw mvcc::statement_restart();
    for (std::string const& key : tables) {
        table_change const change = node_.root().history().change_since(locked_table(key), owner.snapshot_lsn());
        if (change != table_change::none && owner.level() == mvcc::isolation::read_committed)
            throw mvcc::statement_restart();
        if (change != table_change::redefined) continue;
        throw error(errc::serialization_failure, "could not serialize access due to concurrent schema changes")
            .with_detail("A table was changed after this transaction took its snapshot.")
            .with_hint("Run the transaction again.");
    }
}

void distributed_transaction::add_key(owner_type const& owner, group_map const& map, group_id group,
                                      mvcc::lock_request request, lock_order& order) const {
    if (group_shard const* const shard = map.shard_of(request.key)) {
        if (!holds_in(owner, group, ownership_key(shard->number), mvcc::lock_mode::key_share))
            order.claims.insert({shard->number, shard->generation});
    } else if (is_placeable(request.key) && node_.is_active()) {
        std::string key = unplaced_lock_key(storage::object_of(request.key));
        if (std::ranges::count(order.tables, key) == 0 && !owner.holds_in_root(key, mvcc::lock_mode::key_share))
            order.tables.push_back(std::move(key));
    }
    order.keys.push_back(std::move(request));
}

void distributed_transaction::await_move(std::optional<std::chrono::milliseconds>& until) const {
    constexpr std::chrono::milliseconds pause{5};
    if (until) node_.pause(pause);
    else until = node_.around().now() + node_.limits().patience;
    if (node_.around().now() > *until) throw group_node::no_leader(root_group);
}

bool distributed_transaction::lock(owner_type& owner, std::string_view key, mvcc::lock_mode mode,
                                   mvcc::lock_wait wait) {
    if (is_table_lock(key)) return lock_table(owner, key, mode, wait);
    if (attempt_) {
        if (wait != mvcc::lock_wait::block || !is_user_key(key)) throw mvcc::statement_restart();
        attempt_->locks.push_back({std::string(key), mode});
        return true;
    }
    if (schema::is_saga_definition(key)) return lock_saga_definition(owner, {std::string(key), mode}, wait);
    if (is_outcome_key(key) && mode == mvcc::lock_mode::update) {
        group_id const group = owner.root_locks() > 0 ? root_group
                               : !runs_.empty()       ? runs_.back().first
                                                      : group_for_outcome(node_, id_);
        return lock_in(owner, group, {std::string(key), mode}, wait).granted == 1;
    }
    if (is_outcome_key(key)) {
        // Whoever asks for an outcome must know that no group's present leader has the exclusive lock.
        node_.root().catch_up();
        auto const is_granted = [&](group_id group) {
            return lock_in(owner, group, {std::string(key), mode}, wait).granted == 1;
        };
        return std::ranges::all_of(node_.map()->ready_groups(), is_granted) && confirm_reads(owner, false);
    }
    if (wait == mvcc::lock_wait::block && !batch_.waiting.empty() && !holds(owner, key, mode)) resume_batch(owner, key);
    for (std::optional<std::chrono::milliseconds> until;; await_move(until)) {
        auto const map = node_.map();
        group_id const group = map->group_of(key);
        if (holds_in(owner, group, key, mode)) {
            // The value that came with a lost lock may be outdated, and the statement would then restart forever.
            if (group != root_group) parts_.at(group)->require_locks();
            return true;
        }
        lock_order order;
        order.tables = deferred_tables_;
        order.wait = wait;
        add_key(owner, *map, group, {std::string(key), mode}, order);
        lock_result const result = order_locks(owner, group, order);
        // The object may have been placed differently during the wait.
        auto const newest = node_.map();
        auto const number = [&](group_map const& known) {
            return known.shard_of(key) != nullptr ? known.shard_of(key)->number : 0;
        };
        if (result.status == order_status::done && (newest == map || number(*newest) == number(*map)))
            return result.granted == 1;
        if (result.status == order_status::done && result.granted == 1 && newest->group_of(key) == group &&
            newest->shard_of(key) != nullptr) {
            lock_order claim;
            add_key(owner, *newest, group, {std::string(key), mode}, claim);
            order_locks(owner, group, claim);
        }
    }
}

void distributed_transaction::lock_free_ones(owner_type& owner, std::span<mvcc::lock_request const> wanted) {
    auto const table = std::ranges::find_if(wanted, [](auto const& request) { return is_table_lock(request.key); });
    wanted = wanted.first(static_cast<std::size_t>(table - wanted.begin()));
    batch_ = {};
    if (attempt_) return;
    // The rows of one batch should not displace each other.
    forget_rows_above(node_.limits().pages.cache_bytes / 8);
    auto const waiting = wanted.subspan(lock_until_contended(owner, wanted));
    batch_.waiting.assign(waiting.begin(), waiting.end());
}

void distributed_transaction::resume_batch(owner_type& owner, std::string_view key) {
    auto const next = std::ranges::find(batch_.waiting, key, &mvcc::lock_request::key);
    // The contended row comes first, together with the new key that it may have by now.
    if (next == batch_.waiting.begin() || batch_.waiting.end() - next < 2) return;
    std::vector<mvcc::lock_request> const rest(next, batch_.waiting.end());
    lock_free_ones(owner, rest);
}

std::size_t distributed_transaction::lock_until_contended(owner_type& owner,
                                                          std::span<mvcc::lock_request const> wanted) {
    while (!wanted.empty()) {
        auto const map = node_.map();
        std::map<group_id, std::pair<lock_order, std::vector<std::size_t>>> orders;
        for (std::size_t i = 0; i < wanted.size(); ++i) {
            group_id const group = map->group_of(wanted[i].key);
            add_key(owner, *map, group, wanted[i], orders[group].first);
            orders[group].second.push_back(i);
        }
        if (!deferred_tables_.empty() && orders.size() > 1) {
            // These locks must stay if the others are given back.
            lock_order tables;
            tables.tables = deferred_tables_;
            order_locks(owner, orders.begin()->first, tables);
        }
        std::size_t const mark = locks(owner);
        std::size_t free = wanted.size();
        for (auto& [group, entry] : orders) {
            auto& [order, places] = entry;
            order.tables.insert(order.tables.begin(), deferred_tables_.begin(), deferred_tables_.end());
            order.wait = mvcc::lock_wait::skip;
            lock_result const result = order_locks(owner, group, order);
            std::size_t const granted = result.status == order_status::done ? result.granted : 0;
            if (granted < places.size()) free = std::min(free, places[granted]);
            order.keys.resize(granted);
            batch_.keys[group] = std::move(order.keys);
        }
        if (node_.map() != map && orders.size() > 1) free = 0;
        if (free == wanted.size() || orders.size() == 1) return free;
        // Locks behind a contended one would change the order in which the transaction gets its locks.
        release_locks_since(owner, mark);
        wanted = wanted.first(free);
    }
    return 0;
}

lock_result distributed_transaction::lock_in(owner_type& owner, group_id group, mvcc::lock_request request,
                                             mvcc::lock_wait wait) {
    lock_order order;
    order.keys.push_back(std::move(request));
    order.wait = wait;
    return order_locks(owner, group, order);
}

// ---- tables ----

group_id distributed_transaction::group_for_table(owner_type const& owner, std::uint32_t table) const {
    auto const map = node_.map();
    object_rule const* const rule = map->rule_of(table);
    if (rule == nullptr) return root_group;
    for (auto const& [group, part] : parts_) {
        if (locks_in(owner, group) > 0) return group;
    }
    if (group_snapshot const* const snapshot = group_snapshot::of(owner.snapshot())) {
        if (auto const reads = snapshot->reads(); !reads.empty() && map->groups().contains(reads.rbegin()->first))
            return reads.rbegin()->first;
    }
    return map->shards_of(rule->family).front().group;
}

bool distributed_transaction::lock_table(owner_type& owner, std::string_view key, mvcc::lock_mode mode,
                                         mvcc::lock_wait wait) {
    if (holds(owner, key, mode)) return true;
    bool const is_shared = mode == mvcc::lock_mode::key_share;
    if (attempt_ && !is_shared) throw mvcc::statement_restart();
    if (!is_shared) return lock_table_everywhere(owner, {std::string(key), mode}, wait);
    if (attempt_ ||
        (defers_tables_ && wait == mvcc::lock_wait::block && node_.map()->rule_of(locked_table(key)) != nullptr)) {
        deferred_tables_.emplace_back(key);
        return true;
    }
    return lock_in(owner, group_for_table(owner, locked_table(key)), {std::string(key), mode}, wait).granted == 1;
}

bool distributed_transaction::lock_table_everywhere(owner_type& owner, mvcc::lock_request const& request,
                                                    mvcc::lock_wait wait) {
    constexpr int most_retries = 3;
    take_table_locks(owner);
    std::size_t const mark = locks(owner);
    for (int retries = 0;; ++retries) {
        bool gives_way = false;
        try {
            bool is_granted = lock_in(owner, root_group, request, wait).granted == 1;
            // Nobody places the table while it is locked in the root group.
            if (is_granted && is_table_lock(request.key) && node_.map()->rule_of(locked_table(request.key)) == nullptr)
                return true;
            if (is_granted)
                lock_in(owner, root_group, {group_key(group_key_kind::group_list), mvcc::lock_mode::key_share},
                        mvcc::lock_wait::block);
            gives_way = retries < most_retries;
            for (group_id const group : node_.map()->ready_groups()) {
                if (!is_granted || group == root_group) continue;
                lock_order order;
                order.identity.gives_way = gives_way;
                order.keys = {request};
                order.wait = wait;
                is_granted = order_locks(owner, group, order).granted == 1;
            }
            if (!is_granted) release_locks_since(owner, mark);
            else if (is_table_lock(request.key)) exclusive_tables_.insert(request.key);
            return is_granted;
        } catch (error const& failure) {
            release_locks_since(owner, mark);
            // With one lock table, a holder of the shared lock could have gone ahead of this request.
            if (failure.code != errc::deadlock_detected || !gives_way) throw;
        }
    }
}

void distributed_transaction::take_table_locks(owner_type& owner) {
    if (deferred_tables_.empty() || attempt_) return;
    lock_order order;
    order.tables = deferred_tables_;
    order_locks(owner, group_for_table(owner, locked_table(deferred_tables_.front())), order);
}

// ---- definitions of sagas ----

bool distributed_transaction::lock_saga_definition(owner_type& owner, mvcc::lock_request const& request,
                                                   mvcc::lock_wait wait) {
    // The hand-over that places the records waits for all locks of sagas, so no holder may go on to wait for it.
    if (node_.map()->rule_of(schema::sagas_id) == nullptr)
        owner.lock(unplaced_lock_key(schema::sagas_id), mvcc::lock_mode::key_share);
    if (request.mode != mvcc::lock_mode::key_share) return lock_table_everywhere(owner, request, wait);
    return lock_in(owner, root_group, request, wait).granted == 1;
}

bool distributed_transaction::share_beside(owner_type& owner, std::string_view key, std::string_view neighbor,
                                           mvcc::lock_wait wait) {
    constexpr auto mode = mvcc::lock_mode::key_share;
    if (holds(owner, key, mode)) return true;
    group_id const group = node_.map()->group_of(neighbor);
    if (group == root_group || attempt_) return lock(owner, key, mode, wait);
    if (wait == mvcc::lock_wait::skip) {
        // An exclusive request begins in the root group. From then on, the workers on its leader begin no more steps.
        mvcc::local_shard& root = node_.root().shard();
        mvcc::lock_owner probe(root.new_transaction_id());
        bool const is_free = root.locks().acquire(probe, key, mode, wait);
        root.locks().release_all(probe);
        if (!is_free) return false;
    }
    return lock_in(owner, group, {std::string(key), mode}, wait).granted == 1;
}

// ---- reading ----

void distributed_transaction::read_one_group(owner_type& owner, std::uint32_t table, bool writes) {
    bool const reads_root_replica = !writes && node_.map()->rule_of(table) == nullptr &&
                                    owner.snapshot().get(everywhere_key(table)) && has_newest_definitions(owner);
    if (reads_root_replica) group_snapshot::of(owner.snapshot())->prefer_root_snapshot();
    std::lock_guard const hold(knowledge_->mutex);
    auto trusted = owner.has_writes() && !writes ? knowledge_->epochs : std::map<group_id, std::uint64_t>();
    group_snapshot::of(owner.snapshot())->read_one_group(table, std::move(trusted), writes ? read_point::any_epoch : 0);
    needs_all_definitions_ = true;
    knowledge_->is_root_current = false;  // No time from the oracle makes the root replica catch up.
}

void distributed_transaction::lock_with_read(owner_type& owner, mvcc::lock_mode mode) {
    auto const locker = [this, &owner, mode](std::string_view key) -> std::optional<storage::stored_value> {
        // The root group's locks come without their rows. Without any call, the statement could miss DDL.
        if (node_.map()->group_of(key) == root_group || holds(owner, key, mode)) return std::nullopt;
        if (!lock(owner, key, mode, mvcc::lock_wait::skip)) return std::nullopt;
        {
            std::lock_guard const hold(knowledge_->mutex);
            if (auto const row = knowledge_->rows.find(key); row != knowledge_->rows.end() && row->second)
                return row->second;
        }
        // A row that does not exist must stay free for an insert.
        release_locks_since(owner, locks(owner) - 1);
        return std::nullopt;
    };
    group_snapshot::of(owner.snapshot())->lock_first_row(locker);
}

bool distributed_transaction::has_newest_definitions(owner_type const& owner) {
    constexpr std::chrono::milliseconds patience{200};
    group_id group = root_group;
    read_request request;
    if (std::lock_guard const hold(knowledge_->mutex); owner.has_writes() && !knowledge_->epochs.empty())
        std::tie(group, request.point.trusted_epoch) = *knowledge_->epochs.begin();
    if (group == root_group) {
        // A group that this node leads saves a call. Otherwise, transactions choose different groups.
        std::vector<group_id> const ready = node_.map()->ready_groups();
        if (ready.size() == 1) return false;
        auto const others = std::span(ready).subspan(1);
        auto const own = std::ranges::find_if(others, [&](group_id id) { return node_.leader_of(id) == node_.self(); });
        group = own != others.end() ? *own : others[id_ % others.size()];
    }
    // A group that is cut off from the root group may have been removed as lost.
    if (!node_.has_leader(group) || !node_.has_leader(root_group)) return false;
    try {
        std::string const reply = node_.ask(group, group_request_kind::read, codec::pack(request), nullptr, patience);
        return codec::unpack<read_result>(reply).schema_version ==
               group_snapshot::of(owner.snapshot())->schema_version();
    } catch (error const& failure) {
        if (failure.code != no_leader_answers) throw;
        return false;
    }
}

bool distributed_transaction::confirm_reads(owner_type& owner, bool will_commit) {
    std::map<group_id, std::uint64_t> unconfirmed;
    {
        std::lock_guard const hold(knowledge_->mutex);
        if (!will_commit) unconfirmed = knowledge_->epochs;
        group_snapshot const* const snapshot = group_snapshot::of(owner.snapshot());
        for (auto const& [group, reads] :
             snapshot != nullptr && snapshot->time() == 0 ? snapshot->reads() : std::map<group_id, group_reads>()) {
            auto const locked = knowledge_->epochs.find(group);
            if (reads.epoch == 0 || (locked != knowledge_->epochs.end() && locked->second == reads.epoch)) continue;
            if (locked != knowledge_->epochs.end()) return false;
            unconfirmed[group] = reads.epoch;
        }
    }
    if (!will_commit && owner.root_locks() > 0) {
        node_.root().catch_up();
        if (owner.link() != nullptr) owner.link()->require_locks();
        else owner.require_own_epoch();
    }
    for (auto const& [group, epoch] : unconfirmed) {
        if (confirmed_epoch(group) == epoch) continue;
        if (locks_in(owner, group) > 0) throw coordinator::lost_error();
        return false;
    }
    if (!will_commit) unconfirmed_locks_.clear();
    return true;
}

void distributed_transaction::end_statement() {
    if (attempt_) deferred_tables_.clear();
    attempt_.reset();
    batch_ = {};
    defers_tables_ = needs_all_definitions_ = false;
}

distributed_transaction::snapshot_type distributed_transaction::newest(owner_type const& owner) {
    if (attempt_) return owner.snapshot();
    mvcc::local_shard const& shard = node_.root().shard();
    snapshot_type root = shard.with_staged(shard.stored());
    if (!node_.is_active()) return root;
    auto rows = std::make_shared<group_snapshot const>(node_, root);
    rows->read_newest(knowledge_, owner.snapshot());
    return root.through(std::move(rows));
}

void distributed_transaction::make_serializable(snapshot_type const& snapshot, bool keeps_commits) {
    if (group_snapshot const* const rows = group_snapshot::of(snapshot)) rows->make_serializable(keeps_commits);
}

std::uint64_t distributed_transaction::next_row_number() { return node_.times().next_row_number(); }

}  // namespace phantomdb::cluster
