/// @file Defines `object_head`: what every object of the catalog has, whatever its kind is.
///
/// Owners, privileges, pg_description and the dependencies on schemas and roles are written over heads, so a kind in `catalog_kinds` has
/// them all. A head is read from a descriptor and is not its base class: descriptors stay flat aggregates, as programs initialise them.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <string_view>
#include <type_traits>

namespace phantomdb::schema {

/// Borrows from its descriptor.
struct object_head {
    record_kind kind = record_kind::header;
    kind_terms terms;
    object_id id = 0;
    object_id schema = 0;    ///< 0: it is in none
    object_id database = 0;  ///< of what is in a database but in no schema
    std::string_view name;
    std::string_view comment;
    object_access const* access = nullptr;  ///< null: the kind has no owners
};

template <class Descriptor>
concept owned_kind = requires(Descriptor const& object) { object.access; };

/// A descriptor has `kind`, `terms`, `id`, `name` and `comment`; and `schema`, `database` and `access` where they mean something.
template <class Descriptor>
object_head head_of(Descriptor const& object) {
    object_head head;
    head.kind = Descriptor::kind;
    head.terms = Descriptor::terms;
    head.id = object.id;
    head.comment = object.comment;
    if constexpr (std::is_same_v<Descriptor, type_descriptor>) head.name = object.labels.name;
    else head.name = object.name;
    if constexpr (requires { object.schema; }) head.schema = object.schema;
    if constexpr (requires { object.database; }) head.database = object.database;
    if constexpr (owned_kind<Descriptor>) head.access = &object.access;
    return head;
}

/// The database that an object is, or is in. 0 for what all databases share.
inline object_id database_of(catalog const& in, object_head const& head) {
    if (head.kind == record_kind::database) return head.id;
    auto const home = in.schema(head.schema);
    return home ? home->database : head.database;
}

/// Calls `visit(head)` for the objects of all databases: kind by kind, then by id.
template <class Visit>
void each_head(catalog const& in, Visit const& visit) {
    each_kind([&]<class Descriptor>(std::type_identity<Descriptor>) {
        for (auto const& entry : in.all<Descriptor>()) {
            if constexpr (std::is_same_v<Descriptor, view_descriptor>) {
                if (entry.second->fills != 0) continue;  // a part of its table
            }
            visit(head_of(*entry.second));
        }
    });
}

}  // namespace phantomdb::schema
