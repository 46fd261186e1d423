// expect alone: a comparison mixes the C++ types `stage` and `tier`
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | where(col<&order::state> == stage::paid);
#else
constexpr auto query = from<orders> | where(col<&order::state> == tier::gold);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
