/// @file Defines `stored_object`: a table or an index, as the owner of keys. Private to the library.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <map>
#include <string>
#include <vector>

namespace phantomdb::sql {

/// Borrows from a catalog.
struct stored_object {
    schema::table_descriptor const* table = nullptr;
    schema::index_descriptor const* index = nullptr;  ///< null: the table itself

    schema::object_id id() const { return index ? index->id : table->id; }
    std::string const& name() const { return index ? index->name : table->name; }
    /// The columns that its keys begin with. None for numbered rows, hashes and expressions.
    std::vector<schema::key_part> key_parts() const {
        schema::index_descriptor const* const order = index && !index->is_columnar() ? index : table->primary_key();
        if (order == nullptr || order->is_computed() || (index && index->method == schema::engine::hash)) return {};
        return schema::key_parts(*table, *order);
    }
};

/// Those of users, by id. The id of a primary key stands for its table.
inline std::map<schema::object_id, stored_object> stored_objects(schema::catalog const& catalog) {
    std::map<schema::object_id, stored_object> objects;
    for (auto const& [id, table] : catalog.tables()) {
        if (id < schema::first_user_id) continue;
        objects[id] = {table.get()};
        for (schema::index_descriptor const& index : table->indexes)
            objects[index.id] = {table.get(), index.primary ? nullptr : &index};
    }
    return objects;
}

}  // namespace phantomdb::sql
