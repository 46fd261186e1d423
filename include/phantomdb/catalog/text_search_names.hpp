/// @file Declares how text search configurations and dictionaries are found by name, and how their names are shown.
#pragma once

#include <phantomdb/catalog/built_in_triggers.hpp>
#include <phantomdb/catalog/name_space.hpp>

#include <functional>
#include <string>
#include <string_view>

namespace phantomdb::sql {

/// `type` is `regconfig` or `regdictionary`. An empty `schema_name` means the search path. Throws `undefined_object`,
/// `invalid_schema_name` or `insufficient_privilege`.
schema::object_id text_search_object(name_space const& names, type_id type, std::string_view schema_name,
                                     std::string_view name);
/// The same for a name as SQL writes it.
schema::object_id text_search_object(name_space const& names, type_id type, std::string_view written);

/// Returns the name, with its schema unless the search path finds it without. Returns the number for an unknown id.
std::string text_search_name(name_space const& names, type_id type, schema::object_id id);
/// The same for a user's object in stored text. Returns an empty string for other ids.
std::string text_search_name(schema::catalog const& catalog, schema::object_id id,
                             std::function<bool(schema::object_id schema)> const& is_visible);

/// Returns the schema of the extension `unaccent`, or 0 if the database has not created it.
schema::object_id unaccent_schema(name_space const& names);

/// Returns the comment of a built-in text search object, or an empty string.
std::string built_in_text_search_comment(schema::object_id id);

}  // namespace phantomdb::sql
