/// @file Defines what SQL and the typed API share about feeds: who may keep changes for how long, and waiting for them. Private to the library.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/table/feed/feed_reader.hpp>

#include <algorithm>
#include <chrono>
#include <span>

namespace phantomdb {

/// Rows are told apart by their primary key at every moment.
inline bool has_replica_key(schema::table_descriptor const& table) {
    return table.primary_constraint() != nullptr && !table.primary_constraint()->deferrable;
}

inline bool can_keep_changes(schema::table_descriptor const& table) {
    return table.id >= schema::first_user_id && table.filled_by == 0 && !schema::is_temporary(table) &&
           !table.is_partitioned();
}

/// For a table of the publication's database. It is sent only while it `has_replica_key`.
inline bool is_member(schema::publication_descriptor const& publication, schema::table_descriptor const& table) {
    return can_keep_changes(table) && (publication.all_tables || std::ranges::count(publication.tables, table.id) > 0);
}

inline bool is_published(schema::catalog const& catalog, schema::table_descriptor const& table) {
    auto const database = catalog.database(catalog.schema(table.schema)->database);
    return database && std::ranges::any_of(database->replication.publications,
                                           [&](auto const& publication) { return is_member(publication, table); });
}

/// Gives a table that is published the feed that its subscribers need: changes for a day, unless it says otherwise, and versions.
inline void heed_publications(schema::catalog const& catalog, schema::table_descriptor& table) {
    if (!is_published(catalog, table)) return;
    table.feed.keeps_versions = true;
    if (table.feed.keep_seconds == 0) table.feed.keep_seconds = 86'400;
}

/// 0 ends the feed. Throws 22023, 0A000, 55000.
inline void set_keep_seconds(schema::catalog const& catalog, schema::table_descriptor& table, std::int64_t seconds) {
    if (seconds < 0 || seconds > std::int64_t{3660} * 86'400)
        throw error(errc::invalid_parameter_value, "keep_changes must be between 0 and ten years");
    if (seconds != 0 && table.is_partitioned())
        throw error(errc::feature_not_supported, "keep_changes is not supported on a partitioned table")
            .with_hint("Set it on the partitions.");
    if (seconds != 0 && !can_keep_changes(table))
        throw error(errc::feature_not_supported, "temporary tables and materialized views cannot keep changes");
    if (seconds == 0 && is_published(catalog, table)) {
        throw error(errc::object_not_in_prerequisite_state, "table \"" + table.name + "\" is published")
            .with_hint("Take it out of its publications first.");
    }
    table.feed.keep_seconds = seconds;
}

/// Whether one of the feeds has something behind its position, now or within `limit`; also where it has ended or lost changes, which
/// reading will report. `check` is called ten times a second, and may throw.
template <class Check>
bool await_changes(data_directory::engine& parts, std::span<exec::feed_request const> requests,
                   std::chrono::milliseconds limit, Check const& check) {
    return parts.shard->feed().await(limit, [&] {
        check();
        exec::sql_view const view = parts.view();
        return std::ranges::any_of(requests, [&](auto const& request) { return exec::has_news(view, request); });
    });
}

}  // namespace phantomdb
