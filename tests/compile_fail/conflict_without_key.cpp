// expect alone: on_conflict must name the members of a unique key of table `orders`
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
constexpr auto query = pdb::insert_into<orders> | pdb::on_conflict<&order::id>();
#else
constexpr auto query = pdb::insert_into<orders> | pdb::on_conflict<&order::day>();
#endif
auto rows(strict_shop& db) { return db.run<query>(pdb::objects(order{})); }
