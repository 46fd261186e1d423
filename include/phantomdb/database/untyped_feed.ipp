/// @file Defines what database/untyped_feed.hpp declares.
#pragma once

#include <phantomdb/database/migration.hpp>
#include <phantomdb/database/node_transactions.hpp>
#include <phantomdb/database/remote.hpp>
#include <phantomdb/database/schema_binding.hpp>
#include <phantomdb/database/untyped_feed.hpp>
#include <phantomdb/instance/feed_rules.hpp>

#include <optional>
#include <utility>
#include <vector>

namespace phantomdb {

namespace detail {

struct directory_feed final : feed_source {
    directory_feed(std::shared_ptr<data_directory> opened, database_place const& place,
                   array_view<table_shape const*> tables)
        : directory(std::move(opened)),
          shapes(tables.begin(), tables.end()),
          binding(place, {shapes.data(), shapes.size()}) {}

    bool await(time_limit patience) override;
    void read(std::size_t most, function_ref<void(untyped_change const&)> use) override;
    void skip_to_end() override;
    std::string position() const override;

    /// What is committed now, and the feeds to read there.
    struct moment {
        exec::sql_view view;
        std::shared_ptr<bound_schema const> bound;
        std::vector<exec::feed_request> requests;
    };
    moment now() {
        auto& parts = directory->parts();
        if (parts.group.await_reads) parts.group.await_reads();
        moment result;
        result.bound = binding.over(*take_feed_view(parts, result.view));
        for (bound_table const& table : result.bound->tables)
            result.requests.push_back({table.stored->table.get(), since});
        return result;
    }

    std::shared_ptr<data_directory> directory;
    std::vector<table_shape const*> shapes;
    schema_binding binding;
    std::optional<exec::feed_position> since;  // nothing: the oldest
};

bool directory_feed::await(time_limit patience) {
    moment now = this->now();
    now.view = {};  // a snapshot would keep old pages for the whole wait
    return await_changes(directory->parts(), now.requests, std::chrono::milliseconds(patience.count), [] {});
}

void directory_feed::read(std::size_t most, function_ref<void(untyped_change const&)> use) {
    moment const now = this->now();
    exec::feed_reader reader(now.view, now.requests);
    exec::feed_entry entry;
    std::string before, after;
    for (std::size_t count = 0; count < most && reader.next(entry); ++count) {
        if (count == 0) directory->parts().shard->sync(now.view.lsn());
        bound_table const& table = now.bound->tables[entry.table];
        auto const as_read = [&](std::string_view row, std::string& buffer) {
            if (row.empty() || table.planned->order.columns.empty()) return row;
            schema::put_in_order(*table.planned, row, buffer);
            return std::string_view(buffer);
        };
        use({static_cast<operation>(entry.kind), table.stored.get(), as_read(entry.before, before),
             as_read(entry.after, after), entry.position.text(), static_cast<std::int64_t>(entry.position.time)});
        since = entry.position;
    }
}

void directory_feed::skip_to_end() {
    moment const now = this->now();
    for (auto const& request : now.requests) exec::start_of_feed(now.view, *request.table);  // 55000
    since = exec::feed_position::end_of(now.view);
}

std::string directory_feed::position() const { return since ? since->text() : "oldest"; }

}  // namespace detail

untyped_feed open_feed(untyped_database const& db, array_view<table_shape const*> tables, std::string_view since) {
    if (auto* const server = db.remote()) return server->open_feed(tables, since);
    if (db.directory()->parts().simulation)
        throw error(errc::feature_not_supported, "tables of simulated nodes cannot be watched");
    auto feed = std::make_unique<detail::directory_feed>(db.directory(), db.place(), tables);
    if (since.empty()) feed->skip_to_end();
    else if (since != "oldest") feed->since = exec::feed_position::parse(since);
    feed->read(0, [](untyped_change const&) {});  // says now what is wrong with the tables or the position
    return feed;
}

namespace {

void store_feed_period(untyped_database const& db, table_shape const& shape, std::int64_t seconds) {
    table_shape const* const shapes[] = {&shape};
    auto& parts = db.directory()->parts();
    for (;;) {
        detail::catch_up_with_leader(parts);
        exec::sql_transaction transaction = detail::begin_routed(parts);
        auto const refresh = [&] { transaction.refresh_snapshot(); };
        auto const catalog = parts.catalog->pair_with_snapshot(nullptr, refresh);
        schema::table_descriptor table =
            *bind_schema(*catalog, find_home(*catalog, db.place()), shapes)->tables[0].stored->table;
        if (table.feed.keep_seconds == seconds) return;
        set_keep_seconds(*catalog, table, seconds);
        detail::require_writable(parts, transaction);
        parts.let_definitions_change();
        transaction.lock(exec::table_lock_key(table.id));
        schema::catalog_edit edit(*catalog);
        edit.put(std::move(table));
        exec::own_definitions const defined{catalog, edit.take_changes()};
        auto next = std::move(edit).finish(parts.catalog->new_version());
        try {
            exec::definition_locks(transaction, *catalog, *next).take(defined.objects, *parts.catalog);
        } catch (exec::definitions_moved const&) {
            continue;
        }
        if (parts.catalog->pair_with_snapshot(catalog, refresh) != catalog) continue;
        exec::stored_catalog::write(transaction, *catalog, *next, defined.objects);
        if (auto const* const node = parts.node.get()) node->prepare_schema_change(transaction, *next, defined);
        return parts.catalog->commit(transaction, std::move(next), defined);
    }
}

}  // namespace

void keep_changes(untyped_database const& db, table_shape const& shape, time_limit period) {
    std::int64_t const seconds = period.count < 0 ? -1 : period.count / 1000 + (period.count % 1000 != 0);
    if (auto* const server = db.remote()) return server->keep_changes(shape, seconds);
    auto const store = [&] { store_feed_period(db, shape, seconds); };
    if (!typed_writes_anywhere(db.directory()->parts())) return store();
    detail::cluster_deadline(node_options().timeout).retry(store, detail::is_transient);
}

}  // namespace phantomdb
