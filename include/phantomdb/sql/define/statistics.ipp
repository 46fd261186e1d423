#include <phantomdb/schema/relation_name.hpp>
#include <phantomdb/schema/statistics_objects.hpp>
#include <phantomdb/sql/define/statistics.hpp>
#include <phantomdb/value/compare.hpp>

namespace phantomdb::sql::ddl {

namespace {

std::string statistics_called(std::string const& name) { return "statistics object \"" + name + "\""; }

/// Throws the error, or under IF [NOT] EXISTS tells of it.
void fail_or_skip(session_context& session, bool skips, sqlstate code, std::string const& message) {
    if (!skips) throw error(code, message);
    session.note(severity::notice, code == errc::duplicate_object ? code : sqlstate{"00000"}, message + ", skipping");
}

std::int16_t statistics_column(schema::table_descriptor const& table, ast element) {
    std::string name(element.text("name"));
    if (ast const expression = element["expr"]) {
        if (!expression.is("ColumnRef") || expression.list("fields").size() != 1)
            throw error(errc::feature_not_supported, "statistics on expressions are not supported");
        name = expression.names("fields").front();
    }
    int const ordinal = table.find_column(name);
    if (ordinal < 0) throw error(errc::undefined_column, "column \"" + name + "\" does not exist");
    if (type_id const type = table.columns[static_cast<std::size_t>(ordinal)].type.id; !is_comparable(type)) {
        throw error(errc::feature_not_supported,
                    "column \"" + name + "\" cannot be used in statistics because its type " +
                        std::string(facts(type).name) + " has no default btree operator class");
    }
    return static_cast<std::int16_t>(ordinal);
}

std::vector<std::int16_t> statistics_columns(schema::table_descriptor const& table, ast_list elements) {
    if (elements.size() > 8) throw error(errc::too_many_columns, "cannot have more than 8 columns in statistics");
    std::vector<std::int16_t> columns;
    for (ast element : elements) columns.push_back(statistics_column(table, element));
    if (columns.size() < 2)
        throw error(errc::invalid_object_definition, "extended statistics require at least 2 columns");
    std::ranges::sort(columns);
    if (std::ranges::adjacent_find(columns) != columns.end())
        throw error(errc::duplicate_column, "duplicate column name in statistics definition");
    return columns;
}

std::string statistics_letters(std::vector<std::string_view> const& words) {
    for (std::string_view word : words) {
        if (std::ranges::count(schema::statistics_kinds, word, &schema::statistics_kind::word) == 0)
            throw error(errc::syntax_error, "unrecognized statistics kind \"" + std::string(word) + "\"");
    }
    std::string letters;
    for (schema::statistics_kind const& kind : schema::statistics_kinds) {
        if (words.empty() || std::ranges::count(words, kind.word) > 0) letters += kind.letter;
    }
    return letters;
}

/// The schema that a statistics object is to be in. 3F000, 42501.
schema::object_id statistics_schema(session_context& session, written_name const& name) {
    schema::object_id const id = schema_for(session, name, {}).id;
    refuse_system_objects(id, name.schema);
    return id;
}

void create_statistics(session_context& session, ast node, std::string_view text) {
    ast_list const relations = node.list("relations");
    if (relations.size() != 1 || !relations.front().is("RangeVar"))
        throw error(errc::feature_not_supported, "only a single relation is allowed in CREATE STATISTICS");
    schema::table_descriptor table = *table_named(session, name_of(relations.front()), text);
    require_relation_owner(session, {schema::relation_type::table, table.id, 0});
    written_name const name = name_of(node.list("defnames"));
    schema::statistics_descriptor object;
    object.schema = statistics_schema(session, name);
    object.name = name.name;
    if (schema::find_statistics(session.edit().now(), object.schema, object.name))
        return fail_or_skip(session, node.flag("if_not_exists"), errc::duplicate_object,
                            statistics_called(name.name) + " already exists");
    object.columns = statistics_columns(table, node.list("exprs"));
    object.kinds = statistics_letters(node.names("stat_types"));
    object.id = session.new_id();
    table.statistics.push_back(std::move(object));
    session.edit().put(std::move(table));
}

/// The object of this name, whose table the session's role has to own. 42704 unless `missing_ok`; 42501.
schema::statistics_reference own_statistics(session_context& session, written_name const& name, bool missing_ok) {
    schema::catalog const& now = session.edit().now();
    std::vector<schema::object_id> path = session.names().search_path;
    if (!name.schema.empty()) {
        auto const home = session.names().find_schema(name.schema);
        if (!home) {
            fail_or_skip(session, missing_ok, errc::invalid_schema_name,
                         "schema \"" + name.schema + "\" does not exist");
            return {};
        }
        if (!session.may_use(now, *home)) refuse_access("schema", home->name);
        path.assign(1, home->id);
    }
    for (schema::object_id home : path) {
        auto reference = schema::find_statistics(now, home, name.name);
        if (!reference) continue;
        if (!owns(now, session.role, guarded_object_of(now, *reference.table)))
            throw error(errc::insufficient_privilege, "must be owner of statistics object " + name.text());
        return reference;
    }
    fail_or_skip(session, missing_ok, errc::undefined_object, statistics_called(name.text()) + " does not exist");
    return {};
}

std::int32_t statistics_target(session_context& session, std::int64_t target) {
    constexpr std::int64_t highest = 10'000;
    if (target < -1)
        throw error(errc::invalid_parameter_value, "statistics target " + std::to_string(target) + " is too low");
    if (target > highest)
        session.note(severity::warning, errc::invalid_parameter_value, "lowering statistics target to 10000");
    return static_cast<std::int32_t>(std::min(target, highest));
}

/// RENAME TO and SET SCHEMA.
void move_statistics(session_context& session, schema::statistics_descriptor& object, std::string home,
                     std::string name) {
    object.schema = statistics_schema(session, {home, name, -1, {}});
    if (schema::find_statistics(session.edit().now(), object.schema, name))
        throw error(errc::duplicate_object, statistics_called(name) + " already exists in schema \"" + home + "\"");
    object.name = std::move(name);
}

void alter_statistics(session_context& session, ast node) {
    ast_list const name = node.is("AlterStatsStmt") ? node.list("defnames") : node["object"].list("items");
    auto const reference = own_statistics(session, name_of(name), node.flag("missing_ok"));
    if (!reference) return;
    schema::catalog const& now = session.edit().now();
    schema::table_descriptor table = *reference.table;
    schema::statistics_descriptor& object = table.statistics[reference.place];
    std::string const home = now.schema(object.schema)->name;
    if (node.is("AlterStatsStmt")) {
        object.target = statistics_target(session, node.number("stxstattarget"));
    } else if (node.is("CommentStmt")) {
        object.comment = node.text("comment");
    } else if (node.is("RenameStmt")) {
        move_statistics(session, object, home, std::string(node.text("newname")));
    } else if (node.is("AlterOwnerStmt")) {
        if (role_of(session, node["newowner"])->id != guarded_object_of(now, table).owner)
            note_no_effect(session, "OWNER TO of a statistics object");
        return;
    } else if (node.text("newschema") != home) {
        move_statistics(session, object, std::string(node.text("newschema")), object.name);
    }
    session.edit().put(std::move(table));
}

void drop_statistics(session_context& session, ast node) {
    std::vector<schema::object_id> ids;
    for (ast name : node.list("objects")) {
        if (auto const reference = own_statistics(session, name_of(name.list("items")), node.flag("missing_ok")))
            ids.push_back(reference->id);
    }
    for (schema::object_id id : ids) remove_statistics(session, id);
}

}  // namespace

std::string define_statistics(session_context& session, ast node, std::string_view text) {
    if (node.is("CreateStatsStmt")) return create_statistics(session, node, text), "CREATE STATISTICS";
    if (node.is("DropStmt")) return drop_statistics(session, node), "DROP STATISTICS";
    alter_statistics(session, node);
    return node.is("CommentStmt") ? "COMMENT" : "ALTER STATISTICS";
}

void copy_statistics(session_context& session, schema::table_descriptor& table, schema::statistics_descriptor object) {
    std::string columns;
    for (std::int16_t column : object.columns)
        columns.append(columns.empty() ? "" : "_").append(table.columns[static_cast<std::size_t>(column)].name);
    object.id = session.new_id();
    object.schema = table.schema;
    object.target = -1;
    object.name = schema::free_name(table.name, columns, "stat", [&](std::string const& name) {
        return schema::find_statistics(session.edit().now(), table.schema, name) ||
               std::ranges::count(table.statistics, name, &schema::statistics_descriptor::name) > 0;
    });
    table.statistics.push_back(std::move(object));
}

void remove_statistics(session_context& session, schema::object_id id) {
    auto const reference = schema::find_statistics(session.edit().now(), id);
    if (!reference) return;
    schema::table_descriptor table = *reference.table;
    std::erase_if(table.statistics, [&](auto const& object) { return object.id == id; });
    session.edit().put(std::move(table));
}

}  // namespace phantomdb::sql::ddl
