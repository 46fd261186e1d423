#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/operator_text.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/drop.hpp>
#include <phantomdb/sql/define/policy.hpp>
#include <phantomdb/sql/define/replication.hpp>
#include <phantomdb/sql/large_objects/store.hpp>
#include <phantomdb/sql/sagas/service.hpp>

#include <algorithm>
#include <map>

namespace phantomdb::sql::ddl {

namespace {

bool is_named_in(privilege_list const& list, schema::object_id role) {
    return std::ranges::any_of(list, [&](auto const& one) { return one.grantee == role || one.grantor == role; });
}

std::string_view words_for_new(char kind) {
    return kind == 'r'   ? "relations"
           : kind == 'S' ? "sequences"
           : kind == 'f' ? "functions"
           : kind == 'T' ? "types"
                         : "schemas";
}

/// Lines about what keeps a role from being dropped, in PostgreSQL's order: by the objects' ids; then what is in other databases.
class role_dependents {
public:
    role_dependents(session_context& session, schema::object_id role) : session_(session), role_(role) {
        schema::catalog const& now = session.edit().now();
        for (guarded_object const& object : guarded_objects(now, std::nullopt)) look_at(now, object);
        for (auto const& database : now.databases()) {
            look_at_replication(*database.second);
            large_object_store(session, database.first).each_object([&](guarded_object const& object) {
                if (object.owner == role || is_named_in(object.privileges, role))
                    add(database.first, object.id,
                        (object.owner == role ? "owner of large object " : "privileges for large object ") +
                            object.name);
            });
        }
        for (auto const& [database, name] : sagas_owned_by(session, role))
            add(database, schema::object_id{UINT32_MAX}, "owner of saga " + name);
        for (auto const& [id, other] : now.roles()) {
            for (schema::default_privileges const& one : other->defaults) {
                bool const owned = id == role;
                if (!owned && !is_named_in(one.grants, role)) continue;
                auto const place = now.schema(one.schema);
                add(one.database, id,
                    (owned ? "owner of" : "privileges for") + std::string(" default privileges on new ") +
                        std::string(words_for_new(one.kind)) + " belonging to role " + other->name +
                        (place ? " in schema " + place->name : ""));
            }
        }
    }

    std::string text() const {
        std::string all;
        auto const add_line = [&](std::string const& line) { all += (all.empty() ? "" : "\n") + line; };
        for (auto const& [id, line] : here_) add_line(line);
        for (auto const& [database, count] : elsewhere_) {
            add_line(std::to_string(count) + (count == 1 ? " object" : " objects") + " in database " +
                     session_.edit().now().database(database)->name);
        }
        return all;
    }

private:
    void look_at_replication(schema::database_descriptor const& database) {
        for (auto const& publication : database.replication.publications) {
            if (publication.owner == role_)
                add(database.id, publication.id, "owner of publication " + publication.name);
        }
        for (auto const& subscription : database.replication.subscriptions) {
            if (subscription.owner == role_) add(0, subscription.id, "owner of subscription " + subscription.name);
        }
    }

    void look_at(schema::catalog const& now, guarded_object const& object) {
        schema::object_id const database = object.kind == guarded_kind::database ? 0
                                           : object.kind == guarded_kind::schema ? now.schema(object.id)->database
                                                                                 : now.schema(object.schema)->database;
        std::string const shown = std::string(object.word()) + " " + shown_name(now, object);
        // What nobody owns by name goes with its database, which is a line of its own.
        bool const is_named = object.kind == guarded_kind::database || access_of(now, object).owner == role_;
        if (object.owner == role_ && is_named) add(database, object.id, "owner of " + shown);
        else if (!object.is_default && !object.is_open && is_named_in(object.privileges, role_))
            add(database, object.id, "privileges for " + shown);
        auto const look_at_columns = [&](auto const& relation) {
            for (schema::column_descriptor const& column : relation.columns) {
                if (object.owner != role_ && is_named_in(column.grants, role_))
                    add(database, object.id, "privileges for column " + column.name + " of " + shown);
            }
        };
        if (object.kind == guarded_kind::table) look_at_columns(*now.table(object.id));
        if (object.kind == guarded_kind::view) look_at_columns(*now.view(object.id));
        if (object.kind != guarded_kind::table) return;
        for (schema::policy_descriptor const& policy : now.table(object.id)->row_security.policies) {
            if (std::ranges::count(policy.roles, role_) != 0)
                add(database, policy.id, "target of policy " + policy.name + " on " + shown);
        }
    }

    std::string shown_name(schema::catalog const& now, guarded_object const& object) const {
        if (object.schema == 0) return object.name;
        if (auto const type = now.type(object.id)) return sql::shown_name(session_.names(), *type);
        if (auto const entry = now.get<schema::operator_descriptor>(object.id))
            return operator_signature(session_.names(), *entry);
        auto const path = session_.names().search_path;
        bool const is_visible = std::ranges::find(path, object.schema) != path.end();
        return is_visible ? object.name : now.schema(object.schema)->name + "." + object.name;
    }

    /// `database` 0: shared by all.
    void add(schema::object_id database, schema::object_id id, std::string line) {
        if (database == 0 || database == session_.database) here_.emplace(id, std::move(line));
        else ++elsewhere_[database];
    }

    session_context& session_;
    schema::object_id role_;
    std::multimap<schema::object_id, std::string> here_;
    std::map<schema::object_id, int> elsewhere_;
};

/// The roles that a statement names, each of which the session has to act for.
std::vector<schema::object_id> owners_of(session_context& session, ast_list roles, std::string_view what) {
    std::vector<schema::object_id> made;
    for (ast one : roles) {
        auto const role = role_of(session, one);
        if (!acts_for(session.edit().now(), session.role, role->id)) {
            throw error(errc::insufficient_privilege, "permission denied to " + std::string(what) + " objects");
        }
        if (role->id < schema::first_user_id) {
            throw error(
                errc::dependent_objects_still_exist,
                "cannot " +
                    std::string(what == "drop" ? "drop objects owned by" : "reassign ownership of objects owned by") +
                    " role " + role->name + " because they are required by the database system");
        }
        made.push_back(role->id);
    }
    return made;
}

void forget_role(privilege_list& list, schema::object_id role, schema::object_id owner, schema::catalog const& now) {
    for (;;) {
        auto const one = std::ranges::find(list, role, &schema::privilege_grant::grantee);
        if (one == list.end()) return;
        revoke_rights(list, {role, one->grantor, one->rights, one->grantable}, owner, true, now);
    }
}

/// Takes from a role what others have granted to it on an object.
void revoke_everything(session_context& session, guarded_object const& object, schema::object_id role) {
    schema::catalog const& now = session.edit().now();
    if (!object.is_default && !object.is_open && is_named_in(object.privileges, role)) {
        schema::object_access access = access_of(now, object);
        forget_role(access.grants, role, object.owner, now);
        change_access(session.edit(), object, std::move(access));
    }
    auto const from_columns = [&](auto relation) {
        bool changed = false;
        for (schema::column_descriptor& column : relation.columns) {
            if (!is_named_in(column.grants, role)) continue;
            forget_role(column.grants, role, object.owner, session.edit().now());
            changed = true;
        }
        if (changed) session.edit().put(std::move(relation));
    };
    if (object.kind == guarded_kind::table) from_columns(*now.table(object.id));
    if (object.kind == guarded_kind::view) from_columns(*now.view(object.id));
}

}  // namespace

void require_no_dependents(session_context& session, schema::role_descriptor const& role) {
    std::string const lines = role_dependents(session, role.id).text();
    if (lines.empty()) return;
    throw error(errc::dependent_objects_still_exist,
                "role \"" + role.name + "\" cannot be dropped because some objects depend on it")
        .with_detail(lines);
}

void forget_default_privileges(session_context& session, schema::object_id place) {
    auto const everybody = session.edit().now().roles();
    for (auto const& [id, role] : everybody) {
        schema::role_descriptor next = *role;
        if (std::erase_if(next.defaults,
                          [&](auto const& one) { return one.schema == place || one.database == place; }) > 0)
            session.edit().put(std::move(next));
    }
}

std::string reassign_owned(session_context& session, ast node) {
    session.edit();
    auto const owners = owners_of(session, node.list("roles"), "reassign");
    auto const next = role_of(session, node["newrole"])->id;
    if (!acts_for(session.edit().now(), session.role, next))
        throw error(errc::insufficient_privilege, "permission denied to reassign objects");
    std::vector<guarded_object> objects = guarded_objects(session.edit().now(), session.database);
    for (auto const& [id, database] : session.edit().now().databases()) {
        if (id != session.database) objects.push_back(guarded_object_of(session.edit().now(), *database));
    }
    for (guarded_object const& object : objects) {
        if (std::ranges::find(owners, object.owner) != owners.end()) give_to(session, object, next);
    }
    for (schema::object_id const owner : owners) disown_sagas(session, owner, next);
    for (schema::object_id const owner : owners) reassign_replication(session, owner, next);
    large_object_store const store(session);
    store.each_object([&](guarded_object const& seen) {
        if (std::ranges::count(owners, seen.owner) == 0) return;
        guarded_object object = store.lock(seen.id);
        replace_role(object.privileges, std::exchange(object.owner, next), next);
        store.store_access(object);
    });
    return "REASSIGN OWNED";
}

std::string drop_owned(session_context& session, ast node) {
    session.edit();
    auto const owners = owners_of(session, node.list("roles"), "drop");
    dropping plan(session);
    for (schema::object_id owner : owners) {
        disown_sagas(session, owner, std::nullopt);
        drop_owned_publications(session, owner);
        remove_role_from_policies(session, owner);
        large_object_store const store(session);
        store.each_object([&](guarded_object const& seen) {
            if (seen.owner != owner && !is_named_in(seen.privileges, owner)) return;
            guarded_object object = store.lock(seen.id);
            if (object.owner == owner) return store.erase(object.id);
            forget_role(object.privileges, owner, object.owner, session.edit().now());
            store.store_access(object);
        });
        for (guarded_object const& object : guarded_objects(session.edit().now(), std::nullopt)) {
            schema::catalog const& now = session.edit().now();
            schema::object_id const home = object.kind == guarded_kind::schema ? object.id : object.schema;
            bool const is_here = home != 0 && now.schema(home)->database == session.database;
            if (!is_here && object.kind != guarded_kind::database) continue;
            if (object.owner != owner) {
                revoke_everything(session, object, owner);
                continue;
            }
            if (object.kind == guarded_kind::database) continue;
            if (object.kind == guarded_kind::sequence && now.sequence(object.id)->owner_table != 0) continue;
            plan.target(whole_object(object.kind, object.id));
        }
        for (auto const& [id, home] : session.edit().now().schemas()) {
            for (auto const& collation : home->collations) {
                if (home->database == session.database && collation.owner == owner)
                    plan.target({object_kind::collation, id, collation.name});
            }
        }
        auto const everybody = session.edit().now().roles();
        for (auto const& [id, unused] : everybody) {
            schema::role_descriptor role = *session.edit().now().role(id);
            std::size_t const before = role.defaults.size();
            bool changed = false;
            std::erase_if(role.defaults,
                          [&](auto const& one) { return id == owner && one.database == session.database; });
            for (schema::default_privileges& one : role.defaults) {
                if (one.database != session.database || !is_named_in(one.grants, owner)) continue;
                forget_role(one.grants, owner, id, session.edit().now());
                changed = true;
            }
            std::erase_if(role.defaults, [](auto const& one) { return one.schema != 0 && one.grants.empty(); });
            if (changed || role.defaults.size() != before) session.edit().put(std::move(role));
        }
    }
    plan.execute(node.text("behavior") == "DROP_CASCADE");
    return "DROP OWNED";
}

}  // namespace phantomdb::sql::ddl
