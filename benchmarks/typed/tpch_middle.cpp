// Queries 9 to 16 of TPC-H, with the parameters of its validation run.
#include "tpch_schema.hpp"

namespace bench::tpch {

namespace {

using namespace phantomdb;

constexpr auto order_year = extract<"year">(o_orderdate);
constexpr auto q09 =
    from<part> | join<lineitem>(p_partkey == l_partkey) | join<supplier>(s_suppkey == l_suppkey) |
    join<partsupp>(ps_suppkey == l_suppkey, ps_partkey == l_partkey) | join<orders>(o_orderkey == l_orderkey) |
    join<nation>(s_nationkey == n_nationkey) | where(like(p_name, "%green%")) | group_by(n_name, order_year) |
    select(n_name, order_year, sum(volume - ps_supplycost * l_quantity)) | order_by(n_name, desc(order_year));

constexpr auto q10 =
    from<customer> | join<orders>(c_custkey == o_custkey) | join<lineitem>(l_orderkey == o_orderkey) |
    join<nation>(c_nationkey == n_nationkey) |
    where(in_period(o_orderdate, day(1993, 10, 1), day(1994, 1, 1)), l_returnflag == "R") |
    group_by(c_custkey, c_name, c_acctbal, c_phone, n_name, c_address, c_comment) |
    select(c_custkey, c_name, as<"revenue">(sum(volume)), c_acctbal, n_name, c_address, c_phone, c_comment) |
    order_by(desc<"revenue">) | take(20);

constexpr auto german_stock = from<partsupp> | join<supplier>(ps_suppkey == s_suppkey) |
                              join<nation>(s_nationkey == n_nationkey) | where(n_name == "GERMANY");
constexpr auto stock_value = sum(ps_supplycost * ps_availqty);
constexpr auto q11 = german_stock | group_by(ps_partkey) |
                     having(stock_value > value_of(german_stock | select(stock_value * decimal<5, 4>("0.0001")))) |
                     select(ps_partkey, as<"value">(stock_value)) | order_by(desc<"value">);

constexpr auto q12 =
    from<orders> | join<lineitem>(o_orderkey == l_orderkey) |
    where(in(l_shipmode, "MAIL", "SHIP"), l_commitdate < l_receiptdate, l_shipdate < l_commitdate,
          in_period(l_receiptdate, day(1994, 1, 1), day(1995, 1, 1))) |
    group_by(l_shipmode) |
    select(l_shipmode, sum(when(o_orderpriority == "1-URGENT" or o_orderpriority == "2-HIGH", 1).otherwise(0)),
           sum(when(o_orderpriority != "1-URGENT" and o_orderpriority != "2-HIGH", 1).otherwise(0))) |
    order_by(l_shipmode);

constexpr auto orders_by_customer =
    from<customer> | left_join<orders>(c_custkey == o_custkey, not_like(o_comment, "%special%requests%")) |
    group_by(c_custkey) | select(c_custkey, as<"c_count">(count(o_orderkey)));
using c_orders = view<"c_orders", orders_by_customer>;
constexpr auto q13 = from<c_orders> | group_by(c_orders::col<"c_count">) |
                     select(c_orders::col<"c_count">, as<"custdist">(count())) |
                     order_by(desc<"custdist">, desc<"c_count">);

constexpr auto q14 = from<lineitem> | join<part>(l_partkey == p_partkey) |
                     where(in_period(l_shipdate, day(1995, 9, 1), day(1995, 10, 1))) |
                     select(money(100) * sum(when(like(p_type, "PROMO%"), volume).otherwise(0)) / sum(volume));

constexpr auto revenue_by_supplier = from<lineitem> | where(in_period(l_shipdate, day(1996, 1, 1), day(1996, 4, 1))) |
                                     group_by(l_suppkey) | select(l_suppkey, as<"total">(sum(volume)));
using revenue = view<"revenue", revenue_by_supplier>;
constexpr auto q15 = from<supplier> | join<revenue>(s_suppkey == revenue::col<"l_suppkey">) |
                     where(revenue::col<"total"> == value_of(from<revenue> | select(max(revenue::col<"total">)))) |
                     select(s_suppkey, s_name, s_address, s_phone, revenue::col<"total">) | order_by(s_suppkey);

constexpr auto q16 =
    from<partsupp> | join<part>(p_partkey == ps_partkey) |
    where(p_brand != "Brand#45", not_like(p_type, "MEDIUM POLISHED%"), in(p_size, 49, 14, 23, 45, 19, 3, 36, 9),
          not_in(ps_suppkey, from<supplier> | where(like(s_comment, "%Customer%Complaints%")) | select(s_suppkey))) |
    group_by(p_brand, p_type, p_size) | select(p_brand, p_type, p_size, as<"suppliers">(count_distinct(ps_suppkey))) |
    order_by(desc<"suppliers">, p_brand, p_type, p_size);

}  // namespace

std::vector<typed_query> middle_queries() { return typed_queries<q09, q10, q11, q12, q13, q14, q15, q16>(); }

}  // namespace bench::tpch
