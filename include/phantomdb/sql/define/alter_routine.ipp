/// @file Implements ALTER, DROP and COMMENT of functions and procedures, and how statements name them.
#pragma once

#include <phantomdb/catalog/extension_list.hpp>
#include <phantomdb/catalog/quoting.hpp>
#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/schema/object_uses.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/routine/program.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

std::string routine_word(std::string_view type) {
    if (type == "OBJECT_AGGREGATE") return "aggregate";
    return type == "OBJECT_PROCEDURE" ? "procedure" : type == "OBJECT_ROUTINE" ? "routine" : "function";
}

bool is_of_routine_type(schema::routine_descriptor const& entry, std::string_view type) {
    if (type == "OBJECT_AGGREGATE") return entry.is_aggregate();
    return type == "OBJECT_ROUTINE" || entry.word() == routine_word(type);
}

schema::object_id schema_of_routines(session_context& session, std::string_view name) {
    auto const* const home = session.names().find_schema(name);  // knows pg_temp
    return home ? home->id : session.creation_schema(name).id;
}

/// The routine that an `ObjectWithArgs` names. 42883, 42725, 42809.
shared_routine named_routine(session_context& session, ast object, std::string_view type) {
    name_space const names = session.names();
    written_name const name = name_of(object.list("objname"));
    if (!name.schema.empty()) schema_of_routines(session, name.schema);
    auto entries = routines_named(names, name.schema, name.name);
    std::string const word = type == "OBJECT_ROUTINE" ? "function" : routine_word(type);
    if (object.flag("args_unspecified")) {
        std::erase_if(entries, [&](shared_routine const& entry) { return !is_of_routine_type(*entry, type); });
        if (entries.empty())
            throw error(errc::undefined_function, "could not find a " + word + " named \"" + name.text() + "\"");
        if (entries.size() == 1) return entries[0];
        throw error(errc::ambiguous_function, routine_word(type) + " name \"" + name.text() + "\" is not unique")
            .with_hint("Specify the argument list to select the " + routine_word(type) + " unambiguously.");
    }
    std::vector<schema::object_id> wanted;
    std::string list;
    for (ast argument : object.list("objargs")) {
        schema::declared_type const declared = pl::declared_type_of(argument, {}, names);
        wanted.push_back(declared.oid());
        list += (list.empty() ? "" : ", ") + declared_type_text(names, declared);
    }
    std::string const shown = name.text() + "(" + list + ")";
    for (bool const with_outputs : {false, true}) {
        for (shared_routine const& entry : entries) {
            std::vector<schema::object_id> types;
            for (schema::routine_parameter const& parameter : entry->parameters) {
                if (parameter.is_input() || (with_outputs && entry->is_procedure))
                    types.push_back(parameter.declared.oid());
            }
            if (types != wanted) continue;
            if (!is_of_routine_type(*entry, type))
                throw error(errc::wrong_object_type, word == "aggregate" ? "function " + shown + " is not an aggregate"
                                                                         : shown + " is not a " + word);
            return entry;
        }
    }
    throw error(errc::undefined_function, word + " " + shown + " does not exist");
}

/// Returns whether `object` names a built-in function. Their privileges are fixed, so this throws unless the statement
/// grants what every role has already.
bool is_redundant_grant(session_context& session, ast grant, ast object) {
    name_space const names = session.names();
    written_name const name = name_of(object.list("objname"));
    if (!routines_named(names, name.schema, name.name).empty() || grant.text("objtype") == "OBJECT_PROCEDURE")
        return false;
    if (!name.schema.empty() && name.schema != "pg_catalog" && !is_of_extension(name.name)) return false;
    std::string list;
    for (ast argument : object.list("objargs"))
        list.append(list.empty() ? "" : ",")
            .append(declared_type_text(names, pl::declared_type_of(argument, {}, names)));
    object_lookup const objects = lookup_of(session, names);
    std::string const qualified = "pg_catalog." + quote_name(name.name);
    if (object.flag("args_unspecified") ? !objects.look_up(type_id::regproc, qualified)
                                        : !objects.look_up(type_id::regprocedure, qualified + "(" + list + ")"))
        return false;
    bool const may_be_restricted = name.name.starts_with("pg_") || name.name.starts_with("phantom");
    if (!grant.flag("is_grant") || grant.flag("grant_option") || may_be_restricted)
        throw error(errc::feature_not_supported,
                    "changing the privileges of built-in function " + name.name + " is not supported");
    session.note(severity::notice, sqlstate{"00000"},
                 "every role may execute built-in function " + name.name + ", skipping");
    return true;
}

/// As the notice of IF EXISTS repeats it.
std::string routine_as_written(ast object) {
    std::string list;
    for (ast argument : object.list("objargs"))
        list += (list.empty() ? "" : ",") + name_of(argument.list("names")).text() +
                (argument.has("arrayBounds") ? "[]" : "");
    return name_of(object.list("objname")).text() + "(" + list + ")";
}

error not_for_aggregate(schema::routine_descriptor const& entry) {
    return {errc::wrong_object_type, "\"" + entry.name + "\" is an aggregate function"};
}

void drop_routines(session_context& session, ast node, std::string_view type) {
    dropping plan(session);
    schema::catalog const& now = session.edit().now();
    for (ast object : node.list("objects")) {
        try {
            auto const entry = named_routine(session, object, type);
            if (type == "OBJECT_FUNCTION" && entry->is_aggregate())
                throw not_for_aggregate(*entry).with_hint("Use DROP AGGREGATE to drop aggregate functions.");
            if (!owns(now, session.role, guarded_object_of(now, *now.schema(entry->schema))))
                require_routine_owner(session, *entry);
            plan.target({object_kind::routine, entry->id, {}});
        } catch (error const& wrong) {
            bool const is_missing = wrong.code == errc::undefined_function;
            if (!node.flag("missing_ok") ||
                (!is_missing && wrong.code != errc::undefined_object && wrong.code != errc::invalid_schema_name))
                throw;
            session.note(severity::notice, {},
                         (is_missing ? routine_word(type) + " " + routine_as_written(object) + " does not exist"
                                     : wrong.message) +
                             ", skipping");
        }
    }
    plan.execute(node.text("behavior") == "DROP_CASCADE");
}

void move_routine(session_context& session, schema::routine_descriptor& entry, std::string const& home,
                  std::string const& name) {
    entry.schema = schema_for(session, {home, name, -1, {}}, {}).id;
    refuse_system_objects(entry.schema, home);
    entry.name = name;
    if (schema::holder_of(session.edit().now(), *schema::names_of(entry).begin()) != 0) {
        std::string const signature = routine_signature(session.names(), entry);
        throw error(pl::duplicate_function, "function " + name + signature.substr(signature.rfind('(')) +
                                                " already exists in schema \"" + home + "\"");
    }
    rename_in_callers(session, entry.id, quote_name(home) + "." + quote_name(name));
}

void alter_routine(session_context& session, ast node, std::string_view type, std::string_view text) {
    schema::routine_descriptor entry =
        *named_routine(session, node[node.is("AlterFunctionStmt") ? "func" : "object"], type);
    require_routine_owner(session, entry);
    std::string const home = session.edit().now().schema(entry.schema)->name;
    if (node.is("AlterOwnerStmt"))
        return give_if_allowed(session, guarded_object_of(session.edit().now(), entry),
                               role_of(session, node["newowner"])->id);
    if (node.is("AlterFunctionStmt") && entry.is_aggregate()) throw not_for_aggregate(entry);
    if (node.is("AlterFunctionStmt")) apply_routine_options(session, entry, node.list("actions"), text);
    else if (node.is("CommentStmt")) entry.comment = node.text("comment");
    else if (node.is("RenameStmt")) move_routine(session, entry, home, std::string(node.text("newname")));
    else if (node.text("newschema") != home)
        move_routine(session, entry, std::string(node.text("newschema")), std::string(entry.name));
    session.edit().put(std::move(entry));
}

}  // namespace

bool is_routine_type(std::string_view type) {
    return type == "OBJECT_FUNCTION" || type == "OBJECT_AGGREGATE" || type == "OBJECT_PROCEDURE" ||
           type == "OBJECT_ROUTINE";
}

void require_routine_owner(session_context& session, schema::routine_descriptor const& entry) {
    schema::catalog const& now = session.edit().now();
    if (!owns(now, session.role, guarded_object_of(now, entry)))
        throw error(errc::insufficient_privilege, "must be owner of " + entry.word() + " " + entry.name);
}

void give_if_allowed(session_context& session, guarded_object const& object, schema::object_id owner) {
    if (object.owner == owner) return;
    schema::catalog const& now = session.edit().now();
    if (!session.is_superuser()) {
        require_membership(session, owner);
        require_any_right(now, owner, guarded_object_of(now, *now.schema(object.schema)), schema::rights::create);
    }
    give_to(session, object, owner);
}

shared_routine function_named(session_context& session, ast object) {
    return named_routine(session, object, "OBJECT_FUNCTION");
}

std::vector<guarded_object> granted_routines(session_context& session, ast grant) {
    schema::catalog const& now = session.edit().now();
    std::string_view const type = grant.text("objtype");
    std::vector<guarded_object> objects;
    auto const add = [&](schema::routine_descriptor const& entry) {
        if (std::ranges::count(objects, entry.id, &guarded_object::id) == 0)
            objects.push_back(guarded_object_of(now, entry));
    };
    for (ast object : grant.list("objects")) {
        if (object.is("ObjectWithArgs")) {
            if (!is_redundant_grant(session, grant, object)) add(*named_routine(session, object, type));
            continue;
        }
        schema::object_id const home = schema_of_routines(session, object.text("sval"));
        for (auto const& [id, entry] : now.all<schema::routine_descriptor>()) {
            if (entry->schema == home && is_of_routine_type(*entry, type)) add(*entry);
        }
    }
    return objects;
}

std::string define_routine(session_context& session, prepared_statement const& prepared) {
    ast const node = prepared.node();
    std::string_view const type = object_type_of(node);
    session.edit();
    std::string const word = pl::in_capitals(routine_word(type));
    if (node.is("DropStmt")) return drop_routines(session, node, type), "DROP " + word;
    alter_routine(session, node, type, prepared.text());
    return node.is("CommentStmt") ? "COMMENT" : "ALTER " + word;
}

}  // namespace phantomdb::sql::ddl
