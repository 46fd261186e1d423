// expect warning: a subquery reads all of table `orders` for each row
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | select(pdb::one<customers>());
#else
constexpr auto query = from<customers> | select(pdb::many<orders>());
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
