/// @file Defines what SQL and the typed API share about feeds: who may keep changes for how long, and waiting for them. Private to the library.
#pragma once

#include <phantomdb/instance/directory_engine.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/schema/partitions.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/table/feed/feed_reader.hpp>

#include <algorithm>
#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace phantomdb {

/// Rows are told apart by their primary key at every moment.
inline bool has_replica_key(schema::table_descriptor const& table) {
    return table.primary_constraint() != nullptr && !table.primary_constraint()->deferrable;
}

inline bool can_keep_changes(schema::table_descriptor const& table) {
    return table.id >= schema::first_user_id && table.filled_by == 0 && !schema::is_temporary(table) &&
           !table.is_partitioned();
}

/// The parent of a partition comes first, and the root last.
using ancestor_list = std::vector<std::shared_ptr<schema::table_descriptor const>>;

/// Returns whose name and columns a publication uses for the changes of a table in its database: 0 for the table's own,
/// 1 for its parent's, and so on. Returns nothing if it does not publish them.
inline std::optional<std::size_t> published_level(schema::publication_descriptor const& publication,
                                                  schema::table_descriptor const& table,
                                                  ancestor_list const& ancestors) {
    bool const is_publishable =
        table.is_partitioned() ? publication.via_root && !schema::is_temporary(table) : can_keep_changes(table);
    if (!is_publishable) return std::nullopt;
    auto const is_listed = [&](schema::object_id id) {
        return publication.all_tables || std::ranges::count(publication.tables, id) > 0;
    };
    for (std::size_t level = ancestors.size(); level > 0; --level) {
        if (is_listed(ancestors[level - 1]->id)) return publication.via_root ? level : 0;
    }
    if (is_listed(table.id)) return 0;
    return std::nullopt;
}

/// Returns whether a table stores rows that are published, by its own name or through an ancestor.
inline bool has_published_rows(schema::catalog const& catalog, schema::table_descriptor const& table) {
    auto const parent = catalog.schema(table.schema);
    auto const database = parent ? catalog.database(parent->database) : nullptr;
    if (!database || table.is_partitioned()) return false;
    ancestor_list const ancestors = schema::partition_ancestors(catalog, table);
    return std::ranges::any_of(database->replication.publications, [&](auto const& publication) {
        return published_level(publication, table, ancestors).has_value();
    });
}

/// Returns the table's feed. If its rows are published, that keeps versions, and changes for a day by default.
inline schema::feed_descriptor required_feed(schema::catalog const& catalog, schema::table_descriptor const& table) {
    if (!has_published_rows(catalog, table)) return table.feed;
    return {table.feed.keep_seconds != 0 ? table.feed.keep_seconds : 86'400, true};
}

/// Starts the feed of a table that `edit` has changed, if that has made it a partition of a published table.
inline void start_partition_feed(schema::catalog_edit& edit, schema::object_id id) {
    auto const table = edit.now().table(id);
    if (!table->is_partition()) return;
    schema::feed_descriptor const feed = required_feed(edit.now(), *table);
    if (feed == table->feed) return;
    schema::table_descriptor next = *table;
    next.feed = feed;
    edit.put(std::move(next));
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
    if (seconds == 0 && has_published_rows(catalog, table)) {
        throw error(errc::object_not_in_prerequisite_state, "table \"" + table.name + "\" is published")
            .with_hint(table.is_partition() ? "Take it and its ancestors out of their publications first."
                                            : "Take it out of its publications first.");
    }
    table.feed.keep_seconds = seconds;
}

/// Sets `view` to what is committed now, and returns the catalog of the same moment.
inline exec::stored_catalog::shared take_feed_view(data_directory::engine& parts, exec::sql_view& view) {
    exec::stored_catalog::shared catalog;
    mvcc::take_consistent_snapshot([&] {
        catalog = parts.catalog->pair_with_snapshot(nullptr, [&] { view = parts.view(); });
        return view.base();
    });
    return catalog;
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
