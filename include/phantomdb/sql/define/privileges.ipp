#include <phantomdb/catalog/object_rights.hpp>
#include <phantomdb/catalog/role_rights.hpp>
#include <phantomdb/sql/define/ddl.hpp>
#include <phantomdb/sql/define/domain.hpp>
#include <phantomdb/sql/define/enumeration.hpp>
#include <phantomdb/sql/define/routine.hpp>
#include <phantomdb/sql/large_objects/store.hpp>

#include <algorithm>
#include <bit>

namespace phantomdb::sql::ddl {

namespace {

schema::schema_descriptor const& schema_named(session_context& session, std::string const& name) {
    auto const* const found = session.edit().now().find_schema(session.database, name);
    if (!found) throw error(errc::invalid_schema_name, "schema \"" + name + "\" does not exist");
    return *found;
}

schema::database_descriptor const& database_named(session_context& session, std::string const& name) {
    auto const* const found = session.edit().now().find_database(name);
    if (!found) throw error(errc::invalid_catalog_name, "database \"" + name + "\" does not exist");
    return *found;
}

schema::right_set right_named(std::string_view word) {
    if (word == "temp") return schema::rights::temporary;
    for (schema::right_facts const& one : schema::right_table) {
        if (std::ranges::equal(word, one.word, {}, [](char c) { return static_cast<char>(c & ~0x20); }))
            return one.right;
    }
    throw error(errc::syntax_error, "unrecognized privilege type \"" + std::string(word) + "\"");
}

[[noreturn]] void refuse_right_for(schema::right_set wrong, std::string_view kind) {
    for (schema::right_facts const& one : schema::right_table) {
        if ((wrong & one.right) == 0) continue;
        throw error(errc::invalid_grant_operation,
                    "invalid privilege type " + std::string(one.word) + " for " + std::string(kind));
    }
    throw error(errc::internal_error, "no privilege is wrong");
}

/// What a GRANT or REVOKE says of any object that it names.
struct privilege_change {
    bool grants = true, all = false, with_option = false, cascade = false;
    schema::right_set rights = 0;  ///< 0 with `all`, and where only columns are named
    std::vector<std::pair<schema::right_set, std::vector<std::string>>> of_columns;
    std::vector<schema::object_id> grantees;  ///< 0: PUBLIC
};

/// Accepts the privilege MAINTAIN, which dumps of PostgreSQL 17 list among the others. It is not stored.
void accept_maintain(session_context& session, ast statement, ast privilege) {
    if (statement.text("objtype") != "OBJECT_TABLE" || !privilege.list("cols").empty())
        throw error(errc::invalid_grant_operation, "privilege type MAINTAIN is only valid for tables");
    if (!statement.flag("is_grant")) return;
    session.note(severity::warning, errc::feature_not_supported, "privilege MAINTAIN has no effect",
                 "Maintenance commands need the privileges that they need in PostgreSQL 15.");
}

privilege_change change_of(session_context& session, ast node) {
    privilege_change made;
    made.grants = node.flag("is_grant");
    made.with_option = node.flag("grant_option");
    made.cascade = node.text("behavior") == "DROP_CASCADE";
    for (ast one : node.list("grantees")) {
        bool const is_public = one.text("roletype") == "ROLESPEC_PUBLIC";
        if (is_public && made.with_option && made.grants)
            throw error(errc::invalid_grant_operation, "grant options can only be granted to roles");
        made.grantees.push_back(is_public ? 0 : role_of(session, one)->id);
    }
    made.all = node.list("privileges").empty();
    for (ast one : node.list("privileges")) {
        std::string_view const word = one.text("priv_name");
        if (word == "maintain") {
            accept_maintain(session, node, one);
            continue;
        }
        schema::right_set const right = word.empty() ? 0 : right_named(word);
        if (one.list("cols").empty()) {
            made.rights |= right;
            continue;
        }
        std::vector<std::string> columns;
        for (ast column : one.list("cols")) columns.emplace_back(column.text("sval"));
        made.of_columns.emplace_back(right == 0 ? schema::rights::of_columns : right, std::move(columns));
    }
    if (node["grantor"] && role_of(session, node["grantor"])->id != session.role)
        throw error(errc::feature_not_supported, "grantor must be current user");
    return made;
}

/// In whose name rights are granted or revoked, and which of them the session may.
struct grantor {
    schema::object_id role = 0;
    schema::right_set options = 0;
};

grantor best_grantor(session_context& session, guarded_object const& object, privilege_list const& list,
                     schema::right_set wanted) {
    schema::catalog const& now = session.edit().now();
    if (owns(now, session.role, object)) return {object.owner, wanted};
    grantor best{session.role, 0};
    for (auto const& [id, role] : now.roles()) {
        if (!acts_for(now, session.role, id)) continue;
        schema::right_set options = 0;
        for (schema::privilege_grant const& one : list) {
            if (one.grantee == id) options |= one.grantable & wanted;
        }
        if (std::popcount(options) > std::popcount(best.options) ||
            (options == best.options && options != 0 && id == session.role)) {
            best = {id, options};
        }
    }
    return best;
}

/// Changes one list as far as the session may; says so where it may only in part. 42501 where it has no rights at all.
void change_list(session_context& session, privilege_change const& change, guarded_object const& object,
                 privilege_list& list, schema::right_set rights, grantor const& by, std::string const& shown) {
    schema::catalog const& now = session.edit().now();
    bool const has_any = rights_in(now, session.role, list, object.database_owner) != 0 ||
                         rights_in(now, session.role, object.privileges, object.database_owner) != 0;
    if (by.options == 0 && !has_any) refuse_access(object);
    if (by.options == 0 || (!change.all && by.options != rights)) {
        std::string const how_many = by.options == 0 ? "no privileges" : "not all privileges";
        session.note(severity::warning, change.grants ? sqlstate{"01007"} : sqlstate{"01006"},
                     how_many + (change.grants ? " were granted for " : " could be revoked for ") + shown);
    }
    if (by.options == 0) return;
    for (schema::object_id grantee : change.grantees) {
        if (change.grants) {
            grant_rights(list, {grantee, by.role, by.options, change.with_option ? by.options : 0}, object.owner, now);
        } else {
            revoke_rights(list, {grantee, by.role, change.with_option ? 0 : by.options, by.options}, object.owner,
                          change.cascade, now);
        }
    }
}

/// Ends that everybody may do everything with an object of an older version, where the session may say so.
void close_to_public(session_context& session, guarded_object const& object) {
    schema::catalog const& now = session.edit().now();
    if (!owns(now, session.role, object)) refuse_access(object);
    schema::object_access access = access_of(now, object);
    access.kept = schema::object_access::privileges::by_default;
    change_access(session.edit(), object, std::move(access));
    session.note(severity::notice, sqlstate{"00000"},
                 "every role had all privileges on " + std::string(object.word()) + " \"" + object.name +
                     "\", which is from an older version; from now on only its privileges count");
}

void change_privileges(session_context& session, privilege_change const& change, guarded_object const& object,
                       schema::right_set rights) {
    if (object.is_open) close_to_public(session, object);
    schema::object_access access = access_of(session.edit().now(), object);
    guarded_object closed = object;
    if (object.is_open) closed.privileges = default_privileges_of(object.letter(), object.owner);
    access.kept = schema::object_access::privileges::listed;
    access.grants = closed.privileges;
    change_list(session, change, closed, access.grants, rights,
                best_grantor(session, closed, closed.privileges, rights), "\"" + object.name + "\"");
    change_access(session.edit(), object, std::move(access));
}

/// Changes what is granted on columns of a table or view.
template <class Descriptor>
void change_column_privileges(session_context& session, privilege_change const& change, Descriptor relation,
                              schema::right_set whole) {
    guarded_object object = guarded_object_of(session.edit().now(), relation);
    auto const change_column = [&](schema::column_descriptor& column, schema::right_set rights) {
        privilege_list known = column.grants;
        known.insert(known.end(), object.privileges.begin(), object.privileges.end());
        change_list(session, change, object, column.grants, rights, best_grantor(session, object, known, rights),
                    "column \"" + column.name + "\" of relation \"" + object.name + "\"");
    };
    for (auto const& [rights, names] : change.of_columns) {
        if (schema::right_set const wrong = rights & ~schema::rights::of_columns; wrong != 0)
            refuse_right_for(wrong, "column");
        for (std::string const& name : names) {
            auto const column = std::ranges::find_if(relation.columns,
                                                     [&](auto const& one) { return !one.dropped && one.name == name; });
            if (column == relation.columns.end()) {
                throw error(errc::undefined_column,
                            "column \"" + name + "\" of relation \"" + object.name + "\" does not exist");
            }
            change_column(*column, rights);
        }
    }
    // What is revoked from the whole is revoked from its parts.
    if (!change.grants && (whole & schema::rights::of_columns) != 0) {
        for (schema::column_descriptor& column : relation.columns) {
            if (!column.grants.empty()) change_column(column, whole & schema::rights::of_columns);
        }
    }
    session.edit().put(std::move(relation));
}

void change_relation(session_context& session, privilege_change const& change, guarded_object const& object,
                     bool said_sequence) {
    schema::right_set rights = change.all ? all_rights_of(object.letter()) : change.rights;
    if (object.kind == guarded_kind::sequence) {
        if (schema::right_set const wrong = rights & ~schema::rights::of_sequences; wrong != 0) {
            if (said_sequence) refuse_right_for(wrong, "sequence");
            session.note(severity::warning, errc::invalid_grant_operation,
                         "sequence \"" + object.name + "\" only supports USAGE, SELECT, and UPDATE privileges");
            rights &= schema::rights::of_sequences;
        }
        if (rights != 0) change_privileges(session, change, object, rights);
        return;
    }
    if (schema::right_set const wrong = rights & ~schema::rights::of_tables; wrong != 0)
        refuse_right_for(wrong, "table");
    if (rights != 0) change_privileges(session, change, object, rights);
    else if (object.is_open) close_to_public(session, object);
    if (change.of_columns.empty() && change.grants) return;
    schema::catalog const& now = session.edit().now();
    if (object.kind == guarded_kind::table) change_column_privileges(session, change, *now.table(object.id), rights);
    else change_column_privileges(session, change, *now.view(object.id), rights);
}

/// The tables and views, or the sequences, of schemas.
std::vector<guarded_object> relations_in(session_context& session, ast_list schemas, bool wants_sequences) {
    std::vector<guarded_object> found;
    for (ast one : schemas) {
        schema::object_id const place = schema_named(session, std::string(one.text("sval"))).id;
        for (guarded_object& object : guarded_objects(session.edit().now(), session.database)) {
            if (object.schema == place && object.letter() == (wants_sequences ? 'S' : 'r'))
                found.push_back(std::move(object));
        }
    }
    return found;
}

guarded_object granted_relation(session_context& session, ast object, bool wants_sequence) {
    written_name const name = name_of(object);
    auto const found = find(session, name);
    if (!found) throw error(errc::undefined_table, "relation \"" + name.text() + "\" does not exist");
    if (found->type == schema::relation_type::index)
        throw error(errc::wrong_object_type, "\"" + name.name + "\" is an index");
    if (wants_sequence && found->type != schema::relation_type::sequence)
        throw error(errc::wrong_object_type, "\"" + name.name + "\" is not a sequence");
    guarded_object made = *guarded_relation(session.edit().now(), *found);
    refuse_system_objects(made.schema, made.name);
    return made;
}

guarded_object locked_large_object(session_context& session, ast number) {
    arena memory;
    std::string const text =
        number.is("Float") ? std::string(number.text("fval")) : std::to_string(number.number("ival"));
    return large_object_store(session).lock(
        static_cast<schema::object_id>(parse_text({type_id::oid}, text, memory, {}).i));
}

guarded_object granted_type(session_context& session, ast object, bool wants_domain) {
    auto const found = made_type_named(session, object.list("items"));
    if (!found) throw error(errc::feature_not_supported, "privileges on built-in types are not supported");
    if (wants_domain && !found->domain)
        throw error(errc::wrong_object_type, "\"" + found->labels.name + "\" is not a domain");
    return guarded_object_of(session.edit().now(), *found);
}

}  // namespace

std::string grant_privileges(session_context& session, ast node, std::string_view) {
    session.edit();
    std::string const tag = node.flag("is_grant") ? "GRANT" : "REVOKE";
    std::string_view const type = node.text("objtype");
    bool const whole_schemas = node.text("targtype") == "ACL_TARGET_ALL_IN_SCHEMA";
    bool const of_relations = type == "OBJECT_TABLE" || type == "OBJECT_SEQUENCE";
    privilege_change const change = change_of(session, node);
    if (!change.of_columns.empty() && type != "OBJECT_TABLE")
        throw error(errc::invalid_grant_operation, "column privileges are only valid for relations");
    auto const require_known = [&](schema::right_set known, std::string_view kind) {
        if (schema::right_set const wrong = change.rights & ~known; wrong != 0) refuse_right_for(wrong, kind);
    };
    if (of_relations) {
        bool const sequences = type == "OBJECT_SEQUENCE";
        namespace rights = schema::rights;
        require_known(sequences ? rights::of_sequences : rights::of_tables | rights::of_sequences,
                      sequences ? "sequence" : "relation");
        std::vector<guarded_object> objects;
        if (whole_schemas) objects = relations_in(session, node.list("objects"), sequences);
        else
            for (ast one : node.list("objects")) objects.push_back(granted_relation(session, one, sequences));
        for (guarded_object const& object : objects) {
            // Named twice: as the first time has left it.
            change_relation(session, change, *guarded_relation(session.edit().now(), object.id), sequences);
        }
        return tag;
    }
    if (type == "OBJECT_SCHEMA" || type == "OBJECT_DATABASE") {
        bool const schemas = type == "OBJECT_SCHEMA";
        schema::right_set const known = schemas ? schema::rights::of_schemas : schema::rights::of_databases;
        require_known(known, schemas ? "schema" : "database");
        for (ast one : node.list("objects")) {
            std::string const name(one.text("sval"));
            schema::catalog const& now = session.edit().now();
            guarded_object const object = schemas ? guarded_object_of(now, schema_named(session, name))
                                                  : guarded_object_of(now, database_named(session, name));
            if (schemas) refuse_system_objects(object.id, name);
            change_privileges(session, change, object, change.all ? known : change.rights);
        }
        return tag;
    }
    if (type == "OBJECT_TYPE" || type == "OBJECT_DOMAIN") {
        bool const domains = type == "OBJECT_DOMAIN";
        require_known(schema::rights::of_types, domains ? "domain" : "type");
        for (ast one : node.list("objects"))
            change_privileges(session, change, granted_type(session, one, domains), schema::rights::of_types);
        return tag;
    }
    if (type == "OBJECT_LARGEOBJECT") {
        require_known(all_rights_of('L'), "large object");
        schema::right_set const rights = change.all ? all_rights_of('L') : change.rights;
        for (ast one : node.list("objects")) {
            guarded_object object = locked_large_object(session, one);
            change_list(session, change, object, object.privileges, rights,
                        best_grantor(session, object, object.privileges, rights),
                        "\"large object " + object.name + "\"");
            object.is_default = false;
            large_object_store(session).store_access(object);
        }
        return tag;
    }
    if (is_routine_type(type)) {
        require_known(schema::rights::of_functions, type == "OBJECT_PROCEDURE" ? "procedure" : "function");
        for (guarded_object const& object : granted_routines(session, node))
            change_privileges(session, change, object, schema::rights::of_functions);
        return tag;
    }
    throw error(errc::feature_not_supported, "privileges on this kind of object are not supported")
        .with_detail(std::string(type));
}

// ---- ALTER DEFAULT PRIVILEGES ----

namespace {

char default_kind(std::string_view type) {
    return type == "OBJECT_TABLE"      ? 'r'
           : type == "OBJECT_SEQUENCE" ? 'S'
           : type == "OBJECT_FUNCTION" ? 'f'
           : type == "OBJECT_TYPE"     ? 'T'
                                       : 'n';
}

std::string_view default_word(char kind) {
    return kind == 'r'   ? "relation"
           : kind == 'S' ? "sequence"
           : kind == 'f' ? "function"
           : kind == 'T' ? "type"
                         : "schema";
}

/// Changes what new objects of one role get, everywhere or in one schema.
void change_defaults(session_context& session, privilege_change const& change, schema::object_id owner, char kind,
                     schema::object_id place) {
    schema::role_descriptor role = *session.edit().now().role(owner);
    auto const known = std::ranges::find_if(role.defaults, [&](schema::default_privileges const& one) {
        return one.database == session.database && one.schema == place && one.kind == kind;
    });
    privilege_list const usual = place == 0 ? default_privileges_of(kind, owner) : privilege_list{};
    privilege_list list = known == role.defaults.end() ? usual : known->grants;
    schema::right_set const rights = change.all ? all_rights_of(kind) : change.rights;
    if (rights == 0) return;
    for (schema::object_id grantee : change.grantees) {
        schema::catalog const& now = session.edit().now();
        if (change.grants) grant_rights(list, {grantee, owner, rights, change.with_option ? rights : 0}, owner, now);
        else revoke_rights(list, {grantee, owner, change.with_option ? 0 : rights, rights}, owner, change.cascade, now);
    }
    std::ranges::sort(list, {}, [](auto const& one) { return std::pair(one.grantee, one.grantor); });
    bool const says_nothing = same_privileges(list, usual);
    if (known != role.defaults.end() && says_nothing) role.defaults.erase(known);
    else if (known != role.defaults.end()) known->grants = std::move(list);
    else if (!says_nothing) role.defaults.push_back({session.database, place, kind, std::move(list)});
    session.edit().put(std::move(role));
}

}  // namespace

std::string alter_default_privileges(session_context& session, ast node) {
    session.edit();
    std::vector<schema::object_id> owners, places;
    for (ast option : node.list("options")) {
        for (ast one : option["arg"].list("items")) {
            if (option.text("defname") == "roles") owners.push_back(role_of(session, one)->id);
            else places.push_back(schema_named(session, std::string(one.text("sval"))).id);
        }
    }
    ast const action = node["action"];
    char const kind = default_kind(action.text("objtype"));
    privilege_change const change = change_of(session, action);
    if (!change.of_columns.empty())
        throw error(errc::invalid_grant_operation, "default privileges cannot be set for columns");
    if (schema::right_set const wrong = change.rights & ~all_rights_of(kind); wrong != 0)
        refuse_right_for(wrong, default_word(kind));
    if (kind == 'n' && !places.empty()) {
        throw error(errc::invalid_grant_operation, "cannot use IN SCHEMA clause when using GRANT/REVOKE ON SCHEMAS");
    }
    if (owners.empty()) owners.push_back(session.role);
    if (places.empty()) places.push_back(0);
    for (schema::object_id owner : owners) {
        require_membership(session, owner);
        for (schema::object_id place : places) change_defaults(session, change, owner, kind, place);
    }
    return "ALTER DEFAULT PRIVILEGES";
}

// ---- owners ----

std::string alter_large_object(session_context& session, ast node) {
    session.edit();
    guarded_object object = locked_large_object(session, node["object"]);
    schema::object_id const owner = role_of(session, node["newowner"])->id;
    if (owner != object.owner) {
        require_owner(session.catalog(), session.role, object);
        require_membership(session, owner);
        replace_role(object.privileges, std::exchange(object.owner, owner), owner);
        large_object_store(session).store_access(object);
    }
    return "ALTER LARGE OBJECT";
}

void give_to(session_context& session, guarded_object const& object, schema::object_id owner) {
    schema::object_access access = access_of(session.edit().now(), object);
    access.owner = owner;
    replace_role(access.grants, object.owner, owner);
    change_access(session.edit(), object, std::move(access));
    schema::catalog const& now = session.edit().now();
    auto const pass_on_columns = [&](auto relation) {
        bool changed = false;
        for (schema::column_descriptor& column : relation.columns) {
            if (column.grants.empty()) continue;
            replace_role(column.grants, object.owner, owner);
            changed = true;
        }
        if (changed) session.edit().put(std::move(relation));
    };
    if (object.kind == guarded_kind::view) pass_on_columns(*now.view(object.id));
    if (object.kind == guarded_kind::database) {
        schema::database_descriptor next = *now.database(object.id);
        next.owner = now.role(owner)->name;
        next.access.owner = 0;
        session.edit().put(std::move(next));
    }
    if (object.kind != guarded_kind::table) return;
    pass_on_columns(*now.table(object.id));
    std::vector<schema::object_id> sequences;
    for (auto const& [id, sequence] : now.sequences()) {
        if (sequence->owner_table == object.id) sequences.push_back(id);
    }
    for (schema::object_id id : sequences) give_to(session, *guarded_relation(session.edit().now(), id), owner);
}

void change_owner(session_context& session, schema::object_id relation, ast new_owner) {
    auto const owner = role_of(session, new_owner);
    schema::catalog const& now = session.edit().now();
    guarded_object const object = *guarded_relation(now, relation);
    refuse_system_objects(object.schema, object.name);
    if (object.kind == guarded_kind::sequence && now.sequence(relation)->owner_table != 0) {
        throw error(errc::feature_not_supported, "cannot change owner of sequence \"" + object.name + "\"")
            .with_detail("Sequence \"" + object.name + "\" is linked to table \"" +
                         now.table(now.sequence(relation)->owner_table)->name + "\".");
    }
    if (object.owner == owner->id) return;
    if (!session.is_superuser()) {
        require_owner(now, session.role, object);
        require_membership(session, owner->id);
        require_any_right(now, owner->id, guarded_object_of(now, *now.schema(object.schema)), schema::rights::create);
    }
    give_to(session, object, owner->id);
}

namespace {

std::string own_database(session_context& session, std::string const& name, ast new_owner) {
    schema::database_descriptor const database = database_named(session, name);
    auto const owner = role_of(session, new_owner);
    if (database.owner == owner->name) return "ALTER DATABASE";
    require_database_owner(session, database);
    require_membership(session, owner->id);
    require_creating_databases(session, "permission denied to change owner of database");
    give_to(session, guarded_object_of(session.edit().now(), database), owner->id);
    return "ALTER DATABASE";
}

std::string own_schema(session_context& session, std::string const& name, ast new_owner) {
    schema::schema_descriptor const& place = schema_named(session, name);
    refuse_system_objects(place.id, name);
    auto const owner = role_of(session, new_owner);
    schema::catalog const& now = session.edit().now();
    guarded_object const object = guarded_object_of(now, place);
    if (object.owner == owner->id) return "ALTER SCHEMA";
    require_owner(now, session.role, object);
    require_membership(session, owner->id);
    require_any_right(now, session.role, guarded_object_of(now, *now.database(session.database)),
                      schema::rights::create);
    give_to(session, object, owner->id);
    return "ALTER SCHEMA";
}

std::string own_type(session_context& session, ast_list name, ast new_owner, bool is_domain) {
    schema::object_id const owner = role_of(session, new_owner)->id;
    schema::type_descriptor const type = *(is_domain ? domain_named(session, name) : type_named(session, name));
    schema::catalog const& now = session.edit().now();
    if (!session.is_superuser() && owner_of(now, type) != owner) {
        require_membership(session, owner);
        require_any_right(now, owner, guarded_object_of(now, *now.schema(type.schema)), schema::rights::create);
    }
    if (owner_of(now, type) != owner) give_to(session, guarded_object_of(now, type), owner);
    return is_domain ? "ALTER DOMAIN" : "ALTER TYPE";
}

}  // namespace

std::string alter_owner(session_context& session, ast node) {
    session.edit();
    std::string_view const type = node.text("objectType");
    if (type == "OBJECT_TYPE" || type == "OBJECT_DOMAIN")
        return own_type(session, node["object"].list("items"), node["newowner"], type == "OBJECT_DOMAIN");
    std::string const name(node["object"].text("sval"));
    if (type == "OBJECT_DATABASE") return own_database(session, name, node["newowner"]);
    if (type == "OBJECT_SCHEMA") return own_schema(session, name, node["newowner"]);
    throw error(errc::feature_not_supported, "owners of this kind of object are not supported")
        .with_detail(std::string(type));
}

void require_database_owner(session_context& session, schema::database_descriptor const& database) {
    schema::catalog const& now = session.edit().now();
    require_owner(now, session.role, guarded_object_of(now, database));
}

void require_relation_owner(session_context& session, schema::relation_reference found, std::string_view word) {
    // Without the lock for definitions: rows are moved online before that is taken.
    schema::catalog const& now = *session.names().catalog;
    auto const object = guarded_relation(now, found);
    if (!object || object->id < schema::first_user_id) return;
    if (!word.empty() && !owns(now, session.role, *object)) {
        throw error(errc::insufficient_privilege, "must be owner of " + std::string(word) + " " + object->name);
    }
    require_owner(now, session.role, *object);
}

void require_schema_owner(session_context& session, schema::schema_descriptor const& place) {
    schema::catalog const& now = session.edit().now();
    require_owner(now, session.role, guarded_object_of(now, place));
}

void require_type_usage(session_context& session, sql_type type, schema::object_id domain) {
    if (domain == 0 && !is_catalog_type(type.id)) return;
    name_space const names = session.names();
    schema::catalog const& now = *names.catalog;
    auto const used = now.type(domain != 0 ? domain : static_cast<schema::object_id>(type.modifier));
    if (used && (rights_on(now, session.role, guarded_object_of(now, *used)) & schema::rights::usage) == 0)
        refuse_access("type", sql::shown_name(names, *used));
}

void require_creating_databases(session_context& session, std::string message) {
    auto const own = session.own_role();
    if (!own || !(own->superuser || own->creates_databases)) {
        throw error(errc::insufficient_privilege, std::move(message));
    }
}

schema::object_access new_access(session_context& session, char kind, schema::object_id place) {
    return access_of_new(session.edit().now(), session.role, kind, session.database, place);
}

}  // namespace phantomdb::sql::ddl
