// expect alone: `*` computes with the enumeration `stage`
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | select(pdb::cast<int>(col<&order::state>) * 40);
#else
constexpr auto query = from<orders> | select(col<&order::state> * 40);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
