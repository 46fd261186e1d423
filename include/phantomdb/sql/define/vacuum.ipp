#include <phantomdb/instance/settings.hpp>
#include <phantomdb/mvcc/group_rows.hpp>
#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/session/maintenance_work.hpp>
#include <phantomdb/sql/statistics/table_statistics.hpp>
#include <phantomdb/sql/usage_statistics.hpp>

#include <algorithm>

namespace phantomdb::sql {

namespace {

/// What VACUUM and ANALYZE can be told. What steers PostgreSQL's pages and workers is checked and has no effect.
struct vacuum_options {
    bool vacuum = false, analyze = false, full = false, verbose = false, parallel = false, skip_locked = false;
    bool page_skipping = true;
};

void check_parallel(ast option, std::string_view text) {
    ast argument = option["arg"];
    auto place = [&](error wrong) { return std::move(wrong).at(character_position(text, option.location())); };
    if (!argument) throw place(wrong_option("parallel option", "a value between 0 and 1024"));
    if (!argument.is("Integer")) throw wrong_option("parallel", "an integer value");
    std::int64_t workers = integer_constant(option, text);
    if (workers < 0 || workers > 1024) {
        throw place(error(errc::syntax_error, "parallel workers for vacuum must be between 0 and 1024"));
    }
}

vacuum_options options_of(ast node, std::string_view text) {
    vacuum_options made;
    made.vacuum = node.flag("is_vacuumcmd");
    made.analyze = !made.vacuum;
    std::int64_t workers = 0;
    for (ast option : node.list("options")) {
        std::string_view name = option.text("defname");
        if (name == "verbose") made.verbose = option_flag(option);
        else if (name == "skip_locked") made.skip_locked = option_flag(option);
        else if (!made.vacuum) {
            throw error(errc::syntax_error, "unrecognized ANALYZE option \"" + std::string(name) + "\"")
                .at(character_position(text, option.location()));
        } else if (name == "analyze") made.analyze = option_flag(option);
        else if (name == "freeze" || name == "process_toast" || name == "truncate") option_flag(option);
        else if (name == "full") made.full = option_flag(option);
        else if (name == "disable_page_skipping") made.page_skipping = !option_flag(option);
        else if (name == "index_cleanup") {
            if (option["arg"].text("sval") != "auto") option_flag(option);
        } else if (name == "parallel") {
            check_parallel(option, text);
            workers = integer_constant(option, text);
        } else {
            throw error(errc::syntax_error, "unrecognized VACUUM option \"" + std::string(name) + "\"")
                .at(character_position(text, option.location()));
        }
    }
    if (made.full && workers > 0) {
        throw error(errc::feature_not_supported, "VACUUM FULL cannot be performed in parallel");
    }
    if (made.full && !made.page_skipping) {
        throw error(errc::feature_not_supported, "VACUUM option DISABLE_PAGE_SKIPPING cannot be used with FULL");
    }
    return made;
}

void check_columns(schema::table_descriptor const& table, ast_list columns) {
    std::vector<std::int16_t> seen;
    for (ast column : columns) {
        std::int16_t ordinal = ddl::column_named(table, column.text("sval"));
        if (std::find(seen.begin(), seen.end(), ordinal) != seen.end()) {
            throw error(errc::duplicate_column, "column \"" + std::string(column.text("sval")) + "\" of relation \"" +
                                                    table.name + "\" appears more than once");
        }
        seen.push_back(ordinal);
    }
}

std::uint64_t rows_of(name_context& session, schema::object_id table) {
    std::string from, to;
    schema::append_id(from, table);
    schema::append_id(to, table + 1);
    return session.shared.shard->view().estimate(from, to);
}

/// What VACUUM finds: as the store is now, not as this transaction sees it.
struct vacuum_state {
    std::uint64_t old_versions = 0;
    storage::store_statistics store;

    vacuum_state(session_core& session, schema::object_id table) : store(session.shared.shard->store_statistics()) {
        auto const& shard = *session.shared.shard;
        old_versions = session.shared.usage->dead_rows(table, shard.view().base().buried(table), shard.checkpoints());
        for (auto const& other : mvcc::other_stores(shard)) {
            storage::store_statistics const files = other->store_statistics();
            store.file_bytes += files.file_bytes;
            store.free_bytes += files.free_bytes;
            store.written_bytes += files.written_bytes;
        }
    }
};

/// In the form of PostgreSQL's report. Files are those of the whole store: engines don't keep tables apart.
std::string vacuum_report(vacuum_state const& before, vacuum_state const& after, std::uint64_t rows) {
    std::uint64_t const removed = before.old_versions - std::min(before.old_versions, after.old_versions);
    auto const text = [](std::uint64_t n) { return std::to_string(n); };
    return "tuples: " + text(removed) + " removed, " + text(rows) + " remain, " + text(after.old_versions) +
           " are dead but not yet removed\nfiles of the store: " + text(before.store.file_bytes) + " bytes before, " +
           text(after.store.file_bytes) + " now, " + text(after.store.free_bytes) + " of them free; " +
           text(after.store.written_bytes - before.store.written_bytes) + " bytes written";
}

void vacuum_table(session_core& session, std::shared_ptr<schema::table_descriptor const> const& named,
                  vacuum_options const& how) {
    schema::table_descriptor const& table = *named;
    auto say = [&](std::string const& what) {
        if (how.verbose) session.note(severity::info, sqlstate{"00000"}, what);
    };
    std::string const name = table.schema_name + "." + table.name;
    if (how.vacuum) {
        std::string const shown = how.full ? name : session.options.database + "." + name;
        say("vacuuming \"" + shown + "\"");
        using kind = maintenance_work::kind;
        work_report report(session, how.full ? kind::vacuum_full : kind::vacuum, table.id);
        auto const reclaim = [&](schema::object_id object) {
            mvcc::try_reclaim(*session.shared.shard, object, how.full, report.progress());
            for (auto const& store : mvcc::other_stores(*session.shared.shard))
                mvcc::try_reclaim(*store, object, how.full, report.progress());
        };
        vacuum_state const before(session, table.id);
        reclaim(table.id);
        for (auto const& index : table.indexes) {
            if (index.primary) continue;
            report.next_index(index.id);
            if (index.is_search()) session.shared.engine.packing.pack(table.id, index, [&] { session.cancel.check(); });
            reclaim(index.id);
        }
        session.shared.usage->vacuumed(table.id, session.clock());
        if (how.verbose) {
            say("finished vacuuming \"" + shown + "\":\n" +
                vacuum_report(before, vacuum_state(session, table.id), rows_of(session, table.id)));
        }
    }
    if (how.analyze) {
        say("analyzing \"" + name + "\"");
        auto& shared = session.shared;
        if (auto const rows = committed_rows(session, table.id)) {
            auto const seen = shared.statistics->renew(session, *session.layouts.of(named), *rows);
            say("\"" + table.name + "\": looked at " + std::to_string(seen->looked_at) + " of " +
                std::to_string(std::max(seen->rows, seen->looked_at)) + " rows");
        }
        session.shared.usage->analyzed(table.id, session.clock());
    }
}

bool may_maintain(name_context& session, schema::table_descriptor const& table) {
    schema::catalog const& now = session.catalog();
    return owns(now, session.role, guarded_object_of(now, table)) ||
           owns(now, session.role, guarded_object_of(now, *now.database(session.database)));
}

}  // namespace

std::string run_vacuum(session_core& session, ast node, std::string_view text) {
    vacuum_options const how = options_of(node, text);
    for (ast named : node.list("rels")) {
        if (!named.list("va_cols").empty() && !how.analyze) {
            throw error(errc::feature_not_supported, "ANALYZE option must be specified when a column list is provided");
        }
    }
    if (how.vacuum && session.current.block == block_state::block) {
        throw error(errc::active_sql_transaction, "VACUUM cannot run inside a transaction block");
    }
    std::vector<std::shared_ptr<schema::table_descriptor const>> tables;
    for (ast named : node.list("rels")) {
        auto name = ddl::name_of(named["relation"]);
        auto found = ddl::find(session, name);
        if (found && found->type != schema::relation_type::table) {
            session.note(severity::warning, errc::warning,
                         "skipping \"" + name.name + "\" --- cannot " + (how.vacuum ? "vacuum" : "analyze") +
                             " non-tables or special system tables");
            continue;
        }
        if (!found) throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
        auto table = session.catalog().table(found->id);
        if (!may_maintain(session, *table)) {
            session.note(severity::warning, errc::warning,
                         "skipping \"" + table->name + "\" --- only table or database owner can " +
                             (how.vacuum ? "vacuum" : "analyze") + " it");
            continue;
        }
        check_columns(*table, named.list("va_cols"));
        tables.push_back(table);
        for (auto& partition : schema::partitions_of(session.catalog(), *table)) {
            if (may_maintain(session, *partition)) tables.push_back(std::move(partition));
        }
    }
    if (node.list("rels").empty()) {
        for (auto const& [id, table] : session.catalog().tables()) {
            auto home = session.catalog().schema(table->schema);
            if (home && home->database == session.database && may_maintain(session, *table)) tables.push_back(table);
        }
    }
    for (auto const& table : tables) {
        session.cancel.check();
        if (table->id >= schema::first_user_id) vacuum_table(session, table, how);
    }
    // What the log and old checkpoints hold goes with a new checkpoint.
    if (how.full) mvcc::checkpoint_all(*session.shared.shard);
    return how.vacuum ? "VACUUM" : "ANALYZE";
}

}  // namespace phantomdb::sql
