// expect alone: a comparison mixes the C++ types `stage` and `tier`
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto wanted = stage::paid;
#else
constexpr auto wanted = tier::gold;
#endif
constexpr auto query = from<orders> | where(col<&order::state> == "state"_arg);
auto rows(strict_shop& db) { return db.run<query>("state"_arg = wanted); }
