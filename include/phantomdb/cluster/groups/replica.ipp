/// @file Follows the log of a `group_replica`, and serves its reads.
#pragma once

#include <phantomdb/cluster/groups/change_watch.hpp>
#include <phantomdb/cluster/groups/load_meter.hpp>
#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/oracle.hpp>
#include <phantomdb/cluster/groups/rebuild_record.hpp>
#include <phantomdb/cluster/groups/replica.hpp>
#include <phantomdb/cluster/groups/replica_surroundings.hpp>
#include <phantomdb/cluster/groups/saga_groups.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

group_replica::group_replica(group_node& node, group_id group, replica_parts parts, leader_services* services)
    : node_(node),
      group_(group),
      parts_(std::move(parts)),
      services_(services),
      history_(node.around(), group, node.time(), node.limits()),
      watch_(std::make_unique<change_watch>()),
      load_(std::make_unique<load_meter>()) {
    if (group_ != root_group) {
        around_ = std::make_unique<surroundings>(node.around(), group, *this);
        participant_ = std::make_unique<participant<mvcc::local_shard>>(*around_, shard(), *this);
    }
    installed();
}

group_replica::~group_replica() = default;

// ---- for the host ----

void group_replica::applied(std::span<storage::logged_batch const> batches) {
    for (storage::logged_batch const& batch : batches) {
        if (batch.is_own) load_->count_commit(batch.bytes);
    }
    if (!has_history()) {
        std::string const map_prefix = group_key(group_key_kind::map);
        auto const may_change_map = [&](storage::logged_batch const& batch) {
            return batch.bytes.find(map_prefix) != std::string_view::npos;
        };
        if (std::ranges::any_of(batches, may_change_map)) installed();
        return;
    }
    auto const map = group_ == root_group ? node_.map() : nullptr;
    auto const commits = history_.applied(batches, shard().stored());
    watch_->applied(commits, history_.position());
    if (leading_term() != 0) node_.sagas().applied(group_, commits);
    if (group_ != root_group) {
        for (mvcc::queued_commit const& commit : commits) node_.root().shard().changes().count(*commit.batch);
        if (mvcc::feed_clock& readers = node_.root().shard().feed(); readers.is_awaited())
            readers.announce(mvcc::newest_commit_time(shard().stored()));
    } else if (node_.map() != map) {
        node_.map_changed();
    }
}

void group_replica::installed() {
    storage::database_snapshot const stored = shard().stored();
    if (group_ == root_group && !has_history() && group_map::read(stored).empty()) return;
    if (shard().epoch() == 0) shard().held().forget_all();  // A Raft snapshot may have skipped their outcomes.
    history_.reset(stored);
    watch_->end();
    shard().keep_commits_from(stored.lsn());
    parts_.times->stamp_by(group_, node_.around(),
                           [&node = node_](std::uint64_t count) { return node.times().issue_stamps(count); });
    has_history_ = true;
    if (group_ != root_group) return;
    shard().route_by(node_);
    node_.map_changed();
}

void group_replica::begin_epoch() {
    // Earlier oracles have issued no time above their bound, and may have served snapshots up to it.
    if (group_ == root_group) node_.time().raise(stored_number(shard().stored(), group_key(group_key_kind::bound)));
}

void group_replica::follow(bool is_leader, raft::term_number term) {
    bool const has_led = leading_term_.exchange(is_leader ? term : 0) != 0;
    history_.wake();
    if (group_ == root_group) return;
    if (has_led) shard().locks().break_waits();
    if (is_leader) node_.announce(group_, term);
}

bool group_replica::hold_writers(bool holds) {
    shard().set_handing_over(holds);
    return !shard().has_admitted_writers() && participant_->transactions() == 0;
}

// ---- for the node ----

void group_replica::receive(raft::node_id from, call_message message) {
    participant_->receive(from, std::move(message));
}

void group_replica::tick() {
    watch_->expire(node_.around().now());
    if (participant_ != nullptr) participant_->tick();
}

void group_replica::stop() {
    leading_term_ = 0;
    history_.stop();
    if (participant_ == nullptr) return;
    participant_->stop();
    shard().locks().break_waits();
}

std::uint64_t group_replica::require_leader() const {
    std::uint64_t const epoch = shard().epoch();
    if (epoch == 0) throw not_served_here();
    return epoch;
}

bool group_replica::is_rebuilding() const {
    return has_rebuild_ && find_unfinished_rebuild(node_.root().shard().stored(), group_);
}

void group_replica::require_repaired_rows(group_time time) const {
    auto const rebuild = has_rebuild_ ? find_rebuild(node_.root().shard().stored(), group_) : std::nullopt;
    if (!rebuild) return;
    if (rebuild->stage != rebuild_stage::finished) throw not_served_here();
    if (time >= rebuild->gap_to) return;
    throw error(errc::serialization_failure,
                "Raft group " + std::to_string(group_) + " was rebuilt after this snapshot")
        .with_hint("Run the transaction again.");
}

// ---- reads ----

storage::lsn_type group_replica::close_below(group_time time, std::uint64_t epoch) {
    storage::lsn_type const proposed = time != newest_time ? parts_.times->close_below(time, epoch) : 0;
    auto const is_deposed = [&] { return shard().epoch() != epoch; };
    try {
        catch_up();
    } catch (error const& failure) {
        if (failure.code != no_leader_answers) throw;
        throw not_served_here();
    }
    if (!history_.await_position(proposed, node_.limits().patience, is_deposed) || is_deposed())
        throw not_served_here();
    return history_.position();
}

opened_moment group_replica::open(read_point const& point) {
    if (!has_history()) throw not_served_here();
    opened_moment opened;
    opened.time = point.time;
    std::optional<group_moment> moment;
    if (point.barrier) {
        opened.barrier = *point.barrier;
        if (opened.barrier == read_point::any_later_entry && history_.has_passed(point.time))
            opened.barrier = history_.position();
        if (history_.position() < opened.barrier) throw not_served_here();
        moment = point.time == newest_time ? history_.at_position(opened.barrier) : history_.at_time(point.time);
    } else {
        opened.epoch = require_leader();
        bool const is_trusted = point.trusted_epoch == opened.epoch || point.trusted_epoch == read_point::any_epoch;
        if (point.time != newest_time || !is_trusted) opened.barrier = close_below(point.time, opened.epoch);
        moment = history_.at_time(point.time);
        if (point.time == newest_time) opened.barrier = moment->position;
    }
    if (!moment) {
        throw error(errc::serialization_failure,
                    "Raft group " + std::to_string(group_) + " no longer keeps its rows as of this snapshot")
            .with_detail("Its replicas have restarted or moved, or have been unable to reach this node for a while.")
            .with_hint("Run the transaction again.");
    }
    PHANTOMDB_ASSERT(point.time != newest_time || moment->position <= opened.barrier);
    opened.moment = *std::move(moment);
    return opened;
}

resolved_moment group_replica::resolve(opened_moment const& opened, wanted_keys const& wanted,
                                       mvcc::interrupt const* cancel) const {
    auto const late = history_.late_commits(
        opened.moment, opened.time, [&](storage::write_batch const& writes) { return wanted.overlaps(writes); },
        cancel);
    resolved_moment resolved{snapshot_of(shard(), opened.moment, late, wanted), {}};
    for (mvcc::queued_commit const& commit : late) resolved.late_commits.push_back(commit.lsn);
    PHANTOMDB_ASSERT(late.empty() || late.front().lsn > opened.moment.position);  // No commit counts twice.
    return resolved;
}

read_result group_replica::read(opened_moment const& opened, read_request const& request,
                                mvcc::interrupt const* cancel) const {
    if (!request.claims.empty()) require_repaired_rows(opened.time);
    // A snapshot with a time has the schema version and the map of that time, so it need not wait for their changes.
    bool const reads_version = opened.time == newest_time;
    std::string const version_key = group_key(group_key_kind::schema_version);
    wanted_keys wanted{request.keys, request.range};
    for (auto const& range : request.first_ranges) {
        if (!wanted.range) wanted.range = range;
        wanted.range->second = std::max(wanted.range->second, range.second);
    }
    if (reads_version) wanted.keys.push_back(version_key);
    for (shard_claim const& claim : request.claims) wanted.keys.push_back(ownership_key(claim.number));
    std::ranges::sort(wanted.keys);
    resolved_moment resolved = resolve(opened, wanted, cancel);
    storage::database_snapshot const& snapshot = resolved.snapshot;

    read_result result;
    result.position = opened.moment.position;
    result.barrier = opened.barrier;
    result.epoch = opened.epoch;
    result.late_commits = std::move(resolved.late_commits);
    if (reads_version) result.schema_version = stored_number(snapshot, version_key);
    result.is_moved = std::ranges::any_of(request.claims, [&](shard_claim const& claim) {
        return stored_number(snapshot, ownership_key(claim.number)) != claim.generation;
    });
    if (result.is_moved) return result;
    if (opened.epoch != 0 && !request.claims.empty()) {
        load_->reads.count([&](auto const& add) {
            for (std::string const& key : request.keys) add(key);
            if (request.range) add(request.range->first);
        });
    }

    std::vector<std::string_view> const keys(request.keys.begin(), request.keys.end());
    std::vector<std::optional<storage::stored_value>> values(keys.size());
    if (!keys.empty()) snapshot.get_many(keys, values);
    result.rows.reserve(values.size());
    for (auto const& value : values)
        result.rows.push_back(value ? found_row{true, std::string(value->value), value->lsn} : found_row{});
    if (request.range)
        result.page =
            page_of(snapshot, request.range->first, request.range->second, request.is_backward, request.page_bytes);
    for (auto const& [from, to] : request.first_ranges)
        result.first_pages.push_back(page_of(snapshot, from, to, false, request.page_bytes));
    return result;
}

followed_row group_replica::follow_row(followed_row row) {
    require_leader();
    return history_.follow(shard().history(), std::move(row));
}

}  // namespace phantomdb::cluster
