/// @file Defines `result_column`, one column of what a statement returns.
#pragma once

#include <phantomdb/value/type.hpp>

#include <cstdint>
#include <string>

namespace phantomdb::sql {

/// A column of a result, as RowDescription wants it.
struct result_column {
    std::string name;
    sql_type type{};
    /// A computed column has no table. It has the id of its collation here, or 0 for the default. Inside a routine, it
    /// may have that of its domain instead. Clients always get 0.
    std::uint32_t table_oid = 0;
    std::int16_t table_column = 0;  ///< attnum, from 1; 0 where the column is computed
};

}  // namespace phantomdb::sql
