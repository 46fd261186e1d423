/// @file Keeps the watches of `row_watch` on the leaders, and collects their keys.
#pragma once

#include <phantomdb/cluster/groups/row_watch.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <mutex>
#include <utility>

namespace phantomdb::cluster {

namespace {

struct watch_request {
    std::uint64_t id = 0;
    std::uint64_t token = 0;  // The last reply had it.
    std::string from, to;     // An empty `to` ends the watch.
    group_time time = 0;      // The reply must have all commits below it.

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & id & token & from & to & time;
    }
};

struct watch_reply {
    std::uint64_t token = 0;
    mvcc::key_watch::changes changes;

    template <class Archive>
    void serialize(Archive& archive, unsigned) {
        archive & token & changes.keys & changes.from & changes.to;
    }
};

void add_watched_changes(mvcc::key_watch::changes& all, mvcc::key_watch::changes const& more) {
    all.keys.insert(all.keys.end(), more.keys.begin(), more.keys.end());
    if (more.to.empty()) return;
    all.from = all.to.empty() ? more.from : std::min(all.from, more.from);
    all.to = std::max(all.to, more.to);
}

/// Watches the commits that one replica applies.
class replica_watch {
public:
    replica_watch(group_replica& replica, watch_request const& request)
        : replica_(replica.weak_from_this()), keys_(request.from, request.to) {
        auto const paused = replica.shard().pause_applying();
        replica.shard().key_watches().push_back(&keys_);
    }
    replica_watch(replica_watch const&) = delete;
    replica_watch& operator=(replica_watch const&) = delete;
    ~replica_watch() {
        auto const replica = replica_.lock();
        if (replica == nullptr) return;
        auto const paused = replica->shard().pause_applying();
        std::erase(replica->shard().key_watches(), &keys_);
    }

    bool is_of(group_replica const& replica) const { return replica_.lock().get() == &replica; }
    std::chrono::milliseconds used_at() const { return used_at_; }
    watch_reply take(group_node& node, group_replica& replica, std::uint64_t token) {
        auto const paused = replica.shard().pause_applying();
        if (token == 0 || token != token_) keys_.lose_track();
        used_at_ = node.around().now();
        return {token_ = node.unique_number(), keys_.take()};
    }

private:
    std::weak_ptr<group_replica> const replica_;
    mvcc::key_watch keys_;
    std::uint64_t token_ = 0;
    std::chrono::milliseconds used_at_{};
};

struct replica_watches {
    std::mutex mutex;
    std::map<std::pair<std::uint64_t, group_id>, replica_watch> all;
};

}  // namespace

group_node::request_handler row_watch::make_handler(group_node& node) {
    return [&node, watches = std::make_shared<replica_watches>()](group_replica& replica, std::string_view body,
                                                                  mvcc::interrupt const* cancel) {
        constexpr std::chrono::hours abandoned_after{6};
        auto const request = codec::unpack<watch_request>(body);
        if (request.time != 0)
            replica.resolve(replica.open({request.time, {}, 0}), {{}, key_range(request.from, request.to)}, cancel);

        std::pair const name(request.id, replica.group());
        std::lock_guard const hold(watches->mutex);
        std::erase_if(watches->all, [&](auto const& entry) {
            return node.around().now() - entry.second.used_at() > abandoned_after ||
                   (entry.first == name && (request.to.empty() || !entry.second.is_of(replica)));
        });
        if (request.to.empty()) return std::string();
        replica_watch& watch = watches->all.try_emplace(name, replica, request).first->second;
        return codec::pack(watch.take(node, replica, request.token));
    };
}

// NOLINTNEXTLINE(bugprone-exception-escape): Every request is inside the try block.
row_watch::~row_watch() {
    for (auto const& [group, token] : tokens_) {
        try {
            node_.ask(group, group_request_kind::watch, codec::pack(watch_request{id_, token, {}, {}, 0}), nullptr,
                      node_.limits().report_interval);
        } catch (std::exception const&) {
            continue;  // The leader drops the watch later.
        }
    }
}

mvcc::key_watch::changes row_watch::advance(function_ref<storage::database_snapshot()> take_snapshot) {
    // The snapshot will have all commits that are collected before it, so only the later ones are needed twice.
    mvcc::key_watch::changes changes = std::exchange(late_, {});
    if (!collect(0, changes)) add_watched_changes(changes, {{}, from_, to_});
    storage::database_snapshot const snapshot = take_snapshot();
    if (!collect(group_snapshot::of(snapshot)->time(), late_)) add_watched_changes(late_, {{}, from_, to_});
    add_watched_changes(changes, late_);
    return changes;
}

bool row_watch::collect(group_time time, mvcc::key_watch::changes& changes) {
    std::vector<group_id> const groups = node_.map()->ready_groups();
    bool const has_same_groups =
        std::erase_if(tokens_, [&](auto const& entry) { return std::ranges::count(groups, entry.first) == 0; }) == 0;
    for (group_id const group : groups) {
        std::string const request = codec::pack(watch_request{id_, tokens_[group], from_, to_, time});
        auto const reply = codec::unpack<watch_reply>(node_.ask(group, group_request_kind::watch, request));
        tokens_[group] = reply.token;
        add_watched_changes(changes, reply.changes);
    }
    return has_same_groups;
}

}  // namespace phantomdb::cluster
