/// @file Serves the requests of the mover and its planner.
#pragma once

#include <phantomdb/cluster/groups/move_requests.hpp>
#include <phantomdb/cluster/shards/shard_sizes.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::cluster {

namespace {

/// Returns once the watch has seen all commits so far, and the outcomes of the prepared ones that it concerns.
void await_watched_commits(group_node& node, group_replica& replica, std::uint64_t id, mvcc::interrupt const* cancel) {
    auto const ranges = replica.watch().ranges(id);
    if (!ranges) return;
    auto const is_watched = [&](storage::write_batch const& writes) {
        return std::ranges::any_of(*ranges,
                                   [&](key_range const& range) { return wanted_keys{{}, range}.overlaps(writes); });
    };
    replica.history().late_commits(replica.open({}).moment, newest_time, is_watched, cancel);
    for (storage::lsn_type const position = replica.history().position(); !replica.watch().has_seen(position);)
        node.pause(std::chrono::milliseconds(1));
}

/// A transaction from before the cluster had groups may have row locks, but no lock that stands for their object.
bool may_have_row_locks(mvcc::lock_table const& locks, std::vector<key_range> const& ranges) {
    // The table does not list all locks of a transaction that has this many.
    constexpr std::size_t least_bulk_locks = 16;
    struct holder {
        std::size_t locks = 0;
        bool knows_groups = false;
    };
    std::map<std::uint64_t, holder> holders;
    bool is_locked = false;
    locks.for_each_held([&](std::uint64_t transaction, std::string_view key, mvcc::lock_mode) {
        ++holders[transaction].locks;
        holders[transaction].knows_groups |= storage::object_of(key) == schema::group_records_id;
        is_locked |= std::ranges::any_of(
            ranges, [&](key_range const& range) { return key >= range.first && key < range.second; });
    });
    return is_locked || std::ranges::any_of(holders, [&](auto const& entry) {
               return entry.second.locks >= least_bulk_locks && !entry.second.knows_groups;
           });
}

std::set<std::uint64_t> holders_of(mvcc::lock_table const& locks, std::vector<key_range> const& ranges) {
    std::set<std::string_view> keys;
    for (key_range const& range : ranges) keys.insert(range.first);
    std::set<std::uint64_t> holders;
    locks.for_each_held([&](std::uint64_t transaction, std::string_view key, mvcc::lock_mode) {
        if (keys.contains(key)) holders.insert(transaction);
    });
    return holders;
}

ranges_size measure_ranges(mvcc::local_shard const& shard, move_request const& request) {
    mvcc::read_view<storage::database_store> const view(shard.with_staged(shard.stored()), {}, nullptr);
    shard_size size;
    for (auto const& [from, to] : request.ranges) measure_span(view, from, to, size);
    ranges_size result{size.bytes, {}};
    if (size.bytes <= request.id) return result;
    shard_piece const& largest = *std::ranges::max_element(size.pieces, {}, &shard_piece::bytes);
    // The rows that share the first shard key may reach beyond the middle.
    for (std::uint64_t const rank : {largest.keys / 2, largest.keys - largest.keys / 4, largest.keys})
        result.middle_keys.push_back(detail::key_at_rank(view, largest, rank));
    return result;
}

}  // namespace

std::string serve_move_request(group_node& node, group_replica& replica, move_request const& request,
                               mvcc::interrupt const* cancel) {
    switch (request.kind) {
        case move_request_kind::watch: {
            replica.require_leader();
            std::uint64_t const id = node.unique_number();
            replica.watch().begin(id, request.ranges, node.around().now());
            // The watch is in place first, so that it misses no commit behind this position.
            replica.watch().applied({}, replica.history().position());
            return codec::pack(id);
        }
        case move_request_kind::last_changes: await_watched_commits(node, replica, request.id, cancel); [[fallthrough]];
        case move_request_kind::changes:
            return codec::pack(replica.watch().take(request.id, request.round, node.around().now()));
        case move_request_kind::unwatch: replica.watch().end(request.id); return codec::pack(true);
        case move_request_kind::row_locks:
            return codec::pack(replica.require_leader() != request.id ||
                               may_have_row_locks(replica.shard().locks(), request.ranges));
        case move_request_kind::size: return codec::pack(measure_ranges(replica.shard(), request));
        case move_request_kind::holders:
            replica.require_leader();
            return codec::pack(holders_of(replica.shard().locks(), request.ranges));
        case move_request_kind::load:
            replica.require_leader();
            return codec::pack(group_load{replica.load().commits.take(), replica.load().reads.take()});
    }
    throw error(errc::feature_not_supported, "this node does not know the request of the rebalancer");
}

}  // namespace phantomdb::cluster
