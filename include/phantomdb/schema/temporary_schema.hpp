/// @file Defines how the schemas of temporary objects are told from others.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace phantomdb::schema {

/// What a session calls its own temporary schema.
inline constexpr std::string_view temporary_alias = "pg_temp";

/// The name holds the schema's id, so no two sessions of any node ever want the same.
inline std::string temporary_schema_name(std::uint32_t id) { return "pg_temp_" + std::to_string(id); }

inline bool is_temporary_schema(std::uint32_t id, std::string_view name) {
    return name.starts_with(temporary_alias) && name == temporary_schema_name(id);
}

/// Of a table, view, sequence or type.
template <class Descriptor>
bool is_temporary(Descriptor const& object) {
    return is_temporary_schema(object.schema, object.schema_name);
}

}  // namespace phantomdb::schema
