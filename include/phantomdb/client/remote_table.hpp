/// @file Defines `remote_table`, the SQL for the objects of one table, and `object_columns`. Private to the client.
#pragma once

#include <phantomdb/client/stored_tables.hpp>
#include <phantomdb/schema/table_layout.hpp>

#include <string>
#include <vector>

namespace phantomdb::client {

/// The objects of one statement, member by member. Several objects become one array for each member, so a single
/// prepared statement serves any number of them.
class object_columns {
public:
    explicit object_columns(table_shape const& shape) : shape_(shape), fields_(shape.record->members.size()) {}

    /// Throws what `require_valid` throws.
    void add(array_view<nullable_datum> row);
    std::size_t size() const { return size_; }
    /// Returns how many objects leave their generated member to the database.
    std::size_t defaults() const { return defaults_; }

    void append_types(std::vector<type_id>& types) const;
    void append_values(bound_values& values) const;

private:
    table_shape const& shape_;
    std::vector<std::string> fields_;
    std::size_t size_ = 0, defaults_ = 0;
};

/// It is immutable. A statement takes the key, or the values of `object_columns`.
class remote_table {
public:
    remote_table(table_shape const& table, stored_table const& stored);

    table_shape const& shape;
    schema::table_layout const layout;  ///< It has exactly the struct's members.
    statement find, erase, update;      ///< They are empty without a primary key.

    /// These return the generated member of each inserted row. `save` takes one object, and always returns one row.
    statement insert(object_columns const& objects) const;
    statement save(object_columns const& object, array_view<std::int16_t> members) const;
    /// Returns what follows `INSERT INTO table`. Its parameters come after `earlier` others.
    std::string inserted_objects(object_columns const& objects, std::size_t earlier) const;

    /// Returns all members as columns of `source`. A record that was made from JSON has SQL's null for JSON's.
    std::string selection(std::string const& source, bool is_from_json = false) const;
    std::string_view enum_type(std::size_t member) const { return columns_[member].enum_type; }
    /// Returns false if no row can have this key.
    bool bind_key(array_view<nullable_datum> key, bound_values& values) const;
    /// Takes the fields of a `selection`, and returns them as a stored row.
    std::string take_row(array_view<description::column> described, message_reader& fields) const;

private:
    struct column {
        std::string name, enum_type, cast, default_expression;
        schema::generation generated;
    };

    std::string key_condition(bool of_object) const;
    std::string assignments(array_view<std::int16_t> members, bool of_conflict) const;
    std::string returning() const;

    std::string name_;
    std::vector<column> columns_;
};

/// Converts one field of a result. Throws `datatype_mismatch` if DDL has changed its type or made it null.
nullable_datum decode_field(std::optional<std::string_view> field, type_id sent, type_id wanted, bool nullable,
                            std::string_view name, arena& memory);

}  // namespace phantomdb::client
