/// @file Defines `hashtext` and the hash functions of other types.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/postgres_hash.hpp>

namespace phantomdb::packed {

namespace {

template <type_id Type>
std::uint64_t seeded_hash(datum value, std::int64_t signed_seed) {
    auto const seed = static_cast<std::uint64_t>(signed_seed);
    if constexpr (physical_of(Type) == physical::integer) {
        return postgres_hash::of(value.i, seed);
    } else {
        std::string_view const bytes = value.t;
        return postgres_hash::of(Type == type_id::bpchar ? bytes.substr(0, bytes.find_last_not_of(' ') + 1) : bytes,
                                 seed);
    }
}

template <type_id Type>
void add_hash(registry& all, std::string_view name, std::string_view extended_name) {
    all.add(name, {Type}, type_id::int4,
            [](call in) { return std::int64_t{static_cast<std::int32_t>(seeded_hash<Type>(in[0], 0))}; });
    all.add(extended_name, {Type, type_id::int8}, type_id::int8,
            [](call in) { return static_cast<std::int64_t>(seeded_hash<Type>(in[0], in.integer(1))); });
}

}  // namespace

void add_hashes(registry& all) {
    add_hash<type_id::text>(all, "hashtext", "hashtextextended");
    add_hash<type_id::bpchar>(all, "hashbpchar", "hashbpcharextended");
    add_hash<type_id::name>(all, "hashname", "hashnameextended");
    add_hash<type_id::int2>(all, "hashint2", "hashint2extended");
    add_hash<type_id::int4>(all, "hashint4", "hashint4extended");
    add_hash<type_id::int8>(all, "hashint8", "hashint8extended");
    add_hash<type_id::oid>(all, "hashoid", "hashoidextended");
    add_hash<type_id::time>(all, "time_hash", "time_hash_extended");
    add_hash<type_id::timestamp>(all, "timestamp_hash", "timestamp_hash_extended");
}

}  // namespace phantomdb::packed
