/// @file Defines COMMENT ON for relations, columns, constraints, types, schemas, databases and roles.
#pragma once

#include <phantomdb/sql/define/constraint_comments.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/enumeration.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

std::string comment_on(session_context& session, ast node, std::string_view text) {
    std::string_view type = node.text("objtype");
    std::string comment(node.text("comment"));
    schema::catalog_edit& edit = session.edit();
    ast object = node["object"];
    ast_list parts = object.list("items");
    auto missing = [&](std::string_view what, std::string const& name) {
        return error(errc::undefined_object, std::string(what) + " \"" + name + "\" does not exist");
    };
    if (type == "OBJECT_COLUMN" || type == "OBJECT_TABCONSTRAINT") {
        if (parts.size() < 2) throw error(errc::syntax_error, "column name must be qualified");
        written_name owner;
        owner.name = parts[parts.size() - 2].text("sval");
        if (parts.size() > 2) owner.schema = parts[parts.size() - 3].text("sval");
        std::string_view name = parts.back().text("sval");
        if (auto const found = find(session, owner)) require_relation_owner(session, *found, "relation");
        if (auto found = find(session, owner);
            found && found->type == schema::relation_type::view && type == "OBJECT_COLUMN") {
            schema::view_descriptor view = *edit.now().view(found->id);
            auto column =
                std::find_if(view.columns.begin(), view.columns.end(), [&](auto const& c) { return c.name == name; });
            if (column == view.columns.end()) throw missing("column", std::string(name));
            column->comment = comment;
            edit.put(std::move(view));
            return "COMMENT";
        }
        schema::table_descriptor table = *table_named(session, owner, text);
        if (type == "OBJECT_COLUMN") {
            table.columns[static_cast<std::size_t>(column_named(table, name))].comment = comment;
        } else {
            set_constraint_comment(table, name, comment);
        }
        edit.put(std::move(table));
        return "COMMENT";
    }
    if (type == "OBJECT_SCHEMA" || type == "OBJECT_DATABASE" || type == "OBJECT_ROLE") {
        std::string name(object.text("sval"));
        if (type == "OBJECT_ROLE") {
            comment_on_role(session, name, std::move(comment));
        } else if (type == "OBJECT_SCHEMA") {
            auto const* found = edit.now().find_schema(session.database, name);
            if (!found) throw error(errc::invalid_schema_name, "schema \"" + name + "\" does not exist");
            require_schema_owner(session, *found);
            schema::schema_descriptor next = *found;
            next.comment = comment;
            edit.put(std::move(next));
        } else {
            auto const* found = edit.now().find_database(name);
            if (!found) throw error(errc::invalid_catalog_name, "database \"" + name + "\" does not exist");
            require_database_owner(session, *found);
            schema::database_descriptor next = *found;
            next.comment = comment;
            edit.put(std::move(next));
        }
        return "COMMENT";
    }
    if (type == "OBJECT_TYPE" || type == "OBJECT_DOMAIN") {
        comment_on_type(session, object.list("names"), std::move(comment));
        return "COMMENT";
    }
    if (type == "OBJECT_DOMCONSTRAINT") return comment_on_domain_constraint(session, parts, comment);
    if (type != "OBJECT_TABLE" && type != "OBJECT_VIEW" && type != "OBJECT_MATVIEW" && type != "OBJECT_INDEX" &&
        type != "OBJECT_SEQUENCE") {
        throw error(errc::feature_not_supported, "comments on this kind of object are not supported")
            .with_detail(std::string(type));
    }
    written_name name = name_of(parts);
    auto found = find(session, name);
    if (!found) throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
    require_said_type(name, *found, type, false);
    require_relation_owner(session, *found);
    switch (found->type) {
        case schema::relation_type::table: {
            schema::table_descriptor next = *edit.now().table(found->id);
            next.comment = comment;
            edit.put(std::move(next));
            break;
        }
        case schema::relation_type::view: {
            schema::view_descriptor next = *edit.now().view(found->id);
            next.comment = comment;
            edit.put(std::move(next));
            break;
        }
        case schema::relation_type::sequence: {
            schema::sequence_descriptor next = *edit.now().sequence(found->id);
            next.comment = comment;
            edit.put(std::move(next));
            break;
        }
        case schema::relation_type::index: {
            schema::table_descriptor next = *edit.now().table(found->table);
            for (auto& index : next.indexes) {
                if (index.id == found->id) (index.constraint ? index.comment_of_index : index.comment) = comment;
            }
            edit.put(std::move(next));
            break;
        }
    }
    return "COMMENT";
}

}  // namespace phantomdb::sql::ddl
