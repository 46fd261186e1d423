/// @file Defines the rows of phantom.metrics. Those that begin with pg_ have the names and labels that postgres_exporter gives them.
#pragma once

#include <phantomdb/base/float_from_chars.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/group_readings.hpp>
#include <phantomdb/sql/monitor/view_rows.hpp>
#include <phantomdb/sql/statistics/row_sample.hpp>
#include <phantomdb/table/relation_size.hpp>

#include <fmt/format.h>
#include <boost/json/object.hpp>
#include <boost/json/serialize.hpp>

#include <charconv>

namespace phantomdb::sql::monitor {

namespace {

using metric_labels = std::map<std::string_view, std::string>;

/// Takes samples in any order, and gives them out family by family.
class metric_families {
public:
    void gauge(std::string const& name, std::string_view help, auto number, metric_labels const& labels = {}) {
        add(name, "gauge", help, "", static_cast<double>(number), labels);
    }
    void counter(std::string const& name, std::string_view help, std::uint64_t count,
                 metric_labels const& labels = {}) {
        add(name, "counter", help, "", static_cast<double>(count), labels);
    }
    /// With buckets at 1, 2.5 and 5 times the powers of ten, from 10 µs to 100 s.
    void histogram(std::string const& name, std::string_view help, duration_histogram const& durations,
                   metric_labels const& labels = {}) {
        metric_labels bucket = labels;
        std::uint64_t below = 0;
        for (std::size_t i = 0; i <= 80; ++i) {
            below += durations.buckets[i];
            if (i < 10 || (i % 10 != 0 && i % 10 != 4 && i % 10 != 7)) continue;
            bucket["le"] = fmt::format("{}", static_cast<double>(duration_histogram::bounds_ns[i]) / 1e9);
            add(name, "histogram", help, "_bucket", static_cast<double>(below), bucket);
        }
        bucket["le"] = "+Inf";
        add(name, "histogram", help, "_bucket", static_cast<double>(durations.count), bucket);
        add(name, "histogram", help, "_sum", static_cast<double>(durations.sum_ns) / 1e9, labels);
        add(name, "histogram", help, "_count", static_cast<double>(durations.count), labels);
    }

    void write(system_rows& rows) const {
        parsed_cells parsed(rows);
        for (auto const& [name, samples] : families_) {
            for (sample const& one : samples)
                rows.add(name, one.type, one.help, name + one.suffix, parsed(type_id::jsonb, one.labels), one.number);
        }
    }

private:
    struct sample {
        std::string_view type, help;
        char const* suffix;
        double number;
        std::string labels;
    };

    void add(std::string const& name, std::string_view type, std::string_view help, char const* suffix, double number,
             metric_labels const& labels) {
        boost::json::object object;
        for (auto const& [label, text] : labels) object[label] = text;
        families_[name].push_back({type, help, suffix, number, boost::json::serialize(object)});
    }

    std::map<std::string, std::vector<sample>> families_;
};

double unix_seconds_at(std::int64_t moment) { return moment == 0 ? 0 : as_seconds(moment + unix_offset_us); }

void add_database_metrics(metric_families& out, readings const& now, schema::database_descriptor const& database) {
    auto const known = now.databases.find(database.id);
    database_statistics const counted = known == now.databases.end() ? database_statistics() : known->second;
    metric_labels const labels{{"datid", std::to_string(database.id)}, {"datname", database.name}};
    auto const counter = [&](std::string const& name, std::string_view help, std::uint64_t count) {
        out.counter("pg_stat_database_" + name, help, count, labels);
    };
    counter("xact_commit", "Transactions that committed.", counted.commits);
    counter("xact_rollback", "Transactions that rolled back.", counted.rollbacks);
    counter("blks_read", "Pages and blocks read from files.", counted.reads);
    counter("blks_hit", "Requests to the store that needed no file.", counted.hits);
    counter("tup_returned", "Rows that scans read.", counted.rows_read + counted.rows_fetched);
    counter("tup_fetched", "Rows read through indexes.", counted.rows_fetched);
    counter("tup_inserted", "Rows inserted.", counted.inserted);
    counter("tup_updated", "Rows updated.", counted.updated);
    counter("tup_deleted", "Rows deleted.", counted.deleted);
    counter("conflicts", "Always 0: replication cancels no query.", 0);
    counter("temp_bytes", "Always 0: queries write no files.", 0);
    counter("deadlocks", "Statements that a deadlock ended.",
            now.troubles.deadlocks.contains(database.id) ? now.troubles.deadlocks.at(database.id) : 0);

    std::size_t connected = 0;
    for (std::string_view const state : phase_names) {
        std::size_t count = 0;
        std::int64_t oldest = now.at;
        for (auto const& [pid, row] : now.present.sessions) {
            if (row.database != database.id || row.state() != state) continue;
            ++count;
            if (row.transaction_start != 0) oldest = std::min(oldest, row.transaction_start);
        }
        metric_labels const by_state{{"datname", database.name}, {"state", std::string(state)}};
        out.gauge("pg_stat_activity_count", "Sessions in this state.", count, by_state);
        out.gauge("pg_stat_activity_max_tx_duration", "Age of the oldest transaction, in seconds.",
                  as_seconds(now.at - oldest), by_state);
        connected += count;
    }
    out.gauge("pg_stat_database_numbackends", "Sessions.", connected, labels);
}

void add_lock_metrics(metric_families& out, readings const& now, system_rows const& rows) {
    std::map<std::pair<schema::object_id, std::string_view>, std::size_t> counts;
    for (lock_row const& lock : now.present.locks(*rows.session.shared.shard)) {
        if (auto const* const holder = now.present.session_of(lock.owner))
            ++counts[{holder->database, lock.target.mode_name(lock.mode)}];
    }
    for (std::string_view const mode :
         {"AccessShareLock", "RowShareLock", "RowExclusiveLock", "ShareLock", "ExclusiveLock", "AccessExclusiveLock"}) {
        std::string label(mode);
        for (char& letter : label) letter |= 0x20;
        for (auto const& [id, database] : rows.catalog.databases())
            out.gauge("pg_locks_count", "Rows of pg_locks.", counts[{id, mode}],
                      {{"datname", database->name}, {"mode", label}});
    }
}

void add_table_metrics(metric_families& out, system_rows const& rows) {
    instance::shared_state& shared = rows.session.shared;
    exec::sql_view const view = shared.shard->view();
    bool const sees_all_databases = sees_everything(rows.session);
    std::map<schema::object_id, std::uint64_t> bytes;
    // Metrics are needed most while a shard is away.
    bool reads_rows = true;
    auto const bytes_of = [&](schema::object_id object) -> std::uint64_t {
        try {
            if (reads_rows && view.is_reachable(storage::object_prefix(object), storage::object_end(object)))
                return exec::relation_bytes(view, object);
        } catch (error const&) {
            if (view.base().routed() == nullptr) throw;
            reads_rows = false;
        }
        return 0;
    };
    for (auto const& [id, table] : rows.catalog.tables()) {
        auto const home = rows.catalog.schema(table->schema);
        auto const database = home ? rows.catalog.database(home->database) : nullptr;
        if (!database) continue;
        rows.session.cancel.check();
        exec::relation_usage indexes;
        bytes[database->id] += bytes_of(id);
        for (auto const& index : table->indexes) {
            indexes += shared.usage->relation(index.id);
            if (!index.primary) bytes[database->id] += bytes_of(index.id);
        }
        if (schema::is_temporary_schema(home->id, home->name) || !(sees_all_databases || rows.is_here(home->id)))
            continue;
        auto const counted = shared.usage->relation(id);
        metric_labels const labels{{"datname", database->name}, {"schemaname", home->name}, {"relname", table->name}};
        std::string const prefix = "pg_stat_user_tables_";
        out.counter(prefix + "seq_scan", "Scans of the whole table.", counted.scans, labels);
        out.counter(prefix + "seq_tup_read", "Rows that scans of the whole table read.", counted.rows_read, labels);
        out.counter(prefix + "idx_scan", "Scans through indexes.", indexes.scans, labels);
        out.counter(prefix + "idx_tup_fetch", "Rows read through indexes.", indexes.rows_read, labels);
        out.counter(prefix + "n_tup_ins", "Rows inserted.", counted.inserted, labels);
        out.counter(prefix + "n_tup_upd", "Rows updated.", counted.updated, labels);
        out.counter(prefix + "n_tup_del", "Rows deleted.", counted.deleted, labels);
        out.gauge(prefix + "n_live_tup", "Rows, estimated.", counted_rows(view, id), labels);
        out.gauge(prefix + "n_dead_tup", "Old versions of rows, estimated.",
                  shared.usage->dead_rows(id, view.base().buried(id), shared.shard->checkpoints()), labels);
    }
    for (auto const& [id, database] : rows.catalog.databases())
        out.gauge("pg_database_size_bytes", "Size of tables and indexes.", bytes[id], {{"datname", database->name}});
}

void add_setting_metrics(metric_families& out, configuration const& settings) {
    std::map<std::string_view, std::pair<char const*, double>> const units = {
        {"ms", {"_seconds", 0.001}}, {"s", {"_seconds", 1}},       {"min", {"_seconds", 60}},  {"B", {"_bytes", 1}},
        {"kB", {"_bytes", 1 << 10}}, {"8kB", {"_bytes", 8 << 10}}, {"MB", {"_bytes", 1 << 20}}};
    for (setting_definition const& setting : setting_definitions()) {
        if (setting.kind == setting_kind::text || setting.kind == setting_kind::choice) continue;
        std::string const text = settings.value(setting.name);
        double number = text == "on";
        float_from_chars(text.data(), text.data() + text.size(), number);
        std::string name = "pg_settings_" + std::string(setting.name);
        std::ranges::replace(name, '.', '_');
        if (auto const unit = units.find(setting.unit); unit != units.end()) {
            name += unit->second.first;
            if (number > 0) number *= unit->second.second;  // -1 stands for "off" in any unit
        }
        out.gauge(name, setting.description, number);
    }
}

void add_session_metrics(metric_families& out, readings const& now) {
    for (std::size_t kind = 0; kind < statement_kind_names.size(); ++kind)
        out.histogram("phantomdb_statement_duration_seconds", "How long statements took.", now.statements.by_kind[kind],
                      {{"kind", std::string(statement_kind_names[kind])}});
    auto errors = now.troubles.errors;
    for (char const* const usual : {"22", "23", "40", "42", "53", "57", "58", "XX"})
        errors.try_emplace(usual);  // rate() misses a series' first step
    for (auto const& [name, count] : errors)
        out.counter("phantomdb_errors_total", "Errors, by class of SQLSTATE.", count, {{"class", name}});
    out.counter("phantomdb_connections_refused_total", "Connections that were refused.", now.refused_connections);
    out.counter("phantomdb_deadlocks_total", "Deadlocks.", now.shard.deadlocks);
    std::uint8_t wait = 0;
    for (char const* const name : {"none", "client", "lock", "io", "cluster", "sleep"})
        out.gauge("phantomdb_sessions", "Sessions, by what they wait for.", now.sessions_waiting(wait_kind{wait++}),
                  {{"wait", name}});
    out.gauge("phantomdb_lock_wait_seconds", "The longest wait for a lock at present.",
              as_seconds(now.longest_lock_wait_us()));
    session_row const* const idlest = now.idlest_transaction();
    out.gauge("phantomdb_idle_transaction_seconds", "The longest pause within a transaction at present.",
              idlest ? as_seconds(now.at - idlest->state_change) : 0);
    if (now.certificate_end != 0)
        out.gauge("phantomdb_certificate_expiry_timestamp_seconds", "When the TLS certificate expires.",
                  unix_seconds_at(now.certificate_end));
}

void add_storage_metrics(metric_families& out, readings const& now) {
    out.counter("pg_stat_bgwriter_checkpoints_timed_total", "Checkpoints, whatever caused them.",
                now.shard.checkpoints);
    for (char const* const name : {"checkpoints_req", "buffers_alloc", "buffers_backend", "buffers_backend_fsync",
                                   "buffers_checkpoint", "buffers_clean"})
        out.counter(fmt::format("pg_stat_bgwriter_{}_total", name), "Always 0; for dashboards of PostgreSQL.", 0);
    out.histogram("phantomdb_log_flush_seconds", "How long commits waited for the WAL.", now.statements.commits);
    out.counter("phantomdb_log_bytes_total", "Bytes written to the WAL.", now.shard.log.bytes);
    out.counter("phantomdb_log_flushes_total", "Flushes of the WAL.", now.shard.log.syncs);
    std::uint64_t hits = 0, reads = 0;
    for (auto const& [id, counted] : now.databases) hits += counted.hits, reads += counted.reads;
    out.counter("phantomdb_cache_hits_total", "Requests to the store that needed no file.", hits);
    out.counter("phantomdb_cache_misses_total", "Pages and blocks read from files.", reads);
    out.gauge("phantomdb_checkpoint_age_seconds", "Time since the last checkpoint, or since the start.",
              as_seconds(now.at - std::max(now.troubles.checkpoints.since, now.opened_at)));
    if (now.disk) {
        out.gauge("phantomdb_disk_free_bytes", "Free space on the disk of the data directory.", now.disk->available);
        out.gauge("phantomdb_disk_size_bytes", "Size of the disk of the data directory.", now.disk->capacity);
    }
    out.gauge("phantomdb_memory_bytes", "Resident size of the process.", now.memory_bytes);
    out.gauge("phantomdb_damage_findings", "Damaged places found since the last clean integrity check.",
              now.damage.size());
    out.gauge("phantomdb_writes_refused", "1 while the disk makes writes fail.", now.refuses_writes);
    out.gauge("phantomdb_audit_log_failing", "1 while the audit log cannot be written.", now.is_audit_failing);
    for (std::uint8_t task = 0; task < now.troubles.tasks.size(); ++task)
        out.gauge("phantomdb_background_failures", "Consecutive failures of a background task.",
                  now.troubles.tasks[task].failures,
                  {{"task", std::string(mvcc::name_of(mvcc::background_task{task}))}});
    out.gauge("phantomdb_index_backlog_entries",
              "The most unpacked entries of any search index, with 64 for each vector; 0 on a follower.",
              now.indexes.largest_backlog);
    out.gauge("phantomdb_indexes_needing_reindex", "Indexes that queries cannot use until REINDEX.",
              now.indexes.needing_reindex);
    out.gauge("phantomdb_slot_retained_bytes", "The size of the changes that the slowest replication slot retains.",
              now.slot_retained_bytes);
    out.gauge("phantomdb_slots_at_risk", "Replication slots that are lost, or past half of their size limit.",
              now.slots_at_risk);
    out.gauge("phantomdb_last_backup_timestamp_seconds", "When the last backup ended; 0: there is none.",
              unix_seconds_at(now.last_backup));
}

void add_saga_metrics(metric_families& out, saga_census const& census) {
    for (auto const& [status, direction] :
         {std::pair("running", &census.running), std::pair("undoing", &census.undoing)}) {
        metric_labels const labels{{"status", status}};
        out.gauge("phantomdb_sagas", "Sagas that have not finished.", direction->count, labels);
        out.gauge("phantomdb_saga_failures", "The most consecutive failures of a saga's current step or compensation.",
                  direction->failures.value, labels);
    }
    out.gauge("phantomdb_saga_stall_seconds", "The longest time for which a saga has been due and has not moved.",
              as_seconds(census.stall_us.value));
}

void add_subscription_metrics(metric_families& out, std::vector<subscription_reading> const& subscriptions) {
    for (subscription_reading const& subscription : subscriptions) {
        metric_labels const labels{{"datname", subscription.database}, {"subname", subscription.name}};
        out.gauge("phantomdb_subscription_enabled", "1 while a subscription is enabled.", subscription.is_enabled,
                  labels);
        out.gauge("phantomdb_subscription_failing", "1 while a problem keeps a subscription from applying changes.",
                  subscription.is_failing, labels);
        out.gauge("phantomdb_subscription_rejected_changes", "Changes that a subscription has skipped, estimated.",
                  subscription.rejected_changes, labels);
        out.gauge("phantomdb_subscription_last_commit_timestamp_seconds",
                  "When the publisher committed the last change that has arrived; 0 if there is none.",
                  static_cast<double>(subscription.last_commit_unix_us) / 1e6, labels);
    }
}

void add_cluster_metrics(metric_families& out, readings const& now) {
    out.gauge("pg_replication_is_replica", "1 on a node that accepts no writes.",
              now.group && !now.group->takes_writes);
    if (!now.group) return;
    out.gauge("phantomdb_cluster_leader", "1 on the leader.", now.group->role == raft::role::leader);
    out.gauge("phantomdb_cluster_has_leader", "1 while this node knows of a leader.",
              now.group->leader != raft::nobody);
    out.gauge("phantomdb_cluster_unmet_goals", "Stated goals that are not met, as this node sees it.",
              now.unmet_goals.size());
    out.gauge("phantomdb_cluster_term", "The current Raft term.", now.group->term);
    out.counter("phantomdb_cluster_leader_changes_total", "Changes of the leader that this node has seen.",
                now.troubles.leader_changes);
    out.counter("phantomdb_cluster_shard_calls_total", "Requests for rows that this node has sent to other nodes.",
                now.shard_calls);
    for (auto const& member : now.group->members) {
        metric_labels const labels{{"node", std::to_string(member.node)}};
        out.gauge("phantomdb_cluster_reachable", "1 while that node is reachable from this one.",
                  member.is_self || member.is_reachable, labels);
        if (auto const lag = now.lag_of(member))
            out.gauge("phantomdb_cluster_lag_entries", "Committed entries that a node lacks.", *lag, labels);
        if (member.is_self)
            out.gauge("phantomdb_cluster_clock_offset_seconds",
                      "How far this node's clock is ahead of the median of all nodes.",
                      as_seconds(member.clock_offset.count()));
    }
    for (auto const& [from, to] : now.group->relayed_links) {
        out.gauge("phantomdb_cluster_relayed_link", "1 for each link between two nodes that a third node relays.", 1,
                  {{"from", std::to_string(from)}, {"to", std::to_string(to)}});
    }
}

void add_group_metrics(metric_families& out, group_readings const& now) {
    out.gauge("phantomdb_cluster_groups", "Raft groups other than the root.", now.groups);
    out.gauge("phantomdb_cluster_groups_without_leader", "Raft groups of which this node knows no leader.",
              now.without_leader.size());
    out.gauge("phantomdb_cluster_groups_lacking_replicas", "Raft groups that this node knows to lack replicas.",
              now.lacking_replicas.size());
    out.gauge("phantomdb_cluster_undecided_commits", "Two-phase commits whose outcome a replica on this node awaits.",
              now.undecided_commits);
    out.gauge("phantomdb_cluster_undecided_commit_seconds", "The age of the oldest undecided two-phase commit.",
              std::chrono::duration<double>(now.longest_undecided).count());
    out.counter("phantomdb_cluster_oracle_requests_total", "Requests of this node for the time of a snapshot.",
                now.oracle_requests);
    out.counter("phantomdb_cluster_group_calls_total", "Reads, locks and commits sent to Raft groups on other nodes.",
                now.calls);
    for (auto const& [kind, count] :
         {std::pair("one_group", now.one_group_commits), std::pair("two_phase", now.two_phase_commits)})
        out.counter("phantomdb_cluster_commits_total", "Commits that this node's sessions have sent to Raft groups.",
                    count, {{"kind", kind}});
    out.counter("phantomdb_cluster_recovered_commits_total", "Two-phase commits that this node has had to recover.",
                now.recovered_commits);
    out.counter("phantomdb_cluster_write_attempts_total", "Writes that sent their locks with their commit.",
                now.attempts);
    out.counter("phantomdb_cluster_failed_write_attempts_total", "Write attempts that had to run again.",
                now.failed_attempts);
    for (cluster::replica_report const& replica : now.replicas) {
        metric_labels const labels{{"group", std::to_string(replica.group)}};
        out.gauge("phantomdb_group_lost", "1 if this node's replica is missing or damaged.", replica.is_lost, labels);
        if (replica.is_lost) continue;
        out.gauge("phantomdb_group_leader", "1 if this node leads the group.", replica.role == raft::role::leader,
                  labels);
        out.gauge("phantomdb_group_voter", "1 if this node's replica votes.", replica.voters.contains(replica.id),
                  labels);
        out.gauge("phantomdb_group_term", "The group's current Raft term.", replica.term, labels);
        out.gauge("phantomdb_group_applied_index", "The last entry that the replica has applied.", replica.applied,
                  labels);
        out.gauge("phantomdb_group_store_bytes", "Size of the replica's store.", replica.store_bytes, labels);
        out.counter("phantomdb_group_log_bytes_total", "Bytes written to the replica's log.", replica.log_bytes,
                    labels);
        out.counter("phantomdb_group_commits_total", "Commits that the replica has made as the leader.",
                    replica.commits, labels);
    }
}

}  // namespace

void fill_metrics(system_rows& rows) {
    instance::shared_state& shared = rows.session.shared;
    readings const now(shared);
    metric_families out;
    out.gauge("pg_up", "Always 1.", 1);
    out.gauge("pg_postmaster_start_time_seconds", "When the server started.", unix_seconds_at(now.opened_at));
    for (alert const& one : shared.monitored->alerts.update(*shared.monitored, now))
        out.gauge("phantomdb_alert", "1 while an alert is firing.", one.holds(),
                  {{"name", std::string(one.name)}, {"severity", std::string(one.severity)}});
    for (auto const& [id, database] : rows.catalog.databases()) add_database_metrics(out, now, *database);
    add_lock_metrics(out, now, rows);
    add_table_metrics(out, rows);
    add_setting_metrics(out, shared.configuration);
    add_session_metrics(out, now);
    add_storage_metrics(out, now);
    add_saga_metrics(out, now.open_sagas);
    add_subscription_metrics(out, now.subscriptions);
    add_cluster_metrics(out, now);
    if (now.raft_groups) add_group_metrics(out, *now.raft_groups);
    out.write(rows);
}

}  // namespace phantomdb::sql::monitor
