#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/records.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/sql/system/planner_statistics.hpp>

namespace phantomdb::sql {

namespace {

/// Which relations a view of the pg_stat family shows.
enum class owned_by { anyone, users, system };

template <owned_by Which>
bool is_shown(schema::table_descriptor const& table) {
    bool system = table.id < schema::first_user_id;
    return Which == owned_by::anyone || system == (Which == owned_by::system);
}

nullable_datum moment(std::int64_t at) { return at == 0 ? nullable_datum{} : nullable_datum{datum{at}}; }

std::uint64_t live_rows(system_rows& rows, schema::object_id table) {
    if (table < schema::first_user_id || !rows.session.transaction()) return 0;
    std::string from, to;
    schema::append_id(from, table);
    schema::append_id(to, table + 1);
    return rows.session.transaction()->view().estimate(from, to);
}

/// Of what is committed, whatever this transaction sees.
std::uint64_t dead_rows(system_rows& rows, schema::object_id table) {
    if (table < schema::first_user_id) return 0;
    auto const& shard = *rows.session.shared.shard;
    return rows.session.shared.usage->dead_rows(table, shard.view().base().buried(table), shard.checkpoints());
}

/// What scans through all of a table's indexes come to.
exec::relation_usage through_indexes(system_rows& rows, schema::table_descriptor const& table) {
    exec::relation_usage sum;
    for (auto const& index : table.indexes) sum += rows.session.shared.usage->relation(index.id);
    return sum;
}

template <owned_by Which>
void fill_stat_tables(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (!is_shown<Which>(table)) return;
        auto const counted = rows.session.shared.usage->relation(table.id);
        auto const indexes = through_indexes(rows, table);
        nullable_datum index_scans, fetched;
        if (!table.indexes.empty()) {
            index_scans = datum{static_cast<std::int64_t>(indexes.scans)};
            fetched = datum{static_cast<std::int64_t>(indexes.rows_read)};
        }
        rows.add(table.id, table.schema_name, table.name, counted.scans, counted.rows_read, index_scans, fetched,
                 counted.inserted, counted.updated, counted.deleted, 0, live_rows(rows, table.id),
                 dead_rows(rows, table.id), counted.modified_since_analyze, counted.inserted_since_vacuum,
                 moment(counted.last_vacuum), nullptr, moment(counted.last_analyze), moment(counted.last_sample),
                 counted.vacuums, 0, counted.analyzes, counted.samples);
    });
}

template <owned_by Which>
void fill_stat_indexes(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (!is_shown<Which>(table)) return;
        for (auto const& index : table.indexes) {
            auto const counted = rows.session.shared.usage->relation(index.id);
            rows.add(table.id, index.id, table.schema_name, table.name, index.name, counted.scans, counted.rows_read,
                     counted.rows_read);
        }
    });
}

/// Read are pages and blocks from files; a hit is a request to the store that needed none. What a scan through an index does counts with
/// the index, what it reads of the table's rows too.
template <owned_by Which>
void fill_statio_tables(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (!is_shown<Which>(table)) return;
        nullable_datum index_reads, index_hits;
        if (!table.indexes.empty()) {
            auto const indexes = through_indexes(rows, table);
            index_reads = datum{static_cast<std::int64_t>(indexes.reads)};
            index_hits = datum{static_cast<std::int64_t>(indexes.hits)};
        }
        auto const counted = rows.session.shared.usage->relation(table.id);
        rows.add(table.id, table.schema_name, table.name, counted.reads, counted.hits, index_reads, index_hits, nullptr,
                 nullptr, nullptr, nullptr);
    });
}

template <owned_by Which>
void fill_statio_indexes(system_rows& rows) {
    rows.each_table([&](schema::table_descriptor const& table) {
        if (!is_shown<Which>(table)) return;
        for (auto const& index : table.indexes) {
            auto const counted = rows.session.shared.usage->relation(index.id);
            rows.add(table.id, index.id, table.schema_name, table.name, index.name, counted.reads, counted.hits);
        }
    });
}

void fill_stat_database(system_rows& rows) {
    auto deadlocks = rows.session.shared.monitored->troubles().deadlocks;
    for (auto const& [id, one] : rows.catalog.databases()) {
        auto const counted = rows.session.shared.usage->database(id);
        std::int64_t connected = 0;
        {
            std::lock_guard hold(rows.session.shared.sessions_mutex);
            for (auto const& [number, activity] : rows.session.shared.sessions) {
                connected += activity.database == one->name;
            }
        }
        rows.add(id, one->name, connected, counted.commits, counted.rollbacks, counted.reads, counted.hits,
                 counted.rows_read + counted.rows_fetched, counted.rows_fetched, counted.inserted, counted.updated,
                 counted.deleted, 0, counted.temp_files, counted.temp_bytes, deadlocks[id], nullptr, nullptr, 0.0, 0.0,
                 0.0, 0.0, 0.0, counted.sessions, 0, 0, 0, moment(counted.reset_at));
    }
}

void fill_stat_bgwriter(system_rows& rows) {
    auto const store = mvcc::store_statistics_of(*rows.session.shared.shard);
    rows.add(store.checkpoints, 0, 0.0, 0.0, 0, 0, 0, 0, 0, 0, moment(rows.session.shared.opened_at));
}

void fill_stat_wal(system_rows& rows) {
    auto const shard = rows.session.shared.shard->statistics();
    rows.add(shard.commits, 0, shard.log.bytes, 0, shard.log.syncs, shard.log.syncs, 0.0, 0.0,
             moment(rows.session.shared.opened_at));
}

}  // namespace

std::vector<system_table> const& statistics_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_STATISTICS_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

}  // namespace phantomdb::sql
