// expect alone: view `days` has no column `dya`
#include "tables.hpp"

constexpr auto all_days = from<orders> | select(col<&order::day>);
using days = pdb::view<"days", all_days>;
#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<days> | select(days::col<"day">);
#else
constexpr auto query = from<days> | select(days::col<"dya">);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
