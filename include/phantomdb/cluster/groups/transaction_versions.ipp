/// @file Tells a `distributed_transaction` what others have done to its rows since a snapshot.
#pragma once

#include <phantomdb/cluster/groups/transaction.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

mvcc::row_fate distributed_transaction::fate_since(owner_type const& owner, snapshot_type const& seen,
                                                   std::string_view key) {
    using enum mvcc::row_fate;
    if (attempt_) return unchanged;
    auto const now = newest(owner).get(key);
    group_snapshot const* const snapshot = group_snapshot::of(seen);
    // A snapshot that is bound later shows what is there now.
    if (snapshot != nullptr && is_user_key(key) && !snapshot->is_bound()) return unchanged;
    if (!now) return seen.get(key) ? removed : unchanged;
    auto const [group, position] = snapshot != nullptr ? snapshot->position_of(key) : std::pair(root_group, seen.lsn());
    if (group != node_.map()->group_of(key)) return changed;
    if (now->lsn <= position) return unchanged;
    // The snapshot includes a commit that was prepared before its position.
    auto const before = seen.get(key);
    return before && before->lsn == now->lsn ? unchanged : changed;
}

mvcc::row_history::outcome distributed_transaction::follow_row(std::string& key, snapshot_type const& seen) {
    using outcome = mvcc::row_history::outcome;
    group_snapshot const* const snapshot = group_snapshot::of(seen);
    if (snapshot == nullptr || attempt_) return outcome::unknown;
    follow_batch(*snapshot, key);
    auto [group, position] = snapshot->position_of(key);
    auto const before = seen.get(key);
    followed_row row{key, std::max(position, before ? before->lsn : 0)};
    for (;;) {
        row = follow_in(group, row);
        // A table's prefix stands for its truncation.
        bool const is_truncated = row.outcome == outcome::deleted && row.key.size() == schema::id_bytes;
        // A group's history takes the clean-up after a move for a deletion, and lacks the commits of other owners.
        if (!is_truncated && snapshot->has_changed_shards(storage::object_of(key))) return outcome::unknown;
        if (row.outcome != outcome::exists) return row.outcome;
        group_id const owner = node_.map()->group_of(row.key);
        if (!row.commit) {
            if (owner != group) return outcome::unknown;  // Its shard has moved.
            break;
        }
        // The new group has all notices of that commit, and only it knows whether the commit has then deleted the row.
        row = owner == group ? followed_row{row.key, row.position}
                             : followed_row{.key = row.key_before_commit, .commit = row.commit};
        group = owner;
    }
    key = std::move(row.key);
    return row.outcome;
}

followed_row distributed_transaction::follow_in(group_id group, followed_row const& row) {
    if (auto const entry = batch_.outcomes.find({group, row.key}); entry != batch_.outcomes.end() && !row.commit) {
        if (auto const& known = entry->second; known && known->since == row.position)
            return {row.key, row.position, known->outcome};
    }
    auto reply = codec::unpack<followed_row>(node_.ask(group, group_request_kind::follow, codec::pack(row)));
    if (reply.outcome == mvcc::row_history::outcome::deleted) node_.root().catch_up();
    return reply;
}

void distributed_transaction::follow_batch(group_snapshot const& snapshot, std::string_view key) {
    constexpr std::size_t fewest_misses = 4;
    using outcome = mvcc::row_history::outcome;
    auto const [group, position] = snapshot.position_of(key);
    auto const locked = batch_.keys.find(group);
    // A few changed rows among many are cheaper to follow alone.
    if (locked == batch_.keys.end() || batch_.outcomes.contains({group, std::string(key)}) ||
        ++batch_.misses < fewest_misses)
        return;
    if (snapshot.has_changed_shards(storage::object_of(key))) return;
    std::vector<mvcc::lock_request> const& requests = locked->second;
    std::vector<std::string_view> keys;
    std::size_t bytes = 0;
    auto next = std::ranges::find(requests, key, &mvcc::lock_request::key);
    for (; next != requests.end() && bytes < node_.limits().pages.part_bytes; ++next) {
        if (storage::object_of(next->key) != storage::object_of(key)) continue;
        keys.emplace_back(next->key);
        bytes += next->key.size() + sizeof(followed_row);
        batch_.outcomes.try_emplace({group, next->key});
    }
    raft::node_id const leader = node_.leader_of(group);
    if (keys.size() < 2 || leader == raft::nobody) return;

    std::vector<std::optional<storage::stored_value>> versions(keys.size());
    snapshot.get_many(keys, versions);
    std::vector<followed_row> rows;
    for (std::size_t i = 0; i < keys.size(); ++i) {
        if (auto const& version = versions[i]) rows.push_back({std::string(keys[i]), std::max(position, version->lsn)});
    }
    pending_call call = node_.send(leader, group, group_request_kind::follow_many, codec::pack(rows));
    // A deposed leader does not serve this, and neither does one of an earlier release. Each row is then followed alone.
    auto const reply = node_.await(call, nullptr);
    if (!reply) return;
    auto const followed = codec::unpack<std::vector<followed_row>>(*reply);
    if (followed.size() != rows.size()) throw unreadable_answer();
    if (std::ranges::count(followed, outcome::deleted, &followed_row::outcome) > 0) node_.root().catch_up();
    for (std::size_t i = 0; i < rows.size(); ++i) {
        // A row that has another key by now is not locked, so it may change again.
        if (followed[i].key == rows[i].key && !followed[i].commit)
            batch_.outcomes[{group, std::move(rows[i].key)}] = row_outcome{rows[i].position, followed[i].outcome};
    }
}

}  // namespace phantomdb::cluster
