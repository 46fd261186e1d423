/// @file Defines `object_lookup`: what regclass, regtype and their kin read and print. Private to the library.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/catalog/written_type.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// Names and objects by one search path in one catalog. Borrows the catalog and the database's name.
struct object_lookup {
    name_space names;
    std::string_view database_name;
    written_type (*read_type)(std::string_view written) = nullptr;

    /// As `object_names::find`.
    std::uint32_t find(type_id type, std::string_view written) const;
    /// As `find`, but nothing where there is no such object. Still throws for what is no name.
    std::optional<std::uint32_t> look_up(type_id type, std::string_view written) const;
    /// As `object_names::append`. For an index it looks through all tables.
    void append(std::string& out, type_id type, std::uint32_t id) const;
    /// A relation's name, with its schema where the search path does not find it without.
    std::string relation_name(schema::object_id id, std::string_view schema, std::string_view name) const;
};

}  // namespace phantomdb::sql
