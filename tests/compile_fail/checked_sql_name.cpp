// expect alone: line 1, column 12, at `dya`: column `dya` does not exist
#include "tables.hpp"

#include <phantomdb/checked_sql.hpp>

#ifdef PHANTOMDB_CONTROL
constexpr auto query = pdb::checked_sql<pdb::schema_of<customers, orders>, "select id, day from orders where id = :id">;
#else
constexpr auto query = pdb::checked_sql<pdb::schema_of<customers, orders>, "select id, dya from orders where id = :id">;
#endif

void use(shop& db) { db.run<query>("id"_arg = 1); }
