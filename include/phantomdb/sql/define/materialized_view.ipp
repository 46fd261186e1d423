#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/exec/vector/spill/row_buffer.hpp>
#include <phantomdb/schema/materialized.hpp>
#include <phantomdb/sql/define/materialized_view.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/routine/frame.hpp>
#include <phantomdb/sql/session/core.hpp>
#include <phantomdb/table/writer.hpp>

namespace phantomdb::sql::ddl {

namespace {

/// What stands between AS and WITH [NO] DATA.
std::string materialized_query_text(prepared_statement const& prepared) {
    std::string_view const text = prepared.text().substr(0, prepared.parsed->end);
    std::size_t const begin = after_word(text, place_of(prepared.node()["into"]["rel"]), "as");
    std::vector<token> tokens;
    token_reader reader(text, begin);
    for (token t = reader.next(); !t.text.empty() && !t.is(';'); t = reader.next()) tokens.push_back(t);
    std::size_t count = tokens.size();
    if (prepared.node()["into"].flag("skipData")) count -= 3;
    else if (count > 2 && tokens[count - 1].is_word("data") && tokens[count - 2].is_word("with")) count -= 2;
    return std::string(text.substr(begin, tokens[count - 1].end() - begin));
}

/// The view that CREATE VIEW makes of the same query. It is not left in the catalog.
schema::view_descriptor materialized_definition(session_context& session, prepared_statement const& prepared,
                                                schema::schema_descriptor const& place, std::string const& name) {
    bind_context context = session.binding();
    context.infer_parameters = true;
    bound_statement const bound = sql::bind(prepared.node()["query"], prepared.text(), context);
    if (!bound.parameters.empty())
        throw error(errc::feature_not_supported, "materialized views may not be defined using bound parameters");
    if (!bound.read_only) throw error(errc::feature_not_supported, "materialized views must not change or lock rows");
    auto const names = prepared.node()["into"].names("colNames");
    if (names.size() > bound.columns.size()) throw error(errc::syntax_error, "too many column names were specified");
    std::string columns;
    for (std::string_view column : names) columns += (columns.empty() ? "(" : ", ") + quote_name(column);
    prepared_statement plain;
    plain.script = parse("CREATE VIEW " + quote_name(place.name) + "." + quote_name(name) + columns +
                         (columns.empty() ? " AS " : ") AS ") + materialized_query_text(prepared));
    plain.parsed = plain.script.statements().front();
    create_view(session, plain);
    auto const view = session.edit().now().find_view(place.id, name);
    if (!view) throw error(errc::feature_not_supported, "materialized views must not use temporary tables or views");
    session.edit().erase(schema::record_kind::view, view->id);
    return *view;
}

/// Readers never wait here, so CONCURRENTLY only has PostgreSQL's conditions checked.
void check_concurrent_refresh(schema::table_descriptor const& table, bool empties) {
    if (!table.populated)
        throw error(errc::feature_not_supported,
                    "CONCURRENTLY cannot be used when the materialized view is not populated");
    if (empties) throw error(errc::syntax_error, "CONCURRENTLY and WITH NO DATA options cannot be used together");
    if (std::ranges::any_of(table.indexes, [](auto const& index) { return index.unique && index.is_plain(); })) return;
    throw error(errc::object_not_in_prerequisite_state, "cannot refresh materialized view \"" +
                                                            quote_name(table.schema_name) + "." +
                                                            quote_name(table.name) + "\" concurrently")
        .with_hint("Create a unique index with no WHERE clause on one or more columns of the materialized view.");
}

void empty_materialized(session_context& session, schema::table_descriptor const& table) {
    erase_all(session, table.id);
    for (auto const& index : table.indexes) erase_all(session, index.id);
    session.current.changed[table.id] = {.truncated = true};
    session.edit().put(table);
    session.finish_edit();
}

/// Replaces the rows by those of the query, which runs with the owner's privileges. A function that the query calls
/// still sees the old rows.
void fill_materialized(session_context& session, schema::table_descriptor const& table) {
    schema::routine_descriptor definer;  // as a SECURITY DEFINER function of the same owner would
    definer.security_definer = true;
    definer.access = table.access;
    definer.schema = table.schema;
    pl::routine_surroundings const as_owner(session.core(), definer);
    prepared_statement source;
    source.script = parse(session.catalog().view(table.filled_by)->query);
    source.parsed = source.script.statements().front();
    source.is_definition = true;
    bind_context context = session.binding();
    context.names.role = 0;
    context.is_definition = true;
    if (sql::bind(source.node(), source.text(), context).columns.size() != table.columns.size()) {
        throw error(errc::feature_not_supported,
                    "the query of materialized view \"" + table.name + "\" no longer returns its columns")
            .with_hint("Drop it and create it again.");
    }
    for (auto const& column : table.columns) source.assigned_to.push_back(column.type);
    exec::row_buffer rows(source.assigned_to, session.facts.spill);
    each_row_of(session, source, {}, [&](schema::row_reference row) {
        rows.push_cells([row](std::size_t column) { return row.at(column); });
    });
    empty_materialized(session, table);
    auto const layout = session.layouts.of(session.catalog().table(table.id));
    exec::table_writer writer(session.writing());
    std::vector<datum> values(table.columns.size());
    std::vector<std::uint8_t> nulls(table.columns.size());
    for (std::size_t row = 0; row < rows.size(); ++row) {
        session.cancel.check();
        exec::row_decoder(rows.at(row)).read(values, nulls);
        writer.insert(*layout, {values.data(), nulls.data()});
    }
    writer.finish();
}

}  // namespace

std::string create_materialized_view(session_context& session, prepared_statement const& prepared) {
    std::string const tag = "CREATE MATERIALIZED VIEW";
    ast const into = prepared.node()["into"];
    if (into["rel"].text("relpersistence") == "u")
        throw error(errc::feature_not_supported, "materialized views cannot be unlogged");
    session.edit();
    for (ast option : into.list("options")) {
        if (option.text("defname") == "keep_changes")
            throw error(errc::feature_not_supported, "temporary tables and materialized views cannot keep changes");
    }
    written_name const name = name_of(into["rel"]);
    schema::schema_descriptor const place = schema_for(session, name, prepared.text());
    if (session.edit().now().find_relation(place.id, name.name)) {
        create_table_as(session, prepared, {});  // the error, or the notice of IF NOT EXISTS
        return tag;
    }
    schema::view_descriptor view = materialized_definition(session, prepared, place, name.name);
    std::string const count = create_table_as(session, prepared, {});
    schema::table_descriptor table = *session.edit().now().find_table(place.id, name.name);
    table.filled_by = view.id;
    table.populated = !into.flag("skipData");
    view.fills = table.id;
    view.access = {};
    session.edit().put(std::move(view));
    session.edit().put(std::move(table));
    return into.flag("skipData") ? tag : count;
}

std::string refresh_materialized_view(session_context& session, ast node, std::string_view text) {
    session.edit();
    auto const before = table_named(session, name_of(node["relation"]), text);
    require_relation_owner(session, {schema::relation_type::table, before->id, 0});
    if (before->filled_by == 0)
        throw error(errc::feature_not_supported, "\"" + before->name + "\" is not a materialized view");
    session.lock_for_definition(before->id);
    schema::table_descriptor table = *session.edit().now().table(before->id);
    if (node.flag("concurrent")) check_concurrent_refresh(table, node.flag("skipData"));
    table.populated = !node.flag("skipData");
    session.finish_edit();
    if (table.populated) fill_materialized(session, table);
    else empty_materialized(session, table);
    return "REFRESH MATERIALIZED VIEW";
}

void check_materialized_targets(session_context& session, ast statement) {
    // Returns whether the relation is a materialized view.
    auto const check = [&](written_name const& name, std::string_view said) {
        auto const found = find(session, name);
        bool const is_one = found && schema::is_materialized(session.catalog(), found->id);
        if (found && !is_one && said == "OBJECT_MATVIEW")
            throw error(errc::wrong_object_type, "\"" + name.name + "\" is not a materialized view");
        if (is_one && said == "OBJECT_TABLE")
            throw error(errc::wrong_object_type, "\"" + name.name + "\" is not a table");
        return is_one;
    };
    std::string_view const said = statement.text("objtype");
    if (statement.is("TruncateStmt")) {
        for (ast relation : statement.list("relations")) check(name_of(relation), "OBJECT_TABLE");
    } else if (statement.is("CreateTrigStmt")) {
        check(name_of(statement["relation"]), "OBJECT_TABLE");
    } else if (statement.is("CommentStmt") && (said == "OBJECT_TABLE" || said == "OBJECT_MATVIEW")) {
        check(name_of(statement["object"].list("items")), said);
    } else if (statement.text("renameType") == "OBJECT_MATVIEW" || statement.text("objectType") == "OBJECT_MATVIEW") {
        check(name_of(statement["relation"]), "OBJECT_MATVIEW");
    } else if (statement.is("AlterTableStmt") &&
               check(name_of(statement["relation"]), said == "OBJECT_TABLE" ? "" : said)) {
        constexpr std::string_view allowed[] = {"AT_ChangeOwner",     "AT_SetRelOptions", "AT_ResetRelOptions",
                                                "AT_SetAccessMethod", "AT_SetTableSpace", "AT_SetStatistics",
                                                "AT_SetOptions",      "AT_ResetOptions",  "AT_SetStorage",
                                                "AT_SetCompression",  "AT_ClusterOn",     "AT_DropCluster"};
        for (ast command : statement.list("cmds")) {
            if (std::ranges::count(allowed, command.text("subtype")) != 0) continue;
            throw error(errc::wrong_object_type, "this ALTER action cannot be performed on relation \"" +
                                                     name_of(statement["relation"]).name + "\"")
                .with_detail("This operation is not supported for materialized views.");
        }
    }
}

}  // namespace phantomdb::sql::ddl
