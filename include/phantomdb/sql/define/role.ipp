#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/scram_verifier.hpp>
#include <phantomdb/value/temporal_text.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::sql::ddl {

// ---- who is meant, and who may ----

std::shared_ptr<schema::role_descriptor const> role_of(session_context& session, ast specification) {
    schema::catalog const& now = session.edit().now();
    std::string_view const type = specification.text("roletype");
    std::string const name(type == "ROLESPEC_PUBLIC" ? "public" : specification.text("rolename"));
    bool const is_named = type.empty() || type == "ROLESPEC_CSTRING" || type == "ROLESPEC_PUBLIC";
    auto const* const found = is_named ? now.find_role(name) : nullptr;
    auto role = is_named ? (found ? now.role(found->id) : nullptr) : session.own_role();
    if (!role) throw error(errc::undefined_object, "role \"" + name + "\" does not exist");
    return role;
}

void require_membership(session_context& session, schema::object_id role) {
    schema::catalog const& now = session.edit().now();
    if (session.is_superuser() || belongs_to(now, session.role, role)) return;
    throw error(errc::insufficient_privilege, "must be member of role \"" + now.role(role)->name + "\"");
}

namespace {

[[noreturn]] void refuse_right(std::string message) { throw error(errc::insufficient_privilege, std::move(message)); }

bool creates_roles(session_context const& session) {
    auto const own = session.own_role();
    return own && (own->superuser || own->creates_roles);
}

void refuse_reserved_name(std::string const& name, std::string_view detail) {
    if (!name.starts_with("pg_")) return;
    throw error(errc::reserved_name, "role name \"" + name + "\" is reserved").with_detail(std::string(detail));
}

// ---- options of CREATE and ALTER ROLE ----

/// The options that a statement names, each once.
class role_options {
public:
    role_options(ast_list options, std::string_view text) : text_(text) {
        for (ast option : options) {
            if (said_.emplace(option.text("defname"), option).second) continue;
            throw error(errc::syntax_error, "conflicting or redundant options")
                .at(character_position(text, option.location()));
        }
        if (said_.contains("connectionlimit") && connection_limit() < -1) {
            throw error(errc::invalid_parameter_value,
                        "invalid connection limit: " + std::to_string(connection_limit()));
        }
    }

    bool has(std::string_view name) const { return said_.contains(name); }
    /// Whether an attribute is given, not taken away.
    bool gives(std::string_view name) const { return has(name) && value(name).flag("boolval"); }
    ast_list roles(std::string_view name) const { return has(name) ? value(name).list("items") : ast_list(); }
    /// Whether nothing but the password is named.
    bool only_password() const { return said_.size() == 1 && has("password"); }

    void apply(session_context& session, schema::role_descriptor& role) const {
        auto const take = [&](std::string_view name, bool& attribute) {
            if (has(name)) attribute = gives(name);
        };
        take("superuser", role.superuser);
        take("inherit", role.inherits);
        take("createrole", role.creates_roles);
        take("createdb", role.creates_databases);
        take("canlogin", role.can_login);
        take("isreplication", role.replicates);
        take("bypassrls", role.bypasses_row_security);
        if (has("connectionlimit")) role.connection_limit = static_cast<std::int32_t>(connection_limit());
        if (has("validUntil")) {
            role.valid_until =
                parse_timestamptz(value("validUntil").text("sval"), -1, session.settings.active().formats);
        }
        if (has("password")) set_password(session, role);
        if (has("sysid")) session.note(severity::notice, sqlstate{"00000"}, "SYSID can no longer be specified");
    }

private:
    ast value(std::string_view name) const { return said_.find(name)->second["arg"]; }
    std::int64_t connection_limit() const { return integer_constant(said_.find("connectionlimit")->second, text_); }

    void set_password(session_context& session, schema::role_descriptor& role) const {
        std::string const password(value("password").text("sval"));
        bool const is_md5 = password.size() == 35 && password.starts_with("md5") &&
                            password.find_first_not_of("0123456789abcdef", 3) == std::string::npos;
        if (is_md5) {
            throw error(errc::feature_not_supported, "passwords that are hashed with MD5 are not supported")
                .with_hint(
                    "Specify the password itself: ALTER ROLE name PASSWORD 'password'. It is stored as a SCRAM-SHA-256 "
                    "verifier; verifiers of that kind can be copied from PostgreSQL unchanged.");
        }
        if (password.empty()) {
            role.password.clear();
            if (value("password")) {
                session.note(severity::notice, sqlstate{"00000"},
                             "empty string is not a valid password, clearing password");
            }
        } else if (scram_verifier::parse(password)) {
            role.password = password;  // a verifier made elsewhere
        } else {
            role.password = scram_verifier::of(password).text();
        }
    }

    std::string_view text_;
    std::map<std::string_view, ast> said_;
};

/// Call this once the edit has the role.
void warn_of_open_superusers(session_context& session, role_options const& options, schema::object_id role) {
    schema::catalog const& now = session.edit().now();
    if (!options.has("password") || now.role(role)->password.empty() || has_superuser_password(now)) return;
    session.note(severity::warning, errc::warning, "no superuser has a password",
                 "Until one has, superusers can log in from the server's machine without a password.",
                 "Set one with ALTER ROLE postgres PASSWORD 'password'.");
}

// ---- memberships ----

void require_admin_option(session_context& session, schema::object_id role) {
    schema::catalog const& now = session.edit().now();
    if (is_superuser(now, role)) {
        if (!session.is_superuser()) refuse_right("must be superuser to alter superusers");
    } else if (!creates_roles(session) && !administers(now, session.role, role)) {
        refuse_right("must have admin option on role \"" + now.role(role)->name + "\"");
    }
}

struct membership_change {
    schema::object_id role = 0, grantor = 0;
    bool admin = false;  ///< WITH ADMIN OPTION, or ADMIN OPTION FOR
};

void grant_membership(session_context& session, membership_change const& what, ast_list members) {
    if (members.empty()) return;
    require_admin_option(session, what.role);
    std::string const role = session.edit().now().role(what.role)->name;
    if (what.role == schema::database_owner_role) {
        throw error(errc::internal_error, "role \"" + role + "\" cannot have explicit members");
    }
    for (ast one : members) {
        schema::role_descriptor member = *role_of(session, one);
        if (std::ranges::count(predefined_roles, member.id, &predefined_role::id) > 0)
            throw error(errc::feature_not_supported, "role \"" + member.name + "\" cannot be a member of any role");
        if (belongs_to(session.edit().now(), what.role, member.id)) {
            throw error(errc::invalid_grant_operation,
                        "role \"" + role + "\" is a member of role \"" + member.name + "\"");
        }
        auto const known = std::ranges::find(member.member_of, what.role, &schema::role_membership::role);
        if (known == member.member_of.end()) {
            member.member_of.push_back({what.role, what.grantor, what.admin});
        } else if (what.admin && !known->admin) {
            *known = {what.role, what.grantor, true};
        } else {
            session.note(severity::notice, sqlstate{"00000"},
                         "role \"" + member.name + "\" is already a member of role \"" + role + "\"");
            continue;
        }
        session.edit().put(std::move(member));
    }
}

void revoke_membership(session_context& session, membership_change const& what, ast_list members) {
    if (members.empty()) return;
    require_admin_option(session, what.role);
    for (ast one : members) {
        schema::role_descriptor member = *role_of(session, one);
        auto const known = std::ranges::find(member.member_of, what.role, &schema::role_membership::role);
        if (known == member.member_of.end()) {
            session.note(severity::warning, errc::warning,
                         "role \"" + member.name + "\" is not a member of role \"" +
                             session.edit().now().role(what.role)->name + "\"");
            continue;
        }
        if (what.admin) known->admin = false;
        else member.member_of.erase(known);
        session.edit().put(std::move(member));
    }
}

/// Accepts the options of PostgreSQL 16 (sql/parse/membership_options.hpp) where they ask for what a membership does anyway.
void check_membership_options(ast grant, schema::role_descriptor const& member) {
    if (grant.text("set_opt") == "false") {
        throw error(errc::feature_not_supported, "memberships WITH SET FALSE are not supported")
            .with_detail("A member can always SET ROLE to the role.");
    }
    std::string_view const inherit = grant.text("inherit_opt");
    if (inherit.empty() || (inherit == "true") == member.inherits) return;
    std::string const wanted = member.inherits ? "NOINHERIT" : "INHERIT";
    throw error(errc::feature_not_supported,
                "the INHERIT option of a membership cannot differ from that of role \"" + member.name + "\"")
        .with_hint("Leave the option out, or make the role " + wanted + ", which holds for all of its memberships.");
}

}  // namespace

// ---- the statements ----

std::string create_role(session_context& session, ast node, std::string_view text) {
    role_options const options(node.list("options"), text);
    auto const refuse_unless_superuser = [&](std::string_view what) {
        if (!session.is_superuser()) refuse_right("must be superuser to create " + std::string(what));
    };
    session.edit();
    if (options.gives("superuser")) refuse_unless_superuser("superusers");
    else if (options.gives("isreplication")) refuse_unless_superuser("replication users");
    else if (options.gives("bypassrls")) refuse_unless_superuser("bypassrls users");
    else if (!creates_roles(session)) refuse_right("permission denied to create role");

    std::string const name(node.text("role"));
    refuse_reserved_name(name, "Role names starting with \"pg_\" are reserved.");
    if (session.edit().now().find_role(name))
        throw error(errc::duplicate_object, "role \"" + name + "\" already exists");
    schema::role_descriptor role;
    role.id = session.new_id();
    role.name = name;
    role.can_login = node.text("stmt_type") == "ROLESTMT_USER";
    options.apply(session, role);
    schema::object_id const id = role.id;
    for (ast one : options.roles("addroleto")) {
        schema::object_id const group = role_of(session, one)->id;
        require_admin_option(session, group);
        if (std::ranges::find(role.member_of, group, &schema::role_membership::role) == role.member_of.end())
            role.member_of.push_back({group, session.role, false});
    }
    session.edit().put(std::move(role));
    warn_of_open_superusers(session, options, id);
    grant_membership(session, {id, session.role, true}, options.roles("adminmembers"));
    grant_membership(session, {id, session.role, false}, options.roles("rolemembers"));
    return "CREATE ROLE";
}

std::string alter_role(session_context& session, ast node, std::string_view text) {
    refuse_reserved_name(std::string(node["role"].text("rolename")), "Cannot alter reserved roles.");
    role_options const options(node.list("options"), text);
    schema::role_descriptor role = *role_of(session, node["role"]);
    bool const is_superuser = session.is_superuser();
    if (role.superuser || options.has("superuser")) {
        if (!is_superuser) {
            refuse_right("must be superuser to alter superuser roles or change superuser attribute");
        }
    } else if (role.replicates || options.has("isreplication")) {
        if (!is_superuser) {
            refuse_right("must be superuser to alter replication roles or change replication attribute");
        }
    } else if (options.has("bypassrls")) {
        if (!is_superuser) refuse_right("must be superuser to change bypassrls attribute");
    } else if (!creates_roles(session) && !(role.id == session.role && options.only_password())) {
        refuse_right("permission denied");
    }
    if (auto const members = options.roles("rolemembers"); !members.empty()) {  // ALTER GROUP
        bool const adds = node.number("action") == 1;
        (adds ? grant_membership : revoke_membership)(session, {role.id, session.role, false}, members);
        return "ALTER ROLE";
    }
    options.apply(session, role);
    schema::object_id const id = role.id;
    session.edit().put(std::move(role));
    warn_of_open_superusers(session, options, id);
    return "ALTER ROLE";
}

std::string drop_role(session_context& session, ast node) {
    session.edit();
    if (!creates_roles(session)) refuse_right("permission denied to drop role");
    for (ast one : node.list("roles")) {
        if (one.text("roletype") != "ROLESPEC_CSTRING") {
            throw error(errc::invalid_parameter_value, "cannot use special role specifier in DROP ROLE");
        }
        std::string const name(one.text("rolename"));
        auto const* const found = session.edit().now().find_role(name);
        if (!found) {
            if (!node.flag("missing_ok")) throw error(errc::undefined_object, "role \"" + name + "\" does not exist");
            session.note(severity::notice, sqlstate{"00000"}, "role \"" + name + "\" does not exist, skipping");
            continue;
        }
        if (found->id == session.role) throw error(errc::object_in_use, "current user cannot be dropped");
        if (found->superuser && !session.is_superuser()) refuse_right("must be superuser to drop superusers");
        if (found->id < schema::first_user_id) {
            throw error(errc::dependent_objects_still_exist,
                        "cannot drop role " + name + " because it is required by the database system");
        }
        schema::object_id const id = found->id;
        require_no_dependents(session, *session.edit().now().role(id));
        auto const everybody = session.edit().now().roles();
        for (auto const& [member, unused] : everybody) {
            schema::role_descriptor next = *session.edit().now().role(member);
            if (std::erase_if(next.member_of, [&](auto const& each) { return each.role == id; }) > 0)
                session.edit().put(std::move(next));
        }
        session.edit().erase(schema::record_kind::role, id);
    }
    return "DROP ROLE";
}

std::string rename_role(session_context& session, std::string const& from, std::string const& to) {
    auto const* const found = session.edit().now().find_role(from);
    if (!found) throw error(errc::undefined_object, "role \"" + from + "\" does not exist");
    if (found->id == session.role) throw error(errc::feature_not_supported, "session user cannot be renamed");
    refuse_reserved_name(from, "Role names starting with \"pg_\" are reserved.");
    refuse_reserved_name(to, "Role names starting with \"pg_\" are reserved.");
    if (session.edit().now().find_role(to)) throw error(errc::duplicate_object, "role \"" + to + "\" already exists");
    if (found->superuser) {
        if (!session.is_superuser()) refuse_right("must be superuser to rename superusers");
    } else if (!creates_roles(session)) {
        refuse_right("permission denied to rename role");
    }
    schema::role_descriptor next = *found;
    next.name = to;
    session.edit().put(std::move(next));
    auto const databases = session.edit().now().databases();
    for (auto const& [id, database] : databases) {
        if (database->owner != from) continue;
        schema::database_descriptor owned = *database;
        owned.owner = to;
        session.edit().put(std::move(owned));
    }
    return "ALTER ROLE";
}

void comment_on_role(session_context& session, std::string const& name, std::string comment) {
    auto const* const found = session.edit().now().find_role(name);
    if (!found) throw error(errc::undefined_object, "role \"" + name + "\" does not exist");
    if (found->superuser && !session.is_superuser()) refuse_right("must be superuser");
    if (!creates_roles(session)) refuse_right("must have CREATEROLE privilege");
    schema::role_descriptor next = *found;
    next.comment = std::move(comment);
    session.edit().put(std::move(next));
}

std::string grant_role(session_context& session, ast node) {
    schema::object_id grantor = session.role;
    if (node["grantor"]) grantor = role_of(session, node["grantor"])->id;
    for (ast member : node.list("grantee_roles")) check_membership_options(node, *role_of(session, member));
    for (ast one : node.list("granted_roles")) {
        std::string const name(one.text("priv_name"));
        if (name.empty() || !one.list("cols").empty()) {
            throw error(errc::invalid_grant_operation, "column names cannot be included in GRANT/REVOKE ROLE");
        }
        auto const* const role = session.edit().now().find_role(name);
        if (!role) throw error(errc::undefined_object, "role \"" + name + "\" does not exist");
        if (grantor != session.role && !session.is_superuser()) refuse_right("must be superuser to set grantor");
        (node.flag("is_grant") ? grant_membership : revoke_membership)(
            session, {role->id, grantor, node.flag("admin_opt")}, node.list("grantee_roles"));
    }
    return node.flag("is_grant") ? "GRANT ROLE" : "REVOKE ROLE";
}

}  // namespace phantomdb::sql::ddl
