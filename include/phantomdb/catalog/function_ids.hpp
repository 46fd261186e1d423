/// @file Defines the object ids of functions, operators and aggregates, and of the types in their signatures.
#pragma once

#include <phantomdb/query/function.hpp>
#include <phantomdb/schema/catalog.hpp>

#include <cstddef>
#include <cstdint>
#include <span>
#include <string_view>

namespace phantomdb::sql {

/// Where the object ids of functions and operators begin; they follow the order of `function_id`, aggregates come after them.
inline constexpr schema::object_id first_function_id = 10000;
constexpr schema::object_id object_id_of(function_id id) {
    return first_function_id + static_cast<schema::object_id>(id);
}
constexpr schema::object_id object_id_of(aggregate_id id) {
    if (id >= first_packed_aggregate) return first_function_id + static_cast<schema::object_id>(id);
    return first_function_id + static_cast<schema::object_id>(function_table.size()) +
           static_cast<schema::object_id>(id);
}
/// A function that the binder replaces by something else, so that it has no `function_id`.
struct binder_function {
    function_signature signature;
    char const* kind = "f";  ///< `pg_proc.prokind`
};
inline constexpr schema::object_id first_binder_function_id = 9100;
/// It is set before `main` in programs with SQL.
inline std::span<binder_function const> (*linked_binder_functions)() = nullptr;
/// Returns them in the order of their object IDs.
inline std::span<binder_function const> binder_functions() {
    return linked_binder_functions != nullptr ? linked_binder_functions() : std::span<binder_function const>();
}

/// The function, operator or aggregate with this id; null where there is none.
inline function_signature const* signature_with_id(schema::object_id id) {
    if (id >= first_binder_function_id && id - first_binder_function_id < binder_functions().size())
        return &binder_functions()[id - first_binder_function_id].signature;
    if (id < first_function_id) return nullptr;
    std::size_t const at = id - first_function_id, functions = function_table.size();
    if (at < functions) return &function_table[at];
    if (at > UINT16_MAX) return nullptr;
    if (id >= object_id_of(first_packed_aggregate)) return packed_signature(static_cast<aggregate_id>(at));
    if (id >= object_id_of(first_packed_function)) return packed_signature(static_cast<function_id>(at));
    return at - functions < aggregate_table.size() ? &aggregate_table[at - functions] : nullptr;
}
static_assert(first_function_id + function_table.size() + aggregate_table.size() < 12000,
              "views of pg_catalog begin there");

/// PostgreSQL's id of a type in a signature: int4, or "any", anyarray, …
constexpr std::uint32_t oid_of_declared(type_id type) {
    if (!is_polymorphic(type)) return facts(type).oid;
    if (type == any_array) return 2277;
    if (type == any_non_array) return 2776;
    if (type == any_compatible) return 5077;
    if (type == any_compatible_array) return 5078;
    return 2283;
}
constexpr std::string_view name_of_declared(type_id type) {
    if (!is_polymorphic(type)) return facts(type).name;
    if (type == any_array) return "anyarray";
    if (type == any_non_array) return "anynonarray";
    if (type == any_compatible) return "anycompatible";
    if (type == any_compatible_array) return "anycompatiblearray";
    return "anyelement";
}

}  // namespace phantomdb::sql
