/// @file Defines `legacy_node`, which exchanges the reports about legacy shards, and derives from them how much of the past
/// and of the log a node keeps, and when it may give out a Raft snapshot. docs/internals/legacy-shards.md has the rules.
#pragma once

#include <phantomdb/cluster/shards/legacy/local_shards.hpp>
#include <phantomdb/cluster/shards/shard_server.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <utility>

namespace phantomdb::cluster {

enum class image_release : std::uint8_t { granted, awaited, refused };

/// Thread-safe; nothing here waits.
template <class Store>
class legacy_node {
    using milliseconds = std::chrono::milliseconds;

public:
    /// An image that may not be given out yet.
    struct image_draft {
        typename Store::snapshot_type content;
        raft::log_index index = 0;  ///< that it stands for
        std::shared_ptr<shard_map const> map;
        milliseconds begun_at{};
    };

    /// All arguments outlive it.
    legacy_node(call_surroundings& around, local_shards<Store>& local, shard_caller& caller, shard_server const& server)
        : around_(around), local_(local), limits_(local.limits()), caller_(caller), server_(server) {}

    // ---- for the host ----

    void hear(raft::node_id from, shard_report said) {
        raft::log_index const applied = server_.applied();
        if (!said.is_answer && !reports_to(from)) {  // its map may list this node, which is far behind
            shard_report own = own_report();
            own.is_answer = true;
            send(from, own);
        }
        std::lock_guard const hold(mutex_);
        last_report& last = heard_[from];
        bool const moves = said.applied > last.said.applied || said.applied >= applied || last.at == milliseconds{};
        if (moves) caller_.set_suspect(from, false);
        last = {around_.now(), said, std::max(last.most_applied, said.applied), moves ? around_.now() : last.moved_at};
    }
    void set_members(std::map<raft::node_id, unsigned> members) {
        std::lock_guard const hold(mutex_);
        std::erase_if(heard_, [&](auto const& one) { return !members.contains(one.first); });
        members_ = std::move(members);
    }
    /// Calls must not overlap.
    void tick() {
        if (!local_.is_in_use() || around_.now() < next_report_) return;
        next_report_ = around_.now() + limits_.report_interval;
        report();
    }

    /// No entry after this may be forgotten.
    raft::log_index log_floor() const { return least_applied(local_.map()->listed_nodes()); }

    /// What this node has applied, up to `index` at least.
    image_draft draft_image(raft::log_index index) const {
        auto [content, map] = local_.common_content();
        index = std::max<raft::log_index>(index, content.lsn());
        return {std::move(content), index, std::move(map), around_.now()};
    }
    /// To be asked again while it is `awaited`.
    image_release judge(image_draft const& draft) {
        if (holding_up(draft) == raft::nobody) return image_release::granted;
        if (around_.now() - draft.begun_at < limits_.image_wait) return image_release::awaited;
        std::lock_guard const hold(mutex_);
        refused_image_ = {draft.index, around_.now()};
        return image_release::refused;
    }

    /// A node that the draft waits for, or nobody.
    raft::node_id holding_up(image_draft const& draft) const {
        std::lock_guard const hold(mutex_);
        for (raft::node_id const node : draft.map->listed_nodes()) {
            if (applied_by(node) < draft.index) return node;
        }
        return raft::nobody;
    }

    // ---- for who decides, and who shows ----

    std::shared_ptr<shard_map const> map() const { return local_.map(); }
    /// The last one of each node, this one too. This one has none while its map is empty.
    std::map<raft::node_id, heard_report> reports() const {
        std::lock_guard const hold(mutex_);
        std::map<raft::node_id, heard_report> all;
        for (auto const& [node, one] : heard_) all[node] = {around_.now() - one.at, one.said};
        return all;
    }
    /// The nodes on the map that have just kept this one from giving out an image, and are silent or stuck.
    std::set<raft::node_id> laggards() const {
        auto nodes = local_.map()->listed_nodes();
        std::lock_guard const hold(mutex_);
        if (refused_image_.first == 0 || around_.now() - refused_image_.second > 2 * limits_.image_wait) return {};
        std::erase_if(nodes, [&](raft::node_id node) {
            auto const last = heard_.find(node);
            bool const is_only_slow = last != heard_.end() && around_.now() - last->second.at < limits_.silence &&
                                      around_.now() - last->second.moved_at < 6 * limits_.silence;
            return is_only_slow || applied_by(node) >= refused_image_.first;
        });
        return nodes;
    }
    /// The nodes on the map that have not applied `index`.
    std::set<raft::node_id> behind(raft::log_index index) const {
        auto nodes = local_.map()->listed_nodes();
        std::lock_guard const hold(mutex_);
        std::erase_if(nodes, [&](raft::node_id node) { return applied_by(node) >= index; });
        return nodes;
    }
    /// See `local_shards`.
    void refuse_rows_for(raft::node_id awaited) { local_.refuse_rows_for(awaited); }
    std::size_t stretches_of_past() const { return local_.stretches(); }

private:
    struct last_report {
        milliseconds at{};
        shard_report said;
        raft::log_index most_applied =
            0;                    // a node that starts again applies less for a while, but still has the entries
        milliseconds moved_at{};  // when it last had applied more, or all
    };

    bool reports_to(raft::node_id node) const {
        if (!local_.may_have_shards()) return false;
        std::lock_guard const hold(mutex_);
        return members_.contains(node);
    }

    raft::log_index least_applied(std::set<raft::node_id> const& nodes) const {
        std::lock_guard const hold(mutex_);
        raft::log_index least = ~raft::log_index{0};
        for (raft::node_id const node : nodes) least = std::min(least, applied_by(node));
        return least;
    }
    /// With the mutex. This node never needs entries or images of its own.
    raft::log_index applied_by(raft::node_id node) const {
        if (node == local_.self()) return ~raft::log_index{0};
        auto const known = heard_.find(node);
        return known != heard_.end() ? known->second.most_applied : 0;
    }

    shard_report own_report() {
        shard_report own;
        own.applied = server_.applied();
        local_.describe(own);
        return own;
    }
    void send(raft::node_id to, shard_report const& own) {
        shard_message m;
        m.body = codec::pack(own);
        send_about_shards(around_, to, m);
    }

    void report() {
        shard_report const own = own_report();
        milliseconds const now = around_.now();

        std::unique_lock hold(mutex_);
        heard_[local_.self()] = {now, own, own.applied, now};
        past_needs const needs = needs_of_readers(now);
        for (auto const& [node, distance] : members_) {
            if (node == local_.self()) continue;
            send(node, own);
            auto const known = heard_.find(node);
            if (known != heard_.end() && now - known->second.at > 5 * limits_.report_interval)
                caller_.set_suspect(node, true);
        }
        hold.unlock();
        local_.forget_past(needs, now);
    }

    /// With the mutex.
    past_needs needs_of_readers(milliseconds now) const {
        past_needs needs;
        needs.give_up_before = now - 2 * limits_.silence;
        needs.keep_since = now - limits_.least_past;
        for (auto const& [node, one] : heard_) {
            if (now - one.at > limits_.silence || !one.said.has_map) continue;
            needs.snapshots.insert(needs.snapshots.end(), one.said.snapshots.begin(), one.said.snapshots.end());
            needs.all_from = std::min(needs.all_from, one.said.newest);
        }
        std::ranges::sort(needs.snapshots);
        return needs;
    }

    call_surroundings& around_;
    local_shards<Store>& local_;
    shard_limits const limits_;
    shard_caller& caller_;
    shard_server const& server_;
    milliseconds next_report_{};  // of `tick`

    mutable std::mutex mutex_;  // taken before that of the caller
    std::map<raft::node_id, unsigned> members_;
    std::map<raft::node_id, last_report> heard_;
    std::pair<raft::log_index, milliseconds> refused_image_{};
};

}  // namespace phantomdb::cluster
