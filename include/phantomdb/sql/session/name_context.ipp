#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/schema/temporary_schema.hpp>
#include <phantomdb/sql/bind/binder.hpp>
#include <phantomdb/sql/session/name_context.hpp>

#include <algorithm>
#include <utility>

namespace phantomdb::sql {

name_context::name_context(session_core& core, instance::shared_state& where, session_options wanted,
                           std::function<void(std::string const&)> warn_of_types)
    : shared(where),
      options(std::move(wanted)),
      objects(core),
      temporary(core),
      own_context_(where.engine, where.catalog, where.catalog.current()),
      warn_of_types_(std::move(warn_of_types)) {}

// ---- names ----

name_space name_context::names() const { return names_in(context_->edited_catalog()); }

name_space name_context::names_in(schema::catalog const& catalog) const {
    name_space made;
    made.catalog = &catalog;
    made.warn = &warn_of_types_;
    made.database = database;
    made.role = is_superuser() ? 0 : role;
    if (temporary.schema_id() != 0 && catalog.schema(temporary.schema_id())) made.temporary = temporary.schema_id();
    bool named = false;
    for (std::string const& name : settings.active().search_path) {
        auto const* found = made.find_schema(name == "$user" ? facts.user : name);
        if (!found || !may_use(catalog, *found)) continue;
        named |= found->id == schema::pg_catalog_id;
        if (std::find(made.search_path.begin(), made.search_path.end(), found->id) == made.search_path.end())
            made.search_path.push_back(found->id);
    }
    if (!named) made.search_path.insert(made.search_path.begin(), schema::pg_catalog_id);
    if (made.temporary != 0 && std::ranges::count(made.search_path, made.temporary) == 0)
        made.search_path.insert(made.search_path.begin(), made.temporary);
    return made;
}

bind_context name_context::binding() const {
    bind_context made;
    made.names = names();
    made.formats = &settings.active().formats;
    made.database_name = options.database;
    return made;
}

schema::schema_descriptor const& name_context::creation_schema(std::string_view explicit_name) const {
    schema::catalog const& now = context_->edited_catalog();
    if (!explicit_name.empty()) {
        auto const* found = now.find_schema(database, explicit_name);
        if (!found)
            throw error(errc::invalid_schema_name, "schema \"" + std::string(explicit_name) + "\" does not exist");
        return *found;
    }
    if (auto const* found = current_schema(now)) return *found;
    throw error(errc::invalid_schema_name, "no schema has been selected to create in");
}

schema::schema_descriptor const* name_context::current_schema(schema::catalog const& now) const {
    for (std::string const& name : settings.active().search_path) {
        if (name == schema::temporary_alias && now.schema(temporary.schema_id()))
            return now.schema(temporary.schema_id()).get();
        auto const* const found = now.find_schema(database, name == "$user" ? facts.user : name);
        if (found && may_use(now, *found)) return found;
    }
    return nullptr;
}

bool name_context::may_use(schema::catalog const& now, schema::schema_descriptor const& place) const {
    if (place.id == temporary.schema_id()) return true;
    return is_superuser() || (rights_on(now, role, guarded_object_of(now, place)) & schema::rights::usage) != 0;
}

// ---- roles ----

void name_context::set_role(std::string_view setting, std::string_view name, session_settings::scope where) {
    if (authorization.acts_as_definer)
        throw error(errc::insufficient_privilege,
                    "cannot set parameter \"" + std::string(setting) + "\" within security-definer function");
    bool const is_session = setting == "session_authorization";
    std::string const wanted(!name.empty() ? name
                             : is_session  ? std::string_view(options.user)
                                           : authorization.start_role);
    if (is_session || wanted != "none") {
        auto const* const found = catalog().find_role(wanted);
        if (!found && !(is_session && name.empty()))
            throw error(errc::invalid_parameter_value, "role \"" + wanted + "\" does not exist");
        schema::object_id const id = found ? found->id : authorization.login_role;
        if (is_session && id != authorization.login_role && !sql::is_superuser(catalog(), authorization.login_role))
            throw error(errc::insufficient_privilege,
                        "permission denied to set session authorization \"" + wanted + "\"");
        if (!is_session && !sql::is_superuser(catalog(), authorization.session_role) &&
            !belongs_to(catalog(), authorization.session_role, id))
            throw error(errc::insufficient_privilege, "permission denied to set role \"" + wanted + "\"");
        roles_set_[wanted] = id;
    }
    if (is_session) settings.set_role("role", "none", where);
    settings.set_role(setting, wanted, where);
}

/// After a change of the settings, or its end with the transaction.
void name_context::settle_roles() {
    facts.session_user = settings.raw("session_authorization");
    std::string const acting = settings.raw("role");
    facts.user = acting == "none" ? facts.session_user : acting;
    authorization.session_role = roles_set_.at(facts.session_user);
    role = roles_set_.at(facts.user);
    settings.set_internal("is_superuser", is_superuser() ? "on" : "off");
}

std::shared_ptr<schema::role_descriptor const> name_context::own_role() const {
    return context_->edited_catalog().role(role);
}

bool name_context::is_superuser() const {
    auto const own = own_role();
    return own && own->superuser;
}

void name_context::require_superuser(std::string_view what) const {
    if (is_superuser()) return;
    throw error(errc::insufficient_privilege, "must be superuser to " + std::string(what));
}

}  // namespace phantomdb::sql
