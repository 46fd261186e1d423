// expect: line 2, column 11, at `>`: column `day` (integer) cannot be compared with boolean
#include "tables.hpp"

#include <phantomdb/checked_sql.hpp>

#ifdef PHANTOMDB_CONTROL
constexpr auto query = pdb::checked_sql<pdb::schema_of<customers, orders>, "select id from orders\nwhere day > 1">;
#else
constexpr auto query = pdb::checked_sql<pdb::schema_of<customers, orders>, "select id from orders\nwhere day > true">;
#endif

using row = pdb::row_of<query>;
