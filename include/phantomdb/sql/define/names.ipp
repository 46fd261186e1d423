#include <phantomdb/schema/relation_name.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/temporary.hpp>
#include <phantomdb/sql/parse/source_text.hpp>

namespace phantomdb::sql::ddl {

written_name name_of(ast range_variable) {
    return {std::string(range_variable.text("schemaname")),
            std::string(range_variable.text("relname")),
            range_variable.location(),
            std::string(range_variable.text("catalogname")),
            range_variable.text("relpersistence") == "t",
            range_variable.text("relpersistence") == "u"};
}

written_name name_of(ast_list parts) {
    written_name made;
    std::vector<std::string> names;
    for (ast part : parts) names.emplace_back(part.text("sval"));
    if (!names.empty()) made.name = names.back();
    if (names.size() > 1) made.schema = names[names.size() - 2];
    if (names.size() > 2) made.database = names[names.size() - 3];
    return made;
}

namespace {

void refuse_other_database(session_context& session, written_name const& name) {
    if (name.database.empty() || name.database == session.options.database) return;
    throw error(errc::feature_not_supported,
                "cross-database references are not implemented: \"" + name.database + "." + name.text() + "\"");
}

}  // namespace

std::optional<schema::relation_reference> find(session_context& session, written_name const& name) {
    refuse_other_database(session, name);
    return session.names().find(name.schema, name.name);
}

void require_said_type(written_name const& name, schema::relation_reference found, std::string_view object_type,
                       bool table_means_all) {
    using enum schema::relation_type;
    auto refuse = [&](std::string_view what) {
        throw error(errc::wrong_object_type, "\"" + name.name + "\" is not " + std::string(what));
    };
    if (object_type == "OBJECT_VIEW" && found.type != view) refuse("a view");
    if (object_type == "OBJECT_SEQUENCE" && found.type != sequence) refuse("a sequence");
    if (object_type == "OBJECT_INDEX" && found.type != index) refuse("an index");
    if (object_type == "OBJECT_TABLE" && found.type != table && !table_means_all) refuse("a table");
}

std::shared_ptr<schema::table_descriptor const> table_named(session_context& session, written_name const& name,
                                                            std::string_view text) {
    auto found = find(session, name);
    if (!found) {
        throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist")
            .at(character_position(text, name.location));
    }
    if (found->type != schema::relation_type::table) {
        throw error(errc::wrong_object_type, "\"" + name.name + "\" is not a table");
    }
    auto table = session.catalog().table(found->id);
    refuse_system_objects(table->schema, table->name);
    refuse_other_sessions_table(session, *table);
    return table;
}

std::shared_ptr<schema::table_descriptor const> lock_table(session_context& session, written_name const& name,
                                                           std::string_view text,
                                                           void (session_context::*lock)(schema::object_id)) {
    for (;;) {
        auto table = table_named(session, name, text);
        (session.*lock)(table->id);
        if (!session.catch_up_with_definitions({table})) return table;
    }
}

void refuse_system_objects(schema::object_id schema, std::string_view name) {
    if (schema < schema::first_user_id &&
        (schema == schema::pg_catalog_id || schema == schema::information_schema_id || schema == schema::phantom_id)) {
        throw error(errc::insufficient_privilege,
                    "permission denied: \"" + std::string(name) + "\" is a system catalog");
    }
}

void refuse_tablespace(std::string_view name) {
    if (name.empty() || name == "pg_default") return;
    throw error(errc::undefined_object, "tablespace \"" + std::string(name) + "\" does not exist");
}

schema::schema_descriptor const& schema_for(session_context& session, written_name const& name, std::string_view text) {
    refuse_other_database(session, name);
    try {
        if (auto const* const own = temporary_place(session, name)) return *own;
        schema::schema_descriptor const& place = session.creation_schema(name.schema);
        schema::catalog const& now = session.edit().now();
        if (!session.is_superuser())
            require_any_right(now, session.role, guarded_object_of(now, place), schema::rights::create);
        return place;
    } catch (error& refused) {
        if (!name.schema.empty() || refused.code == errc::insufficient_privilege)
            refused.position = character_position(text, name.location);
        throw;
    }
}

schema::schema_descriptor const& place_for(session_context& session, written_name const& name, std::string_view text) {
    schema::schema_descriptor const& place = schema_for(session, name, text);
    if (place.id == schema::pg_catalog_id || place.id == schema::information_schema_id ||
        place.id == schema::phantom_id) {
        throw error(errc::insufficient_privilege,
                    "permission denied to create \"" + place.name + "." + name.name + "\"")
            .with_detail("System catalog modifications are currently disallowed.");
    }
    auto const type = session.catalog().find_type(place.id, name.name);
    if (session.catalog().find_relation(place.id, name.name) || (type && type->attributes)) {
        throw error(errc::duplicate_table, "relation \"" + name.name + "\" already exists");
    }
    return place;
}

std::string made_up_name(std::string_view first, std::string_view second, std::string_view label) {
    return schema::conventional_name(first, second, label);
}

std::string free_relation_name(session_context& session, schema::object_id schema, std::string_view first,
                               std::string_view second, std::string_view label) {
    return schema::free_name(first, second, label, [&](std::string const& name) {
        return session.edit().now().find_relation(schema, name).has_value();
    });
}

std::int16_t column_named(schema::table_descriptor const& table, std::string_view name) {
    int found = table.find_column(name);
    if (found < 0) {
        throw error(errc::undefined_column,
                    "column \"" + std::string(name) + "\" of relation \"" + table.name + "\" does not exist");
    }
    return static_cast<std::int16_t>(found);
}

std::string_view object_word(std::string_view type) {
    if (type == "OBJECT_TABLE") return "TABLE";
    if (type == "OBJECT_INDEX") return "INDEX";
    if (type == "OBJECT_VIEW") return "VIEW";
    if (type == "OBJECT_MATVIEW") return "MATERIALIZED VIEW";
    if (type == "OBJECT_SEQUENCE") return "SEQUENCE";
    if (type == "OBJECT_SCHEMA") return "SCHEMA";
    if (type == "OBJECT_DATABASE") return "DATABASE";
    if (type == "OBJECT_COLUMN") return "COLUMN";
    if (type == "OBJECT_TYPE") return "TYPE";
    if (type == "OBJECT_DOMAIN") return "DOMAIN";
    if (type == "OBJECT_STATISTIC_EXT") return "STATISTICS";
    return "OBJECT";
}

std::string_view object_type_of(ast statement) {
    if (statement.is("DefineStmt")) return statement.text("kind");
    for (std::string_view const field : {"objtype", "removeType", "renameType", "objectType"}) {
        if (std::string_view const type = statement.text(field); !type.empty()) return type;
    }
    return {};
}

}  // namespace phantomdb::sql::ddl
