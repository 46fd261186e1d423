/// @file Defines what catalog/object_rights.hpp declares.
#pragma once

#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>

#include <algorithm>

namespace phantomdb::sql {

using schema::object_id;
using schema::right_set;
namespace rights = schema::rights;

object_id owner_of_database(schema::catalog const& catalog, object_id database) {
    constexpr object_id postgres = 10;
    auto const found = catalog.database(database);
    auto const* const owner = found ? catalog.find_role(found->owner) : nullptr;
    return owner ? owner->id : postgres;
}

object_id owner_of(schema::catalog const& catalog, schema::object_access const& access, object_id schema) {
    if (access.owner != 0) return access.owner;
    auto const home = catalog.schema(schema);
    return owner_of_database(catalog, home ? home->database : 0);
}

object_id owner_of(schema::catalog const& catalog, schema::type_descriptor const& type) {
    return owner_of(catalog, type.access, type.schema);
}

guarded_object guarded_head(schema::catalog const& catalog, schema::object_head const& head) {
    schema::object_access const& access = *head.access;
    object_id const database = schema::database_of(catalog, head);
    guarded_object made;
    made.kind = head.kind;
    made.terms = head.terms;
    made.id = head.id;
    made.schema = head.schema;
    made.name = head.name;
    made.database_owner = owner_of_database(catalog, database);
    made.owner = access.owner != 0 ? access.owner : made.database_owner;
    made.is_default = access.kept == schema::object_access::privileges::by_default;
    made.is_open = access.kept == schema::object_access::privileges::open;
    if (access.kept == schema::object_access::privileges::listed) {
        made.privileges = access.grants;
        return made;
    }
    made.privileges = default_privileges_of(made.letter(), made.owner);
    constexpr schema::object_id origin_status_id = 12242;
    bool const is_restricted = head.id == schema::pg_authid_id || head.id == origin_status_id;
    if (database == 0 && !is_restricted) {  // everybody reads what belongs to the system
        made.is_default = false;
        made.privileges.push_back(
            {0, made.owner, head.kind == guarded_kind::schema ? rights::usage : rights::select, 0});
    }
    if (!made.is_open) return made;
    std::erase_if(made.privileges, [](auto const& one) { return one.grantee == 0; });
    made.privileges.push_back({0, made.owner, all_rights_of(made.letter()), 0});
    return made;
}

std::optional<guarded_object> guarded_relation(schema::catalog const& catalog, object_id id) {
    if (auto const table = catalog.table(id)) return guarded_object_of(catalog, *table);
    if (auto const view = catalog.view(id)) return guarded_object_of(catalog, *view);
    if (auto const sequence = catalog.sequence(id)) return guarded_object_of(catalog, *sequence);
    return std::nullopt;
}

std::optional<guarded_object> guarded_relation(schema::catalog const& catalog, schema::relation_reference found) {
    return guarded_relation(catalog, found.type == schema::relation_type::index ? found.table : found.id);
}

std::vector<guarded_object> guarded_objects(schema::catalog const& catalog, std::optional<object_id> database) {
    std::vector<guarded_object> made;
    schema::each_head(catalog, [&](schema::object_head const& head) {
        object_id const home = schema::database_of(catalog, head);
        if (head.access && home != 0 && (!database || home == *database)) made.push_back(guarded_head(catalog, head));
    });
    return made;
}

// ---- who may what ----

right_set rights_in(schema::catalog const& catalog, object_id who, privilege_list const& list, object_id database_owner,
                    bool with_grant_option) {
    right_set found = 0;
    for (schema::privilege_grant const& one : list) {
        right_set const given = with_grant_option ? one.grantable : one.rights;
        if ((given & ~found) == 0) continue;
        object_id const grantee = one.grantee == schema::database_owner_role ? database_owner : one.grantee;
        if (grantee == 0 || acts_for(catalog, who, grantee)) found |= given;
    }
    return found;
}

bool owns(schema::catalog const& catalog, object_id who, guarded_object const& object) {
    object_id const owner = object.owner == schema::database_owner_role ? object.database_owner : object.owner;
    return acts_for(catalog, who, owner);
}

right_set rights_on(schema::catalog const& catalog, object_id who, guarded_object const& object) {
    if (is_superuser(catalog, who)) return all_rights_of(object.letter());
    right_set const granted = rights_in(catalog, who, object.privileges, object.database_owner);
    char const kind = object.letter();
    if (granted == all_rights_of(kind) || (kind != 'r' && kind != 'S' && kind != 'n')) return granted;
    right_set implied = 0;
    if (acts_for(catalog, who, read_all_data_role)) implied |= kind == 'n' ? rights::usage : rights::select;
    if (acts_for(catalog, who, write_all_data_role) && (kind == 'n' || object.id >= schema::first_user_id))
        implied |= kind == 'n' ? rights::usage : rights::insert | rights::update | rights::erase;
    return granted | (implied & all_rights_of(kind));
}

right_set grantable_on(schema::catalog const& catalog, object_id who, guarded_object const& object) {
    if (owns(catalog, who, object)) return all_rights_of(object.letter());
    return rights_in(catalog, who, object.privileges, object.database_owner, true);
}

void refuse_access(std::string_view kind, std::string_view name) {
    throw error(errc::insufficient_privilege, "permission denied for " + std::string(kind) + " " + std::string(name));
}

void refuse_access(guarded_object const& object) { refuse_access(object.word(), object.name); }

void require_any_right(schema::catalog const& catalog, object_id who, guarded_object const& object, right_set wanted) {
    if ((rights_on(catalog, who, object) & wanted) == 0) refuse_access(object);
}

void require_owner(schema::catalog const& catalog, object_id who, guarded_object const& object) {
    if (owns(catalog, who, object)) return;
    throw error(errc::insufficient_privilege, "must be owner of " + std::string(object.word()) + " " + object.name);
}

namespace {

std::vector<schema::column_descriptor> const* columns_in(schema::catalog const& catalog, object_id relation) {
    if (auto const table = catalog.table(relation)) return &table->columns;
    if (auto const view = catalog.view(relation)) return &view->columns;
    return nullptr;
}

}  // namespace

void require_use(schema::catalog const& catalog, object_id who, relation_use const& use) {
    if (use.relation < schema::first_user_id) return;  // system tables look after themselves
    if (use.role != 0) who = use.role;
    if (is_superuser(catalog, who)) return;
    auto const object = guarded_relation(catalog, use.relation);
    if (!object || object->is_open) return;
    if (who == schema::database_owner_role) who = object->database_owner;
    right_set const missing = use.rights & ~rights_on(catalog, who, *object);
    if (missing == 0) return;
    if ((missing & ~rights::of_columns) != 0) refuse_access(*object);
    auto const* const columns = columns_in(catalog, use.relation);
    if (!columns) refuse_access(*object);  // a sequence
    auto const allows = [&](schema::column_descriptor const& column, right_set right) {
        return !column.dropped && !column.grants.empty() &&
               (rights_in(catalog, who, column.grants, object->database_owner) & right) != 0;
    };
    // Where no column is named, a right on any of them will do.
    auto const require = [&](right_set right, std::vector<std::int16_t> const& used) {
        if ((missing & right) == 0) return;
        bool const allowed =
            used.empty() ? std::ranges::any_of(*columns, [&](auto const& column) { return allows(column, right); })
                         : std::ranges::all_of(used, [&](std::int16_t ordinal) {
                               return allows((*columns)[static_cast<std::size_t>(ordinal)], right);
                           });
        if (!allowed) refuse_access(*object);
    };
    require(rights::select, use.read);
    require(rights::insert, use.inserted);
    require(rights::update, use.updated);
    require(rights::references, use.referenced);
}

// ---- what new objects get, and how it changes ----

schema::object_access access_of_new(schema::catalog const& catalog, object_id owner, char kind, object_id database,
                                    object_id schema) {
    schema::object_access made;
    made.owner = owner;
    auto const role = catalog.role(owner);
    if (!role || role->defaults.empty()) return made;
    privilege_list const usual = default_privileges_of(kind, owner);
    privilege_list list = usual;
    auto const each = [&](object_id place, auto const& take) {
        for (schema::default_privileges const& one : role->defaults) {
            if (one.database == database && one.schema == place && one.kind == kind) take(one.grants);
        }
    };
    each(0, [&](privilege_list const& grants) { list = grants; });
    if (schema != 0) {
        each(schema, [&](privilege_list const& grants) {
            for (schema::privilege_grant const& one : grants) grant_rights(list, one, owner, catalog);
        });
    }
    if (same_privileges(list, usual)) return made;
    std::ranges::sort(list, {}, [](auto const& one) { return std::pair(one.grantee, one.grantor); });
    made.kept = schema::object_access::privileges::listed;
    made.grants = std::move(list);
    return made;
}

namespace {

/// Calls `visit` with the descriptor of an object, whatever its kind is.
template <class Visit>
void with_descriptor(schema::catalog const& catalog, guarded_object const& object, Visit const& visit) {
    schema::with_descriptor(object.kind, [&]<class Descriptor>(std::type_identity<Descriptor>) {
        if constexpr (schema::owned_kind<Descriptor>) visit(*catalog.get<Descriptor>(object.id));
    });
}

}  // namespace

schema::object_access access_of(schema::catalog const& catalog, guarded_object const& object) {
    schema::object_access found;
    with_descriptor(catalog, object, [&](auto const& descriptor) { found = descriptor.access; });
    return found;
}

void change_access(schema::catalog_edit& edit, guarded_object const& object, schema::object_access access) {
    with_descriptor(edit.now(), object, [&](auto const& descriptor) {
        auto next = descriptor;
        next.access = std::move(access);
        edit.put(std::move(next));
    });
}

}  // namespace phantomdb::sql
