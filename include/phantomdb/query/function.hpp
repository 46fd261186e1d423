/// @file Defines `function_id` and `aggregate_id`: every scalar function, operator and aggregate, with its signature.
///
/// An operator is an entry under its SQL symbol ("+", "~~"), one entry for each combination of types, as in PostgreSQL's
/// catalog. Which entry a call means is decided by `query/function_resolution.hpp`.
#pragma once

#include <phantomdb/base/array_view.hpp>
#include <phantomdb/query/function_aggregate_list.hpp>
#include <phantomdb/query/function_list.hpp>
#include <phantomdb/query/typed_packed_list.hpp>
#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <string_view>

namespace phantomdb {

enum class function_id : std::uint16_t {
#define X(enumerator, ...) enumerator,
    PHANTOMDB_FUNCTIONS(X)
#undef X
};

enum class aggregate_id : std::uint16_t {
#define X(enumerator, ...) enumerator,
    PHANTOMDB_AGGREGATES(X)
#undef X
};

/// Polymorphic types appear in signatures only. `any_type` takes every type as it comes (`unknown` as text). All others of a
/// signature fit together: the element of `anyarray` is `anyelement`; what is compatible is cast to a common type.
inline constexpr type_id any_type{120}, any_array{121}, any_element{122}, any_non_array{123}, any_compatible{124},
    any_compatible_array{125};
static_assert(type_count <= 120);
constexpr bool is_polymorphic(type_id type) { return (static_cast<unsigned>(type) & 0xf8u) == 0x78u; }
/// Stored signatures have the polymorphic types at 64 to 71, and the types of those numbers at 120 to 127. Converts either way.
constexpr type_id as_in_stored_signature(type_id type) {
    unsigned const number = static_cast<unsigned>(type);
    return is_polymorphic(type) || (number & 0xf8u) == 0x40u ? static_cast<type_id>(number ^ 0x38u) : type;
}

inline constexpr int max_function_arguments = 8;

/// How much a result may be reused: for ever, within one statement, never.
enum class volatility : std::uint8_t { immutable, stable, volatile_ };

/// Name, types and behaviour of one function, operator or aggregate.
struct function_signature {
    /// Bits of `flags`. Without any: a strict, immutable function of a fixed number of arguments.
    static constexpr std::uint8_t op = 1, stable = 2, volatile_ = 4, nonstrict = 8, variadic = 16, returns_set = 32;

    std::string_view name;                        ///< the SQL name or the operator's symbol
    type_id arguments[max_function_arguments]{};  ///< the last one repeats (at least once) when variadic
    std::uint8_t argument_count = 0;
    type_id result = type_id::unknown;
    std::uint8_t flags = 0;

    constexpr bool is_operator() const { return flags & op; }
    constexpr bool is_set_returning() const { return flags & returns_set; }
    constexpr bool is_variadic() const { return flags & variadic; }
    /// A strict function is NULL as soon as one argument is; a strict aggregate skips rows with a NULL argument.
    constexpr bool is_strict() const { return !(flags & nonstrict); }
    constexpr volatility changes() const {
        return flags & volatile_ ? volatility::volatile_ : flags & stable ? volatility::stable : volatility::immutable;
    }
    /// Whether a call with `count` arguments can mean this function.
    constexpr bool takes(std::size_t count) const {
        return is_variadic() ? count >= argument_count : count == argument_count;
    }
    /// Declared type of argument `index`, which may lie in the variadic tail.
    constexpr type_id argument(std::size_t index) const {
        return arguments[index < argument_count ? index : argument_count - 1u];
    }
};

namespace query::detail {

template <class... Types>
consteval function_signature signature(std::string_view name, type_id result, unsigned flags, Types... types) {
    return {name, {types...}, sizeof...(Types), result, static_cast<std::uint8_t>(flags)};
}

#define PHANTOMDB_UNPACK(...) __VA_OPT__(, ) __VA_ARGS__
#define X(enumerator, sql_name, types, result, flags) signature(sql_name, result, flags PHANTOMDB_UNPACK types),

/// The names that the lists use. Arrays here, rather than in a function that returns one, are built in one step.
namespace rows {
using enum type_id;
inline constexpr auto any = any_type, anyarray = any_array, anyelement = any_element, anynonarray = any_non_array,
                      anycompatible = any_compatible, anycompatiblearray = any_compatible_array;
inline constexpr auto op = function_signature::op, stable = function_signature::stable,
                      volatile_ = function_signature::volatile_, nonstrict = function_signature::nonstrict,
                      variadic = function_signature::variadic, returns_set = function_signature::returns_set;
inline constexpr function_signature functions[] = {PHANTOMDB_FUNCTIONS(X)};
inline constexpr function_signature aggregates[] = {PHANTOMDB_AGGREGATES(X)};
inline constexpr function_signature typed_packed_functions[] = {PHANTOMDB_TYPED_PACKED_FUNCTIONS(X)};
}  // namespace rows

#undef X
#undef PHANTOMDB_UNPACK

}  // namespace query::detail

/// Signatures in the order of `function_id` and `aggregate_id`.
inline constexpr array_view<function_signature> function_table = query::detail::rows::functions;
inline constexpr array_view<function_signature> aggregate_table = query::detail::rows::aggregates;

/// Functions and aggregates of the packed types (value/packed.hpp) are in no list, so that typed queries do not compile them.
/// functions/packed/functions.ipp numbers them at run time, from these ids on, and defines the look-ups.
inline constexpr function_id first_packed_function{4500};
inline constexpr aggregate_id first_packed_aggregate{6200};
array_view<function_id> packed_functions_named(std::string_view name);
array_view<aggregate_id> packed_aggregates_named(std::string_view name);
/// Null where no packed function has this id.
function_signature const* packed_signature(function_id id);
function_signature const* packed_signature(aggregate_id id);

/// The packed functions that typed queries can call have the first ids, in this order.
inline constexpr array_view<function_signature> typed_packed_table = query::detail::rows::typed_packed_functions;

constexpr function_signature const& signature_of(function_id id) {
    if (id < first_packed_function) return query::detail::rows::functions[static_cast<std::size_t>(id)];
    if (!std::is_constant_evaluated()) return *packed_signature(id);
    return typed_packed_table[static_cast<std::size_t>(id) - static_cast<std::size_t>(first_packed_function)];
}
constexpr function_signature const& signature_of(aggregate_id id) {
    return id < first_packed_aggregate ? query::detail::rows::aggregates[static_cast<std::size_t>(id)]
                                       : *packed_signature(id);
}

constexpr bool calls_model(function_id id) {
    return id >= function_id::predict_vector && id <= function_id::predict_class;
}

/// Whether it stands for a routine of the catalog. The first argument, a constant, says for which (sql/bind/call_site.hpp).
constexpr bool calls_routine(function_id id) {
    return (id >= function_id::call_volatile_routine && id <= function_id::call_immutable_routine) ||
           id == function_id::routine_rows;
}

}  // namespace phantomdb
