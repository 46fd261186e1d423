/// @file Defines the types of PostgreSQL's that have names and no values here: signatures use them. Private to the library.
#pragma once

#include <cstdint>
#include <string_view>

namespace phantomdb::sql {

struct valueless_type {
    std::string_view name, pg_name;
    std::uint32_t oid;
    int size = -1;
    char category = 'P';
};

inline constexpr valueless_type types_without_values[] = {
    {"pg_node_tree", "pg_node_tree", 194, -1, 'Z'},
    {"aclitem", "aclitem", 1033, 12, 'U'},
    {"refcursor", "refcursor", 1790, -1, 'U'},
    {"cstring", "cstring", 2275, -2},
    {"\"any\"", "any", 2276, 4},
    {"anyarray", "anyarray", 2277},
    {"trigger", "trigger", 2279, 4},
    {"internal", "internal", 2281, 8},
    {"anyelement", "anyelement", 2283, 4},
    {"anynonarray", "anynonarray", 2776, 4},
    {"anycompatible", "anycompatible", 5077, 4},
    {"anycompatiblearray", "anycompatiblearray", 5078},
    {"anycompatiblenonarray", "anycompatiblenonarray", 5079, 4},
};

}  // namespace phantomdb::sql
