/// @file Defines the rows of pg_stat_activity, pg_locks, phantom.blocking and phantom.progress.
#pragma once

#include <phantomdb/env/address.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/monitor/view_rows.hpp>

namespace phantomdb::sql::monitor {

namespace {

/// classid, objid and objsubid of pg_locks; NULL where they do not apply.
std::array<nullable_datum, 3> locked_object_cells(schema::catalog const& catalog, lock_target const& target) {
    auto const cells = [](auto... numbers) {
        return std::array<nullable_datum, 3>{datum{static_cast<std::int64_t>(numbers)}...};
    };
    if (target.type == "advisory") {
        // A lock by two numbers is a lock by one here (_pg_advisory_key). It is recognised where the first of them is small.
        std::uint64_t const pair = target.advisory ^ 7046029254386353131u;
        bool const is_pair = pair >> 32 < 65536;
        std::uint64_t const key = is_pair ? pair : target.advisory;
        return cells(key >> 32, key & UINT32_MAX, is_pair ? 2 : 1);
    }
    if (target.type != "object" || target.object == 0) return {};
    constexpr int pg_class = 1259, pg_authid = 1260, pg_namespace = 2615;
    schema::object_id const id = target.object;
    bool const is_relation = catalog.table(id) || catalog.view(id) || catalog.sequence(id);
    return cells(is_relation ? pg_class : catalog.role(id) ? pg_authid : catalog.schema(id) ? pg_namespace : 0, id, 0);
}

nullable_datum locked_relation_cell(lock_target const& target) {
    return or_null(target.type == "object" ? 0 : target.object);
}

/// " with id = 7" for a row that the reader may read; else empty.
std::string locked_row_text(system_rows& rows, lock_target const& target, std::string_view key) {
    auto const table = target.type == "tuple" ? rows.catalog.table(target.object) : nullptr;
    if (!table || !rows.is_here(table->schema)) return {};
    auto const primary = std::ranges::find_if(table->indexes, &schema::index_descriptor::is_primary_constraint);
    exec::sql_view const view = rows.session.transaction()->view();
    auto const stored = view.get(key);
    if (primary == table->indexes.end() || !stored) return {};
    auto const layout = rows.session.layouts.of(table);
    std::string text;
    for (auto const& part : primary->keys) {
        if (part.column < 0 || !may_see_values(rows.session, table->id, {part.column})) return {};
        auto const place = static_cast<std::size_t>(part.column);
        text.append(text.empty() ? " with " : ", ").append(table->columns[place].name).append(" = ");
        append_text(text, table->columns[place].type, layout->read(*stored, place).value,
                    rows.session.settings.active().formats);
    }
    return valid_text(text, 256);
}

/// What `reader` may know of a session.
session_row censored_for(session_context const& reader, session_row const& row) {
    if (sees_role(reader, row.role)) return row;
    session_row rest;
    rest.who = row.who;
    rest.role = row.role;
    rest.database = row.database;
    rest.text = hidden_text;
    return rest;
}

std::string_view activity_of(maintenance_work const& work) {
    using kind = maintenance_work::kind;
    switch (work.what) {
        case kind::move: return "changing the storage engine";
        case kind::vacuum:
        case kind::vacuum_full: return "vacuuming";
        case kind::create_index:
        case kind::reindex_concurrently:
        case kind::create_index_concurrently: return work.is_loading ? "writing the index" : "reading the table";
        case kind::rewrite: return "rewriting the table";
        case kind::copy_from:
        case kind::copy_to: break;
    }
    return "copying";
}

nullable_datum state_cell(session_row const& row) { return or_null(row.started == 0 ? "" : row.state()); }

}  // namespace

void fill_sessions(system_rows& rows) {
    parsed_cells parsed(rows);
    activity const present(rows.session.shared, &rows.session);
    for (auto const& [pid, whole] : present.sessions) {
        session_row const row = censored_for(rows.session, whole);
        auto const address = env::parse_address(row.client);
        int const port = address ? address->port : row.client.empty() ? 0 : -1;
        rows.add(row.database, row.who.database, pid, nullptr, row.role, row.who.user, valid_text(row.who.application),
                 parsed(type_id::inet, address ? address->host : ""), nullptr, or_null(port), or_null(row.started),
                 or_null(row.transaction_start), or_null(row.query_start), or_null(row.state_change),
                 or_null(row.wait_type), or_null(row.wait_event), state_cell(row), nullptr, nullptr,
                 or_null(row.statement_id), row.text, or_null(row.started == 0 ? "" : "client backend"));
    }
}

void fill_locks(system_rows& rows) {
    activity const present(rows.session.shared, &rows.session);
    session_row const nobody{};
    for (lock_row const& lock : present.locks(*rows.session.shared.shard)) {
        session_row const* const known = present.session_of(lock.owner);
        session_row const& holder = known ? *known : nobody;
        auto const object = locked_object_cells(rows.catalog, lock.target);
        rows.add(lock.target.type, or_null(holder.database), locked_relation_cell(lock.target), nullptr, nullptr,
                 nullptr, nullptr, object[0], object[1], object[2],
                 std::to_string(holder.who.pid) + "/" + std::to_string(known ? holder.transaction : lock.owner),
                 or_null(holder.who.pid), lock.target.mode_name(lock.mode), lock.waits_since == 0, false,
                 or_null(lock.waits_since));
    }
}

void fill_progress(system_rows& rows) {
    using kind = maintenance_work::kind;
    std::lock_guard const hold(rows.session.shared.sessions_mutex);
    for (auto const& [pid, work] : rows.session.shared.work) {
        if (!sees_role(rows.session, work.role)) continue;
        bool const knows_total = work.what != kind::copy_from && work.what != kind::copy_to;
        rows.add(pid, work.database, or_null(work.table), activity_of(work), work.done,
                 or_null(knows_total ? static_cast<std::int64_t>(work.total) : 0));
    }
}

void fill_blocking(system_rows& rows) {
    // pg_blocking_pids asks for each session.
    if (!has_lock_waits(rows.session.shared) && !has_several_groups(rows.session.shared)) return;
    activity const present(rows.session.shared, &rows.session);
    auto const row_of = [&](std::uint64_t owner) {
        session_row const* const row = present.session_of(owner);
        return row ? censored_for(rows.session, *row) : session_row();
    };
    for (auto const& request : present.waits) {
        lock_target const target(request.key);
        session_row const waiter = row_of(request.transaction);
        std::string lock = rows.session.shared.describe_key(request.key);
        if (waiter.text != hidden_text) lock += locked_row_text(rows, target, request.key);
        for (auto const& obstacle : request.blockers) {
            session_row const blocker = row_of(obstacle.transaction);
            rows.add(or_null(waiter.who.pid), or_null(waiter.who.user), or_null(waiter.who.database),
                     or_null(waiter.text), moment_at(unix_ns(request.since)), target.type, lock,
                     locked_relation_cell(target), target.mode_name(request.mode), or_null(blocker.who.pid),
                     or_null(blocker.who.user), state_cell(blocker), or_null(blocker.text),
                     or_null(blocker.transaction_start), target.mode_name(obstacle.mode), obstacle.is_granted);
        }
    }
}

}  // namespace phantomdb::sql::monitor
