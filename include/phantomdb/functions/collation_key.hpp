/// @file Declares sort keys for values whose order differs from that of their stored keys: records with collated
/// fields, `citext` under a collation, `hstore`, and arrays of these.
///
/// The binder describes how a value is ordered in a short text, the key recipe. That of an array is its element's.
///
///     -                       the order of the type itself
///     d<length>:<locale>      a deterministic collation
///     n<length>:<locale>      a nondeterministic collation
///     h                       PostgreSQL's order of hstore
///     (<recipe><recipe>…)     one recipe for each field of a record
#pragma once

#include <phantomdb/base/arena.hpp>
#include <phantomdb/value/datum.hpp>
#include <phantomdb/value/type.hpp>

#include <string>
#include <string_view>

namespace phantomdb::exec {

inline constexpr std::string_view plain_key_recipe = "-", hstore_key_recipe = "h";

inline std::string text_key_recipe(std::string_view locale, bool is_deterministic) {
    std::string recipe(1, is_deterministic ? 'd' : 'n');
    return recipe.append(std::to_string(locale.size())).append(":").append(locale);
}

/// Returns bytes that compare as the value does under `recipe`. Throws `invalid_parameter_value` for a malformed
/// recipe, and `undefined_function` for a type without an order.
std::string collation_key(arena& memory, type_id type, datum value, std::string_view recipe);

/// Returns a `bytea` array of the same shape, with the key of each element.
std::string collation_keys(arena& memory, std::string_view array, std::string_view recipe);

}  // namespace phantomdb::exec
