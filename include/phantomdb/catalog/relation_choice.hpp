/// @file Defines `relation_choice`, which limits a walk over the catalog to the relations that an ID or a name can mean.
#pragma once

#include <phantomdb/schema/implied_types.hpp>

#include <set>
#include <string_view>

namespace phantomdb::sql {

/// By default it has all relations. It may have too many, so its users still compare each row with their key.
class relation_choice {
public:
    relation_choice() = default;

    /// The ID may be that of a relation, of a part of a table, of a row type or of its array.
    relation_choice(schema::catalog const& catalog, schema::object_id id) : is_limited_(true), ids_{id} {
        if (id >= schema::first_row_type_id) ids_.insert(schema::object_of_type(id - id % 2));
        for (auto const& holder : catalog.tables_with_part(id)) ids_.insert(holder.first);
    }

    /// The name may be that of a relation, of an index or of the array of a row type, in any schema.
    relation_choice(schema::catalog const& catalog, std::string_view name) : is_limited_(true) {
        constexpr std::size_t longest_name = 1024;
        for (; name.size() <= longest_name; name.remove_prefix(1)) {
            for (auto const& home : catalog.schemas()) {
                if (auto const found = catalog.find_relation(home.first, name)) ids_.insert({found->id, found->table});
            }
            if (!name.starts_with('_')) break;
        }
    }

    void add(schema::object_id relation) { ids_.insert(relation); }

    /// Visits the chosen tables, views or sequences, or all objects of any other kind, in the order of their IDs.
    template <class Descriptor, class Visit>
    void each(schema::catalog const& catalog, Visit const& visit) const {
        if (!is_limited_ || Descriptor::terms.system_table != schema::pg_class_id) {
            for (auto const& entry : catalog.all<Descriptor>()) visit(*entry.second);
            return;
        }
        for (schema::object_id const id : ids_) {
            if (auto const found = catalog.get<Descriptor>(id)) visit(*found);
        }
    }

private:
    bool is_limited_ = false;
    std::set<schema::object_id> ids_;
};

}  // namespace phantomdb::sql
