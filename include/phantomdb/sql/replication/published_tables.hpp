/// @file Defines which tables a publication covers, including the partitions of its tables. Private to the library.
#pragma once

#include <phantomdb/instance/feed_rules.hpp>
#include <phantomdb/schema/partitions.hpp>

#include <algorithm>
#include <memory>
#include <optional>
#include <vector>

namespace phantomdb::sql::replication {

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

}  // namespace phantomdb::sql::replication
