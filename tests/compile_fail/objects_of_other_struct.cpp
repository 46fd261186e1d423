// expect alone: the query inserts objects of `order`, not of `customer`
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
using row = order;
#else
using row = customer;
#endif
auto rows(shop& db) { return db.run<pdb::insert_into<orders>>(pdb::objects(row{})); }
