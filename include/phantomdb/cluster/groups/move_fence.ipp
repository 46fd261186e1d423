/// @file Commits a mover's writes under its token, and erases the rows that a group does not own.
#pragma once

#include <phantomdb/cluster/groups/map_change.hpp>
#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

namespace {

mvcc::transaction_options move_options(move_limits const& limits) {
    mvcc::transaction_options options;
    options.may_be_remote = true;
    options.lock_timeout = limits.lock_patience;
    return options;
}

distributed_transaction& groups_of_mover(mvcc::local_transaction const& owner) {
    distributed_transaction* const groups = distributed_transaction::of(owner);
    if (groups == nullptr) throw move_conflict("The cluster has only one Raft group.");
    groups->give_way();
    return *groups;
}

std::string move_token_key() { return group_key(group_key_kind::move_token); }

}  // namespace

move_transaction::move_transaction(group_node& node, move_limits const& limits)
    : owner(node.root().shard().begin(move_options(limits))), groups(groups_of_mover(owner)) {}

bool is_passing_failure(error const& failure) {
    return failure.code == errc::lock_not_available || failure.code == errc::deadlock_detected ||
           failure.code == errc::serialization_failure || failure.code == no_leader_answers;
}

// ---- reading ----

read_result move_fence::read(group_id group, read_request const& request) const {
    on_step_();
    auto result = codec::unpack<read_result>(node_.ask(group, group_request_kind::read, codec::pack(request)));
    if (result.rows.size() != request.keys.size()) throw unreadable_answer();
    return result;
}

std::unique_ptr<fetched_page const> move_fence::read_page(group_id group, key_range const& range,
                                                          std::size_t bytes) const {
    read_request request;
    request.range = range;
    request.page_bytes = bytes;
    return std::make_unique<fetched_page const>(range, read(group, request).page, false);
}

bool move_fence::is_claimed(group_id group) const {
    read_request request;
    request.keys = {move_token_key()};
    return read(group, request).rows.front().is_present;
}

// ---- committing ----

std::string move_fence::locked_token(move_transaction& transaction, group_id group) const {
    lock_result const result = transaction.groups.lock_in(
        transaction.owner, group, {move_token_key(), mvcc::lock_mode::update}, mvcc::lock_wait::block);
    // A hand-over holds this lock until its outcome, which reaches the root group first.
    node_.root().catch_up();
    if (group != root_group) return result.rows.at(0).value;
    storage::database_snapshot const stored = node_.root().shard().stored();
    auto const token = stored.get(move_token_key());
    return token ? std::string(token->value) : std::string();
}

void move_fence::lock(move_transaction& transaction, group_id group) const {
    if (locked_token(transaction, group) != token_)
        throw move_conflict("Another move has begun in Raft group " + std::to_string(group) + '.');
}

/// A commit that has failed cannot take effect after the next attempt has the token's lock.
void move_fence::commit(group_id group, std::function<void(move_transaction&)> const& prepare) const {
    for (int attempt = 1;; ++attempt) {
        on_step_();
        try {
            move_transaction transaction(node_, limits_);
            transaction.groups.writes_in(group).put(move_token_key(), token_);
            prepare(transaction);
            transaction.groups.commit(transaction.owner, {}, nullptr);
            return;
        } catch (error const& failure) {
            if (!is_passing_failure(failure) || attempt >= limits_.most_attempts) throw;
        }
    }
}

void move_fence::write(group_id group, batch_writer const& writer) const {
    commit(group, [&](move_transaction& transaction) {
        lock(transaction, group);
        transaction.groups.lock_in(transaction.owner, group,
                                   {group_key(group_key_kind::schema_version), mvcc::lock_mode::key_share},
                                   mvcc::lock_wait::block);
        if (group == root_group) node_.root().catch_up();  // In other groups, the version in the reply causes this.
        writer(*node_.map(), transaction.groups.writes_in(group));
    });
}

void move_fence::claim(group_id group) {
    bool was_claimed = false;
    commit(group, [&](move_transaction& transaction) { was_claimed |= !locked_token(transaction, group).empty(); });
    if (!was_claimed) return;
    sweep(group, {schema::saga_records_from(), schema::saga_records_to()});
    sweep(group, {storage::object_prefix(schema::first_user_id), {}});
}

void move_fence::release(group_id group, std::vector<key_range> const& ranges) {
    write(group, [](group_map const&, storage::write_batch&) {});  // This waits for the outcome of a hand-over.
    for (key_range const& range : ranges) sweep(group, range);
    write(group, [](group_map const&, storage::write_batch& batch) { batch.erase(move_token_key()); });
}

// ---- erasing ----

void move_fence::erase_keys(group_id group, key_range range, key_test const& is_erased) const {
    for (bool is_last = false; !is_last;) {
        auto const page = read_page(group, range, limits_.page_bytes);
        auto const known = node_.map();
        if (std::ranges::any_of(page->rows, [&](storage::slice const& row) { return is_erased(*known, row.key); })) {
            write(group, [&](group_map const& map, storage::write_batch& batch) {
                for (storage::slice const& row : page->rows) {
                    if (is_erased(map, row.key)) batch.erase(row.key);
                }
            });
        }
        is_last = page->to == range.second;
        range.first = page->to;
    }
}

void move_fence::sweep(group_id group, key_range range) const {
    auto const is_foreign = [group](group_map const& map, std::string_view key) { return map.group_of(key) != group; };
    do {
        auto const page = read_page(group, range, 1);
        if (page->rows.empty()) return;
        std::string const first(page->rows.front().key);
        auto const known = node_.map();
        std::string const object_end = storage::object_end(storage::object_of(first));
        std::string const end(nearer_end(nearer_end(known->span_of(first).to, object_end), range.second));
        std::set<group_id> const owners = known->groups_in(first, end);
        if (owners.contains(group)) {
            if (owners.size() > 1) erase_keys(group, {first, end}, is_foreign);
        } else {
            bool is_erased = false;
            write(group, [&](group_map const& map, storage::write_batch& batch) {
                is_erased = !map.groups_in(first, end).contains(group);
                if (is_erased) batch.erase_span(first, end);
            });
            if (!is_erased) continue;
        }
        if (end.empty()) return;
        range.first = end;
    } while (range.first != range.second);
}

}  // namespace phantomdb::cluster
