/// @file Binds the groups of a `group_snapshot` to positions, and gets its requests to replicas.
#pragma once

#include <phantomdb/cluster/groups/group_plan.hpp>
#include <phantomdb/cluster/groups/snapshot.hpp>
#include <phantomdb/codec/archive.hpp>
#include <phantomdb/mvcc/options.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::cluster {

namespace {

/// Leaves out the prepared commits, whose outcomes may never come. No later commit of the group depends on them.
opened_moment without_prepared(group_moment moment) {
    moment.prepared.clear();
    storage::lsn_type const position = moment.position;
    return {std::move(moment), newest_time, position};
}

/// Returns nothing if the leader should serve the read instead, so that a session sees its own commits.
std::optional<opened_moment> open_as_it_is(group_node& node, group_replica const& replica) {
    auto const map = node.map();
    auto const record = map->groups().find(replica.group());
    // A replica that has left its group gets no more commits.
    if (record == map->groups().end() || !voting_nodes(record->second).contains(node.self())) return std::nullopt;
    storage::lsn_type const own_position = node.own_position_in(replica.group());
    group_moment moment = replica.history().newest();
    auto const is_own = [&](auto const& commit) { return commit->id.process == node.process(); };
    bool const lacks_own = moment.position < own_position || std::ranges::any_of(moment.prepared, is_own);
    if (lacks_own && node.has_leader(replica.group())) return std::nullopt;
    return without_prepared(std::move(moment));
}

read_result result_without_rows(read_request const& request) {
    read_result result;
    result.rows.resize(request.keys.size());
    result.page = {{}, true};
    result.first_pages.resize(request.first_ranges.size(), result.page);
    return result;
}

}  // namespace

void group_snapshot::read_own_replicas() const {
    mode_ = read_mode::own_replicas;
    map_ = std::make_shared<group_map const>(group_map::read(root_));
    only_group_ = root_group;  // It never gets a time.
    for (auto const& replica : node_.replicas()) {
        if (replica->history().is_retired()) continue;
        group_moment moment =
            replica->group() == root_group ? group_moment{root_, {}, {}, root_.lsn()} : replica->history().newest();
        install(replica->group(), replica, without_prepared(std::move(moment)));
    }
}

bool group_snapshot::read_own_replica_of(std::set<std::uint32_t> const& objects) const {
    cluster_metadata metadata = node_.root().history().metadata();
    std::set<group_id> groups;
    read_request ownership;
    for (std::uint32_t const object : objects) {
        object_rule const* const rule = metadata.map->rule_of(object);
        if (rule == nullptr) return false;
        for (group_shard const& shard : metadata.map->shards_of(rule->family)) {
            groups.insert(shard.group);
            if (groups.size() > 1) return false;
            ownership.claims.insert({shard.number, shard.generation});
        }
    }
    if (groups.empty() || metadata.schema_version != schema_version()) return false;
    group_id const group = *groups.begin();
    auto replica = node_.replica(group);
    if (replica == nullptr) return false;
    group_moment const root{root_, {}, {}, root_.lsn()};
    auto opened = group == root_group ? without_prepared(root) : open_as_it_is(node_, *replica);
    if (!opened) return false;
    try {
        read_result const result = replica->read(*opened, ownership, nullptr);
        if (result.is_moved || result.schema_version != schema_version()) return false;
    } catch (not_served_here const&) {
        return false;  // The group is being rebuilt.
    }

    mode_ = read_mode::own_replicas;
    map_ = std::move(metadata.map);
    only_group_ = group;
    install(root_group, node_.replica(root_group), without_prepared(root));
    install(group, std::move(replica), *std::move(opened));
    return true;
}

std::vector<read_result> group_snapshot::read_all(request_list& requests) const {
    // The requests to other nodes leave first, so that all groups work at once.
    std::vector<std::optional<pending_call>> calls(requests.size());
    for (std::size_t i = 0; requests.size() > 1 && !skips_other_groups_ && i < requests.size(); ++i) {
        auto& [group, request] = requests[i];
        shared_binding const known = find_binding(group);
        raft::node_id const leader = node_.leader_of(group);
        bool const may_be_local =
            group == root_group || leader == node_.self() ||
            ((known != nullptr || mode_ == read_mode::attempt) && node_.replica(group) != nullptr);
        if (may_be_local || leader == raft::nobody) continue;
        request.point = point_of(group, known);
        calls[i].emplace(node_.send(leader, group, group_request_kind::read, codec::pack(request)));
    }
    std::vector<read_result> results;
    results.reserve(requests.size());
    for (std::size_t i = 0; i < requests.size(); ++i) {
        auto& [group, request] = requests[i];
        std::optional<std::string> reply;
        try {
            if (calls[i]) reply = node_.await(*calls[i], nullptr);
        } catch (error const& failure) {
            if (failure.code != errc::serialization_failure) throw;  // Another replica may still have the state.
        }
        if (reply) results.push_back(codec::unpack<read_result>(*reply));
        else results.emplace_back();
        if (!reply || !accept(group, request, results.back())) results.back() = read_in(group, request);
    }
    return results;
}

read_result group_snapshot::read_in(group_id group, read_request& request) const {
    if (skips_other_groups_ && find_binding(group) == nullptr) return result_without_rows(request);
    for (;;) {
        shared_binding const known = bind_locally(group, request);
        std::optional<read_result> result;
        try {
            if (known != nullptr && known->replica != nullptr)
                result = known->replica->read(known->opened, request, nullptr);
        } catch (not_served_here const&) {
            result.reset();  // The replica has stopped, or a Raft snapshot has skipped an outcome.
        }
        if (!result) result = read_remotely(group, request, known);
        if (accept(group, request, *result)) return *std::move(result);
    }
}

read_result group_snapshot::read_remotely(group_id group, read_request& request, shared_binding const& known) const {
    request.point = point_of(group, known);
    if (auto result = known != nullptr ? ask_replicas(group, request) : std::nullopt) return *std::move(result);
    try {
        return codec::unpack<read_result>(node_.ask(group, group_request_kind::read, codec::pack(request)));
    } catch (error const& failure) {
        if (failure.code != errc::serialization_failure || request.point.time == newest_time) throw;
        // The leader has joined or restarted since the snapshot's time.
        request.point.barrier = read_point::any_later_entry;
        if (auto result = ask_replicas(group, request)) return *std::move(result);
        throw;
    }
}

std::optional<read_result> group_snapshot::ask_replicas(group_id group, read_request const& request) const {
    auto const map = node_.map();
    auto const record = map->groups().find(group);
    if (record == map->groups().end()) return std::nullopt;
    std::vector<raft::node_id> nodes;
    for (auto const& [replica, node] : record->second.replicas) {
        if (node != node_.self() || request.point.barrier == read_point::any_later_entry) nodes.push_back(node);
    }
    std::ranges::partition(nodes, [leader = node_.leader_of(group)](raft::node_id node) { return node == leader; });
    std::string const body = codec::pack(request);
    for (raft::node_id const node : nodes) {
        try {
            pending_call call = node_.send(node, group, group_request_kind::read, body);
            if (auto const reply = node_.await(call, nullptr)) return codec::unpack<read_result>(*reply);
        } catch (error const& failure) {
            if (failure.code != errc::serialization_failure) throw;  // Another replica may still have the state.
        }
    }
    return std::nullopt;
}

bool group_snapshot::accept(group_id group, read_request const& request, read_result const& result) const {
    refuse_outdated(group, result);
    std::lock_guard const hold(mutex_);
    if (covered_groups_ && !covered_groups_->contains(group)) {
        throw error(errc::serialization_failure, "could not serialize access, because Raft group " +
                                                     std::to_string(group) +
                                                     " had no reachable leader when the snapshot was taken")
            .with_hint("Run the transaction again.");
    }
    shared_binding& known = bindings_[group];
    if (known == nullptr) {
        known = std::make_shared<binding const>(binding{result.position, result.barrier, nullptr, {}});
        if (time_ == 0) entry_.add_position(group, result.position);
    } else if (time_ == 0 && known->position != result.position) {
        return false;
    }
    // Only a time makes the reads of two groups one snapshot.
    PHANTOMDB_HOT_ASSERT(mode_ != read_mode::one_group || time_ != 0 || only_group_ == group);
    auto const [entry, is_first] = reads_.try_emplace(group);
    group_reads& reads = entry->second;
    if (is_first) {
        reads.position = known->position;
        reads.epoch = result.epoch;
    }
    reads.claims.insert(request.claims.begin(), request.claims.end());
    for (storage::lsn_type const lsn : result.late_commits) {
        if (std::ranges::count(reads.late_commits, lsn) == 0) reads.late_commits.push_back(lsn);
    }
    return true;
}

void group_snapshot::refuse_outdated(group_id group, read_result const& result) const {
    if (time() != 0) {
        if (!result.is_moved) return;
        throw error(errc::internal_error,
                    "Raft group " + std::to_string(group) + " does not own a shard that the map gives it");
    }
    if (mode_ == read_mode::own_replicas) {
        if (!result.is_moved) return;
        throw error(errc::object_not_in_prerequisite_state,
                    "this node's replica of Raft group " + std::to_string(group) + " lacks a shard of the table")
            .with_hint("Read the table on another node.");
    }
    if (mode_ != read_mode::newest) {
        if (result.is_moved || result.schema_version != schema_version()) throw mvcc::statement_restart();
        return;
    }
    // DDL may have placed an object differently without changing any shard.
    if (result.is_moved || result.schema_version > node_.root().history().metadata().schema_version)
        node_.root().catch_up();
    auto newest = node_.map();
    std::lock_guard const hold(mutex_);
    if (!result.is_moved && newest == map_) return;
    map_ = std::move(newest);
    bindings_.clear();
    throw map_renewed();
}

group_snapshot::shared_binding group_snapshot::find_binding(group_id group) const {
    std::lock_guard const hold(mutex_);
    auto const entry = bindings_.find(group);
    return entry != bindings_.end() ? entry->second : nullptr;
}

read_point group_snapshot::point_of(group_id group, shared_binding const& known) const {
    read_point point;
    if (group_time const fixed = time()) point.time = fixed;
    if (known != nullptr) point.barrier = known->barrier;
    auto const trusted_in = [&](std::map<group_id, std::uint64_t> const& epochs) {
        auto const entry = epochs.find(group);
        return entry != epochs.end() ? entry->second : otherwise_trusted_;
    };
    if (locks_ == nullptr) {
        point.trusted_epoch = trusted_in(trusted_);
    } else {
        std::lock_guard const hold(locks_->mutex);
        point.trusted_epoch = trusted_in(locks_->epochs);
    }
    return point;
}

group_snapshot::shared_binding group_snapshot::bind_locally(group_id group, read_request const& request) const {
    shared_binding known = find_binding(group);
    if (known != nullptr && known->replica != nullptr) return known;
    if (group == root_group) return bind_root();
    auto replica = node_.replica(group);
    if (replica == nullptr) return known;
    if (known == nullptr && prefers_own_replica_ && time() == 0) {
        if (auto opened = open_as_it_is(node_, *replica)) return install(group, std::move(replica), *std::move(opened));
    }
    if (known == nullptr && replica->shard().epoch() == 0) {
        if (mode_ != read_mode::attempt || replica->history().is_retired()) return nullptr;
        // An attempt on a replica that lacks this node's own last commit of the key would only fail.
        group_moment moment = replica->history().newest();
        auto const is_behind = [&](std::string const& key) {
            return moment.position < node_.last_commit_of(group, key);
        };
        if (moment.position == 0 || std::ranges::any_of(request.keys, is_behind)) return nullptr;
        // The leader learns the outcome of a prepared commit sooner.
        auto const writes_keys = [&](auto const& commit) {
            return wanted_keys{request.keys, {}}.overlaps(commit->writes);
        };
        if (std::ranges::any_of(moment.prepared, writes_keys)) return nullptr;
        storage::lsn_type const position = moment.position;
        return install(group, std::move(replica), {std::move(moment), newest_time, position});
    }
    try {
        opened_moment opened = replica->open(point_of(group, known));
        return install(group, std::move(replica), std::move(opened));
    } catch (not_served_here const&) {
        return known;
    } catch (error const& failure) {
        if (failure.code != errc::serialization_failure) throw;
        return known;
    }
}

/// A snapshot with a time has bound the root group already.
group_snapshot::shared_binding group_snapshot::bind_root() const {
    auto root = node_.replica(root_group);
    bool is_current = mode_ == read_mode::attempt;
    if (locks_ != nullptr) {
        std::lock_guard const hold(locks_->mutex);
        is_current = locks_->is_root_current;
    }
    if (!is_current) root->catch_up();
    if (locks_ != nullptr) {
        std::lock_guard const hold(locks_->mutex);
        locks_->is_root_current = true;
    }
    group_moment moment = root->has_history() ? root->history().newest() : group_moment{root_, {}, {}, root_.lsn()};
    storage::lsn_type const position = moment.position;
    return install(root_group, std::move(root), {std::move(moment), newest_time, position});
}

group_snapshot::shared_binding group_snapshot::install(group_id group, std::shared_ptr<group_replica> replica,
                                                       opened_moment opened) const {
    auto local = std::make_shared<binding>(
        binding{opened.moment.position, opened.barrier, std::move(replica), std::move(opened)});
    std::lock_guard const hold(mutex_);
    shared_binding& known = bindings_[group];
    if (known != nullptr && (known->replica != nullptr || (time_ == 0 && known->position != local->position)))
        return known;
    if (known != nullptr) local->position = known->position;
    return known = std::move(local);
}

}  // namespace phantomdb::cluster
