// expect: argument `state` is a label of an enum; pass a value of its enumeration
#include <phantomdb/checked_sql.hpp>

#include "../sql_checked/shop.hpp"

using namespace phantomdb::literals;

constexpr auto others = phantomdb::checked_sql<checked_shop::shop, "select id from sales where state <> :state">;

void read_others(phantomdb::database<checked_shop::shop> const& db) {
#ifdef PHANTOMDB_CONTROL
    db.run<others>("state"_arg = checked_shop::stage::paid);
#else
    db.run<others>("state"_arg = "payed");
#endif
}
