/// @file Defines `hashtext` and the hash functions of other types.
#pragma once

#include <phantomdb/functions/packed/registry.hpp>
#include <phantomdb/functions/typed_hash.hpp>

namespace phantomdb::packed {

namespace {

template <type_id Type>
void add_hash(registry& all, std::string_view name, std::string_view extended_name) {
    all.add(name, {Type}, type_id::int4,
            [](call in) { return std::int64_t{static_cast<std::int32_t>(postgres_hash_of(Type, in[0], 0))}; });
    all.add(extended_name, {Type, type_id::int8}, type_id::int8, [](call in) {
        return static_cast<std::int64_t>(postgres_hash_of(Type, in[0], static_cast<std::uint64_t>(in.integer(1))));
    });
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
    add_hash<type_id::float4>(all, "hashfloat4", "hashfloat4extended");
    add_hash<type_id::float8>(all, "hashfloat8", "hashfloat8extended");
    add_hash<type_id::numeric>(all, "hash_numeric", "hash_numeric_extended");
    add_hash<type_id::uuid>(all, "uuid_hash", "uuid_hash_extended");
    add_hash<type_id::interval>(all, "interval_hash", "interval_hash_extended");
}

}  // namespace phantomdb::packed
