/// @file Implements REINDEX.
#pragma once

#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/instance_state.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/usage_statistics.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

/// The indexes of one statement. A concurrent rebuild gives each a new ID, under which it is built beside the old one.
class index_rebuild {
public:
    index_rebuild(session_context& session, bool is_concurrent, bool is_verbose)
        : session_(session), is_concurrent_(is_concurrent), is_verbose_(is_verbose) {}

    void lock(schema::object_id table) const {
        if (is_concurrent_) session_.transaction()->lock(exec::concurrent_build_lock_key(table));
        else session_.lock_for_definition(table);
    }

    /// Adds the indexes of a locked table that `is_meant` selects.
    void add(schema::object_id id, function_ref<bool(schema::index_descriptor const&)> is_meant) {
        auto const table = session_.catalog().table(id);
        // A primary key is the table, which is rewritten only if its keys have the older form.
        auto const* const primary = table->primary_key();
        if (primary != nullptr && is_meant(*primary) && schema::has_documents_by_bytes(*table, *primary))
            return rewritten_.push_back(id);
        for (std::size_t i = 0; i < table->indexes.size(); ++i) {
            schema::index_descriptor const& index = table->indexes[i];
            if (!is_meant(index)) continue;
            names_.push_back(index.name);
            if (index.primary) continue;
            bool const is_online = is_concurrent_ && !index.is_exclusion() && !table->is_partitioned();
            (is_online ? online_ : blocking_).push_back({id, i});
        }
    }

    /// Adds all indexes of a locked table and of its partitions, or only the index `only` and those attached to it.
    void add_tree(schema::object_id id, schema::object_id only) {
        add(id, [&](schema::index_descriptor const& index) { return only == 0 || index.id == only; });
        auto const table = session_.catalog().table(id);
        if (!table->is_partitioned()) return;
        for (schema::object_id const child : table->children) {
            lock(child);
            session_.catch_up_with_definitions({session_.catalog().table(child)});
            auto const partition = session_.catalog().table(child);
            if (!partition) continue;
            auto const own = std::ranges::find(partition->indexes, only, &schema::index_descriptor::parent_index);
            if (only == 0 || own != partition->indexes.end()) add_tree(child, only == 0 ? 0 : own->id);
        }
    }

    void run() {
        std::vector<schema::object_id> replaced;
        replaced.reserve(online_.size());
        for (index_position const& position : online_) replaced.push_back(renew(position, true));
        fill_indexes_concurrently(session_, online_, true);
        for (index_position const& position : online_) session_.lock_for_definition(position.table);
        for (schema::object_id const old : replaced) erase_all(session_, old);
        for (index_position const& position : blocking_) {
            block_writers(position.table);
            erase_all(session_, renew(position, false));
            fill_index(session_, *session_.catalog().table(position.table), position.index, false);
        }
        for (schema::object_id const id : rewritten_) {
            block_writers(id);
            rewrite(session_, *session_.catalog().table(id));
        }
        if (!is_verbose_) return;
        for (std::string const& name : names_)
            session_.note(severity::info, sqlstate{"00000"}, "index \"" + name + "\" was reindexed");
    }

private:
    void block_writers(schema::object_id table) const {
        if (!is_concurrent_) return;
        if (!session_.catalog().table(table)->is_partitioned()) note_waiting_writers(session_);
        session_.lock_for_definition(table);
        session_.transaction()->refresh_snapshot();
    }

    /// Gives an index the current format, and returns the ID that it had.
    schema::object_id renew(index_position position, bool gets_new_id) const {
        schema::table_descriptor table = *session_.catalog().table(position.table);
        schema::index_descriptor& index = table.indexes[position.index];
        schema::object_id const old = index.id;
        bool const is_outdated = schema::has_documents_by_bytes(table, index) || !exec::has_current_keys(index) ||
                                 index.is_definition_only() || index.is_search() || index.calls_routines() ||
                                 index.stored_columns != schema::columns_to_store(table, index);
        if (!is_outdated && !gets_new_id) return old;
        session_.edit();
        if (is_outdated) index.documents_by_bytes = false;
        if (gets_new_id) {
            index.id = session_.new_id();
            exec::relation_usage scans;  // Without them, the advisor would call the index unused.
            scans.scans = session_.shared.usage->relation(old).scans;
            session_.shared.usage->add(session_.database, {{index.id, scans}}, [](schema::object_id) { return true; });
        }
        session_.edit().put(table);
        if (is_outdated) bind_indexes(session_, table.id, index.id);
        session_.finish_edit();
        return old;
    }

    session_context& session_;
    bool is_concurrent_, is_verbose_;
    std::vector<index_position> online_, blocking_;
    std::vector<schema::object_id> rewritten_;
    std::vector<std::string> names_;
};

void add_named_table(session_context& session, ast node, std::string_view text, index_rebuild& rebuild) {
    for (;;) {
        auto const table = table_named(session, name_of(node["relation"]), text);
        require_relation_owner(session, {schema::relation_type::table, table->id, 0});
        rebuild.lock(table->id);
        if (!session.catch_up_with_definitions({table})) return rebuild.add_tree(table->id, 0);
    }
}

void add_named_index(session_context& session, ast node, index_rebuild& rebuild) {
    auto const name = name_of(node["relation"]);
    for (;;) {
        auto const found = find(session, name);
        if (!found) throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
        if (found->type != schema::relation_type::index)
            throw error(errc::wrong_object_type, "\"" + name.name + "\" is not an index");
        auto const table = session.catalog().table(found->table);
        refuse_system_objects(table->schema, table->name);
        require_relation_owner(session, *found);
        rebuild.lock(table->id);
        if (!session.catch_up_with_definitions({table})) return rebuild.add_tree(table->id, found->id);
    }
}

void add_schema_or_database(session_context& session, ast node, index_rebuild& rebuild) {
    std::string_view const kind = node.text("kind");
    std::string const name(node.text("name"));
    auto const* const only =
        kind == "REINDEX_OBJECT_SCHEMA" ? session.catalog().find_schema(session.database, name) : nullptr;
    if (kind == "REINDEX_OBJECT_SCHEMA" && only == nullptr)
        throw error(errc::invalid_schema_name, "schema \"" + name + "\" does not exist");
    bool const is_system = kind == "REINDEX_OBJECT_SYSTEM";
    if ((is_system || kind == "REINDEX_OBJECT_DATABASE") && !name.empty() && name != session.options.database)
        throw error(errc::feature_not_supported, "can only reindex the currently open database");
    if (only != nullptr) require_schema_owner(session, *only);
    else require_database_owner(session, *session.catalog().database(session.database));
    if (is_system) return;  // System tables are computed from the catalog.
    std::vector<std::shared_ptr<schema::table_descriptor const>> tables;
    do {
        tables.clear();
        for (auto const& [id, table] : session.catalog().tables()) {
            auto const home = session.catalog().schema(table->schema);
            bool const is_meant = home && (only != nullptr ? home->id == only->id : home->database == session.database);
            if (is_meant && id >= schema::first_user_id) tables.push_back(table);
        }
        for (auto const& table : tables) rebuild.lock(table->id);
    } while (session.catch_up_with_definitions(tables));
    for (auto const& table : tables) rebuild.add(table->id, [](schema::index_descriptor const&) { return true; });
}

}  // namespace

std::string reindex(session_context& session, ast node, std::string_view text) {
    std::string_view const kind = node.text("kind");
    if (session.modes.read_only) throw session.refuse_writing("cannot execute REINDEX in a read-only transaction");
    bool concurrently = false, verbose = false;
    for (ast const option : node.list("params")) {
        std::string_view const name = option.text("defname");
        if (name == "concurrently") concurrently = option_flag(option);
        else if (name == "verbose") verbose = option_flag(option);
        else if (name == "tablespace") refuse_tablespace(option["arg"].text("sval"));
        else throw error(errc::syntax_error, "unrecognized REINDEX option \"" + std::string(name) + "\"");
    }
    if (concurrently && session.current.block == block_state::block)
        throw error(errc::active_sql_transaction, "REINDEX CONCURRENTLY cannot run inside a transaction block");
    bool const is_concurrent = concurrently && session.modes.level == mvcc::isolation::read_committed;
    if (concurrently && !is_concurrent) note_waiting_writers(session);
    index_rebuild rebuild(session, is_concurrent, verbose);
    if (kind == "REINDEX_OBJECT_TABLE") add_named_table(session, node, text, rebuild);
    else if (kind == "REINDEX_OBJECT_INDEX") add_named_index(session, node, rebuild);
    else add_schema_or_database(session, node, rebuild);
    rebuild.run();
    return "REINDEX";
}

}  // namespace phantomdb::sql::ddl
