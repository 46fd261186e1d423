/// @file Defines what sql/monitor/readings.hpp declares.
#pragma once

#include <phantomdb/cluster/groups/group_verdicts.hpp>
#include <phantomdb/cluster/shards/legacy/verdicts.hpp>
#include <phantomdb/cluster/shards/shard_verdicts.hpp>
#include <phantomdb/env/machine_memory.hpp>
#include <phantomdb/env/memory_gauge.hpp>
#include <phantomdb/instance/sagas/records.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/group_readings.hpp>
#include <phantomdb/sql/monitor/index_health.hpp>
#include <phantomdb/sql/monitor/json_lines.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/sql/session/slot_registry.hpp>
#include <phantomdb/sql/shards/group_survey.hpp>

#include <fstream>
#include <set>

namespace phantomdb::sql::monitor {

namespace {

std::ifstream open_backup_list(std::string const& directory) {
    return std::ifstream(std::filesystem::path(directory) / "backups.jsonl", std::ios::binary);
}

/// Reads only the end of the list, which grows for ever.
std::int64_t last_backup_in(std::string const& directory) {
    constexpr std::streamoff tail_bytes = 16 << 10;
    std::ifstream file = open_backup_list(directory);
    std::streamoff const size = file.seekg(0, std::ios::end).tellg();
    file.seekg(std::max<std::streamoff>(size - tail_bytes, 0));
    std::int64_t last = 0;
    for_each_json_line(file, [&](json_line const& line) { last = std::max(last, line.moment("finished")); });
    return last;
}

saga_census count_sagas(data_directory::engine& parts) {
    saga_census census;
    try {
        exec::sql_view const view = parts.view();
        // Every node would otherwise read all Raft groups every second.
        if (sagas::placement_of(view) != nullptr && parts.host->epoch() == 0) return census;
        if (!sagas::are_records_reachable(view)) return census;
        std::int64_t const now = parts.clock();
        std::map<std::string, std::string> names;  // by the definition's key
        std::set<std::string> queues;
        for (sagas::definition const& saga : sagas::definitions_in(view, std::nullopt)) {
            names[sagas::definition_key(saga.database, saga.name)] = saga.name;
            queues.insert(sagas::queue_of(saga));
        }
        for (std::string const& queue : queues) {
            auto const count = [&](std::string_view key, sagas::record const& one) {
                auto const raise = [&](saga_census::maximum& most, std::int64_t figure) {
                    if (figure > most.value) most = {figure, names[sagas::definition_key_of(key)]};
                };
                auto& direction = one.status == sagas::phase::running ? census.running : census.undoing;
                ++direction.count;
                raise(direction.failures, one.attempts);
                raise(census.stall_us, now - std::max(one.due, one.changed));
                return true;
            };
            sagas::each_unfinished(view, queue, 0, count, saga_census::most_records);
        }
    } catch (error const&) {  // the other readings matter most when the store cannot be read
    }
    return census;
}

/// Reads the store only for search indexes.
index_census count_indexes(data_directory::engine& parts, schema::catalog const& catalog, bool reads_backlog) {
    index_census census;
    for (auto const& [id, table] : catalog.tables()) {
        for (schema::index_descriptor const& index : table->indexes) {
            census.needing_reindex += !reindex_reason(index).empty();
            if (!reads_backlog || !index.is_search()) continue;
            try {
                auto const backlog = measure_index(parts.view(), index.id, postings::backlog_of);
                census.largest_backlog =
                    std::max(census.largest_backlog, backlog.value_or(0) * postings::backlog_weight(index));
            } catch (error const& failure) {
                if (failure.code == errc::query_canceled) throw;
                reads_backlog = false;  // The other readings matter most when the store cannot be read.
            }
        }
    }
    return census;
}

}  // namespace

std::vector<backup_entry> listed_backups(std::string const& directory) {
    std::vector<backup_entry> backups;
    std::ifstream file = open_backup_list(directory);
    for_each_json_line(file, [&](json_line const& line) {
        backups.push_back({line.text("file"), line.text("kind"), line.number("bytes"), line.number("position"),
                           line.moment("finished")});
    });
    return backups;
}

readings::readings(instance::shared_state& shared)
    : present(shared), opened_at(shared.opened_at), shard(shared.shard->statistics()) {
    records& kept = *shared.monitored;
    collect_runs(shared);
    statements = kept.statements.totals();
    auto const catalog = shared.catalog.current();
    for (auto const& [id, database] : catalog->databases()) databases[id] = shared.usage->database(id);
    if (shared.replica) group = shared.replica->status();
    if (group) {
        unmet_goals = cluster::judge_all_goals(group->picture);
        cluster::judge_legacy_shards(group->picture, *shared.replicated->legacy_shards().map(), unmet_goals);
        group_survey const survey(shared, false);
        cluster::judge_raft_groups(group->picture, survey.map->groups(), survey.facts, unmet_goals);
    }
    if (group) shard_calls = shared.replicated->shards().calls();
    if (group) raft_groups = std::make_shared<group_readings const>(shared, *group);
    std::erase_if(unmet_goals, [](auto const& goal) { return !goal.is_stated || goal.is_met(); });
    kept.change_troubles([&](trouble_counts& counts) {
        if (raft_groups && raft_groups->groups > 0) {
            // The root group's lock table sees only some deadlocks, so each node counts the victims among its sessions.
            shard.deadlocks = 0;
            for (auto const& [database, victims] : counts.deadlocks) shard.deadlocks += victims;
        }
        counts.all_deadlocks.see(shard.deadlocks, at);
        counts.checkpoints.see(shard.checkpoints, at);
        troubles = counts;
    });
    open_sagas = count_sagas(shared.engine);
    indexes = count_indexes(shared.engine, *catalog, !group || group->takes_writes);
    subscriptions = read_subscriptions(shared);
    slot_retained_bytes = shared.replication_slots->retained_bytes;
    slots_at_risk = shared.replication_slots->slots_at_risk;
    std::error_code unknown;
    if (auto const space = std::filesystem::space(shared.shard->directory(), unknown); !unknown) disk = space;
    memory_bytes = env::resident_memory();
    if (memory_bytes == 0)
        memory_bytes = std::max(env::memory_gauge::total(), static_cast<std::int64_t>(shard.memory_bytes));
    last_backup = last_backup_in(shared.shard->directory());
    refuses_writes =
        kept.disk_refuses_commits || std::ranges::any_of(troubles.tasks, &trouble_counts::task::refuses_writes);
    is_audit_failing = kept.audit.is_failing();
    damage = shared.shard->damage().findings();
    kept.tell([&](server_facts const& server) {
        refused_connections = server.refused_connections();
        connections_max = server.connections_max();
        certificate_end = server.certificate_end();
    });
}

std::size_t readings::sessions_waiting(wait_kind what) const {
    return static_cast<std::size_t>(
        std::ranges::count_if(present.sessions, [&](auto const& row) { return row.second.wait == what; }));
}

std::int64_t readings::longest_lock_wait_us() const {
    return present.waits.empty() ? 0 : at - moment_at(unix_ns(present.waits.front().since));
}

session_row const* readings::idlest_transaction() const {
    session_row const* idlest = nullptr;
    for (auto const& [pid, row] : present.sessions) {
        if (row.phase < session_phase::in_transaction || row.transaction_start == 0) continue;
        if (idlest == nullptr || row.state_change < idlest->state_change) idlest = &row;
    }
    return idlest;
}

std::optional<std::uint64_t> readings::lag_of(cluster::member_status const& member) const {
    if (!member.is_self && !member.replicated) return std::nullopt;
    return group->committed - std::min(group->committed, member.is_self ? group->applied : *member.replicated);
}

}  // namespace phantomdb::sql::monitor
