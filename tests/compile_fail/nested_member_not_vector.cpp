// expect alone: member `buyer` must be a std::vector
#include "tables.hpp"

#ifdef PHANTOMDB_CONTROL
using buyers = std::vector<customer>;
#else
using buyers = customer;
#endif
struct invoice {
    buyers buyer;
};
constexpr auto query =
    from<orders> |
    select(as<"buyer">(pdb::many(from<customers> | where(col<&customer::id> == col<&order::customer_id>))));
auto rows(shop& db) { return db.run<query>(pdb::into<invoice>); }
