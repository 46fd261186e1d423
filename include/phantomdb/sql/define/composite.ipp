/// @file Implements CREATE TYPE … AS (…) and the changes of attributes.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/composite.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/nested_values.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/define/rows.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {
namespace {

schema::column_descriptor* find_attribute(schema::type_descriptor& type, std::string_view name) {
    for (auto& attribute : *type.attributes) {
        if (!attribute.dropped && attribute.name == name) return &attribute;
    }
    return nullptr;
}

std::string attribute_words(schema::type_descriptor const& type, std::string_view name) {
    return "column \"" + std::string(name) + "\" of relation \"" + type.labels.name + "\"";
}

void refuse_taken_attribute(schema::type_descriptor& type, std::string_view name) {
    if (find_attribute(type, name))
        throw error(errc::duplicate_column, attribute_words(type, name) + " already exists");
}

void set_attribute_type(session_context& session, schema::object_id owner, schema::column_descriptor& attribute,
                        ast definition, std::string_view text) {
    name_space const names = session.names();
    attribute.type = type_of(definition["typeName"], text, &names);
    auto const domain = domain_of(definition["typeName"], names);
    attribute.domain = domain ? domain->id : 0;
    require_type_usage(session, attribute.type, attribute.domain);
    if (!column_collation(session, definition["collClause"], attribute.type.id, 0, text).is_bytewise())
        throw error(errc::feature_not_supported,
                    "attributes of composite types cannot have the collation of a language");
    if (attribute.type.id == type_id::unknown)
        throw error(errc::invalid_table_definition, "column \"" + attribute.name + "\" has pseudo-type unknown");
    require_storable(session, attribute, owner);
}

void add_attribute(session_context& session, schema::type_descriptor& type, ast definition, std::string_view text) {
    if (type.attributes->size() >= 1600) throw error(errc::too_many_columns, "tables can have at most 1600 columns");
    schema::column_descriptor& attribute = type.attributes->emplace_back();
    attribute.name = definition.text("colname");
    set_attribute_type(session, type.id, attribute, definition, text);
}

void create_composite(session_context& session, ast node, std::string_view text) {
    written_name const name = name_of(node["typevar"]);
    session.edit();
    auto const& place = schema_for(session, name, text);
    refuse_system_objects(place.id, name.name);
    refuse_taken_type(session, place.id, name.name);
    schema::type_descriptor type;
    type.access = new_access(session, 'T', place.id);
    type.schema = place.id;
    type.schema_name = place.name;
    type.labels.name = name.name;
    type.id = session.new_id(3);  // its own, of its array, of its entry in pg_class
    type.attributes.emplace();
    for (ast const definition : node.list("coldeflist")) {
        if (std::string const column(definition.text("colname")); find_attribute(type, column))
            throw error(errc::duplicate_column, "column \"" + column + "\" specified more than once");
        add_attribute(session, type, definition, text);
    }
    session.edit().put(std::move(type));
}

/// The type that ALTER TYPE changes the attributes of. To PostgreSQL it is a relation, and the errors say so.
schema::type_descriptor composite_named(session_context& session, ast relation) {
    written_name const name = name_of(relation);
    schema::catalog const& now = session.edit().now();
    auto const type = find_made_type(session.names(), name.schema, name.name);
    if (!type || !type->attributes)
        throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
    if (schema::is_row_type(type->id))
        throw error(errc::wrong_object_type, "\"" + name.name + "\" is not a composite type");
    if (!acts_for(now, session.role, owner_of(now, *type)))
        throw error(errc::insufficient_privilege, "must be owner of table " + name.name);
    return *type;
}

void mark_attribute_dropped(session_context& session, schema::object_id type, std::string const& name) {
    schema::type_descriptor next = *session.edit().now().type(type);
    schema::column_descriptor* const attribute = find_attribute(next, name);
    *attribute = {};
    attribute->name = "........pg.dropped." + std::to_string(attribute - next.attributes->data() + 1) + "........";
    attribute->dropped = true;
    session.edit().put(std::move(next));
    check_uses_of_fields(session, type);
}

/// Stored records know their fields by place, so the tables that hold any are written again.
void drop_stored_attribute(session_context& session, schema::object_id type, std::string const& name) {
    auto const tables = lock_tables_with_fields(session, type);
    auto const fields = schema::describe_record(session.edit().now(), type)->fields;
    auto const place = std::ranges::find(fields, name, &record_type::field::name) - fields.begin();
    mark_attribute_dropped(session, type, name);
    for (schema::object_id const id : tables)
        rewrite(session, *session.edit().now().table(id), field_removal{type, static_cast<std::size_t>(place)});
}

void alter_attribute(session_context& session, schema::type_descriptor type, ast command, std::string_view text) {
    std::string_view const action = command.text("subtype");
    std::string const name(command.text("name"));
    schema::column_descriptor* const attribute = find_attribute(type, name);
    if (action == "AT_AddColumn") {
        refuse_taken_attribute(type, command["def"].text("colname"));
        add_attribute(session, type, command["def"], text);
    } else if (!attribute) {
        std::string const message = attribute_words(type, name) + " does not exist";
        if (!command.flag("missing_ok")) throw error(errc::undefined_column, message);
        return session.note(severity::notice, sqlstate{"00000"}, message + ", skipping");
    } else if (action == "AT_DropColumn") {
        return drop_stored_attribute(session, type.id, name);
    } else {
        require_movable_fields(session, type.id);
        set_attribute_type(session, type.id, *attribute, command["def"], text);
    }
    session.edit().put(type);
    check_uses_of_fields(session, type.id);
}

void rename_attribute(session_context& session, ast node) {
    schema::type_descriptor type = composite_named(session, node["relation"]);
    std::string const name(node.text("subname"));
    schema::column_descriptor* const attribute = find_attribute(type, name);
    if (!attribute) throw error(errc::undefined_column, "column \"" + name + "\" does not exist");
    refuse_taken_attribute(type, node.text("newname"));
    attribute->name = node.text("newname");
    session.edit().put(type);
    rename_field_in_texts(session, type.id, name, attribute->name);
    check_uses_of_fields(session, type.id);
}

}  // namespace

void remove_attribute(session_context& session, schema::object_id type, std::string const& name) {
    require_movable_fields(session, type);
    mark_attribute_dropped(session, type, name);
}

std::string define_composite(session_context& session, ast node, std::string_view text) {
    if (node.is("CompositeTypeStmt")) {
        create_composite(session, node, text);
        return "CREATE TYPE";
    }
    if (node.is("RenameStmt")) {
        rename_attribute(session, node);
        return "ALTER TYPE";
    }
    for (ast const command : node.list("cmds"))
        alter_attribute(session, composite_named(session, node["relation"]), command, text);
    return "ALTER TYPE";
}

}  // namespace phantomdb::sql::ddl
