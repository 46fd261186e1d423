/// @file Defines the parts of ALTER TABLE that change storage parameters and access methods.
#pragma once

#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/table_alteration.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>
#include <phantomdb/sql/shards/table_places.hpp>
#include <phantomdb/value/castable.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql::ddl {

namespace {

/// Rows become columns, and columns become rows, only when they are written again after the shape record has changed.
bool can_move_table(session_context& session, schema::table_descriptor const& table, schema::engine to) {
    return table.method != schema::engine::columnar && to != schema::engine::columnar &&
           is_moved_online(session, table.id, table.id);
}

}  // namespace

void table_alteration::set_options(ast_list options, bool resets) {
    if (!resets) check_storage_parameters(session_, options, false);
    alter_feed(session_, id_, options, resets);
    schema::table_descriptor table = *now();
    if (set_place_options(session_, table, options, resets ? option_clause::reset : option_clause::set))
        session_.edit().put(std::move(table));
}

void table_alteration::set_access_method(std::string const& name) {
    schema::engine to = table_engine_named(name);
    schema::table_descriptor table = *now();
    if (table.method == to) return;
    note_engine(session_, to);
    bool const is_moved = can_move_table(session_, table, to);
    table.method = to;
    session_.edit().put(table);
    if (is_moved) return ask_for_engine(session_, id_, to);  // `move_before_locking` has done it
    // An LSM table may be in another engine, if a transaction moved it and was rolled back.
    if (to == schema::engine::columnar)
        session_.transaction()->put(codec::engine_record_key(id_), codec::engine_record_value(codec::stored_in(to)));
    work_report report(session_, maintenance_work::kind::move, table.id);
    write_again(session_, id_, report.progress());
}

void move_before_locking(session_context& session, ast node, schema::table_descriptor const& table) {
    bool found = false;
    for (ast command : node.list("cmds")) {
        if (command.text("subtype") != "AT_SetAccessMethod") continue;
        if (std::exchange(found, true))
            throw error(errc::feature_not_supported, "cannot have multiple SET ACCESS METHOD subcommands");
        schema::engine to = table_engine_named(command.text("name"));
        if (!can_move_table(session, table, to)) continue;
        work_report report(session, maintenance_work::kind::move, table.id);
        mvcc::try_move_object(*session.shared.shard, table.id, to, report.progress());
    }
}

void set_index_access_method(session_context& session, schema::relation_reference found, std::string const& name) {
    schema::engine const to = index_engine_named(name);
    auto const index_of = [&](schema::table_descriptor const& table) {
        return static_cast<std::size_t>(std::ranges::find(table.indexes, found.id, &schema::index_descriptor::id) -
                                        table.indexes.begin());
    };
    auto const before = session.catalog().table(found.table);
    schema::index_descriptor const& index = before->indexes[index_of(*before)];
    if (index.primary) {
        throw error(errc::wrong_object_type, "index \"" + index.name + "\" is kept with its table")
            .with_detail("It is the primary key of table \"" + before->name + "\".")
            .with_hint("Use ALTER TABLE ... SET ACCESS METHOD.");
    }
    if (index.method == to) return;
    if (index.method == schema::engine::hash || to == schema::engine::hash || index.is_columnar() ||
        to == schema::engine::columnar) {
        throw error(errc::feature_not_supported, "index \"" + index.name + "\" cannot be moved from access method \"" +
                                                     std::string(codec::engine_name(index.method)) + "\" to \"" + name +
                                                     "\"")
            .with_hint("Drop the index and create it again.");
    }
    note_engine(session, to);
    work_report report(session, maintenance_work::kind::move, before->id, index.id);
    bool const moved = is_moved_online(session, found.table, index.id);
    if (moved) mvcc::try_move_object(*session.shared.shard, index.id, to, report.progress());
    auto const now = session.edit().now().table(found.table);
    std::size_t const at = now ? index_of(*now) : 0;
    if (!now || at == now->indexes.size()) {  // dropped while it moved
        throw error(errc::undefined_object, "index \"" + index.name + "\" does not exist");
    }
    session.lock_for_definition(found.table);
    schema::table_descriptor table = *now;
    table.indexes[at].method = to;
    session.edit().put(std::move(table));
    if (moved) ask_for_engine(session, index.id, to);
    else write_again(session, index.id, report.progress());
}

}  // namespace phantomdb::sql::ddl
