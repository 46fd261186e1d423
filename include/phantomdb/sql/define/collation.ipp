/// @file Implements the collations of the catalog: their names, statements and rows. Each is kept in the record of its schema.
#pragma once

#include <phantomdb/sql/bind/collations.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/rows.hpp>
#include <phantomdb/sql/parse/source_text.hpp>
#include <phantomdb/sql/parse/statement_option.hpp>
#include <phantomdb/sql/session/system_rows.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::sql {

namespace {

using schema::collation_descriptor;

struct collation_place {
    schema::object_id home = 0;
    collation_descriptor collation;
};

std::optional<collation_place> find_collation(name_space const& names, ddl::written_name const& written,
                                              bool is_stored = false) {
    std::vector<schema::object_id> path = names.search_path;
    for (auto const& [id, home] : names.catalog->schemas()) {
        if (home->database == names.database && (is_stored || !written.schema.empty())) path.push_back(id);
    }
    path.push_back(schema::pg_catalog_id);
    for (schema::object_id id : path) {
        auto const home = names.catalog->schema(id);
        bool const is_system = id == schema::pg_catalog_id;  // which the catalog of a program may lack
        if (!home && !is_system) continue;
        if (!written.schema.empty() && (is_system ? "pg_catalog" : home->name) != written.schema) continue;
        std::string name = written.name;
        if (is_system && name.ends_with(".UTF-8")) name.replace(name.size() - 5, 5, "utf8");
        for (auto const& one : is_system ? built_in_collations() : home->collations) {
            if (one.name == name) return collation_place{id, one};
        }
    }
    return std::nullopt;
}

error no_such_collation(ddl::written_name const& name) {
    return error(errc::undefined_object, "collation \"" + name.text() + "\" for encoding \"UTF8\" does not exist");
}

std::map<std::string, std::string> locale_options(ast_list options) {
    std::map<std::string, std::string> words;
    for (ast option : options) {
        ast const given = option["arg"];
        auto const word = given.is("TypeName") ? given.names("names").back() : given.text("sval");
        if (!words.emplace(option.text("defname"), word).second)
            throw error(errc::syntax_error, "conflicting or redundant options");
    }
    return words;
}

collation_descriptor read_collation(name_space const& names, ast_list options) {
    auto words = locale_options(options);
    collation_descriptor collation;
    for (ast option : options) {
        std::string const what(option.text("defname"));
        if (what == "from") {
            ast_list const model = option["arg"].list(option["arg"].is("List") ? "items" : "names");
            if (options.size() > 1 || model.empty())
                throw error(errc::syntax_error, "conflicting or redundant options");
            collation = collation_named(names, model, 0);
            if (!collation.is_default()) return collation;
            throw error(errc::invalid_object_definition, "collation \"default\" cannot be copied");
        }
        if (what == "deterministic") collation.deterministic = option_flag(option);
        else if (what != "provider" && what != "locale" && what != "lc_collate" && what != "lc_ctype" &&
                 what != "version")
            throw error(errc::syntax_error, "collation attribute \"" + what + "\" not recognized");
    }
    std::string const provider = boost::algorithm::to_lower_copy(words["provider"]);
    if (!provider.empty() && provider != "icu" && provider != "libc")
        throw error(errc::invalid_object_definition, "unrecognized collation provider: " + provider);
    collation.of_icu = provider == "icu";
    std::string const source = collation.of_icu || words.contains("locale") ? "locale" : "lc_collate";
    if (!words.contains(source))
        throw error(errc::invalid_object_definition, "parameter \"" + source + "\" must be specified");
    collation.locale = words[source];
    if (!collation.deterministic && !collation.of_icu)
        throw error(errc::feature_not_supported, "nondeterministic collations not supported with this provider");
    require_locale(collation);
    return collation;
}

void create_collation(session_context& session, ast node, std::string_view text) {
    session.edit();
    auto const name = ddl::name_of(node.list("defnames"));
    schema::schema_descriptor home = ddl::schema_for(session, name, text);
    ddl::refuse_system_objects(home.id, name.name);
    collation_descriptor collation = read_collation(session.names(), node.list("definition"));
    if (std::ranges::count(home.collations, name.name, &collation_descriptor::name) > 0) {
        std::string const message = "collation \"" + name.name + "\" already exists";
        if (!node.flag("if_not_exists")) throw error(errc::duplicate_object, message);
        return session.note(severity::notice, errc::duplicate_object, message + ", skipping");
    }
    collation.id = session.new_id();
    collation.name = name.name;
    collation.owner = session.role;
    home.collations.push_back(std::move(collation));
    session.edit().put(std::move(home));
}

collation_place owned_collation(session_context& session, ddl::written_name const& name) {
    auto const place = find_collation(session.names(), name);
    if (!place) throw no_such_collation(name);
    ddl::refuse_system_objects(place->home, name.name);
    auto const owner = session.catalog().role(place->collation.owner);
    if (owner) ddl::require_membership(session, owner->id);
    else ddl::require_schema_owner(session, *session.catalog().schema(place->home));
    return *place;
}

void drop_collation(session_context& session, ddl::written_name const& name, ast node) {
    session.edit();
    if (node.flag("missing_ok") && !find_collation(session.names(), name))
        return session.note(severity::notice, sqlstate{"00000"},
                            "collation \"" + name.text() + "\" does not exist, skipping");
    collation_place const place = owned_collation(session, name);
    ddl::dropping plan(session);
    plan.target({ddl::object_kind::collation, place.home, place.collation.name});
    plan.execute(node.text("behavior") == "DROP_CASCADE");
}

void change_collation_owner(session_context& session, ast node) {
    session.edit();
    collation_place const place = owned_collation(session, ddl::name_of(node["object"].list("items")));
    schema::object_id const owner = ddl::role_of(session, node["newowner"])->id;
    ddl::require_membership(session, owner);
    schema::schema_descriptor home = *session.edit().now().schema(place.home);
    std::ranges::find(home.collations, place.collation.id, &collation_descriptor::id)->owner = owner;
    session.edit().put(std::move(home));
}

}  // namespace

void require_collatable(type_id type, int position) {
    if (is_collatable(type)) return;
    throw error(errc::datatype_mismatch, "collations are not supported by type " + format_type({type})).at(position);
}

collation_descriptor collation_named(name_space const& names, ast_list name, int position, bool is_stored) {
    auto const written = ddl::name_of(name);
    if (auto const place = find_collation(names, written, is_stored)) return place->collation;
    throw no_such_collation(written).at(position);
}

collation_descriptor column_collation(session_context& session, ast written, type_id type, schema::object_id domain,
                                      std::string_view text) {
    if (!written) {
        auto const declared = session.edit().now().type(domain);  // null for an array of a domain, too
        return declared ? declared->domain->value.collation : collation_descriptor();
    }
    int const position = character_position(text, written.location());
    collation_descriptor collation = collation_named(session.names(), written.list("collname"), position);
    require_collatable(type, position);
    if (!collation.deterministic && type == type_id::citext)
        throw error(errc::feature_not_supported, "nondeterministic collations are not supported for type citext")
            .at(position);
    return collation;
}

collation_descriptor database_collation(session_context& session, ast_list options) {
    auto words = locale_options(options);
    collation_descriptor collation;
    collation.of_icu = words["locale_provider"] == "icu";
    collation.locale = words[collation.of_icu ? "icu_locale" : words.contains("lc_collate") ? "lc_collate" : "locale"];
    if (collation.of_icu && collation.locale.empty())
        throw error(errc::invalid_parameter_value, "ICU locale must be specified");
    try {
        require_locale(collation);
        return collation;
    } catch (error const&) {  // a dump from Windows, say, still loads
        session.note(severity::warning, errc::warning,
                     "text is ordered by its bytes, not as locale \"" + collation.locale + "\" says");
        return {};
    }
}

std::string define_collation(session_context& session, ast node, std::string_view text) {
    if (node.is("DefineStmt")) {
        create_collation(session, node, text);
        return "CREATE COLLATION";
    }
    if (node.is("AlterOwnerStmt")) {
        change_collation_owner(session, node);
        return "ALTER COLLATION";
    }
    for (ast object : node.list("objects")) drop_collation(session, ddl::name_of(object.list("items")), node);
    return "DROP COLLATION";
}

void fill_collation(system_rows& rows) {
    auto const add = [&](collation_descriptor const& one, schema::object_id home) {
        constexpr int any_encoding = -1, utf8_encoding = 6;
        std::optional<std::string> of_libc, of_icu;
        if (!one.is_default()) (one.of_icu ? of_icu : of_libc) = one.locale;
        rows.add(one.id, one.name, home, one.owner != 0 ? one.owner : postgres_role,
                 of_icu    ? "i"
                 : of_libc ? "c"
                           : "d",
                 one.deterministic, of_icu || one.id < schema::first_user_id ? any_encoding : utf8_encoding, of_libc,
                 of_libc, of_icu, nullptr);
    };
    for (auto const& one : built_in_collations()) add(one, schema::pg_catalog_id);
    for (auto const& [id, home] : rows.catalog.schemas()) {
        if (!rows.is_here(id)) continue;
        for (auto const& one : home->collations) add(one, id);
    }
}

}  // namespace phantomdb::sql
