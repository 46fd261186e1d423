/// @file Defines `name_space`: how names of relations and types are found in the catalog, and how types are written.
#pragma once

#include <phantomdb/schema/catalog.hpp>
#include <phantomdb/schema/implied_types.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::sql {

/// How names without a schema are found: in `search_path`, in order. Put `schema::pg_catalog_id` where it shall stand,
/// first as a rule.
struct name_space {
    schema::catalog const* catalog = nullptr;
    schema::object_id database = 0;
    std::vector<schema::object_id> search_path;
    schema::object_id role = 0;  ///< who has to have the right to use a schema that is named; 0: nobody
    std::function<void(std::string const&)> const* warn = nullptr;  ///< hears what a type holds less than it says
    /// The session's temporary schema; 0: none. It is in `search_path` for relations and types, never for functions.
    schema::object_id temporary = 0;

    /// The schema of this name, which may be pg_temp; null where there is none.
    schema::schema_descriptor const* find_schema(std::string_view name) const;

    /// The relation of this name, or nothing. `schema_name` empty: by the search path. 42501 for a schema that `role` may not use.
    std::optional<schema::relation_reference> find(std::string_view schema_name, std::string_view name) const;
};

/// The type of this internal or SQL name ("int4", "varchar", "text"), if there is one.
std::optional<type_id> find_type(std::string_view name);
/// A type of an extension, or its array. They are found in every schema, after the types of the catalog.
std::optional<type_id> find_extension_type(std::string_view name);

/// As PostgreSQL's format_type: "character varying(20)", "numeric(10,2)".
std::string format_type(sql_type type);

/// The type of this name that the catalog has, row types included: by the search path where no schema is said. Null where there is none.
std::shared_ptr<schema::type_descriptor const> find_made_type(name_space const& names, std::string_view schema,
                                                              std::string_view name);
/// The type whose array is called `name`, as a rule `_type`; null where there is none.
std::shared_ptr<schema::type_descriptor const> find_element_type(name_space const& names, std::string_view schema,
                                                                 std::string_view name);
/// Its name, with its schema where the search path does not find it without.
std::string shown_name(name_space const& names, schema::type_descriptor const& type);

/// The enumeration or composite type of this name, or the array of it where the name is `_name`.
std::optional<sql_type> find_enumeration(name_space const& names, std::string_view schema, std::string_view name);

/// The type with PostgreSQL's object id, built in or in the catalog.
std::optional<sql_type> type_with_oid(schema::catalog const& catalog, std::uint32_t oid);

/// The type as PostgreSQL's format_type writes it: with its schema where the search path does not find it without.
std::string format_type(name_space const& names, sql_type type);

}  // namespace phantomdb::sql
