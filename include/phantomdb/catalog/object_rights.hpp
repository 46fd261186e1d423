/// @file Defines `guarded_object`, a catalog object as its owner and privileges see it, and what roles may do with it.
///
/// Superusers may do everything, the owner (and who acts for the owner) may change and drop an object, anybody else what the list of
/// privileges says. What one role may, the roles that belong to it and inherit may, too: `acts_for`.
#pragma once

#include <phantomdb/catalog/privilege_list.hpp>
#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/object_head.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

using guarded_kind = schema::record_kind;

struct guarded_object {
    guarded_kind kind = guarded_kind::table;
    schema::kind_terms terms;
    schema::object_id id = 0;
    schema::object_id schema = 0;  ///< of a relation or type
    std::string name;
    schema::object_id owner = 0;  ///< 0 only where the role is gone
    schema::object_id database_owner = 0;
    privilege_list privileges;  ///< what holds, also where nobody has said GRANT
    bool is_default = false;    ///< nobody has
    bool is_open = false;       ///< everybody may do everything: `object_access::privileges::open`

    /// As messages name the kind: "table".
    std::string_view word() const { return terms.word; }
    /// As pg_default_acl names the kind; views are tables there.
    char letter() const { return terms.letter; }
};

/// For a head that has `access`.
guarded_object guarded_head(schema::catalog const& catalog, schema::object_head const& head);
template <schema::owned_kind Descriptor>
guarded_object guarded_object_of(schema::catalog const& catalog, Descriptor const& object) {
    return guarded_head(catalog, schema::head_of(object));
}
/// The table, view or sequence of this id; of an index, its table. Nothing where there is none.
std::optional<guarded_object> guarded_relation(schema::catalog const& catalog, schema::object_id id);
std::optional<guarded_object> guarded_relation(schema::catalog const& catalog, schema::relation_reference found);
/// All objects of a database, or of all databases, that the server's users made: the database itself, schemas, relations, types.
std::vector<guarded_object> guarded_objects(schema::catalog const& catalog, std::optional<schema::object_id> database);

/// Who owns what is in a schema and names no owner: whoever owns the database.
schema::object_id owner_of(schema::catalog const& catalog, schema::object_access const& access,
                           schema::object_id schema);
schema::object_id owner_of(schema::catalog const& catalog, schema::type_descriptor const& type);
schema::object_id owner_of_database(schema::catalog const& catalog, schema::object_id database);

/// The rights that `who` has; for superusers all there are.
schema::right_set rights_on(schema::catalog const& catalog, schema::object_id who, guarded_object const& object);
/// Those that `who` may grant to others.
schema::right_set grantable_on(schema::catalog const& catalog, schema::object_id who, guarded_object const& object);
/// The rights that a list gives to `who`, or gives with grant option.
schema::right_set rights_in(schema::catalog const& catalog, schema::object_id who, privilege_list const& list,
                            schema::object_id database_owner, bool with_grant_option = false);
bool owns(schema::catalog const& catalog, schema::object_id who, guarded_object const& object);

/// 42501 "permission denied for table t".
[[noreturn]] void refuse_access(std::string_view kind, std::string_view name);
[[noreturn]] void refuse_access(guarded_object const& object);
/// 42501 unless `who` has one of the rights.
void require_any_right(schema::catalog const& catalog, schema::object_id who, guarded_object const& object,
                       schema::right_set wanted);
/// 42501 "must be owner of table t".
void require_owner(schema::catalog const& catalog, schema::object_id who, guarded_object const& object);

/// Who owns a new object, and the privileges that ALTER DEFAULT PRIVILEGES gives to it. `kind` as in pg_default_acl.
schema::object_access access_of_new(schema::catalog const& catalog, schema::object_id owner, char kind,
                                    schema::object_id database, schema::object_id schema);

/// Puts an object into the edit with another owner or other privileges.
void change_access(schema::catalog_edit& edit, guarded_object const& object, schema::object_access access);
schema::object_access access_of(schema::catalog const& catalog, guarded_object const& object);

/// How a statement uses a table or view.
struct relation_use {
    schema::object_id relation = 0;
    schema::object_id role = 0;  ///< whose rights count; 0: those of who runs the statement
    schema::right_set rights = 0;
    std::vector<std::int16_t> read, inserted, updated, referenced;  ///< ordinals of columns
    int depth = 0;                                                  ///< of the query that it stands in
};
/// 42501 unless `who` may use the relation so, by rights on it or on the columns.
void require_use(schema::catalog const& catalog, schema::object_id who, relation_use const& use);

}  // namespace phantomdb::sql
