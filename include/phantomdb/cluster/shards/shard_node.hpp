/// @file Defines `shard_node`: all that one node does about shards, but for deciding where they go.
///
///     local_shards    stores the node's part of each commit, and gives snapshots of all keys       (the store owns it)
///     shard_caller    asks other nodes for rows
///     shard_server    answers them, from the `past`
///     shard_filler    copies shards to this node
///
/// Here are the reports, and what follows from them: how much past is kept, when a fill counts, and the two rules of
/// docs/internals/shards.md about the log and images. Like `coordinator`, it has no threads, clocks or sockets of its own.
#pragma once

#include <phantomdb/cluster/shards/shard_filler.hpp>
#include <phantomdb/cluster/shards/shard_server.hpp>

#include <algorithm>
#include <chrono>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace phantomdb::cluster {

enum class image_release : std::uint8_t { granted, awaited, refused };

/// Thread-safe; nothing here waits. Tasks of the surroundings have to be over before it ends.
template <class Shard>
class shard_node {
    using milliseconds = std::chrono::milliseconds;
    using store_type = typename Shard::store_type;

public:
    /// An image that may not be given out yet.
    struct image_draft {
        typename store_type::snapshot_type content;
        raft::log_index index = 0;  ///< that it stands for
        std::shared_ptr<shard_map const> map;
        milliseconds begun_at{};
    };

    /// `shard` was opened with a `local_shards` as its filter. `process` differs with each start of the node.
    shard_node(call_surroundings& around, Shard& shard, std::uint64_t process, shard_services<store_type> services,
               fill_host host)
        : around_(around),
          local_(static_cast<local_shards<store_type>&>(*shard.filter())),
          limits_(local_.limits()),
          caller_(std::make_shared<shard_caller>(around, local_.self(), process, limits_)),
          server_(around, local_, std::move(services)),
          filler_(around, shard, local_, std::move(host)) {
        local_.connect(caller_);
    }

    // ---- for the host ----

    /// The body of a `call_kind::about_shards`. Throws data_corrupted for other bytes.
    void receive(raft::node_id from, std::string_view body) {
        auto m = codec::unpack<shard_message>(body);
        if (m.kind == shard_message_kind::report) hear(from, codec::unpack<shard_report>(m.body));
        else if (m.kind >= shard_message_kind::working) caller_->receive(from, std::move(m));
        else server_.receive(from, m);
    }
    /// Carries the requests between Raft groups too: `answer` serves them, and the result sends them.
    std::shared_ptr<shard_caller> serve_groups(
        std::function<std::string(std::string_view, mvcc::interrupt const&)> answer) {
        server_.serve_groups(std::move(answer));
        return caller_;
    }
    /// Everything up to `index` is applied.
    void advanced(raft::log_index index) { server_.advanced(index); }
    /// All nodes of the group, each with how far it is from this one: any measure, smaller for nearer nodes.
    void set_members(std::map<raft::node_id, unsigned> members) {
        caller_->set_distances(members);
        std::lock_guard const hold(mutex_);
        std::erase_if(heard_, [&](auto const& one) { return !members.contains(one.first); });
        members_ = std::move(members);
    }
    /// More often than `shard_limits::probe_after`, or about as often. One call at a time.
    void tick() {
        caller_->tick();
        server_.tick();
        auto const map = local_.map();
        if (map->empty() || around_.now() < next_report_) return;
        next_report_ = around_.now() + limits_.report_interval;
        report(*map);
    }
    void stop() {
        filler_.stop();
        caller_->stop();
        server_.stop();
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
            if (applied_by(node) >= draft.index) continue;
            auto const last = heard_.find(node);
            if (last == heard_.end() || !last->second.said.promise.admits_image(node, *draft.map, draft.index))
                return node;
        }
        return raft::nobody;
    }

    // ---- for who decides, and who shows ----

    std::shared_ptr<shard_map const> map() const { return local_.map(); }
    /// How often this node has asked others for rows.
    std::uint64_t calls() const {
        std::lock_guard const hold(mutex_);
        return caller_->calls() - node_questions_;
    }
    /// Sends a question that is about no shard. The node answers from its newest state, once it has applied as much as
    /// this one.
    pending_call ask_node(raft::node_id node, std::string question, milliseconds patience) {
        shard_request request{request_kind::question, ~storage::lsn_type{0}, server_.applied()};
        request.question = std::move(question);
        std::lock_guard const hold(mutex_);
        pending_call call = caller_->call({node}, 0, request, patience);
        ++node_questions_;
        return call;
    }
    /// The last one of each node, this one too. This one has none while its map is empty.
    std::map<raft::node_id, heard_report> reports() const {
        std::lock_guard const hold(mutex_);
        std::map<raft::node_id, heard_report> all;
        for (auto const& [node, one] : heard_) all[node] = {around_.now() - one.at, one.said, one.at - one.moved_at};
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
    void hear(raft::node_id from, shard_report said) {
        raft::log_index const applied = server_.applied();
        if (!said.is_answer && !reports_to(from)) {  // its map may list this node, which is far behind
            shard_report own = own_report(said.applied);
            own.is_answer = true;
            send(from, own);
        }
        std::lock_guard const hold(mutex_);
        last_report& last = heard_[from];
        bool const moves = said.applied > last.said.applied || said.applied >= applied || last.at == milliseconds{};
        if (moves) caller_->set_suspect(from, false);
        last = {around_.now(), said, std::max(last.most_applied, said.applied), moves ? around_.now() : last.moved_at};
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

    /// Without what it says of the progress of fills.
    shard_report own_report(raft::log_index fills_deferred_until) {
        shard_report own;
        own.applied = server_.applied();
        own.promise = filler_.defer_until(fills_deferred_until);
        local_.describe(own);
        return own;
    }
    void send(raft::node_id to, shard_report const& own) {
        shard_message m;
        m.body = codec::pack(own);
        send_about_shards(around_, to, m);
    }
    /// The most that any node has applied, if this one has applied nothing since its last report; else 0.
    raft::log_index stuck_behind() const {
        raft::log_index const applied = server_.applied();
        std::lock_guard const hold(mutex_);
        auto const own = heard_.find(local_.self());
        if (own == heard_.end() || own->second.said.applied != applied) return 0;
        raft::log_index most = 0;
        for (auto const& [node, one] : heard_) most = std::max(most, one.most_applied);
        return most;
    }

    void report(shard_map const& map) {
        shard_report own = own_report(stuck_behind());
        auto const fills = filler_.tick(map, own.applied);
        milliseconds const now = around_.now();

        std::unique_lock hold(mutex_);
        heard_[local_.self()] = {now, own, own.applied, now};
        past_needs const needs = needs_of_readers(now);
        storage::lsn_type const oldest =
            std::min(needs.all_from, needs.snapshots.empty() ? own.newest : needs.snapshots[0]);
        for (auto const& [number, fill] : fills) {
            own.bytes_filled[number] = fill.bytes;
            if (fill.done_at && (oldest >= fill.done_lsn || now - *fill.done_at > limits_.older_snapshots))
                own.fills_done.insert(number);
        }
        heard_[local_.self()].said = own;
        for (auto const& [node, distance] : members_) {
            if (node == local_.self()) continue;
            send(node, own);
            auto const known = heard_.find(node);
            if (known != heard_.end() && now - known->second.at > 5 * limits_.report_interval)
                caller_->set_suspect(node, true);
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
    local_shards<store_type>& local_;
    shard_limits const limits_;
    std::shared_ptr<shard_caller> const caller_;
    shard_server<store_type> server_;
    shard_filler<Shard> filler_;
    milliseconds next_report_{};  // of `tick`

    mutable std::mutex mutex_;  // taken before that of the caller
    std::map<raft::node_id, unsigned> members_;
    std::map<raft::node_id, last_report> heard_;
    std::pair<raft::log_index, milliseconds> refused_image_{};
    std::uint64_t node_questions_ = 0;
};

}  // namespace phantomdb::cluster
