/// @file Sends and serves the requests about the queues of sagas.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/saga_groups.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/cluster/shards/page_cache.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

saga_groups::saga_groups(group_node& node) : node_(node) {
    using cancel_type = mvcc::interrupt const*;
    node.serve(group_request_kind::saga_keys, [](group_replica& replica, std::string_view body, cancel_type) {
        replica.require_leader();
        auto const [range, page_bytes] = codec::unpack<std::pair<key_range, std::uint64_t>>(body);
        return codec::pack(page_of(replica.shard().stored(), range.first, range.second, false, page_bytes));
    });
    node.serve(group_request_kind::saga_locks, [](group_replica& replica, std::string_view, cancel_type) {
        replica.require_leader();
        std::set<std::string> keys;
        replica.shard().locks().for_each_held([&](std::uint64_t, std::string_view key, mvcc::lock_mode) {
            if (schema::is_saga_record(key)) keys.emplace(key);
        });
        return codec::pack(keys);
    });
    node.serve(group_request_kind::saga_notice, [this](group_replica& root, std::string_view body, cancel_type) {
        root.require_leader();
        take_notice(codec::unpack<std::set<group_id>>(body));
        return std::string();
    });
    node.on_map_change([this] {
        if (are_placed()) take_notice(node_.map()->groups_in(schema::saga_records_from(), schema::saga_records_to()));
    });
}

bool saga_groups::are_placed() const { return node_.map()->rule_of(schema::sagas_id) != nullptr; }

// ---- notices ----

void saga_groups::on_change(std::function<void()> listener) {
    std::lock_guard const hold(mutex_);
    listener_ = std::move(listener);
}

void saga_groups::applied(group_id group, std::span<mvcc::queued_commit const> commits) {
    if (!are_placed()) return;
    bool has_entry = false;
    auto const on_put = [&](std::string_view key, std::string_view) {
        has_entry = has_entry || schema::saga_tag_of(key) == schema::saga_queue_tag;
    };
    for (mvcc::queued_commit const& commit : commits)
        commit.batch->for_each(on_put, [](std::string_view) {}, [](std::string_view, std::string_view) {});
    if (!has_entry) return;
    std::unique_lock hold(mutex_);
    unreported_.insert(group);
    if (std::exchange(is_sending_, true)) return;
    hold.unlock();
    if (node_.spawn([this] { send_notices(); })) return;
    hold.lock();
    is_sending_ = false;
}

void saga_groups::send_notices() {
    std::unique_lock hold(mutex_);
    while (!unreported_.empty()) {
        std::set<group_id> const groups = std::exchange(unreported_, {});
        hold.unlock();
        try {
            node_.ask(root_group, group_request_kind::saga_notice, codec::pack(groups), nullptr,
                      node_.limits().request_silence);
        } catch (std::exception const&) {  // NOLINT(bugprone-empty-catch): Workers also read each queue every second.
        }
        hold.lock();
    }
    is_sending_ = false;
}

void saga_groups::take_notice(std::set<group_id> const& groups) {
    std::unique_lock hold(mutex_);
    for (group_id const group : groups) ++versions_[group];
    auto const listener = listener_;
    hold.unlock();
    if (listener) listener();
}

// ---- reads ----

std::map<group_id, std::uint64_t> saga_groups::queue_versions() const {
    std::map<group_id, std::uint64_t> versions;
    for (group_id const group : node_.map()->groups_in(schema::saga_records_from(), schema::saga_records_to())) {
        if (node_.has_leader(group)) versions.emplace(group, 0);
    }
    std::lock_guard const hold(mutex_);
    for (auto& [group, version] : versions) version = versions_.contains(group) ? versions_.at(group) : 0;
    return versions;
}

void saga_groups::scan_keys(group_id group, std::string const& prefix,
                            function_ref<bool(std::string_view)> visit) const {
    constexpr std::uint64_t first_page_bytes = 1024, growth = 8;
    constexpr std::chrono::milliseconds without_retry{0};
    auto const map = node_.map();
    key_range range(prefix, codec::prefix_end(prefix));
    for (std::uint64_t page_bytes = first_page_bytes; range.first != range.second;
         page_bytes = std::min<std::uint64_t>(growth * page_bytes, node_.limits().pages.page_bytes)) {
        std::string const request = codec::pack(std::pair(range, page_bytes));
        std::string const reply = node_.ask(group, group_request_kind::saga_keys, request, nullptr, without_retry);
        fetched_page const page(range, codec::unpack<row_page>(reply), false);
        for (storage::slice const& row : page.rows) {
            if (map->group_of(row.key) == group && !visit(row.key)) return;
        }
        range.first = page.to;
    }
}

std::set<std::string> saga_groups::locked_records() const {
    std::set<std::string> keys;
    for (auto const& [group, version] : queue_versions())
        keys.merge(codec::unpack<std::set<std::string>>(node_.ask(group, group_request_kind::saga_locks, {})));
    return keys;
}

storage::database_snapshot saga_groups::newest() const {
    storage::database_snapshot const root = node_.root().shard().stored();
    auto rows = std::make_shared<group_snapshot const>(node_, root);
    rows->read_newest(std::make_shared<lock_knowledge>(), root);
    return root.through(std::move(rows));
}

}  // namespace phantomdb::cluster
