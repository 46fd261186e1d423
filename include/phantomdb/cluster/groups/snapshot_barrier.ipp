/// @file Places, releases and awaits the holds of SERIALIZABLE snapshots.
#pragma once

#include <phantomdb/cluster/groups/snapshot_barrier.hpp>

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>

#include <algorithm>
#include <utility>
#include <vector>

namespace phantomdb::cluster {

snapshot_barrier::snapshot_barrier(group_node& node) : node_(node) {
    for (auto const kind : {group_request_kind::hold, group_request_kind::release})
        node.serve(kind, [this, kind](group_replica&, std::string_view body, mvcc::interrupt const*) {
            return serve(kind, body);
        });
    node.serve(group_request_kind::epoch, [](group_replica& replica, std::string_view, mvcc::interrupt const*) {
        std::uint64_t const epoch = replica.require_leader();
        replica.close_below(newest_time, epoch);
        return codec::pack(epoch);
    });
}

// ---- on the snapshot's node ----

barrier_time snapshot_barrier::issue() {
    constexpr milliseconds cancel_poll{20};
    std::unique_lock lock(rounds_mutex_);
    if (next_round_ == nullptr) next_round_ = std::make_shared<round>();
    std::shared_ptr<round> const own = next_round_;
    auto const can_go_on = [&] { return own->is_over || !has_running_round_; };
    for (; !can_go_on(); check_cancelled()) node_.around().wait(lock, rounds_changed_, can_go_on, cancel_poll);
    if (own->is_over) {
        lock.unlock();
        return own->result ? *own->result : issue_with_retries();  // The round's error may be its session's alone.
    }

    PHANTOMDB_ASSERT(own == next_round_);
    next_round_.reset();
    has_running_round_ = true;
    lock.unlock();
    auto const end_round = [&] {
        lock.lock();
        own->is_over = true;
        has_running_round_ = false;
        rounds_changed_.notify_all();
    };
    try {
        own->result = issue_with_retries();
    } catch (...) {
        end_round();
        throw;
    }
    end_round();
    return *own->result;
}

barrier_time snapshot_barrier::issue_with_retries() {
    constexpr int most_attempts = 3, growth = 4;
    constexpr milliseconds shortest_hold{100}, longest_hold{2000};
    std::set<raft::node_id> silent;
    milliseconds hold_for = std::max(shortest_hold, 2 * last_duration_.load());
    for (int attempt = 1;; ++attempt, hold_for *= growth) {
        milliseconds const start = node_.around().now();
        barrier_time time = issue_once(std::min(hold_for, longest_hold), silent);
        if (silent.empty()) last_duration_ = node_.around().now() - start;
        auto const needs_retry = [&](group_id group) {
            return !time.covered.contains(group) && node_.has_leader(group) && !silent.contains(node_.leader_of(group));
        };
        if (attempt == most_attempts || std::ranges::none_of(node_.map()->ready_groups(), needs_retry)) return time;
    }
}

barrier_time snapshot_barrier::issue_once(milliseconds hold_for, std::set<raft::node_id>& silent) {
    node_messages holds, releases;
    for (group_id const group : node_.map()->ready_groups()) {
        raft::node_id const leader = node_.leader_of(group);
        if (group != root_group && node_.has_leader(group) && !silent.contains(leader) &&
            node_.around().has_barriers(leader))
            holds[leader] = codec::pack(std::int64_t{hold_for.count()});
    }
    std::map<raft::node_id, group_epochs> intact;
    for (auto const& [leader, bytes] : ask_all(group_request_kind::hold, holds)) {
        auto reply = codec::unpack<hold_reply>(bytes);
        releases[leader] = codec::pack(reply.id);
        intact[leader] = std::move(reply.epochs);
    }

    barrier_time time{node_.times().issue()};
    PHANTOMDB_ASSERT(node_.time().now() >= time.issued.time);  // The releases carry this node's time.

    node_messages const replies = ask_all(group_request_kind::release, releases);
    for (auto const& [leader, request] : holds) {
        if (!replies.contains(leader)) silent.insert(leader);
        if (!replies.contains(leader) || !codec::unpack<bool>(replies.at(leader))) intact.erase(leader);
    }
    find_covered_groups(time, intact);
    return time;
}

void snapshot_barrier::find_covered_groups(barrier_time& time, std::map<raft::node_id, group_epochs> const& intact) {
    struct confirmation {
        group_id group;
        std::uint64_t epoch;
        pending_call call;
    };
    std::vector<confirmation> confirmations;
    node_.await_root(time.issued.barrier);
    auto const map = node_.map();
    for (auto const& [group, record] : map->groups()) {
        raft::node_id const leader = node_.leader_of(group);
        auto const held = intact.find(leader);
        auto const has_held = [&](auto const& replica) { return intact.contains(replica.second); };
        // A leader of an earlier release knows no holds, and its group must stay readable during an upgrade.
        if (!node_.around().has_barriers(leader) || std::ranges::all_of(record.replicas, has_held)) {
            time.covered.insert(group);
        } else if (held != intact.end() && held->second.contains(group)) {
            confirmations.push_back(
                {group, held->second.at(group), node_.send(leader, group, group_request_kind::epoch, {})});
        }
    }
    for (auto& [group, epoch, call] : confirmations) {
        auto const reply = node_.await(call, nullptr);
        if (reply && codec::unpack<std::uint64_t>(*reply) == epoch) time.covered.insert(group);
    }
}

snapshot_barrier::node_messages snapshot_barrier::ask_all(group_request_kind kind, node_messages const& requests) {
    node_messages replies;
    std::vector<std::pair<raft::node_id, pending_call>> calls;
    for (auto const& [node, body] : requests) {
        if (node == node_.self()) replies[node] = serve(kind, body);
        else calls.emplace_back(node, node_.send(node, root_group, kind, body));
    }
    for (auto& [node, call] : calls) {
        if (auto reply = node_.await(call, nullptr)) replies[node] = *std::move(reply);
    }
    return replies;
}

// ---- on a leader ----

std::string snapshot_barrier::serve(group_request_kind kind, std::string_view body) {
    if (kind == group_request_kind::release) {
        std::lock_guard const lock(holds_mutex_);
        bool const is_intact = hold_deadlines_.erase(codec::unpack<std::uint64_t>(body)) > 0;
        has_holds_ = !hold_deadlines_.empty();
        holds_changed_.notify_all();
        return codec::pack(is_intact);
    }
    hold_reply reply{node_.unique_number(), {}};
    for (auto const& replica : node_.replicas()) {
        if (raft::term_number const term = replica->leading_term()) reply.epochs[replica->group()] = term;
    }
    milliseconds const now = node_.around().now();
    std::lock_guard const lock(holds_mutex_);
    std::erase_if(hold_deadlines_, [&](auto const& hold) { return hold.second + node_.limits().patience < now; });
    hold_deadlines_[reply.id] = now + milliseconds(codec::unpack<std::int64_t>(body));
    has_holds_ = true;
    return codec::pack(reply);
}

void snapshot_barrier::await_holds() {
    if (!has_holds_) return;
    std::unique_lock lock(holds_mutex_);
    for (auto const met = hold_deadlines_; auto const& hold : met) {
        auto const is_released = [&] { return !hold_deadlines_.contains(hold.first); };
        milliseconds const left = hold.second - node_.around().now();
        if (left.count() > 0 && !is_released()) node_.around().wait(lock, holds_changed_, is_released, left);
        hold_deadlines_.erase(hold.first);
    }
    has_holds_ = !hold_deadlines_.empty();
}

}  // namespace phantomdb::cluster
