/// @file Defines what sql/monitor/activity.hpp declares.
#pragma once

#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/cluster/groups/deadlocks.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/schema/store_keys.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/core.hpp>

#include <algorithm>
#include <set>
#include <tuple>

namespace phantomdb::sql::monitor {

lock_target::lock_target(std::string_view key) {
    auto const number = [](std::string_view bytes) {
        std::uint64_t sum = 0;
        for (unsigned char const byte : bytes) sum = sum << 8 | byte;
        return sum;
    };
    key = mvcc::first_locked_key(key);
    auto const space = static_cast<schema::object_id>(number(key.substr(0, schema::id_bytes)));
    std::string_view const rest = key.substr(std::min<std::size_t>(key.size(), schema::id_bytes));
    if (space >= schema::first_user_id) {
        type = "tuple";
        object = space;
    } else if (space == schema::lock_names_id && rest.starts_with("advisory")) {
        type = "advisory";
        advisory = number(rest.substr(type.size()));
    } else {
        if (rest.size() == schema::id_bytes) object = static_cast<schema::object_id>(number(rest));
        type = space == schema::lock_names_id && object != 0 ? "relation" : "object";
    }
}

std::string_view lock_target::mode_name(mvcc::lock_mode mode) const {
    if (type == "advisory") return mode == mvcc::lock_mode::update ? "ExclusiveLock" : "ShareLock";
    switch (mode) {
        case mvcc::lock_mode::key_share: return type == "relation" ? "RowExclusiveLock" : "AccessShareLock";
        case mvcc::lock_mode::share: return "RowShareLock";
        case mvcc::lock_mode::no_key_update: return "ExclusiveLock";
        case mvcc::lock_mode::update: break;
    }
    return "AccessExclusiveLock";
}

namespace {

/// Turns a lock owner of another Raft group into the ID of this node's transaction, or into one that none has.
std::uint64_t owner_on_this_node(std::uint64_t owner) { return owner ^ mvcc::local_owner_bit; }

std::vector<mvcc::lock_table::queued_request> waits_in_all_groups(mvcc::local_shard& root) {
    auto waits = root.locks().waits();
    for (auto const& store : mvcc::other_stores(root)) {
        for (auto& request : store->locks().waits()) {
            request.transaction = owner_on_this_node(request.transaction);
            for (auto& blocker : request.blockers) blocker.transaction = owner_on_this_node(blocker.transaction);
            waits.push_back(std::move(request));
        }
    }
    std::ranges::sort(waits, {}, &mvcc::lock_table::queued_request::since);
    return waits;
}

}  // namespace

bool has_lock_waits(instance::shared_state& shared) {
    return shared.shard->locks().waiting() > 0 ||
           std::ranges::any_of(mvcc::other_stores(*shared.shard),
                               [](auto const& store) { return store->locks().waiting() > 0; });
}

bool has_several_groups(instance::shared_state& shared) {
    return shared.replicated && shared.replicated->groups().is_active();
}

void activity::add_remote_waits(instance::shared_state& shared, std::int32_t reader) {
    using name = cluster::lock_wait_edges::transaction_name;
    auto const holds_locks = [&](auto const& entry) {
        return entry.second.phase != session_phase::idle && entry.first != reader;
    };
    if (!std::ranges::any_of(sessions, holds_locks)) return;
    cluster::group_node& node = shared.replicated->groups();
    std::map<name, std::uint64_t> own;
    for (auto const& [transaction, pid] : by_transaction_)
        own[{0, cluster::lock_identity(node.process(), transaction)}] = transaction;
    // The transactions of other nodes get IDs that none of this node has.
    auto const owner_of = [&](name const& transaction) {
        constexpr std::uint64_t foreign_bit = std::uint64_t{1} << 62;
        return own.contains(transaction) ? own.at(transaction) : transaction.second % foreign_bit + foreign_bit;
    };

    std::vector<cluster::group_id> groups = node.map()->ready_groups();
    std::erase_if(groups, [&](auto group) { return !node.has_leader(group) || node.leader_of(group) == node.self(); });
    for (cluster::lock_wait_edges const& wait : cluster::collect_waits(node, groups)) {
        auto const is_own = [&](name const& transaction) { return own.contains(transaction); };
        if (!is_own(wait.waiter) && std::ranges::none_of(wait.blockers, is_own)) continue;
        using clock = std::chrono::system_clock;
        waits.push_back(
            {owner_of(wait.waiter), wait.key, wait.mode, clock::time_point(clock::duration(wait.since)), {}});
        for (std::size_t i = 0; i < wait.blockers.size(); ++i) {
            auto const [mode, is_granted] = wait.blocker_locks.at(i);
            waits.back().blockers.push_back({owner_of(wait.blockers[i]), mode, is_granted});
            if (is_granted) remote_holders_.emplace(owner_of(wait.blockers[i]), wait.key, mode);
        }
    }
    std::ranges::sort(waits, {}, &mvcc::lock_table::queued_request::since);
}

activity::activity(instance::shared_state& shared, session_context const* reader)
    : waits(waits_in_all_groups(*shared.shard)) {
    {
        std::lock_guard const hold(shared.sessions_mutex);
        for (auto const& [pid, entry] : shared.sessions) {
            sessions[pid] = {entry.core->watch.status(),
                             {pid, entry.user, entry.database, entry.application_name},
                             entry.role,
                             entry.core->database,
                             entry.client_address,
                             entry.started,
                             {},
                             {}};
        }
    }
    static constexpr std::pair<std::string_view, std::string_view> wait_words[] = {
        {"", ""},          {"Client", "ClientRead"}, {"Lock", ""},
        {"IO", "WALSync"}, {"IPC", "SyncRep"},       {"Timeout", "PgSleep"}};
    for (auto& [pid, row] : sessions) {
        row.text = shown_statement(row.text);
        row.state_change = std::max(row.state_change, row.started);
        std::tie(row.wait_type, row.wait_event) = wait_words[static_cast<std::size_t>(row.wait)];
        if (row.transaction != 0) by_transaction_[row.transaction] = pid;
    }
    if (reader != nullptr && has_several_groups(shared))
        add_remote_waits(shared, static_cast<std::int32_t>(reader->facts.process_id));
    for (auto const& request : waits) {
        session_row const* const waiter = session_of(request.transaction);
        if (waiter == nullptr) continue;
        session_row& row = sessions[waiter->who.pid];
        row.wait = wait_kind::lock;
        row.wait_type = "Lock";
        row.wait_event = lock_target(request.key).type;
    }
}

session_row const* activity::session_of(std::uint64_t lock_owner) const {
    std::int32_t pid = 0;
    if (lock_owner >= session_lock_owner(0, 0)) pid = static_cast<std::int32_t>(lock_owner >> 32 & INT32_MAX);
    else if (auto const known = by_transaction_.find(lock_owner); known != by_transaction_.end()) pid = known->second;
    auto const row = sessions.find(pid);
    return row == sessions.end() ? nullptr : &row->second;
}

std::vector<lock_row> activity::locks(mvcc::local_shard& root) const {
    std::vector<lock_row> rows;
    std::set<std::string_view> wanted;
    for (auto const& request : waits) {
        wanted.insert(request.key);
        rows.push_back(
            {lock_target(request.key), request.transaction, request.mode, moment_at(unix_ns(request.since))});
    }
    auto const add = [&](std::uint64_t owner, std::string_view key, mvcc::lock_mode mode) {
        lock_target const target(key);
        bool const is_common = target.type == "tuple" || storage::object_of(key) == schema::group_records_id;
        if (!is_common || wanted.contains(key)) rows.push_back({target, owner, mode});
    };
    for (auto const& [owner, key, mode] : remote_holders_) add(owner, key, mode);
    root.locks().for_each_held(add);
    for (auto const& store : mvcc::other_stores(root)) {
        store->locks().for_each_held([&](std::uint64_t owner, std::string_view key, mvcc::lock_mode mode) {
            add(owner_on_this_node(owner), key, mode);
        });
    }
    return rows;
}

void collect_runs(instance::shared_state& shared) {
    std::lock_guard const hold(shared.sessions_mutex);
    for (auto const& [pid, entry] : shared.sessions) entry.core->watch.hand_in_runs();
}

void reset_statements(instance::shared_state& shared, schema::object_id role, schema::object_id database,
                      std::int64_t id) {
    statement_key const pattern{id, role, database};
    collect_runs(shared);
    shared.monitored->statements.reset(pattern);
    shared.monitored->large_scans.reset(pattern);
    shared.monitored->slow_runs.with_items(
        [&](auto& runs) { std::erase_if(runs, [&](reported_run const& run) { return run.key().matches(pattern); }); });
}

bool sees_everything(session_context const& reader) {
    return acts_for(reader.catalog(), reader.role, read_all_stats_role) ||
           acts_for(reader.catalog(), reader.role, monitor_role);
}

bool sees_role(session_context const& reader, schema::object_id role) {
    return acts_for(reader.catalog(), reader.role, role) || sees_everything(reader);
}

}  // namespace phantomdb::sql::monitor
