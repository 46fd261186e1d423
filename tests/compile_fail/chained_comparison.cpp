// expect alone: cannot be compared with
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | where(pdb::between(col<&order::id>, 1, 5));
#else
constexpr auto query = from<orders> | where(1 < col<&order::id> < 5);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
