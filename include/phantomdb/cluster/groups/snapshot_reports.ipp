/// @file Reports open snapshots, and lets the replicas of a node forget the other states.
#pragma once

#include <phantomdb/cluster/groups/node.hpp>
#include <phantomdb/cluster/groups/snapshot_reports.hpp>
#include <phantomdb/cluster/groups/two_phase.hpp>
#include <phantomdb/codec/archive.hpp>

#include <algorithm>

namespace phantomdb::cluster {

snapshot_reports::entry::~entry() {
    if (!place_) return;
    std::lock_guard const hold(reports_.mutex_);
    reports_.open_.erase(*place_);
}

snapshot_reports::open_snapshot& snapshot_reports::entry::listed() {
    if (!place_) place_ = reports_.open_.emplace(reports_.open_.end());
    return **place_;
}

void snapshot_reports::entry::await_time() {
    std::lock_guard const hold(reports_.mutex_);
    open_snapshot& own = listed();
    if (own.time == 0) own.floor = std::min(own.floor, reports_.node_.time().now());
}

void snapshot_reports::entry::set_time(group_time time) {
    std::lock_guard const hold(reports_.mutex_);
    listed().time = time;
    listed().floor = newest_time;
}

void snapshot_reports::entry::set_serializable() {
    std::lock_guard const hold(reports_.mutex_);
    listed().is_serializable = true;
}

void snapshot_reports::entry::add_position(group_id group, storage::lsn_type position) {
    std::lock_guard const hold(reports_.mutex_);
    listed().positions.emplace_back(group, position);
}

void snapshot_reports::tick() {
    if (node_.around().now() < next_report_ || is_reporting_.exchange(true)) return;
    next_report_ = node_.around().now() + node_.limits().report_interval;
    auto const task = [this] {
        try {
            report();
        } catch (std::exception const&) {
            is_reporting_ = false;  // The next report tries again.
            return;
        }
        is_reporting_ = false;
    };
    if (!node_.spawn(task)) is_reporting_ = false;
}

snapshot_needs snapshot_reports::own_needs() {
    snapshot_needs needs;
    needs.finished_below[node_.process()] = node_.commits().finished_below();
    std::lock_guard const hold(mutex_);
    needs.floor = node_.time().now();
    for (open_snapshot const& one : open_) {
        needs.floor = std::min(needs.floor, one.floor);
        needs.positions.insert(one.positions.begin(), one.positions.end());
        if (one.time == 0) continue;
        needs.times.insert(one.time);
        if (one.is_serializable) needs.serializable_floor = std::min(needs.serializable_floor, one.time - 1);
    }
    needs.serializable_floor = std::min(needs.serializable_floor, needs.floor);
    return needs;
}

void snapshot_reports::report() {
    std::optional<snapshot_needs> needs;
    try {
        std::string const own = codec::pack(node_needs{node_.self(), own_needs()});
        needs = codec::unpack<std::optional<snapshot_needs>>(
            node_.ask(root_group, group_request_kind::report, own, nullptr, node_.limits().request_silence));
    } catch (error const& failure) {
        if (failure.code != no_leader_answers) throw;
    }
    bool const is_current = needs.has_value();
    if (is_current) last_needs_ = std::move(needs);
    // Older needs still hold, because every later snapshot has a time above their floor.
    for (auto const& replica : node_.replicas()) {
        replica->history().forget(last_needs_ ? &*last_needs_ : nullptr);
        if (!is_current) continue;
        if (auto const horizon = replica->history().at_time(last_needs_->serializable_floor + 1))
            replica->shard().keep_commits_from(horizon->position);
    }
    if (is_current) node_.commits().forget_records(last_needs_->finished_below);
}

std::optional<snapshot_needs> snapshot_reports::merge(node_needs report) {
    std::uint64_t const epoch = node_.root().require_leader();
    milliseconds const now = node_.around().now();
    std::lock_guard const hold(mutex_);
    if (std::exchange(epoch_, epoch) != epoch) {
        heard_.clear();
        leads_since_ = now;
    }
    heard_[report.node] = {now, std::move(report.needs)};
    std::erase_if(heard_, [&](auto const& one) { return now - one.second.first > node_.limits().silence; });
    if (now - leads_since_ < 2 * node_.limits().request_silence) return std::nullopt;

    snapshot_needs all;
    for (auto const& [node, heard] : heard_) {
        snapshot_needs const& needs = heard.second;
        all.floor = std::min(all.floor, needs.floor);
        all.serializable_floor = std::min(all.serializable_floor, needs.serializable_floor);
        all.times.insert(needs.times.begin(), needs.times.end());
        all.positions.insert(needs.positions.begin(), needs.positions.end());
        all.finished_below.insert(needs.finished_below.begin(), needs.finished_below.end());
    }
    return all;
}

bool snapshot_reports::may_read(std::optional<group_id> group, group_time time) {
    std::uint64_t const epoch = node_.root().shard().epoch();
    std::lock_guard const hold(mutex_);
    if (epoch != epoch_ || node_.around().now() - leads_since_ < 2 * node_.limits().request_silence) return true;
    return std::ranges::any_of(heard_, [&](auto const& heard) {
        snapshot_needs const& needs = heard.second.second;
        return needs.floor < time || (!needs.times.empty() && *needs.times.begin() < time) ||
               std::ranges::any_of(needs.positions, [&](auto const& position) { return position.first == group; });
    });
}

}  // namespace phantomdb::cluster
