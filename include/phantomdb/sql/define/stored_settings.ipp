#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/stored_settings.hpp>

#include <algorithm>
#include <vector>

namespace phantomdb::sql::ddl {

namespace {

/// The meaning of a name that the server does not know is open, so it is left to superusers, as in PostgreSQL.
bool may_store_setting(session_context const& session, std::string_view name) {
    auto const* const definition = find_setting(name);
    return session.is_superuser() || (definition && definition->context != setting_context::superuser);
}

/// Throws what SET or RESET would throw, without changing the session.
void check_stored_setting(session_context& session, std::string const& name, std::optional<std::string> const& text) {
    if (name == "session_authorization")
        throw error(errc::feature_not_supported, "session_authorization cannot be set for a role or a database");
    if (text && (name == "phantomdb.home_region" || name == "phantomdb.survive")) {
        throw error(errc::feature_not_supported, "goals cannot be set for a role or a database")
            .with_detail("Every node of a cluster has all databases, so goals hold for the whole cluster.")
            .with_hint("Use phantom.set_goal, as in select phantom.set_goal('home_region', 'eu').");
    }
    if (name == "role") return;  // membership is checked when a session starts
    session_settings trial;
    if (text) trial.set(name, *text);
    else trial.reset(name);
    if (!may_store_setting(session, name))
        throw error(errc::insufficient_privilege, "permission denied to set parameter \"" + name + "\"");
    if (auto const* const definition = find_setting(name); definition && definition->is_vain(trial.raw(name)))
        session.note(severity::warning, errc::feature_not_supported, "parameter \"" + name + "\" has no effect");
}

void change_stored_settings(session_context& session, std::vector<schema::stored_setting>& settings,
                            schema::object_id database, ast set, std::string const& written) {
    std::string_view const kind = set.text("kind");
    if (kind == "VAR_SET_MULTI")
        throw error(errc::feature_not_supported, "transaction modes cannot be stored this way");
    if (kind == "VAR_RESET_ALL") {
        std::erase_if(settings, [&](auto const& one) {
            return one.database == database && may_store_setting(session, one.name);
        });
        return;
    }
    auto const* const definition = find_setting(set.text("name"));
    std::string const name(definition ? definition->name : set.text("name"));
    std::optional<std::string> text;
    if (kind == "VAR_SET_VALUE") text = written;
    if (kind == "VAR_SET_CURRENT") text = shown_setting(session, name);
    check_stored_setting(session, name, text);

    auto const is_meant = [&](auto const& one) { return one.database == database && one.name == name; };
    if (!text) std::erase_if(settings, is_meant);
    else if (auto const entry = std::ranges::find_if(settings, is_meant); entry != settings.end()) entry->text = *text;
    else settings.push_back({database, name, *text});
}

void require_right_to_role_settings(session_context const& session, schema::role_descriptor const& role) {
    if (session.is_superuser()) return;
    if (role.superuser) throw error(errc::insufficient_privilege, "must be superuser to alter superusers");
    auto const own = session.own_role();
    if (role.id != session.role && !(own && own->creates_roles))
        throw error(errc::insufficient_privilege, "permission denied");
}

void store_settings(session_context& session, ast node, std::string const& text) {
    schema::catalog_edit& edit = session.edit();
    auto const role = node["role"] ? role_of(session, node["role"]) : nullptr;
    if (role) require_right_to_role_settings(session, *role);
    std::string const name(node.text(node.has("dbname") ? "dbname" : "database"));
    auto const* const database = edit.now().find_database(name);
    if (!database && !name.empty()) throw error(errc::invalid_catalog_name, "database \"" + name + "\" does not exist");
    if (role) {
        if (role->name.starts_with("pg_"))
            throw error(errc::reserved_name, "role name \"" + role->name + "\" is reserved");
        schema::role_descriptor next = *role;
        std::erase_if(next.settings,
                      [&](auto const& one) { return one.database != 0 && !edit.now().database(one.database); });
        change_stored_settings(session, next.settings, database ? database->id : 0, node["setstmt"], text);
        return edit.put(std::move(next));
    }
    if (!database) {
        throw error(errc::feature_not_supported, "ALTER ROLE ALL without IN DATABASE is not supported")
            .with_hint("Use ALTER SYSTEM.");
    }
    require_database_owner(session, *database);
    schema::database_descriptor next = *database;
    change_stored_settings(session, next.settings, next.id, node["setstmt"], text);
    edit.put(std::move(next));
}

/// By rising priority.
template <class Apply>
void try_stored_settings(session_context& session, Apply const& apply) {
    auto const try_list = [&](auto const& settings, schema::object_id database, setting_source source) {
        for (schema::stored_setting const& one : settings) {
            try {
                if (one.database == database) apply(one, source);
            } catch (error const&) {  // a bad value must not lock out the one who could mend it
            }
        }
    };
    auto const role = session.catalog().role(session.authorization.login_role);
    try_list(session.catalog().database(session.database)->settings, session.database, setting_source::database);
    try_list(role->settings, 0, setting_source::user);
    try_list(role->settings, session.database, setting_source::database_user);
}

}  // namespace

std::string alter_stored_settings(session_context& session, ast node, std::string const& text) {
    return *until_settled(session, [&]() -> std::optional<std::string> {
        store_settings(session, node, text);
        return node.is("AlterRoleSetStmt") ? "ALTER ROLE" : "ALTER DATABASE";
    });
}

void apply_stored_settings(session_context& session) {
    try_stored_settings(session, [&](schema::stored_setting const& one, setting_source source) {
        if (one.name != "role") session.settings.set_initial(one.name, one.text, source);
    });
}

void apply_stored_role(session_context& session) {
    try_stored_settings(session, [&](schema::stored_setting const& one, setting_source) {
        if (one.name != "role") return;
        session.set_role("role", one.text, session_settings::scope::session);
        session.settings.commit();
        session.authorization.start_role = one.text;
    });
}

}  // namespace phantomdb::sql::ddl
