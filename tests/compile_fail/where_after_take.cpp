// expect alone: where follows take or skip, but is applied before them
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | where(col<&order::id> > 2) | pdb::take(3);
#else
constexpr auto query = from<orders> | pdb::take(3) | where(col<&order::id> > 2);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
