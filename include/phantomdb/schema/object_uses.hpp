/// @file Defines what an object of the catalog takes from others: the names that nobody else may have, and the objects that have to be there.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/schema/object_head.hpp>
#include <phantomdb/schema/statistics_objects.hpp>

#include <cstdint>
#include <set>
#include <string>
#include <utility>

namespace phantomdb::schema {

/// A name in its name space.
struct taken_name {
    enum class space : char {
        relation = 'r',
        type = 'y',
        schema = 's',
        database = 'd',
        role = 'o',
        statistics = 'x',
        routine = 'f',
        operator_ = 'p',
        ts_dictionary = 'w',
        ts_configuration = 'c'
    };
    space where = space::relation;
    object_id parent = 0;  ///< the schema, or a schema's database; else 0
    std::string text;

    friend auto operator<=>(taken_name const&, taken_name const&) = default;
};

inline std::set<taken_name> names_of(table_descriptor const& table) {
    std::set<taken_name> names{{taken_name::space::relation, table.schema, table.name}};
    for (auto const& index : table.indexes) names.insert({taken_name::space::relation, table.schema, index.name});
    for (auto const& object : table.statistics)
        names.insert({taken_name::space::statistics, object.schema, object.name});
    return names;
}
inline std::set<taken_name> names_of(view_descriptor const& view) {
    if (view.fills != 0) return {};
    return {{taken_name::space::relation, view.schema, view.name}};
}
inline std::set<taken_name> names_of(sequence_descriptor const& sequence) {
    return {{taken_name::space::relation, sequence.schema, sequence.name}};
}
inline std::set<taken_name> names_of(type_descriptor const& type) {
    return {{taken_name::space::type, type.schema, type.labels.name}};
}
inline std::set<taken_name> names_of(schema_descriptor const& schema) {
    return {{taken_name::space::schema, schema.database, schema.name}};
}
inline std::set<taken_name> names_of(database_descriptor const& database) {
    return {{taken_name::space::database, 0, database.name}};
}
inline std::set<taken_name> names_of(role_descriptor const& role) { return {{taken_name::space::role, 0, role.name}}; }

inline std::set<taken_name> names_of(routine_descriptor const& routine) {
    return {{taken_name::space::routine, routine.schema, routine.identity()}};
}
inline std::set<taken_name> names_of(operator_descriptor const& entry) {
    return {{taken_name::space::operator_, entry.schema, entry.identity()}};
}
inline std::set<taken_name> names_of(ts_dictionary_descriptor const& entry) {
    return {{taken_name::space::ts_dictionary, entry.schema, entry.name}};
}
inline std::set<taken_name> names_of(ts_configuration_descriptor const& entry) {
    return {{taken_name::space::ts_configuration, entry.schema, entry.name}};
}

/// Who has the name; 0: nobody.
inline object_id holder_of(catalog const& in, taken_name const& name) {
    auto const id_of = [](auto const& found) { return found ? found->id : object_id{0}; };
    auto const overload_in = [&](auto const& all) {
        for (auto const& [id, entry] : all) {
            if (entry->schema == name.parent && name.text.starts_with(entry->name) && entry->identity() == name.text)
                return id;
        }
        return object_id{0};
    };
    auto const namesake_in = [&](auto const& all) {
        for (auto const& [id, entry] : all) {
            if (entry->schema == name.parent && entry->name == name.text) return id;
        }
        return object_id{0};
    };
    switch (name.where) {
        case taken_name::space::relation: return id_of(in.find_relation(name.parent, name.text));
        case taken_name::space::type: return id_of(in.find_type(name.parent, name.text));
        case taken_name::space::schema: return id_of(in.find_schema(name.parent, name.text));
        case taken_name::space::database: return id_of(in.find_database(name.text));
        case taken_name::space::role: return id_of(in.find_role(name.text));
        case taken_name::space::statistics: return id_of(find_statistics(in, name.parent, name.text));
        case taken_name::space::routine: return overload_in(in.all<routine_descriptor>());
        case taken_name::space::operator_: return overload_in(in.all<operator_descriptor>());
        case taken_name::space::ts_dictionary: return namesake_in(in.all<ts_dictionary_descriptor>());
        case taken_name::space::ts_configuration: return namesake_in(in.all<ts_configuration_descriptor>());
    }
    return 0;
}

namespace detail {

inline void add_roles(std::set<object_id>& uses, std::vector<privilege_grant> const& grants) {
    for (auto const& grant : grants) uses.insert({grant.grantee, grant.grantor});
}
inline void add_types(std::set<object_id>& uses, std::vector<column_descriptor> const& columns) {
    for (auto const& column : columns) {
        if (column.dropped) continue;
        uses.insert(column.domain);
        if (is_catalog_type(column.type.id)) uses.insert(object_of_type(static_cast<object_id>(column.type.modifier)));
    }
}

// What a kind uses beyond its head.

template <class Descriptor>
void add_own_uses(std::set<object_id>&, Descriptor const&) {}
inline void add_own_uses(std::set<object_id>& uses, table_descriptor const& table) {
    add_types(uses, table.columns);
    for (auto const& column : table.columns) {
        uses.insert(column.sequence);
        add_roles(uses, column.grants);
    }
    uses.insert(table.parents.begin(), table.parents.end());
    for (auto const& key : table.foreign_keys) uses.insert(key.referenced_table);
    for (auto const& object : table.statistics) uses.insert(object.schema);
    for (auto const& trigger : table.triggers) uses.insert(trigger.routine);
    for (auto const& policy : table.row_security.policies) uses.insert(policy.roles.begin(), policy.roles.end());
}
inline void add_own_uses(std::set<object_id>& uses, routine_descriptor const& routine) {
    uses.insert({object_of_type(routine.result.used_type()), object_of_type(routine.aggregate.state.used_type()),
                 routine.aggregate.transition.routine, routine.aggregate.finish.routine});
    for (auto const& parameter : routine.parameters) uses.insert(object_of_type(parameter.declared.used_type()));
}
inline void add_own_uses(std::set<object_id>& uses, operator_descriptor const& entry) {
    uses.insert({object_of_type(entry.result.used_type()), entry.function.id});
    for (auto const& operand : entry.operands) uses.insert(object_of_type(operand.used_type()));
}
inline void add_own_uses(std::set<object_id>& uses, ts_dictionary_descriptor const& entry) {
    uses.insert(static_cast<object_id>(entry.rules.method));
}
inline void add_own_uses(std::set<object_id>& uses, ts_configuration_descriptor const& entry) {
    for (auto const& mapping : entry.mappings) uses.insert(mapping.dictionary);
}
inline void add_own_uses(std::set<object_id>& uses, view_descriptor const& view) {
    uses.insert(view.uses.begin(), view.uses.end());
    add_types(uses, view.columns);
    for (auto const& trigger : view.triggers) uses.insert(trigger.routine);
}
inline void add_own_uses(std::set<object_id>& uses, sequence_descriptor const& sequence) {
    uses.insert(sequence.owner_table);
}
inline void add_own_uses(std::set<object_id>& uses, type_descriptor const& type) {
    if (type.attributes) add_types(uses, *type.attributes);
    if (type.domain) {
        uses.insert({type.domain->over, type.domain->value.sequence});
        add_types(uses, {type.domain->value});
    }
}
inline void add_own_uses(std::set<object_id>& uses, database_descriptor const& database) {
    for (auto const& publication : database.replication.publications) uses.insert(publication.owner);
    for (auto const& subscription : database.replication.subscriptions) uses.insert(subscription.owner);
    for (auto const& extension : database.extensions) {
        if (extension.schema != pg_catalog_id) uses.insert(extension.schema);
    }
    for (auto const& cast : database.casts)
        uses.insert({cast.routine,
                     object_of_type(declared_type{.type = cast.source, .domain = cast.source_domain}.used_type()),
                     object_of_type(declared_type{.type = cast.target, .domain = cast.target_domain}.used_type())});
}
inline void add_own_uses(std::set<object_id>& uses, role_descriptor const& role) {
    for (auto const& one : role.member_of) uses.insert({one.role, one.grantor});
    for (auto const& one : role.defaults) {
        uses.insert({one.database, one.schema});
        add_roles(uses, one.grants);
    }
}

}  // namespace detail

/// Objects that must not go, or change their meaning, while one that uses them comes to be. 0 may be among them, and means nothing.
template <class Descriptor>
std::set<object_id> uses_of(Descriptor const& object) {
    object_head const head = head_of(object);
    std::set<object_id> uses{head.schema, head.database};
    if (head.access) {
        uses.insert(head.access->owner);
        detail::add_roles(uses, head.access->grants);
    }
    detail::add_own_uses(uses, object);
    return uses;
}

}  // namespace phantomdb::schema
