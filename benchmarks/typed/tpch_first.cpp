// Queries 1 to 8 of TPC-H, with the parameters of its validation run.
#include "tpch_schema.hpp"

namespace bench::tpch {

namespace {

using namespace phantomdb;

constexpr auto q01 =
    from<lineitem> | where(l_shipdate <= day(1998, 9, 2)) | group_by(l_returnflag, l_linestatus) |
    select(l_returnflag, l_linestatus, sum(l_quantity), sum(l_extendedprice), sum(volume), sum(volume * (1 + l_tax)),
           avg(l_quantity), avg(l_extendedprice), avg(l_discount), count()) |
    order_by(l_returnflag, l_linestatus);

constexpr auto cheapest_in_europe = from<partsupp> | join<supplier>(s_suppkey == ps_suppkey) |
                                    join<nation>(s_nationkey == n_nationkey) |
                                    join<region>(n_regionkey == r_regionkey) |
                                    where(p_partkey == ps_partkey, r_name == "EUROPE") | select(min(ps_supplycost));
constexpr auto q02 =
    from<part> | join<partsupp>(p_partkey == ps_partkey) | join<supplier>(s_suppkey == ps_suppkey) |
    join<nation>(s_nationkey == n_nationkey) | join<region>(n_regionkey == r_regionkey) |
    where(p_size == 15, like(p_type, "%BRASS"), r_name == "EUROPE", ps_supplycost == value_of(cheapest_in_europe)) |
    select(s_acctbal, s_name, n_name, p_partkey, p_mfgr, s_address, s_phone, s_comment) |
    order_by(desc(s_acctbal), n_name, s_name, p_partkey) | take(100);

constexpr auto q03 = from<customer> | join<orders>(c_custkey == o_custkey) | join<lineitem>(l_orderkey == o_orderkey) |
                     where(c_mktsegment == "BUILDING", o_orderdate<day(1995, 3, 15), l_shipdate> day(1995, 3, 15)) |
                     group_by(l_orderkey, o_orderdate, o_shippriority) |
                     select(l_orderkey, as<"revenue">(sum(volume)), o_orderdate, o_shippriority) |
                     order_by(desc<"revenue">, o_orderdate) | take(10);

constexpr auto q04 = from<orders> |
                     where(in_period(o_orderdate, day(1993, 7, 1), day(1993, 10, 1)),
                           exists(from<lineitem> | where(l_orderkey == o_orderkey, l_commitdate < l_receiptdate))) |
                     group_by(o_orderpriority) | select(o_orderpriority, count()) | order_by(o_orderpriority);

constexpr auto q05 = from<customer> | join<orders>(c_custkey == o_custkey) | join<lineitem>(l_orderkey == o_orderkey) |
                     join<supplier>(l_suppkey == s_suppkey, c_nationkey == s_nationkey) |
                     join<nation>(s_nationkey == n_nationkey) | join<region>(n_regionkey == r_regionkey) |
                     where(r_name == "ASIA", in_period(o_orderdate, day(1994, 1, 1), day(1995, 1, 1))) |
                     group_by(n_name) | select(n_name, as<"revenue">(sum(volume))) | order_by(desc<"revenue">);

constexpr auto q06 = from<lineitem> |
                     where(in_period(l_shipdate, day(1994, 1, 1), day(1995, 1, 1)),
                           between(l_discount, money("0.05"), money("0.07")), l_quantity < 24) |
                     select(sum(l_extendedprice * l_discount));

constexpr auto home = alias<"n2", nation>;
constexpr auto home_name = home(&nation_row::n_name);
constexpr auto ship_year = extract<"year">(l_shipdate);
constexpr auto q07 =
    from<supplier> | join<lineitem>(s_suppkey == l_suppkey) | join<orders>(o_orderkey == l_orderkey) |
    join<customer>(c_custkey == o_custkey) | join<nation>(s_nationkey == n_nationkey) |
    join<home>(c_nationkey == home(&nation_row::n_nationkey)) |
    where((n_name == "FRANCE" and home_name == "GERMANY") or (n_name == "GERMANY" and home_name == "FRANCE"),
          between(l_shipdate, day(1995, 1, 1), day(1996, 12, 31))) |
    group_by(n_name, home_name, ship_year) | select(n_name, home_name, ship_year, sum(volume)) |
    order_by(n_name, home_name, ship_year);

constexpr auto order_year = extract<"year">(o_orderdate);
constexpr auto q08 = from<part> | join<lineitem>(p_partkey == l_partkey) | join<supplier>(s_suppkey == l_suppkey) |
                     join<orders>(l_orderkey == o_orderkey) | join<customer>(o_custkey == c_custkey) |
                     join<nation>(c_nationkey == n_nationkey) | join<region>(n_regionkey == r_regionkey) |
                     join<home>(s_nationkey == home(&nation_row::n_nationkey)) |
                     where(r_name == "AMERICA", between(o_orderdate, day(1995, 1, 1), day(1996, 12, 31)),
                           p_type == "ECONOMY ANODIZED STEEL") |
                     group_by(order_year) |
                     select(order_year, sum(when(home_name == "BRAZIL", volume).otherwise(0)) / sum(volume)) |
                     order_by(order_year);

}  // namespace

std::vector<typed_query> first_queries() { return typed_queries<q01, q02, q03, q04, q05, q06, q07, q08>(); }

}  // namespace bench::tpch
