// Written by phantomsql --facts. Tables use it by the option phantomdb::facts_from<production::facts>.
#pragma once

#include <phantomdb/database/stated_facts.hpp>

#include <array>

namespace production {

// name, distinct values, share of nulls
inline constexpr phantomdb::measured_column columns_1[] = {
    {"customer", 100, 0},
    {"id", 1000, 0},
    {"state", 2, 0},
};

// schema, name, rows, columns
inline constexpr std::array<phantomdb::measured_table, 1> facts{{
    {"public", "orders", 1000, columns_1},
}};

}  // namespace production
