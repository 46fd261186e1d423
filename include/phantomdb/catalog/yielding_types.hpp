/// @file Defines the built-in types that yield their names to users' types and tables.
///
/// Earlier releases lacked `box`, `circle`, `tsquery` and `xml`, so programs and stored functions may use these
/// names for their own types. They are therefore found after the search path, as the types of extensions are.
#pragma once

#include <phantomdb/catalog/name_space.hpp>
#include <phantomdb/query/function.hpp>

#include <algorithm>

namespace phantomdb::sql {

constexpr bool is_yielding_type(type_id type) {
    if (is_array(type)) type = element_of(type);
    return type == type_id::box || type == type_id::circle || type == type_id::tsquery || type == type_id::xml;
}

/// Returns whether the plain name of this built-in type means a user's type.
inline bool is_hidden_type(name_space const& names, type_id type) {
    return is_yielding_type(type) && names.catalog != nullptr &&
           find_made_type(names, {}, facts(is_array(type) ? element_of(type) : type).pg_name) != nullptr;
}

/// Returns `pg_catalog.` if any search path could hide the type, since a dump may be loaded with another path.
inline std::string yielding_type_prefix(name_space const& names, type_id type) {
    if (!is_yielding_type(type) || names.catalog == nullptr) return {};
    name_space everywhere{names.catalog, names.database, {}};
    for (auto const& [id, home] : names.catalog->schemas()) {
        if (home->database == names.database) everywhere.search_path.push_back(id);
    }
    return is_hidden_type(everywhere, type) ? "pg_catalog." : "";
}

/// Returns the built-in type that a name means. An empty `schema_name` means the search path.
inline std::optional<type_id> find_built_in_type(name_space const& names, std::string_view schema_name,
                                                 std::string_view name) {
    if (!schema_name.empty()) return schema_name == "pg_catalog" ? find_type(name) : std::nullopt;
    auto const type = find_type(name);
    return type && is_hidden_type(names, *type) ? std::nullopt : type;
}

/// Returns whether a function came with these types. It must not make calls of users' functions ambiguous.
inline bool is_yielding_function(function_signature const& function) {
    return is_yielding_type(function.result) || std::ranges::any_of(function.arguments, is_yielding_type) ||
           is_vector(function.arguments[0]) || function.name == "hamming_distance" ||
           function.name == "jaccard_distance" || function.name == "strip" || function.name == "normalize" ||
           function.name == "is_normalized";
}

}  // namespace phantomdb::sql
