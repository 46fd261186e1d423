/// @file Loads past definitions, and finds the one that belongs to a position.
#pragma once

#include <phantomdb/schema/catalog_archive.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/replication/schema_history.hpp>

#include <algorithm>

namespace phantomdb::sql::replication {

schema_history::schema_history(exec::sql_view const& view, std::shared_ptr<schema::catalog const> catalog,
                               schema::object_id database, exec::logical_lsn from)
    : catalog_(std::move(catalog)), database_(database) {
    static schema::table_descriptor const table_zero{};  // It has the records that are in no table's feed.
    feeds_.push_back({&table_zero, {}, mvcc::feed_part::retired});
    for (auto const& [id, table] : catalog_->tables()) {
        if (table->feed.keep_seconds != 0 && (database == 0 || catalog_->schema(table->schema)->database == database))
            feeds_.push_back({table.get(), {}, mvcc::feed_part::changes});
    }
    constexpr auto part = mvcc::feed_part::history;
    auto scan = view.scan(exec::feed_key_at(0, part, from), mvcc::feed_end(0, part));
    for (storage::slice entry; scan.next(entry);) {
        auto const past = codec::unpack<exec::past_definition>(entry.value);
        if (database != 0 && past.database != database) continue;
        std::pair const key(past.id, exec::position_in_key(entry.key));
        auto const load = [&]<class Definition>(versions<Definition>& into) {
            return into[key] = std::make_shared<Definition const>(codec::unpack<Definition>(past.record));
        };
        if (past.kind == schema::record_kind::database) load(publications_);
        else if (past.kind == schema::record_kind::type) load(types_);
        else if (find(tables_, past.id, {})) load(tables_);
        else feeds_.push_back({load(tables_).get(), {}, mvcc::feed_part::retired});
    }
}

std::vector<exec::feed_request> schema_history::feeds(exec::sql_view const& view, exec::feed_position since) const {
    std::vector<exec::feed_request> requests = feeds_;
    for (exec::feed_request& request : requests) {
        // A feed that starts later was turned on or restarted then. Any earlier changes are among the retired ones.
        bool const is_retired = request.part == mvcc::feed_part::retired;
        request.since = is_retired ? since : std::max(since, exec::start_of_feed(view, *request.table));
    }
    return requests;
}

std::shared_ptr<schema::table_descriptor const> schema_history::table_at(schema::object_id id,
                                                                         exec::feed_position position) const {
    auto const past = find(tables_, id, position);
    return past ? past : catalog_->table(id);
}

std::shared_ptr<schema::table_descriptor const> schema_history::table_of(exec::feed_entry const& change) const {
    if (schema::object_id const id = feeds_[change.table].table->id) return table_at(id, change.position);
    auto const id = mvcc::load_big_endian<schema::object_id>(change.before);
    auto const current = catalog_->table(id);
    if (current && catalog_->schema(current->schema)->database != database_) return nullptr;
    return table_at(id, change.position);
}

ancestor_list schema_history::ancestors_at(schema::table_descriptor const& table, exec::feed_position position) const {
    ancestor_list ancestors;
    for (auto const* child = &table; child->is_partition(); child = ancestors.back().get()) {
        auto parent = table_at(child->parents.front(), position);
        if (!parent) break;  // Older versions did not preserve partitioned tables.
        ancestors.push_back(std::move(parent));
    }
    return ancestors;
}

std::shared_ptr<schema::type_descriptor const> schema_history::type_at(schema::object_id id,
                                                                       exec::feed_position position) const {
    auto const past = find(types_, id, position);
    return past ? past : schema::describe_type(*catalog_, id);
}

schema_history::publication_list const& schema_history::publications_at(exec::feed_position position) const {
    auto const past = find(publications_, database_, position);
    return past ? *past : catalog_->database(database_)->replication.publications;
}

}  // namespace phantomdb::sql::replication
