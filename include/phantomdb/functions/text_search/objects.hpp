/// @file Declares the built-in configurations and dictionaries, and the portable form of those that users define.
#pragma once

#include <phantomdb/schema/catalog.hpp>

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace phantomdb::text_search {

using shared_configuration = std::shared_ptr<schema::ts_configuration_descriptor const>;
using shared_dictionary = std::shared_ptr<schema::ts_dictionary_descriptor const>;

inline constexpr schema::object_id default_parser_id = 3722, unaccent_dictionary_id = 13600;
/// A function that takes a `regconfig` or `regdictionary` has a twin with this prefix that takes the portable form.
inline constexpr std::string_view portable_prefix = "portable_";

/// These objects of pg_catalog are in no `schema::catalog`. Their ids are stored in rows and indexes.
std::span<shared_configuration const> built_in_configurations();
std::span<shared_dictionary const> built_in_dictionaries();
/// Returns null if there is none of this name.
shared_configuration built_in_configuration(std::string_view name);

/// These return null for an unknown id. Without a catalog they know the built-in objects and `unaccent`.
shared_configuration configuration_with_id(schema::catalog const* catalog, schema::object_id id);
shared_dictionary dictionary_with_id(schema::catalog const* catalog, schema::object_id id);

/// A configuration without ids or names. A dictionary alone is a definition without mappings.
struct definition {
    std::vector<schema::dictionary_rules> dictionaries;
    std::vector<schema::token_mapping> mappings;  ///< `dictionary` is an index of `dictionaries`.
};

/// Returns the name of a built-in configuration, or a text that defines the configuration or dictionary completely.
/// Indexes store this text. Returns an empty string for an unknown id.
///
///     portable    = "1;" count ";" dictionary... (token type ";" index of a dictionary ";")...
///     dictionary  = template ";" accepts ";" case-sensitive ";" language stop-list file-text
///
/// Numbers are decimal. Each of the three strings is its size in bytes, ";" and the bytes.
std::string portable_form(schema::catalog const* catalog, schema::object_id id);
/// Throws `undefined_object` for an unknown name, and `invalid_parameter_value` for a malformed definition.
definition read_portable_form(std::string_view text);

}  // namespace phantomdb::text_search
