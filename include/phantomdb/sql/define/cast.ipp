/// @file Implements CREATE, COMMENT ON and DROP CAST.
#pragma once

#include <phantomdb/catalog/routine_text.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/sql/bind/types.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/value/castable.hpp>

#include <algorithm>
#include <string>

namespace phantomdb::sql::ddl {

namespace {

schema::declared_type cast_source(schema::cast_descriptor const& cast) {
    return {.type = cast.source, .domain = cast.source_domain};
}
schema::declared_type cast_target(schema::cast_descriptor const& cast) {
    return {.type = cast.target, .domain = cast.target_domain};
}

/// Returns the base type and the domain.
std::pair<sql_type, schema::object_id> type_in_cast(session_context& session, ast type_name, std::string_view text) {
    schema::declared_type const declared = type_in_signature(session, type_name, text);
    if (declared.pseudo != schema::pseudo_type::plain || declared.type.id == type_id::unknown ||
        declared.type.id == type_id::void_)
        throw error(errc::wrong_object_type, "a cast cannot have a pseudo-type as its source or target");
    if (schema::element_domain(session.catalog(), declared.domain))
        throw error(errc::feature_not_supported, "casts from and to arrays of domains are not supported");
    return {declared.type, declared.domain};
}

void require_cast_owner(session_context& session, schema::cast_descriptor const& cast) {
    schema::catalog const& catalog = session.edit().now();
    auto const is_owned = [&](schema::declared_type const& type) {
        schema::object_id const id = schema::object_of_type(type.used_type());
        auto const has = [&](auto const& object) {
            return object && owns(catalog, session.role, guarded_object_of(catalog, *object));
        };
        return has(catalog.type(id)) || has(catalog.table(id)) || has(catalog.view(id));
    };
    if (session.is_superuser() || is_owned(cast_source(cast)) || is_owned(cast_target(cast))) return;
    throw error(errc::insufficient_privilege, "must be owner of type " +
                                                  declared_type_text(session.names(), cast_source(cast)) + " or type " +
                                                  declared_type_text(session.names(), cast_target(cast)));
}

void check_cast_function(schema::cast_descriptor const& cast, schema::routine_descriptor const& function) {
    auto const require = [](bool holds, char const* message) {
        if (!holds) throw error(errc::invalid_object_definition, message);
    };
    auto const fits = [](schema::declared_type const& from, schema::declared_type const& to) {
        auto const is_text = [](type_id id) { return id == type_id::text || id == type_id::varchar; };
        return from.oid() == to.oid() || oid_of(from.type) == to.oid() ||
               (to.domain == 0 && is_text(from.type.id) && is_text(to.type.id));
    };
    auto inputs = function.parameters;
    std::erase_if(inputs, [](schema::routine_parameter const& parameter) { return !parameter.is_input(); });
    require(!inputs.empty() && inputs.size() <= 3, "cast function must take one to three arguments");
    require(fits(cast_source(cast), inputs[0].declared),
            "argument of cast function must match or be binary-coercible from source data type");
    require(fits(function.result, cast_target(cast)),
            "return data type of cast function must match or be binary-coercible to target data type");
    require(!function.is_aggregate(), "cast function must be a normal function");
    require(!function.returns_set, "cast function must not return a set");
    if (inputs.size() > 1)
        throw error(errc::feature_not_supported, "cast functions with a type modifier are not supported");
}

/// Conversions through text and those of arrays have no entry in PostgreSQL's `pg_cast`.
bool is_built_in_cast(schema::cast_descriptor const& cast) {
    type_id const from = cast.source.id, to = cast.target.id;
    if (cast.has_domain() || is_catalog_type(from) || is_catalog_type(to) || is_array(from)) return false;
    return is_string(from) == is_string(to) ? castable(from, to) != cast_context::none
                                            : castable(from, to) == cast_context::implicit;
}

void create_cast(session_context& session, schema::cast_descriptor cast, ast node, std::string const& name) {
    require_type_usage(session, cast.source, cast.source_domain);
    require_type_usage(session, cast.target, cast.target_domain);
    if (cast.has_domain())
        session.note(severity::warning, errc::wrong_object_type,
                     std::string("cast will be ignored because the ") +
                         (cast.source_domain != 0 ? "source" : "target") + " data type is a domain");
    if (node["func"]) {
        auto const function = function_named(session, node["func"]);
        check_cast_function(cast, *function);
        cast.routine = function->id;
    } else if (!node.flag("inout")) {
        throw error(errc::feature_not_supported, "casts WITHOUT FUNCTION are not supported");
    }
    if (cast.source_id() == cast.target_id())
        throw error(errc::invalid_object_definition, "source data type and target data type are the same");
    if (is_built_in_cast(cast)) throw error(errc::duplicate_object, name + " already exists");
    cast.context = node.text("context") == "COERCION_IMPLICIT"     ? 'i'
                   : node.text("context") == "COERCION_ASSIGNMENT" ? 'a'
                                                                   : 'e';
    cast.id = session.new_id();
    schema::database_descriptor database = *session.edit().now().database(session.database);
    database.casts.push_back(cast);
    session.edit().put(std::move(database));
    if (cast.routine == 0) return;
    // Stored SQL is bound on each use, so the function would replace a conversion through text in it.
    if (auto const users = users_of_cast(session, cast.id); !users.empty()) {
        throw error(errc::feature_not_supported,
                    name + " would change the meaning of " + dropping(session).description(*users.begin()))
            .with_hint("Drop that object, and create it again after the cast.");
    }
}

}  // namespace

std::string define_cast(session_context& session, ast node, std::string_view text) {
    bool const creates = node.is("CreateCastStmt");
    ast_list const types = (node.is("DropStmt") ? node.list("objects").front() : node["object"]).list("items");
    schema::database_descriptor database = *session.edit().now().database(session.database);
    schema::cast_descriptor wanted;
    std::string name;
    auto known = database.casts.end();
    try {
        std::tie(wanted.source, wanted.source_domain) =
            type_in_cast(session, creates ? node["sourcetype"] : types.front(), text);
        std::tie(wanted.target, wanted.target_domain) =
            type_in_cast(session, creates ? node["targettype"] : types.back(), text);
        name = "cast from type " + declared_type_text(session.names(), cast_source(wanted)) + " to type " +
               declared_type_text(session.names(), cast_target(wanted));
        known = std::ranges::find_if(database.casts, [&](auto const& cast) {
            return cast.source_id() == wanted.source_id() && cast.target_id() == wanted.target_id();
        });
        if (!creates && known == database.casts.end()) throw error(errc::undefined_object, name + " does not exist");
    } catch (error const& missing) {
        if (!node.flag("missing_ok") ||
            (missing.code != errc::undefined_object && missing.code != errc::invalid_schema_name))
            throw;
        session.note(severity::notice, sqlstate{"00000"}, missing.message + ", skipping");
        return "DROP CAST";
    }
    require_cast_owner(session, wanted);
    if (creates) {
        if (known != database.casts.end()) throw error(errc::duplicate_object, name + " already exists");
        create_cast(session, wanted, node, name);
        return "CREATE CAST";
    }
    if (node.is("CommentStmt")) {
        known->comment = node.text("comment");
        session.edit().put(std::move(database));
        return "COMMENT";
    }
    dropping plan(session);
    plan.target({object_kind::cast, database.id, std::to_string(known->id)});
    plan.execute(node.text("behavior") == "DROP_CASCADE");
    return "DROP CAST";
}

}  // namespace phantomdb::sql::ddl
