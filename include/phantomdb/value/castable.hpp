/// @file Defines which type can be cast to which, and when SQL does it without being asked (PostgreSQL's `pg_cast`).
#pragma once

#include <phantomdb/value/type.hpp>

#include <array>
#include <cstdint>

namespace phantomdb {

/// When a cast happens: never, only when written, when a column is assigned, or wherever types don't match.
enum class cast_context : std::uint8_t { none, explicit_only, assignment, implicit };

namespace detail {

struct cast_rule {
    type_id from;
    cast_context context;
    std::array<type_id, 8> to{};  // `unknown` ends the list
};

inline constexpr cast_rule cast_rules[] = {
    {type_id::boolean, cast_context::explicit_only, {type_id::int4}},
    {type_id::char_, cast_context::implicit, {type_id::text}},
    {type_id::char_, cast_context::explicit_only, {type_id::int4}},
    {type_id::int2,
     cast_context::implicit,
     {type_id::int4, type_id::int8, type_id::numeric, type_id::float4, type_id::float8, type_id::oid}},
    {type_id::int4,
     cast_context::implicit,
     {type_id::int8, type_id::numeric, type_id::float4, type_id::float8, type_id::oid}},
    {type_id::int4, cast_context::assignment, {type_id::int2}},
    {type_id::int4, cast_context::explicit_only, {type_id::boolean, type_id::char_}},
    {type_id::int8, cast_context::implicit, {type_id::numeric, type_id::float4, type_id::float8, type_id::oid}},
    {type_id::int8, cast_context::assignment, {type_id::int2, type_id::int4}},
    {type_id::numeric, cast_context::implicit, {type_id::float4, type_id::float8}},
    {type_id::numeric, cast_context::assignment, {type_id::int2, type_id::int4, type_id::int8}},
    {type_id::float4, cast_context::implicit, {type_id::float8}},
    {type_id::float4, cast_context::assignment, {type_id::int2, type_id::int4, type_id::int8, type_id::numeric}},
    {type_id::float8,
     cast_context::assignment,
     {type_id::int2, type_id::int4, type_id::int8, type_id::numeric, type_id::float4}},
    {type_id::oid, cast_context::assignment, {type_id::int4, type_id::int8}},
    {type_id::regproc, cast_context::implicit, {type_id::regprocedure}},
    {type_id::regprocedure, cast_context::implicit, {type_id::regproc}},
    {type_id::regoper, cast_context::implicit, {type_id::regoperator}},
    {type_id::regoperator, cast_context::implicit, {type_id::regoper}},
    {type_id::text, cast_context::implicit, {type_id::varchar, type_id::bpchar, type_id::name, type_id::regclass}},
    {type_id::text, cast_context::assignment, {type_id::char_}},
    {type_id::varchar, cast_context::assignment, {type_id::char_}},
    {type_id::bpchar, cast_context::assignment, {type_id::char_}},
    {type_id::varchar, cast_context::implicit, {type_id::text, type_id::bpchar, type_id::name, type_id::regclass}},
    {type_id::bpchar, cast_context::implicit, {type_id::text, type_id::varchar, type_id::name}},
    {type_id::name, cast_context::implicit, {type_id::text}},
    {type_id::name, cast_context::assignment, {type_id::varchar, type_id::bpchar}},
    {type_id::date, cast_context::implicit, {type_id::timestamp, type_id::timestamptz}},
    {type_id::time, cast_context::implicit, {type_id::interval}},
    {type_id::timestamp, cast_context::implicit, {type_id::timestamptz}},
    {type_id::timestamp, cast_context::assignment, {type_id::date, type_id::time}},
    {type_id::timestamptz, cast_context::assignment, {type_id::date, type_id::time, type_id::timestamp}},
    {type_id::interval, cast_context::assignment, {type_id::time}},
    {type_id::json, cast_context::assignment, {type_id::jsonb}},
    {type_id::jsonb, cast_context::assignment, {type_id::json}},
    {type_id::jsonb,
     cast_context::explicit_only,
     {type_id::boolean, type_id::int2, type_id::int4, type_id::int8, type_id::numeric, type_id::float4,
      type_id::float8}},
    {type_id::cidr, cast_context::implicit, {type_id::inet}},
    {type_id::inet, cast_context::assignment, {type_id::cidr}},
    {type_id::macaddr, cast_context::implicit, {type_id::macaddr8}},
    {type_id::macaddr8, cast_context::implicit, {type_id::macaddr}},
    {type_id::time, cast_context::implicit, {type_id::timetz}},
    {type_id::timetz, cast_context::assignment, {type_id::time}},
    {type_id::timestamptz, cast_context::assignment, {type_id::timetz}},
    {type_id::bit, cast_context::implicit, {type_id::varbit}},
    {type_id::varbit, cast_context::implicit, {type_id::bit}},
    {type_id::bit, cast_context::explicit_only, {type_id::int4, type_id::int8}},
    {type_id::int4, cast_context::explicit_only, {type_id::bit}},
    {type_id::int8, cast_context::explicit_only, {type_id::bit}},
    // Not in PostgreSQL. Older versions took xid and cid for oid, and their columns keep that type.
    {type_id::xid, cast_context::assignment, {type_id::oid}},
    {type_id::cid, cast_context::assignment, {type_id::oid}},
    {type_id::xid8, cast_context::explicit_only, {type_id::xid}},
    {type_id::int4, cast_context::assignment, {type_id::money}},
    {type_id::int8, cast_context::assignment, {type_id::money}},
    {type_id::numeric, cast_context::assignment, {type_id::money}},
    {type_id::money, cast_context::assignment, {type_id::numeric}},
    {type_id::point, cast_context::assignment, {type_id::box}},
    {type_id::box, cast_context::explicit_only, {type_id::point, type_id::circle}},
    {type_id::circle, cast_context::explicit_only, {type_id::point, type_id::box}},
    {type_id::hstore, cast_context::explicit_only, {type_id::json, type_id::jsonb}},
    {type_id::citext, cast_context::implicit, {type_id::text, type_id::varchar}},
    {type_id::vector, cast_context::implicit, {type_id::halfvec, type_id::sparsevec}},
    {type_id::halfvec, cast_context::implicit, {type_id::sparsevec}},
    {type_id::halfvec, cast_context::assignment, {type_id::vector}},
    {type_id::sparsevec, cast_context::assignment, {type_id::vector, type_id::halfvec}},
};

inline constexpr auto cast_table = [] {
    std::array<std::array<cast_context, type_count>, type_count> table{};
    auto at = [&](type_id from, type_id to) -> cast_context& {
        return table[static_cast<std::size_t>(from)][static_cast<std::size_t>(to)];
    };
    for (int i = 0; i < type_count; ++i) {
        auto type = static_cast<type_id>(i);
        at(type, type) = cast_context::implicit;
        for (type_id text : {type_id::text, type_id::varchar, type_id::bpchar, type_id::name, type_id::citext}) {
            // Every type is printed into a column of text, and read from text when asked.
            if (type != text) at(type, text) = cast_context::assignment;
            if (!is_string(type) && type != type_id::void_) at(text, type) = cast_context::explicit_only;
        }
        if (type != type_id::void_) at(type_id::unknown, type) = cast_context::implicit;
    }
    for (int i = 0; i < type_count; ++i) {
        auto type = static_cast<type_id>(i);
        if (is_range(type)) at(type, multirange_of(type)) = cast_context::explicit_only;
        if (!is_object_reference(type)) continue;
        at(type, type_id::oid) = cast_context::implicit;
        for (type_id from : {type_id::oid, type_id::int2, type_id::int4, type_id::int8}) {
            at(from, type) = cast_context::implicit;
        }
        for (type_id to : {type_id::int4, type_id::int8}) at(type, to) = cast_context::assignment;
    }
    for (auto const& rule : cast_rules) {
        for (type_id to : rule.to) {
            if (to != type_id::unknown) at(rule.from, to) = rule.context;
        }
    }
    return table;
}();

/// An array becomes another one as its elements do. Nothing but text becomes a list of PostgreSQL's catalog.
constexpr cast_context castable_array(type_id from, type_id to) {
    if (from == to || from == type_id::unknown) return cast_context::implicit;
    if (is_array(from) && is_array(to)) {
        return is_catalog_vector(to)
                   ? cast_context::none
                   : cast_table[static_cast<std::size_t>(element_of(from))][static_cast<std::size_t>(element_of(to))];
    }
    if (from == array_of(type_id::text) && to == type_id::hstore) return cast_context::explicit_only;
    if (to == array_of(type_id::float4) && from == type_id::vector) return cast_context::implicit;
    if (to == array_of(type_id::float4) && from == type_id::halfvec) return cast_context::assignment;
    if (type_id const element = element_of(from);
        is_vector(to) && (element == type_id::int4 || (element >= type_id::numeric && element <= type_id::float8)))
        return cast_context::assignment;
    if (facts(to).category == 'S') return cast_context::assignment;
    return facts(from).category == 'S' ? cast_context::explicit_only : cast_context::none;
}

}  // namespace detail

/// The widest context in which `from` becomes `to`. A type casts to itself implicitly; an unknown literal to any type.
constexpr cast_context castable(type_id from, type_id to) {
    if (is_array(from) || is_array(to)) return detail::castable_array(from, to);
    return detail::cast_table[static_cast<std::size_t>(from)][static_cast<std::size_t>(to)];
}

/// The type that wins ambiguities within its category (`pg_type.typispreferred`).
constexpr bool is_preferred(type_id type) {
    return type == type_id::boolean || type == type_id::text || type == type_id::oid || type == type_id::float8 ||
           type == type_id::timestamptz || type == type_id::interval || type == type_id::inet ||
           type == type_id::varbit;
}

/// Whether the cast changes nothing in the datum: int4 to int8, varchar to text, and each type to itself.
/// (A modifier of the target still has to be applied.)
constexpr bool is_binary_coercible(type_id from, type_id to) {
    auto is_text = [](type_id type) { return type == type_id::text || type == type_id::varchar; };
    auto is_whole = [](type_id type) { return is_integer(type); };
    if (from == to) return true;
    if (is_text(from)) return is_text(to) || to == type_id::bpchar;
    if (from == type_id::name) return is_text(to);
    if (from == type_id::float4) return to == type_id::float8;
    if (is_object_id(from) && is_object_id(to)) return castable(from, to) == cast_context::implicit;
    return is_whole(from) && is_whole(to) && from < to;
}

}  // namespace phantomdb
