/// @file Defines what sql/define/extensions.hpp declares.
#pragma once

#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/expression_uses.hpp>
#include <phantomdb/sql/define/extensions.hpp>

#include <algorithm>

namespace phantomdb::sql::ddl {

namespace {

/// The extensions of the session's database while a statement changes them.
class extension_edit {
public:
    explicit extension_edit(session_context& session)
        : session_(session), database_(*session.edit().now().database(session.database)) {
        database_.extensions = extensions_of(session.edit().now(), database_.id);
    }

    std::string create(ast node) {
        std::string const name(node.text("extname"));
        if (find_created(name)) {
            std::string const message = "extension \"" + name + "\" already exists";
            if (!node.flag("if_not_exists")) throw error(errc::duplicate_object, message);
            session_.note(severity::notice, errc::duplicate_object, message + ", skipping");
            return "CREATE EXTENSION";
        }
        auto const* const known = find_built_in_extension(name);
        if (!known) throw error(errc::feature_not_supported, "extension \"" + name + "\" is not available");
        require_version(node, *known);
        schema::object_id const home = schema_named(option_of(node, "schema"));
        if ((rights_on(now(), session_.role, guarded_object_of(now(), database_)) & schema::rights::create) == 0) {
            throw error(errc::insufficient_privilege, "permission denied to create extension \"" + name + "\"")
                .with_hint("Must have CREATE privilege on current database to create this extension.");
        }
        if (!known->missing.empty()) {
            session_.note(
                severity::warning, errc::feature_not_supported,
                "of extension \"" + name + "\" these functions are not supported: " + std::string(known->missing));
        }
        database_.extensions.push_back({session_.new_id(), home, name, std::string(known->comment)});
        return finish("CREATE EXTENSION");
    }

    std::string update(ast node) {
        std::string const name = owned(node.text("extname")).name;
        auto const& known = *find_built_in_extension(name);
        require_version(node, known);
        session_.note(
            severity::notice, sqlstate{"00000"},
            "version \"" + std::string(known.version) + "\" of extension \"" + name + "\" is already installed");
        return "ALTER EXTENSION";
    }

    std::string move(ast node) {
        auto& extension = owned(node["object"].text("sval"));
        if (extension.id == plpgsql_extension_id)
            throw error(errc::feature_not_supported, "extension \"plpgsql\" does not support SET SCHEMA");
        extension.schema = schema_named(node.text("newschema"));
        return finish("ALTER EXTENSION");
    }

    std::string comment(ast node) {
        owned(node["object"].text("sval")).comment = node.text("comment");
        return finish("COMMENT");
    }

    std::string remove(ast node) {
        dropping plan(session_);
        for (ast object : node.list("objects")) {
            std::string const name(object.text("sval"));
            if (node.flag("missing_ok") && !find_created(name))
                session_.note(severity::notice, sqlstate{"00000"},
                              "extension \"" + name + "\" does not exist, skipping");
            else if (owned(name).id == plpgsql_extension_id)
                session_.note(severity::warning, errc::warning, "extension \"plpgsql\" is built in, and stays");
            else plan.target({object_kind::extension, database_.id, name});
        }
        plan.execute(node.text("behavior") == "DROP_CASCADE");
        return "DROP EXTENSION";
    }

private:
    schema::catalog const& now() const { return session_.edit().now(); }

    static std::string_view option_of(ast node, std::string_view name) {
        for (ast option : node.list("options")) {
            if (option.text("defname") == name) return option["arg"].text("sval");
        }
        return {};
    }

    static void require_version(ast node, built_in_extension const& known) {
        std::string const wanted(option_of(node, "new_version"));
        if (wanted.empty() || wanted == known.version) return;
        throw error(errc::invalid_parameter_value, "extension \"" + std::string(known.name) + "\" has version " +
                                                       std::string(known.version) + ", not \"" + wanted + "\"");
    }

    /// Needs no right on the schema, as nothing is put there.
    schema::object_id schema_named(std::string_view name) const {
        auto const* const home = name.empty() ? session_.current_schema(now()) : now().find_schema(database_.id, name);
        return home ? home->id : session_.creation_schema(name).id;
    }

    schema::extension_descriptor* find_created(std::string_view name) {
        auto const found = std::ranges::find(database_.extensions, name, &schema::extension_descriptor::name);
        return found == database_.extensions.end() ? nullptr : &*found;
    }

    schema::extension_descriptor& owned(std::string_view name) {
        auto* const extension = find_created(name);
        if (!extension) throw error(errc::undefined_object, "extension \"" + std::string(name) + "\" does not exist");
        if (!owns(now(), session_.role, guarded_object_of(now(), database_)))
            throw error(errc::insufficient_privilege, "must be owner of extension " + extension->name);
        return *extension;
    }

    std::string finish(std::string tag) {
        session_.edit().put(std::move(database_));
        return tag;
    }

    session_context& session_;
    schema::database_descriptor database_;
};

}  // namespace

std::string define_extension(session_context& session, ast node) {
    if (node.is("CreateExtensionStmt")) return extension_edit(session).create(node);
    if (node.is("AlterExtensionStmt")) return extension_edit(session).update(node);
    if (node.is("AlterObjectSchemaStmt")) return extension_edit(session).move(node);
    if (node.is("CommentStmt")) return extension_edit(session).comment(node);
    return extension_edit(session).remove(node);
}

void remove_extension(session_context& session, dropped_object const& extension) {
    schema::database_descriptor database = *session.edit().now().database(extension.id);
    std::erase_if(database.extensions, [&](auto const& one) { return one.name == extension.name; });
    session.edit().put(std::move(database));
}

}  // namespace phantomdb::sql::ddl
