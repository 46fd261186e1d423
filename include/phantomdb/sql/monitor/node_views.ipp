/// @file Defines the rows of the views about a node's past and health, and the list of all views of monitoring.
#pragma once

#include <phantomdb/catalog/monitoring_views.hpp>
#include <phantomdb/instance/archive/archive.hpp>
#include <phantomdb/sql/monitor/index_health.hpp>
#include <phantomdb/sql/monitor/json_lines.hpp>
#include <phantomdb/sql/monitor/view_rows.hpp>
#include <phantomdb/sql/replicated_instance.hpp>
#include <phantomdb/table/relation_size.hpp>

namespace phantomdb::sql::monitor {

namespace {

void fill_history(system_rows& rows) {
    for (history_point const& p : rows.session.shared.monitored->history.copy()) {
        rows.add(p.at, p.statements, p.errors, p.commits, p.rollbacks, p.rows_read, p.rows_written, p.log_bytes,
                 if_known(p.p50_ms), if_known(p.p95_ms), if_known(p.p99_ms), if_known(p.cache_hit_ratio), p.sessions,
                 p.active, p.idle_in_transaction, p.waiting_lock, p.waiting_io, p.waiting_cluster, p.deadlocks,
                 if_known(p.disk_free_bytes), p.memory_bytes, p.lag_entries);
    }
}

void fill_samples(system_rows& rows) {
    for (session_sample const& sample : rows.session.shared.monitored->samples.copy()) {
        if (!sees_role(rows.session, sample.role)) continue;
        rows.add(sample.at, sample.who.pid, sample.who.database, sample.who.user, valid_text(sample.who.application),
                 or_null(sample.wait_type), or_null(sample.wait_event), or_null(sample.statement_id), *sample.text);
    }
}

void fill_backups(system_rows& rows) {
    bool const sees_paths = sees_everything(rows.session);
    for (backup_entry const& backup : listed_backups(rows.session.shared.shard->directory()))
        rows.add(sees_paths ? backup.file : hidden_text, backup.kind, backup.bytes, backup.position,
                 or_null(backup.finished));
}

void fill_archive(system_rows& rows) {
    auto const& shard = *rows.session.shared.shard;
    storage::archive_statistics done = shard.statistics().log.archive;
    std::optional<std::string> folder = log_archive::folder_of(shard.directory()), file;
    if (auto const& node = rows.session.shared.replicated; node && node->archiver() != nullptr) {
        log_archive::archiver_status status = node->archiver()->status();
        done = status.statistics;
        folder = std::move(status.folder);
        if (!status.file.empty()) file = std::move(status.file);
    }
    if (folder->empty()) folder.reset();
    else if (!sees_everything(rows.session)) folder = hidden_text;
    if (done.segment != 0) file = storage::detail::segment_name(done.segment);
    auto const moment = [](std::int64_t since_1970) {
        return or_null(since_1970 == 0 ? 0 : since_1970 + unix_epoch_microseconds);
    };
    rows.add(folder, file, done.lsn, done.copies, moment(done.copied_at_us), done.failures, moment(done.failed_at_us));
}

void fill_search_indexes(system_rows& rows) {
    exec::sql_view const view = rows.session.shared.shard->view();
    rows.each_table([&](schema::table_descriptor const& table) {
        for (schema::index_descriptor const& index : table.indexes) {
            std::string_view const reason = reindex_reason(index);
            if (!index.is_search() && reason.empty()) continue;
            if (!sees_everything(rows.session) && !rows.concerns_session(table)) return;
            rows.session.cancel.check();
            auto const cell = [&](auto const& measure) {
                auto const number = measure_index(view, index.id, measure);
                return number ? datum{static_cast<std::int64_t>(*number)} : nullable_datum{};
            };
            rows.add(table.schema_name, table.name, index.name, index.method_name(),
                     cell(exec::search_index_bytes<exec::sql_view>),
                     index.is_search() ? cell(postings::backlog_of) : nullable_datum{}, !reason.empty(),
                     or_null(reason));
        }
    });
}

void fill_log(system_rows& rows) {
    if (!sees_everything(rows.session)) refuse_access("view", "log");
    std::deque<log_event> events;
    rows.session.shared.monitored->tell([&](server_facts const& server) { events = server.log_events(); });
    parsed_cells parsed(rows);
    for (log_event const& event : events) {
        json_line const line(event.fields);
        std::string message;
        for (char const* const name : {"message", "statement", "text"}) {
            if (message.empty()) message = line.text(name);
        }
        rows.add(event.id, event.at, event.level, line.text("event"), or_null(line.number("session")),
                 or_null(line.text("user")), or_null(line.text("database")), or_null(message),
                 parsed(type_id::jsonb, event.fields));
    }
}

void fill_audit_log(system_rows& rows) {
    if (!sees_everything(rows.session)) refuse_access("view", "audit_log");
    rows.session.shared.monitored->audit.read([&](audit_entry const& e) {
        rows.session.cancel.check();
        rows.add(e.at, e.kind, e.action, e.outcome, e.user, or_null(e.role), e.database, or_null(e.client),
                 e.application, or_null(e.pid), or_null(e.statement), or_null(e.code), or_null(e.message));
    });
}

void fill_alerts(system_rows& rows) {
    records& kept = *rows.session.shared.monitored;
    for (alert const& one : kept.alerts.update(kept, readings(rows.session.shared))) {
        if (one.holds()) rows.add(one.name, one.severity, one.since, one.summary, one.advice);
    }
}

}  // namespace

std::vector<system_table> const& views() {
    static std::vector<system_table> const tables = {PHANTOMDB_PG_MONITORING_VIEWS(PHANTOMDB_FILLED_TABLE)
                                                         PHANTOMDB_OWN_MONITORING_VIEWS(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql::monitor
