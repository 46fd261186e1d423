/// @file Fills the system tables about feeds, publications and subscriptions.
#pragma once

#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/sql/replication/functions.hpp>
#include <phantomdb/sql/replication/origin_records.hpp>
#include <phantomdb/sql/replication/slot_limits.hpp>
#include <phantomdb/sql/replication/slots.hpp>
#include <phantomdb/sql/replication/subscription_records.hpp>
#include <phantomdb/sql/session/statement_text.hpp>
#include <phantomdb/sql/session/system_rows.hpp>
#include <phantomdb/value/array.hpp>
#include <phantomdb/value/document_builder.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

schema::replication_descriptor const& replication_here(system_rows const& rows) {
    return rows.catalog.database(rows.session.database)->replication;
}

/// The database's owner stands in for a role that an older version has dropped.
schema::object_id living_owner(system_rows const& rows, schema::object_id owner) {
    return rows.catalog.role(owner) ? owner : owner_of_database(rows.catalog, rows.session.database);
}

std::string array_of_names(type_id type, std::vector<std::string> const& names) {
    array_builder array(type);
    for (std::string_view const name : names) array.add(datum{name});
    return array.take();
}

nullable_datum commit_timestamp(mvcc::commit_time time) {
    return time == 0 ? nullable_datum() : datum{static_cast<std::int64_t>(time) + unix_epoch_microseconds};
}

exec::sql_view feed_view(system_rows const& rows) {
    return rows.session.transaction() ? rows.session.transaction()->untracked_view()
                                      : rows.session.shared.engine.view();
}

void fill_publications(system_rows& rows) {
    for (auto const& one : replication_here(rows).publications) {
        auto const sends = [&](char kind) { return one.kinds.find(kind) != std::string::npos; };
        rows.add(one.id, one.name, living_owner(rows, one.owner), one.all_tables, sends('I'), sends('U'), sends('D'),
                 sends('T'), one.via_root);
    }
}

void fill_publication_members(system_rows& rows) {
    schema::object_id id = 0;
    for (auto const& one : replication_here(rows).publications) {
        for (schema::object_id const table : one.tables) {
            if (rows.catalog.table(table)) rows.add(++id, one.id, table, nullptr, nullptr);
        }
    }
}

void fill_publication_tables(system_rows& rows) {
    for (auto const& one : replication_here(rows).publications) {
        rows.each_table([&](schema::table_descriptor const& table) {
            if (published_level(one, table, schema::partition_ancestors(rows.catalog, table)) != 0U) return;
            std::vector<std::string> columns;
            for (auto const& column : table.columns) {
                if (!column.dropped) columns.push_back(column.name);
            }
            rows.add(one.name, table.schema_name, table.name, array_of_names(type_id::name, columns), nullptr);
        });
    }
}

void fill_pg_subscription(system_rows& rows) {
    for (auto const& [id, database] : rows.catalog.all<schema::database_descriptor>()) {
        for (auto const& one : database->replication.subscriptions) {
            auto const connection = rows.session.is_superuser() ? std::optional(one.connection) : std::nullopt;
            rows.add(one.id, id, nullptr, one.name, living_owner(rows, one.owner), one.enabled, false, false, "d",
                     false, connection, nullptr, "off", array_of_names(type_id::text, one.publications));
        }
    }
}

void fill_replication_slots(system_rows& rows) {
    instance::shared_state& shared = rows.session.shared;
    for (replication::slot_status const& slot : replication::measure_slots(shared)) {
        auto const database = shared.catalog.current()->database(slot.record.database);
        if (!database) continue;
        std::int64_t const holder = shared.replication_slots->holder_of(slot.name).session;
        std::string const lsn = replication::lsn_bytes(slot.record.confirmed);
        char const* const status = slot.record.is_lost ? "lost" : slot.exceeds_limit() ? "unreserved" : "reserved";
        rows.add(slot.name, replication::output_plugin, "logical", database->id, database->name,
                 slot.record.is_temporary, holder != 0, holder != 0 ? datum{holder} : nullable_datum(), nullptr,
                 nullptr, slot.record.is_lost ? std::nullopt : std::optional(lsn), lsn, status,
                 slot.safe_bytes ? datum{*slot.safe_bytes} : nullable_datum(), false);
    }
}

void fill_origins(system_rows& rows) {
    for (auto const& [id, name] : replication::stored_origins(feed_view(rows))) rows.add(id, name);
}

void fill_origin_status(system_rows& rows) {
    if (!rows.session.is_superuser())
        throw error(errc::insufficient_privilege, "permission denied for view pg_replication_origin_status");
    auto const& transaction = rows.session.transaction();
    exec::sql_view const view = transaction ? transaction->latest_view() : rows.session.shared.engine.view();
    auto const names = replication::stored_origins(view);
    for (auto const& [id, progress] : replication::stored_progress(view)) {
        rows.add(id, names.contains(id) ? std::optional(names.at(id)) : std::nullopt,
                 replication::lsn_bytes(progress.remote_lsn), replication::lsn_bytes(progress.local_lsn()));
    }
}

void fill_feeds(system_rows& rows) {
    exec::sql_view const view = feed_view(rows);
    rows.each_table([&](schema::table_descriptor const& table) {
        std::int64_t const seconds = table.feed.keep_seconds;
        if (seconds == 0 || !rows.concerns_session(table)) return;
        std::string const from = mvcc::feed_prefix(table.id, mvcc::feed_part::changes),
                          to = mvcc::feed_end(table.id, mvcc::feed_part::changes);
        interval const kept{seconds % 86'400 * 1'000'000, static_cast<std::int32_t>(seconds / 86'400), 0};
        rows.add(table.id, nullable_datum(datum{kept}), exec::start_of_feed(view, table).text(),
                 std::max<std::uint64_t>(view.estimate(from, to), 1) - 1);
    });
}

void fill_subscriptions(system_rows& rows) {
    exec::sql_view const view = feed_view(rows);
    for (auto const& one : replication_here(rows).subscriptions) {
        auto const state = replication::state_of(view, one.id);
        auto const to_copy =
            std::ranges::count_if(state.progress, [](auto const& table) { return table.copy_from.has_value(); });
        char const* const word = !one.enabled             ? "disabled"
                                 : !state.problem.empty() ? "failing"
                                 : state.publisher == 0   ? "starting"
                                 : to_copy > 0            ? "copying"
                                                          : "streaming";
        bool const shows_problem =
            !state.problem.empty() && rows.session.is_superuser();  // it may quote the connection
        rows.add(one.name, word, array_of_names(type_id::text, one.publications),
                 one.merge_function.empty() ? "newest" : one.merge_schema + "." + one.merge_function,
                 state.progress.size(), to_copy, commit_timestamp(state.last_commit),
                 view.estimate(replication::first_rejected_key(one.id), replication::end_of_rejected_keys(one.id)),
                 shows_problem ? std::optional(state.problem) : std::nullopt);
    }
}

/// Values stay the texts that they came as: they may be what is wrong.
std::optional<std::string> document_of_texts(replication::sent_table const& table, replication::text_row const& texts) {
    if (texts.empty()) return std::nullopt;
    document_builder document;
    document.begin_object();
    for (std::size_t i = 0; i < texts.size(); ++i) {
        document.key(table.columns[i]);
        if (texts[i]) document.string(monitor::valid_text(*texts[i], texts[i]->size()));
        else document.null();
    }
    document.end_object();
    return document.take();
}

void fill_rejected_changes(system_rows& rows) {
    if (!rows.session.is_superuser()) return;
    exec::sql_view const view = feed_view(rows);
    for (auto const& one : replication_here(rows).subscriptions) {
        auto scan = view.scan(replication::first_rejected_key(one.id), replication::end_of_rejected_keys(one.id));
        for (storage::slice entry; scan.next(entry);) {
            rows.session.cancel.check();
            auto const [table, change, code, reason] = codec::unpack<replication::rejected_change>(entry.value);
            rows.add(one.name, commit_timestamp(change.version.time), table.schema, table.name,
                     replication::operation_name(change.kind), document_of_texts(table, change.before),
                     document_of_texts(table, change.after), code, monitor::valid_text(reason));
        }
    }
}

}  // namespace

std::vector<system_table> const& replication_tables() {
    static std::vector<system_table> const tables = {PHANTOMDB_PG_REPLICATION_TABLES(PHANTOMDB_FILLED_TABLE)
                                                         PHANTOMDB_OWN_REPLICATION_TABLES(PHANTOMDB_FILLED_TABLE)};
    return tables;
}

std::int64_t replication::forget_rejected_changes(session_context& session, std::string_view name) {
    session.require_superuser("forget rejected changes");
    if (session.modes.read_only)
        throw session.refuse_writing("cannot forget rejected changes in a read-only transaction");
    auto const& all = session.catalog().database(session.database)->replication.subscriptions;
    auto const subscription = std::ranges::find(all, name, &schema::subscription_descriptor::name);
    if (subscription == all.end())
        throw error(errc::undefined_object, "subscription \"" + std::string(name) + "\" does not exist");
    // One by one: what was rejected after the caller's snapshot, it has not seen.
    auto scan = session.transaction()->untracked_view().scan(first_rejected_key(subscription->id),
                                                             end_of_rejected_keys(subscription->id));
    std::int64_t count = 0;
    for (storage::slice entry; scan.next(entry); ++count) session.transaction()->erase(entry.key);
    return count;
}

}  // namespace phantomdb::sql
