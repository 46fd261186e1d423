/// @file Shows all Raft groups at one time as the store of a single server, which is what a backup holds.
#pragma once

#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/moment_reads.hpp>
#include <phantomdb/cluster/groups/prepared.hpp>
#include <phantomdb/cluster/groups/single_store.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/cluster/shards/part_cursor.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <array>
#include <utility>

namespace phantomdb::cluster {

namespace {

/// Reads the records of the system from one snapshot, and the placeable and scattered keys from another.
class records_and_tables final : public storage::routed_rows, private part_source<storage::database_snapshot> {
public:
    records_and_tables(storage::database_snapshot records, storage::database_snapshot tables)
        : records_(std::move(records)), tables_(std::move(tables)) {}

    std::optional<storage::stored_value> get(std::string_view key) const override {
        return (is_placeable(key) || is_scattered(key) ? tables_ : records_).get(key);
    }
    void get_many(std::span<std::string_view const> keys,
                  std::span<std::optional<storage::stored_value>> out) const override {
        for (std::size_t i = 0; i < keys.size(); ++i) out[i] = get(keys[i]);
    }
    std::uint64_t count(std::string_view from, std::string_view to) const override { return tables_.count(from, to); }
    std::unique_ptr<storage::routed_cursor> cursor(std::string_view from, std::string_view to) const override {
        static shard_limits const limits;
        part_source const& source = *this;
        return std::make_unique<part_cursor<storage::database_snapshot>>(source, limits, from, to);
    }
    bool has_all_here() const override { return false; }
    bool is_reachable(std::string_view, std::string_view) const override { return true; }
    bool is_at_hand(std::string_view) const override { return false; }
    bool is_unwritten_since(std::string_view, storage::lsn_type) const override { return false; }
    routed_rows const* stored_rows() const override { return nullptr; }

private:
    void enter(cursor_part<storage::database_snapshot>& part, bool is_forward, std::size_t) const override {
        // The ranges between these keys come from the two snapshots in turn.
        std::array<std::string, 9> const borders{std::string(),
                                                 outcomes_from(),
                                                 outcomes_to(),
                                                 schema::saga_records_from(),
                                                 schema::saga_records_to(),
                                                 table_feeds_from(),
                                                 table_feeds_to(),
                                                 storage::object_prefix(schema::first_user_id),
                                                 std::string()};
        std::size_t range = borders.size() - 2;
        while (range > 0 && (is_forward ? part.from < borders[range] : !part.to.empty() && part.to <= borders[range]))
            --range;
        part.limit_to(borders[range], borders[range + 1]);
        part.enter_store(range % 2 == 1 ? tables_ : records_, is_forward);
    }

    storage::database_snapshot const records_, tables_;
};

bool is_group_record(std::string_view key) { return storage::object_of(key) == schema::group_records_id; }

/// Returns the content of a client's prepared transaction with the locks of all its groups, and without the map.
mvcc::held_content united_content(group_node& node, group_time time,
                                  mvcc::read_view<storage::database_store> const& root, std::string const& name) {
    mvcc::held_content content = mvcc::held_content_of(root, name);
    auto const record = root.get(prepared_groups_key(name));
    prepared_groups const others = record ? codec::unpack<prepared_groups>(*record) : prepared_groups();
    for (group_id const group : others.groups) {
        read_request request;
        request.point.time = time;
        request.keys = {mvcc::held_label_key(others.name), mvcc::held_content_key(others.name)};
        auto const result = codec::unpack<read_result>(node.ask(group, group_request_kind::read, codec::pack(request)));
        auto const part = codec::unpack<mvcc::held_content>(result.rows.at(1).value);
        content.locks.insert(content.locks.end(), part.locks.begin(), part.locks.end());
    }
    return held_in_single_store(std::move(content));
}

/// Returns the changes that remove from the root group's records all that only a cluster with groups understands.
/// The backup of a cluster that archives keeps what a replay of the archive starts from.
storage::write_batch without_groups(group_node& node, group_time time, storage::database_snapshot const& records) {
    storage::write_batch changes;
    // The snapshot shows staged commits as if they were merged.
    for (std::uint32_t const object : {mvcc::staged_commits_id, schema::group_records_id})
        changes.erase_span(storage::object_prefix(object), storage::object_end(object));
    // Row numbers come from times, so a cluster that starts from the backup must continue above these.
    std::string const bound = group_key(group_key_kind::bound);
    changes.put(bound, big_endian(std::max(time, stored_number(records, bound))));
    if (auto const identity = records.get(archive_identity_key())) {
        changes.put(archive_identity_key(), identity->value);
        changes.put(backup_time_key(), big_endian(time));
        for (auto const& [key, value] : group_map::read(records)) changes.put(key, value);
    }

    mvcc::read_view<storage::database_store> const root(records, {}, nullptr);
    for (mvcc::held_label const& label : mvcc::held_labels(root, true)) {
        if (mvcc::is_group_commit(label.name)) {
            changes.erase(mvcc::held_label_key(label.name));
            changes.erase(mvcc::held_content_key(label.name));
            continue;
        }
        changes.erase(prepared_groups_key(label.name));
        changes.put(mvcc::held_content_key(label.name), codec::pack(united_content(node, time, root, label.name)));
    }
    return changes;
}

}  // namespace

mvcc::held_content held_in_single_store(mvcc::held_content content) {
    std::erase_if(content.locks, [](auto const& lock) { return is_group_record(lock.first); });
    // A table may be locked in several groups. This keeps the strongest mode.
    std::ranges::sort(content.locks, std::greater<>());
    auto const repeated = std::ranges::unique(content.locks, {}, [](auto const& lock) { return lock.first; });
    content.locks.erase(repeated.begin(), repeated.end());

    storage::write_batch writes;
    storage::write_batch::from_bytes(std::move(content.writes))
        .for_each(
            [&](std::string_view key, std::string_view value) {
                if (!is_group_record(key)) writes.put(key, value);
            },
            [&](std::string_view key) { writes.erase(key); },
            [&](std::string_view from, std::string_view to) { writes.erase_span(from, to); });
    content.writes = writes.bytes();
    return content;
}

storage::database_snapshot group_snapshot::as_single_store(storage::database_snapshot const& self) const {
    // The root snapshot may be older than the time, and would then have sequences that are behind the rows.
    fix_time();
    wanted_keys const system_keys{{}, key_range({}, storage::object_prefix(schema::first_user_id))};
    storage::database_snapshot records;
    try {
        records = node_.root().resolve(find_binding(root_group)->opened, system_keys, nullptr).snapshot;
    } catch (not_served_here const&) {
        throw group_node::no_leader(root_group);
    }
    auto const changes = std::make_shared<storage::write_batch>(without_groups(node_, time(), records));
    if (auto const clock = feed_clock()) changes->put(feed_clock_key(), clock->value);
    records = snapshot_of(node_.root().shard(), {records, {{root_.lsn(), changes}}, {}, root_.lsn()}, {}, system_keys);
    return root_.through(std::make_shared<records_and_tables const>(std::move(records), self));
}

std::vector<std::shared_ptr<mvcc::local_shard>> group_snapshot::other_stores() const {
    std::vector<std::shared_ptr<mvcc::local_shard>> stores;
    for (auto const& replica : node_.replicas()) {
        if (replica->group() != root_group) stores.emplace_back(replica, &replica->shard());
    }
    return stores;
}

}  // namespace phantomdb::cluster
