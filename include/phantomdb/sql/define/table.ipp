#include <phantomdb/mvcc/local_shard.hpp>
#include <phantomdb/mvcc/store_services.hpp>
#include <phantomdb/schema/access_methods.hpp>
#include <phantomdb/schema/entry_value.hpp>
#include <phantomdb/schema/inheritance.hpp>
#include <phantomdb/sql/bind/lineage.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/index_build.hpp>
#include <phantomdb/sql/define/index_definition.hpp>
#include <phantomdb/sql/define/new_table_writer.hpp>
#include <phantomdb/sql/define/partitions.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/define/temporary.hpp>
#include <phantomdb/sql/files/session_files.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/routine/triggers.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/sql/shards/table_places.hpp>
#include <phantomdb/table/index/unfinished_indexes.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

void refuse_unsupported_table(session_context& session, ast node) {
    auto unsupported = [](std::string_view what) {
        return error(errc::feature_not_supported, std::string(what) + " are not supported");
    };
    if (node["partspec"] && !node["partbound"] && node.has("inhRelations"))
        throw error(errc::invalid_object_definition, "cannot create partitioned table as inheritance child");
    if (node["partspec"] && node.has("accessMethod"))
        throw error(errc::feature_not_supported,
                    "specifying a table access method is not supported on a partitioned table");
    if (node["partspec"] && node.has("options")) {
        throw error(errc::invalid_parameter_value,
                    "unrecognized parameter \"" + std::string(node.list("options").front().text("defname")) + "\"");
    }
    if (node["ofTypename"]) throw unsupported("typed tables");
    refuse_tablespace(node.text("tablespacename"));
    check_storage_parameters(session, node.list("options"), false);
}

/// The place for a new table, or nothing if it is there and that is fine.
std::optional<schema::schema_descriptor> place_unless_there(session_context& session, written_name const& name,
                                                            bool if_not_exists, std::string_view text) {
    auto const& place = schema_for(session, name, text);
    if (if_not_exists && session.catalog().find_relation(place.id, name.name)) {
        session.note(severity::notice, errc::duplicate_table,
                     "relation \"" + name.name + "\" already exists, skipping");
        return std::nullopt;
    }
    return place_for(session, name, text);
}

/// What USING says, or else the setting.
schema::engine engine_of(session_context& session, ast node) {
    std::string_view const said = node.text("accessMethod");
    schema::engine const method =
        table_engine_named(said.empty() ? session.settings.raw("default_table_access_method") : std::string(said));
    note_engine(session, method);
    if (method == schema::engine::hybrid && !mvcc::moves_online(*session.shared.shard))
        session.note(severity::warning, errc::warning, "in a cluster, tables using hybrid stay in the B+tree");
    return method;
}

}  // namespace

std::string create_table(session_context& session, ast node, std::string_view text) {
    refuse_unsupported_table(session, node);
    auto name = name_of(node["relation"]);
    session.edit();
    auto place = place_unless_there(session, name, node.flag("if_not_exists"), text);
    if (!place) return "CREATE TABLE";
    schema::table_descriptor start;
    start.id = session.new_id();
    start.schema = place->id;
    start.schema_name = place->name;
    start.name = name.name;
    start.method = engine_of(session, node);
    if (node["relation"].text("relpersistence") == "u") note_logged(session, "table", start.name);
    start.access = new_access(session, 'r', place->id);
    set_commit_action(session, start, node.text("oncommit"));
    if (!node["partspec"]) begin_feed(session, start, node.list("options"));
    session.made_here(start.id);
    table_builder builder(session, text, std::move(start), true);
    auto const parent =
        node["partbound"] ? partitioned_parent(session, node.list("inhRelations").front(), builder.table) : nullptr;
    schema::partition_bound bound;
    if (parent) {
        bound = read_partition_bound(session, *parent, name.name, node["partbound"], text);
        builder.copy_definition(*parent);
    } else {
        builder.inherit(node.list("inhRelations"));
    }
    std::vector<ast> constraints;
    for (ast element : node.list("tableElts")) {
        if (element.is("ColumnDef") && parent) builder.add_column_options(element);
        else if (element.is("ColumnDef")) builder.add_column(element);
        else if (element.is("TableLikeClause")) builder.add_like(element);
        else constraints.push_back(element);
    }
    for (ast constraint : constraints) builder.add_constraint(constraint);
    set_place_options(session, builder.table, node.list("options"), option_clause::with);
    builder.finish();
    if (node["partspec"]) {
        set_partition_key(session, builder.table.id, node["partspec"], text);
        alter_feed(session, builder.table.id, node.list("options"), false);
    }
    if (parent) add_partition(session, parent->id, builder.table.id, std::move(bound), partition_origin::created);
    return "CREATE TABLE";
}

namespace {

/// SELECT … INTO t … without its INTO.
std::shared_ptr<prepared_statement const> without_into(prepared_statement const& prepared) {
    std::string text(prepared.script.text(*prepared.parsed));
    auto target = static_cast<std::size_t>(prepared.node()["intoClause"]["rel"].location()) - prepared.parsed->begin;
    token_reader reader(text);
    std::size_t begin = 0;
    token t = reader.next();
    for (; t.begin < target; t = reader.next()) {
        if (t.is_word("into")) begin = t.begin;
    }
    std::size_t end = t.end();
    for (t = reader.next(); t.is('.'); t = reader.next()) end = reader.next().end();
    text.erase(begin, end - begin);
    auto made = std::make_shared<prepared_statement>();
    made->script = parse(text);
    made->parsed = made->script.statements().front();
    return made;
}

/// An outer join can put NULL into a column whose domain forbids it. Every write of a row checks its domains, so such a row could never
/// be updated. The column gets the domain's base type instead.
void drop_violated_domain(session_context& session, schema::object_id id, std::size_t ordinal) {
    schema::table_descriptor table = *session.catalog().table(id);
    try {
        for (schema::check_descriptor const& check : table.checks) {
            if (check.origin && static_cast<std::size_t>(check.origin.column) == ordinal)
                verify_check(session, table, check);
        }
    } catch (error const& wrong) {
        if (!wrong.code.view().starts_with("23")) throw;
        session.note(severity::warning, errc::warning,
                     "column \"" + table.columns[ordinal].name +
                         "\" has the base type of its domain, because it contains null values",
                     wrong.message);
        table.columns[ordinal].domain = 0;
        copy_domain(session.catalog(), table, ordinal);
        session.edit().put(std::move(table));
        session.finish_edit();
    }
}

}  // namespace

std::string create_table_as(session_context& session, prepared_statement const& prepared,
                            std::span<nullable_datum const> parameters) {
    ast node = prepared.node();
    bool select_into = node.is("SelectStmt");
    ast into = node[select_into ? "intoClause" : "into"];
    if (into["rel"].text("relpersistence") == "u")
        note_logged(session, "table", std::string(into["rel"].text("relname")));
    refuse_tablespace(into.text("tableSpaceName"));
    check_storage_parameters(session, into.list("options"), false);
    auto name = name_of(into["rel"]);
    session.edit();
    auto source = select_into      ? without_into(prepared)
                  : prepared.inner ? prepared.inner
                                   : inner_statement(prepared, node["query"]);
    if (!is_query(source->node()))
        throw error(errc::feature_not_supported, "CREATE TABLE AS takes no such statement here");
    bind_context context = session.binding();
    context.parameters = source->given_types;
    context.variables = source->variables;
    context.marks_base_types = true;
    if (prepared.node().text("objtype") != "OBJECT_MATVIEW") context.files = &session_files::of(session.core());
    bound_statement bound = sql::bind(source->node(), source->text(), context);
    for (relation_use const& use : bound.uses) require_use(session.catalog(), session.role, use);
    auto place = place_unless_there(session, name, node.flag("if_not_exists"), prepared.script.text());
    if (!place) return "CREATE TABLE AS";

    schema::table_descriptor table;
    table.id = session.new_id();
    table.schema = place->id;
    table.schema_name = place->name;
    table.name = name.name;
    table.method = engine_of(session, into);
    table.access = new_access(session, 'r', place->id);
    ast_list names = into.list("colNames");
    if (names.size() > bound.columns.size()) throw error(errc::syntax_error, "too many column names were specified");
    std::vector<schema::object_id> const domains = domains_of_result(bound, session.catalog());
    for (std::size_t i = 0; i < bound.columns.size(); ++i) {
        schema::column_descriptor column;
        column.domain = domains[i];
        column.name = i < names.size() ? std::string(names[i].text("sval")) : bound.columns[i].name;
        column.type = bound.columns[i].type;
        if (!bound.collations.empty()) column.collation = bound.collations[i];
        if (column.type.id == type_id::unknown) column.type.id = type_id::text;
        require_type_usage(session, column.type, column.domain);
        require_storable(session, column, 0);
        if (table.find_column(column.name) >= 0) {
            throw error(errc::duplicate_column, "column \"" + column.name + "\" specified more than once");
        }
        table.columns.push_back(std::move(column));
        copy_domain(session.catalog(), table, i);
    }
    set_commit_action(session, table, into.text("onCommit"));
    if (prepared.node().text("objtype") != "OBJECT_MATVIEW") begin_feed(session, table, into.list("options"));
    set_place_options(session, table, into.list("options"), option_clause::with);
    session.made_here(table.id);
    schema::object_id id = table.id;
    session.edit().put(std::move(table));
    session.finish_edit();
    if (into.flag("skipData")) return "CREATE TABLE AS";

    auto layout = session.layouts.of(session.catalog().table(id));
    exec::table_writer writer(session.writing());
    new_table_writer rows(session, *layout, writer);
    std::size_t count = 0;
    std::vector<bool> has_null_in_domain(domains.size());
    each_row_of(session, *source, parameters, [&](schema::row_reference row) {
        rows.insert(row);
        ++count;
        for (std::size_t i = 0; i < domains.size(); ++i) {
            if (domains[i] != 0 && row.nulls[i] != 0) has_null_in_domain[i] = true;
        }
    });
    rows.finish();
    for (std::size_t i = 0; i < domains.size(); ++i) {
        if (has_null_in_domain[i]) drop_violated_domain(session, id, i);
    }
    return "SELECT " + std::to_string(count);
}

std::string create_index(session_context& session, ast node, std::string_view text) {
    if (node.flag("concurrent") && session.current.block == block_state::block) {
        throw error(errc::active_sql_transaction, "CREATE INDEX CONCURRENTLY cannot run inside a transaction block");
    }
    session.edit();
    auto before = table_named(session, name_of(node["relation"]), text);
    require_relation_owner(session, {schema::relation_type::table, before->id, 0});
    refuse_tablespace(node.text("tableSpace"));
    if (node.flag("concurrent") && before->is_partitioned())
        throw error(errc::feature_not_supported,
                    "cannot create index on partitioned table \"" + before->name + "\" concurrently");
    bool const is_concurrent = node.flag("concurrent") && session.modes.level == mvcc::isolation::read_committed;
    if (node.flag("concurrent") && !is_concurrent) note_waiting_writers(session);
    if (is_concurrent) session.transaction()->lock(exec::concurrent_build_lock_key(before->id));
    else session.lock_for_definition(before->id);
    schema::table_descriptor table = *session.edit().now().table(before->id);
    schema::index_descriptor index = read_index(session, table, node, text);
    std::string given(node.text("idxname"));
    if (!given.empty() && session.edit().now().find_relation(table.schema, given)) {
        if (node.flag("if_not_exists")) {
            session.note(severity::notice, errc::duplicate_table,
                         "relation \"" + given + "\" already exists, skipping");
            return "CREATE INDEX";
        }
        throw error(errc::duplicate_table, "relation \"" + given + "\" already exists");
    }
    std::string columns;
    for (auto const& one : index_column_names(table, index)) columns += (columns.empty() ? "" : "_") + one;
    index.name = given.empty() ? free_relation_name(session, table.schema, table.name, columns, "idx") : given;
    index.id = session.new_id();
    table.indexes.push_back(index);
    session.edit().put(table);
    session.finish_edit();
    if (is_concurrent) fill_indexes_concurrently(session, {{table.id, table.indexes.size() - 1}}, false);
    else fill_index(session, *session.catalog().table(table.id), table.indexes.size() - 1);
    pass_index_down(session, table.id, index.id, !node["relation"].flag("inh"));
    return "CREATE INDEX";
}

namespace {

/// The tables that TRUNCATE empties: first those named and their descendants, then with CASCADE those that refer to them.
struct truncation {
    std::vector<std::shared_ptr<schema::table_descriptor const>> tables;
    std::size_t named = 0;
};

truncation truncated_tables(session_context& session, ast node, std::string_view text) {
    truncation all;
    auto& tables = all.tables;
    for (ast relation : node.list("relations")) {
        auto table = table_named(session, name_of(relation), text);
        require_any_right(session.catalog(), session.role, guarded_object_of(session.catalog(), *table),
                          schema::rights::truncate);
        if (std::ranges::count(tables, table) == 0) tables.push_back(table);
        if (!relation.flag("inh") && table->is_partitioned()) {
            throw error(errc::wrong_object_type, "cannot truncate only a partitioned table")
                .with_hint("Do not specify the ONLY keyword, or use TRUNCATE ONLY on the partitions directly.");
        }
        if (!relation.flag("inh")) continue;
        for (auto& descendant : schema::descendants_of(session.catalog(), *table)) {
            if (std::ranges::count(tables, descendant) == 0) tables.push_back(std::move(descendant));
        }
    }
    all.named = tables.size();
    bool cascade = node.text("behavior") == "DROP_CASCADE";
    for (std::size_t i = 0; i < tables.size(); ++i) {
        auto const table = tables[i];
        std::vector<schema::object_id> referring = table->referenced_by;
        for (auto const& ancestor : schema::partition_ancestors(session.catalog(), *table)) {
            if (std::ranges::count(tables, ancestor) == 0)
                referring.insert(referring.end(), ancestor->referenced_by.begin(), ancestor->referenced_by.end());
        }
        for (schema::object_id id : referring) {
            auto child = session.catalog().table(id);
            if (!child || std::find(tables.begin(), tables.end(), child) != tables.end()) continue;
            if (!cascade) {
                throw error(errc::feature_not_supported,
                            "cannot truncate a table referenced in a foreign key constraint")
                    .with_detail("Table \"" + child->name + "\" references \"" + table->name + "\".")
                    .with_hint("Truncate table \"" + child->name + "\" at the same time, or use TRUNCATE ... CASCADE.");
            }
            require_any_right(session.catalog(), session.role, guarded_object_of(session.catalog(), *child),
                              schema::rights::truncate);
            tables.push_back(std::move(child));
        }
    }
    return all;
}

}  // namespace

std::string truncate(session_context& session, ast node, std::string_view text) {
    truncation all;
    do {
        all = truncated_tables(session, node, text);
        for (auto const& table : all.tables) session.lock_for_definition(table->id);
    } while (session.catch_up_with_definitions(all.tables));
    for (auto const& table : all.tables)
        pl::refuse_table_in_use(session, "TRUNCATE", [&](schema::object_id id) { return id == table->id; });
    pl::running_statement triggers(session.core(), {});
    for (auto const& table : all.tables)
        triggers.begin_rows(*session.layouts.of(table), schema::trigger_event::truncate, {});
    std::uint8_t options = node.text("behavior") == "DROP_CASCADE" ? exec::truncate_cascades : 0;
    if (node.flag("restart_seqs")) options |= exec::truncate_restarts_identity;
    for (std::size_t i = 0; i < all.tables.size(); ++i) {
        auto const& table = all.tables[i];
        if (i >= all.named)
            session.note(severity::notice, sqlstate{"00000"}, "truncate cascades to table \"" + table->name + "\"");
        erase_all(session, table->id);
        for (auto const& index : table->indexes) {
            if (!index.primary) erase_all(session, index.id);
        }
        exec::record_truncation(*session.transaction(), *table, options);
        session.current.changed[table->id] = {.truncated = true};
        if (!node.flag("restart_seqs")) continue;
        for (auto const& [id, sequence] : session.catalog().sequences()) {
            if (sequence->owner_table == table->id) session.restart_sequence(*sequence, sequence->start);
        }
    }
    triggers.end_query(0);
    triggers.fire(0);
    return "TRUNCATE TABLE";
}

}  // namespace phantomdb::sql::ddl
