/// @file Collects the lock waits of all Raft groups, and ends the victims of cycles.
#pragma once

#include <phantomdb/cluster/groups/deadlocks.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::cluster {

std::vector<lock_wait_edges> waits_in(group_replica const& replica) {
    auto const name = [&](std::uint64_t cluster_id, std::uint64_t owner) {
        return cluster_id != 0 ? lock_wait_edges::transaction_name(0, cluster_id)
                               : lock_wait_edges::transaction_name(replica.group() + std::uint64_t{1}, owner);
    };
    std::vector<lock_wait_edges> waits;
    for (auto const& request : replica.shard().locks().waits()) {
        lock_wait_edges& wait = waits.emplace_back();
        wait.group = replica.group();
        wait.owner = request.transaction;
        wait.since = request.since.time_since_epoch().count();
        wait.gives_way = request.identity.gives_way;
        wait.waiter = name(request.identity.id, request.transaction);
        wait.key = request.key;
        wait.mode = request.mode;
        for (auto const& blocker : request.blockers) {
            wait.blockers.push_back(name(blocker.cluster_id, blocker.transaction));
            wait.blocker_locks.emplace_back(blocker.mode, blocker.is_granted);
        }
    }
    return waits;
}

bool is_deadlock_victim(lock_wait_edges const& wait, std::vector<lock_wait_edges> const& all) {
    std::multimap<lock_wait_edges::transaction_name, lock_wait_edges const*> unvisited;
    std::vector<lock_wait_edges const*> reached;
    for (lock_wait_edges const& other : all) {
        if (other.rank() < wait.rank()) unvisited.emplace(other.waiter, &other);
        if (other.rank() == wait.rank()) reached.push_back(&other);
    }
    while (!reached.empty()) {
        lock_wait_edges const* const next = reached.back();
        reached.pop_back();
        for (auto const& blocker : next->blockers) {
            if (blocker == wait.waiter) return true;
            while (auto const entry = unvisited.extract(blocker)) reached.push_back(entry.mapped());
        }
    }
    return false;
}

void deadlock_detector::tick() {
    constexpr std::chrono::milliseconds first_pause{100}, longest_pause{1000};
    std::vector<lock_wait_edges> lasting;
    std::set<wait_name> current;
    for (auto const& replica : node_.replicas()) {
        for (lock_wait_edges& wait : waits_in(*replica)) {
            current.insert(wait.rank());
            if (seen_.contains(wait.rank())) lasting.push_back(std::move(wait));
        }
    }
    seen_ = std::move(current);
    bool const has_new =
        std::ranges::any_of(lasting, [&](auto const& wait) { return !searched_.contains(wait.rank()); });
    auto const now = node_.around().now();
    if (lasting.empty() || (!has_new && now < next_search_) || is_searching_.exchange(true)) return;

    pause_ = has_new ? first_pause : std::min(2 * pause_, longest_pause);
    next_search_ = now + pause_;
    searched_.clear();
    for (lock_wait_edges const& wait : lasting) searched_.insert(wait.rank());
    auto const task = [this, own = std::move(lasting)] {
        try {
            search(own);
        } catch (std::exception const&) {
            is_searching_ = false;  // The next search tries again.
            return;
        }
        is_searching_ = false;
    };
    if (!node_.spawn(task)) is_searching_ = false;
}

void deadlock_detector::search(std::vector<lock_wait_edges> own) const {
    std::vector<lock_wait_edges> const first = collect_waits(node_, node_.map()->ready_groups());
    std::erase_if(own, [&](lock_wait_edges const& wait) { return !is_deadlock_victim(wait, first); });
    if (own.empty()) return;

    // The groups answer at different moments. Only edges that both collections have existed at one moment.
    std::vector<lock_wait_edges> lasting = collect_waits(node_, node_.map()->ready_groups());
    std::erase_if(lasting, [&](lock_wait_edges& wait) {
        auto const earlier = std::ranges::find(first, wait.rank(), &lock_wait_edges::rank);
        if (earlier == first.end()) return true;
        std::erase_if(wait.blockers,
                      [&](auto const& blocker) { return std::ranges::count(earlier->blockers, blocker) == 0; });
        return false;
    });
    for (lock_wait_edges const& wait : own) {
        auto const replica = node_.replica(wait.group);
        if (replica == nullptr || !is_deadlock_victim(wait, lasting)) continue;
        using clock = std::chrono::system_clock;
        replica->shard().locks().break_deadlock(wait.owner, clock::time_point(clock::duration(wait.since)));
    }
}

std::vector<lock_wait_edges> collect_waits(group_node& node, std::vector<group_id> const& groups) {
    std::vector<std::vector<lock_wait_edges>> by_group(groups.size());
    node.in_parallel(groups.size(), [&](std::size_t i) {
        try {
            by_group[i] = codec::unpack<std::vector<lock_wait_edges>>(
                node.ask(groups[i], group_request_kind::waits, {}, nullptr, node.limits().report_interval));
        } catch (std::exception const&) {
            by_group[i].clear();  // A group without a leader has no locks.
        }
    });
    std::vector<lock_wait_edges> all;
    for (auto const& waits : by_group) all.insert(all.end(), waits.begin(), waits.end());
    return all;
}

}  // namespace phantomdb::cluster
