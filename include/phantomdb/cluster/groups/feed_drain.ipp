/// @file Moves the change feed records of a surplus Raft group to another group.
#pragma once

#include <phantomdb/cluster/groups/feed_drain.hpp>
#include <phantomdb/cluster/groups/feed_rows.hpp>
#include <phantomdb/cluster/groups/move_fence.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::cluster {

namespace {

bool needs_feed_drain(group_map const& map, group_id group) {
    auto const record = map.groups().find(group);
    return record != map.groups().end() && record->second.is_ready && record->second.is_surplus &&
           !map.is_drained(group) && std::ranges::count(map.shards(), group, &group_shard::group) == 0;
}

group_id feed_drain_target(group_map const& map, group_id source) {
    std::vector<group_id> staying;
    for (auto const& [group, record] : map.groups()) {
        if (record.is_ready && !record.is_surplus) staying.push_back(group);
    }
    return staying.empty() ? root_group : staying[source % staying.size()];
}

}  // namespace

feed_drain::feed_drain(group_node& node, group_id source) : node_(node), source_(source), next_key_(outcomes_from()) {}

std::optional<group_id> feed_drain::find_source(group_map const& map) {
    for (auto const& [group, record] : map.groups()) {
        if (needs_feed_drain(map, group)) return group;
    }
    return std::nullopt;
}

read_result feed_drain::read(group_id group, read_request const& request) const {
    auto result = codec::unpack<read_result>(node_.ask(group, group_request_kind::read, codec::pack(request)));
    if (result.rows.size() != request.keys.size()) throw unreadable_answer();
    return result;
}

bool feed_drain::step() {
    move_limits const limits;
    move_transaction transaction(node_, limits);
    // This keeps the map as it is, and excludes the commits that erase feed records in all groups.
    transaction.owner.lock(group_key(group_key_kind::schema_version));
    node_.root().catch_up();
    auto const map = node_.map();
    if (!needs_feed_drain(*map, source_)) return false;

    std::string const first_key = outcomes_from();
    for (auto const& [from, to] : {key_range(first_key, outcomes_to()),
                                   key_range(storage::object_prefix(mvcc::feed_records_id), table_feeds_to())}) {
        if (next_key_ >= to) continue;
        read_request request;
        request.range.emplace(std::max(next_key_, from), to);
        request.page_bytes = limits.page_bytes;
        fetched_page const page(*request.range, read(source_, request).page, false);
        if (page.rows.empty()) continue;
        move_rows(transaction, feed_drain_target(*map, source_), page.rows);
        moved_bytes_ += page.bytes.size();
        next_key_ = page.rows.back().key;
        return true;
    }
    // The group may have had a shard again since the first step.
    if (std::exchange(next_key_, first_key) != first_key) return true;
    transaction.owner.put(drained_group_key(source_), {});
    transaction.owner.commit();
    return false;
}

void feed_drain::move_rows(move_transaction& transaction, group_id target,
                           std::vector<storage::slice> const& rows) const {
    read_request versions;
    for (storage::slice const& row : rows) {
        if (is_row_version(row.key)) versions.keys.emplace_back(row.key);
    }
    std::vector<found_row> stored;
    if (!versions.keys.empty()) {
        transaction.groups.lock_in(transaction.owner, target,
                                   {group_key(group_key_kind::feed_writers), mvcc::lock_mode::update},
                                   mvcc::lock_wait::block);
        stored = read(target, versions).rows;
    }
    auto next_stored = stored.begin();
    storage::write_batch& copies = transaction.groups.writes_in(target);
    for (storage::slice const& row : rows) {
        transaction.groups.writes_in(source_).erase(row.key);
        if (row.key == feed_clock_key()) copies.put(row.key, big_endian(mvcc::unstamped));
        else if (!is_row_version(row.key) || (next_stored++)->value < row.value) copies.put(row.key, row.value);
    }
    transaction.groups.commit(transaction.owner, {}, nullptr);
}

}  // namespace phantomdb::cluster
