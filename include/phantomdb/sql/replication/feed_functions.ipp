/// @file Defines phantom.changes and the functions beside it.
#pragma once

#include <phantomdb/catalog/row_security.hpp>
#include <phantomdb/functions/json_build.hpp>
#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/schema/name_parts.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/replication/functions.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::sql {

namespace {

/// The tables and the position that the first two arguments name. Keeps the descriptors alive.
struct requested_feeds {
    requested_feeds(session_core& session, std::span<nullable_datum const> arguments) {
        if (arguments[0].null) throw error(errc::null_value_not_allowed, "the names of the tables must not be null");
        std::optional<exec::feed_position> since;
        if (arguments.size() > 1 && !arguments[1].null && arguments[1].value.t != "oldest")
            since = exec::feed_position::parse(arguments[1].value.t);
        std::string_view const list = arguments[0].value.t;
        bool is_quoted = false;
        for (std::size_t begin = 0, end = 0; end <= list.size(); ++end) {
            if (end < list.size() && list[end] == '"') is_quoted = !is_quoted;
            if (end < list.size() && (is_quoted || list[end] != ',')) continue;
            auto table = readable_table(session, list.substr(begin, end - begin));
            begin = end + 1;
            if (std::ranges::count(tables, table) > 0) continue;
            requests.push_back({table.get(), since});
            tables.push_back(std::move(table));
        }
        // "Oldest" is where all feeds are whole: a reader could not go on from a position before that.
        exec::feed_position oldest;
        for (auto const& table : tables)
            oldest = std::max(oldest, exec::start_of_feed(session.transaction()->untracked_view(), *table));
        for (auto& request : requests) request.since = since.value_or(oldest);
    }

    static std::shared_ptr<schema::table_descriptor const> readable_table(session_core& session,
                                                                          std::string_view name) {
        arena memory;
        auto const id =
            parse_text({type_id::regclass}, schema::trimmed_name(name), memory, session.settings.active().formats).i;
        auto table = session.catalog().table(static_cast<schema::object_id>(id));
        auto const home = table ? session.catalog().schema(table->schema) : nullptr;
        if (!home || home->database != session.database)
            throw error(errc::wrong_object_type, "\"" + std::string(schema::trimmed_name(name)) + "\" is not a table");
        if (!session.may_use(session.catalog(), *home)) refuse_access("schema", home->name);
        require_all_rows(session.catalog(), session.role, *table);
        return table;
    }

    std::vector<std::shared_ptr<schema::table_descriptor const>> tables;
    std::vector<exec::feed_request> requests;
};

/// As to_jsonb gives a row.
std::string document_of_stored_row(exec::call_context& context, schema::table_layout const& layout,
                                   std::string_view row) {
    document_builder document;
    document.begin_object();
    for (std::size_t i = 0; i < layout.table->columns.size(); ++i) {
        schema::column_descriptor const& column = layout.table->columns[i];
        if (column.dropped) continue;
        document.key(column.name);
        exec::functions::detail::build_json(document, context, column.type, layout.read(row, i));
    }
    document.end_object();
    return document.take();
}

}  // namespace

void session_core::feed_rows(exec::call_context& context, std::span<nullable_datum const> arguments,
                             std::function<bool(std::span<nullable_datum const>)> const& on_row) {
    requested_feeds const feeds(*this, arguments);
    std::int64_t most = arguments.size() > 2 && !arguments[2].null ? arguments[2].value.i : INT64_MAX;
    if (most < 0) throw error(errc::invalid_parameter_value, "max_rows must not be negative");
    std::vector<std::shared_ptr<schema::table_layout const>> table_layouts;
    for (auto const& table : feeds.tables) table_layouts.push_back(layouts.of(table));
    exec::sql_view const view = transaction()->untracked_view();
    exec::feed_reader reader(view, feeds.requests);
    shared.shard->sync(view.lsn());  // what a crash could take back must not have been seen
    exec::feed_entry entry;
    for (; most > 0 && reader.next(entry); --most) {
        cancel.check();
        schema::table_layout const& layout = *table_layouts[entry.table];
        std::string const position = entry.position.text();
        std::string documents[2];
        auto const cell = [&](std::string_view row, std::string& document) {
            if (row.empty()) return nullable_datum();
            document = document_of_stored_row(context, layout, row);
            return nullable_datum(datum{std::string_view(document)});
        };
        nullable_datum const row[] = {datum{std::string_view(position)},
                                      datum{static_cast<std::int64_t>(entry.position.time) + unix_epoch_microseconds},
                                      datum{std::int64_t{layout.table->id}},
                                      datum{replication::operation_name(entry.kind)},
                                      cell(entry.before, documents[0]),
                                      cell(entry.after, documents[1])};
        if (!on_row(row)) return;
    }
}

std::string_view replication::operation_name(exec::change_kind kind) {
    using enum exec::change_kind;
    return kind == insert ? "insert" : kind == update ? "update" : kind == erase ? "delete" : "truncate";
}

std::string replication::change_position(session_core& session) {
    return exec::feed_position::end_of(session.transaction()->untracked_view()).text();
}

bool replication::await_changes(session_core& session, std::span<nullable_datum const> arguments) {
    requested_feeds const feeds(session, arguments);
    if (arguments[2].null) throw error(errc::null_value_not_allowed, "the timeout must not be null");
    interval const limit = arguments[2].value.v;
    std::chrono::milliseconds const timeout((std::int64_t{limit.months} * 30 + limit.days) * 86'400'000 +
                                            limit.microseconds / 1000);
    monitor::session_watch::waiting const shown(session.watch, monitor::wait_kind::sleep);
    return phantomdb::await_changes(session.shared.engine, feeds.requests, std::max(timeout, timeout.zero()),
                                    [&] { session.cancel.check(); });
}

}  // namespace phantomdb::sql
