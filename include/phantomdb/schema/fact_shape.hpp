/// @file Defines `fact_shape`: a fact that a table states of its rows (database/stated_facts.hpp), as a value.
#pragma once

#include <phantomdb/base/array_view.hpp>

#include <cstdint>
#include <string_view>

namespace phantomdb {

/// What `phantomsql --facts` prints of a column.
struct measured_column {
    std::string_view name;
    double distinct = 0;  ///< values, without null
    double null_share = 0;
};

/// What it prints of a table.
struct measured_table {
    std::string_view schema, name;
    double rows = 0;
    array_view<measured_column> columns{};
};

struct fact_shape {
    enum class subject : std::uint8_t { rows, distinct, null_share, measured };
    subject about = subject::rows;
    double number = 0;
    std::int16_t column = -1;
    array_view<measured_table> tables{};
    std::string_view schema{};
};

}  // namespace phantomdb
