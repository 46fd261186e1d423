/// @file Defines the tables that the programs about services' queries share.
#pragma once

#include <phantomdb/phantomdb.hpp>

namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::as, pdb::col, pdb::from, pdb::order_by, pdb::select, pdb::where;

enum class stage { open, paid };
enum class tier { basic, gold };
struct customer {
    int id;
    tier level;
};
struct order {
    int id, customer_id, day;
    stage state;
    std::optional<int> coupon;
};
using customers = pdb::table<"customers", customer, pdb::primary_key<&customer::id>>;
using orders =
    pdb::table<"orders", order, pdb::primary_key<&order::id>, pdb::foreign_key<&order::customer_id, &customer::id>>;
using strict_shop = pdb::database<pdb::strict_schema_of<customers, orders>>;
using shop = pdb::database<pdb::schema_of<customers, orders>>;
