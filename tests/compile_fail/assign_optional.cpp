// expect alone: `day` is not optional, but its new value can be null; use coalesce
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | pdb::assign<&order::day>(pdb::coalesce(col<&order::coupon>, 0));
#else
constexpr auto query = from<orders> | pdb::assign<&order::day>(col<&order::coupon>);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
