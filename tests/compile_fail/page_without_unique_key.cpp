// expect alone: after needs an order_by that holds a unique key
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | order_by(col<&order::day>, col<&order::id>) | pdb::after("cursor"_arg);
#else
constexpr auto query = from<orders> | order_by(col<&order::day>) | pdb::after("cursor"_arg);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
