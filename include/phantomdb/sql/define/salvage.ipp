/// @file Rewrites a table without the rows on its damaged pages.
#pragma once

#include <phantomdb/sql/define/salvage.hpp>

#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>
#include <phantomdb/storage/damage.hpp>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

std::shared_ptr<schema::table_descriptor const> lock_for_salvage(session_context& session, schema::object_id id) {
    session.refuse_writing("phantom.give_up_range()");
    if (session.shared.replica) {
        throw error(errc::feature_not_supported, "phantom.give_up_range is not supported in a cluster")
            .with_detail("It would also delete the rows from the intact replicas.")
            .with_hint("Replace the node that has the damage.");
    }
    if (session.modes.level != mvcc::isolation::read_committed)
        throw error(errc::feature_not_supported, "phantom.give_up_range is supported only under READ COMMITTED");
    for (;;) {
        auto table = session.catalog().table(id);
        if (!table || id < schema::first_user_id || table->is_partitioned() ||
            session.catalog().schema(table->schema)->database != session.database) {
            throw error(errc::wrong_object_type,
                        "phantom.give_up_range needs a table of this database that stores rows")
                .with_hint("Repair an index with REINDEX. For a partitioned table, name the damaged partition.");
        }
        session.lock_for_definition(id);
        if (!session.catch_up_with_definitions({table})) return table;
    }
}

void require_damaged_rows(session_context const& session, exec::sql_view const& view,
                          schema::table_descriptor const& table) {
    std::string const from = storage::object_prefix(table.id), to = storage::object_end(table.id);
    if (view.has_unstored_writes(from, to)) {
        throw error(errc::object_in_use, "table \"" + table.name + "\" has changes that are not stored yet")
            .with_hint("Call the function again in a new transaction.");
    }
    auto const read = [&](std::string const& first, std::string const& end) {
        auto scan = view.scan(first, end);
        for (storage::slice row; scan.next(row);) session.cancel.check();
    };
    if (storage::avoids_damage([&] { read(from, to), read(codec::chunk_prefix(from), codec::chunk_prefix(to)); })) {
        throw error(errc::object_not_in_prerequisite_state, "all rows of table \"" + table.name + "\" are readable")
            .with_hint("Repair its indexes with REINDEX TABLE.");
    }
}

}  // namespace

std::int64_t give_up_damaged_rows(session_context& session, schema::object_id id) {
    auto const table = lock_for_salvage(session, id);
    run_pending_checks(session, *table);
    exec::sql_view const view = session.transaction()->latest_view();
    require_damaged_rows(session, view, *table);

    erase_all(session, id);
    for (auto const& index : table->indexes) {
        if (!index.primary) erase_all(session, index.id);
    }
    work_report report(session, maintenance_work::kind::rewrite, id);
    std::uint64_t const total = view.estimate(storage::object_prefix(id), storage::object_end(id));
    std::uint64_t rows = 0;
    schema::table_layout const layout(table);
    std::vector<datum> values;
    std::vector<std::uint8_t> nulls;
    refill(session, id, [&](row_consumer insert) {
        session.shared.shard->stored().for_each_surviving_key(id, [&](std::string_view key) {
            mvcc::found_value row;
            if (!storage::avoids_damage([&] { row = view.get(key); }) || !row) return;
            if (rows++ % 256 == 0) report.at(rows, std::max(rows, total));
            layout.decode(*row, values, nulls);
            insert({values.data(), nulls.data()});
        });
    });
    session.current.changed[id] = {.truncated = true, .inserted = rows};
    if (!table->referenced_by.empty()) {
        session.note(severity::warning, errc::warning,
                     "foreign keys may refer to the lost rows of table \"" + table->name +
                         "\"; phantomdb_check() lists such rows");
    }
    return static_cast<std::int64_t>(rows);
}

}  // namespace phantomdb::sql::ddl
