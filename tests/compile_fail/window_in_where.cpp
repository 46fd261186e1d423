// expect alone: a window function stands in select or order_by
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = from<orders> | select(pdb::over(pdb::rank()));
#else
constexpr auto query = from<orders> | where(pdb::over(pdb::rank()) == 1);
#endif
auto rows(strict_shop& db) { return db.run<query>(); }
