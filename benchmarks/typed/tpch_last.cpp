// Queries 17 to 22 of TPC-H, with the parameters of its validation run.
#include "tpch_schema.hpp"

namespace bench::tpch {

namespace {

using namespace phantomdb;

constexpr auto q17 = from<lineitem> | join<part>(p_partkey == l_partkey) |
                     where(p_brand == "Brand#23", p_container == "MED BOX",
                           l_quantity < value_of(from<lineitem> | where(l_partkey == p_partkey) |
                                                 select(decimal<2, 1>("0.2") * avg(l_quantity)))) |
                     select(sum(l_extendedprice) / decimal<2, 1>(7));

constexpr auto q18 =
    from<customer> | join<orders>(c_custkey == o_custkey) | join<lineitem>(o_orderkey == l_orderkey) |
    where(in(o_orderkey, from<lineitem> | group_by(l_orderkey) | having(sum(l_quantity) > 300) | select(l_orderkey))) |
    group_by(c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice) |
    select(c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice, sum(l_quantity)) |
    order_by(desc(o_totalprice), o_orderdate) | take(100);

template <class Container>
constexpr auto is_discounted(std::string_view brand, Container const& container, int quantity, int size) {
    return p_partkey == l_partkey and p_brand == brand and container and
           between(l_quantity, quantity, quantity + 10) and between(p_size, 1, size) and
           in(l_shipmode, "AIR", "AIR REG") and l_shipinstruct == "DELIVER IN PERSON";
}
constexpr auto q19 =
    from<lineitem> |
    join<part>(is_discounted("Brand#12", in(p_container, "SM CASE", "SM BOX", "SM PACK", "SM PKG"), 1, 5) or
               is_discounted("Brand#23", in(p_container, "MED BAG", "MED BOX", "MED PKG", "MED PACK"), 10, 10) or
               is_discounted("Brand#34", in(p_container, "LG CASE", "LG BOX", "LG PACK", "LG PKG"), 20, 15)) |
    select(sum(volume));

constexpr auto half_of_shipped =
    from<lineitem> |
    where(l_partkey == ps_partkey, l_suppkey == ps_suppkey, in_period(l_shipdate, day(1994, 1, 1), day(1995, 1, 1))) |
    select(decimal<2, 1>("0.5") * sum(l_quantity));
constexpr auto overstocked = from<partsupp> |
                             where(in(ps_partkey, from<part> | where(like(p_name, "forest%")) | select(p_partkey)),
                                   ps_availqty > value_of(half_of_shipped)) |
                             select(ps_suppkey);
constexpr auto q20 = from<supplier> | join<nation>(s_nationkey == n_nationkey) |
                     where(in(s_suppkey, overstocked), n_name == "CANADA") | select(s_name, s_address) |
                     order_by(s_name);

using other_line = table_alias<"other", lineitem>;
constexpr other_line other;
constexpr auto from_others = from<other_line> | where(other(&lineitem_row::l_orderkey) == o_orderkey,
                                                      other(&lineitem_row::l_suppkey) != s_suppkey);
constexpr auto q21 =
    from<supplier> | join<lineitem>(s_suppkey == l_suppkey) | join<orders>(o_orderkey == l_orderkey) |
    join<nation>(s_nationkey == n_nationkey) |
    where(o_orderstatus == "F", l_receiptdate > l_commitdate, exists(from_others),
          not_exists(from_others | where(other(&lineitem_row::l_receiptdate) > other(&lineitem_row::l_commitdate))),
          n_name == "SAUDI ARABIA") |
    group_by(s_name) | select(s_name, as<"numwait">(count())) | order_by(desc<"numwait">, s_name) | take(100);

constexpr auto country = substr(c_phone, 1, 2);
constexpr auto listed_customers = from<customer> | where(in(country, "13", "31", "23", "29", "30", "18", "17"));
constexpr auto q22 = listed_customers |
                     where(c_acctbal > value_of(listed_customers | where(c_acctbal > 0) | select(avg(c_acctbal))),
                           not_exists(from<orders> | where(o_custkey == c_custkey))) |
                     group_by(country) | select(country, count(), sum(c_acctbal)) | order_by(country);

}  // namespace

std::vector<typed_query> last_queries() { return typed_queries<q17, q18, q19, q20, q21, q22>(); }

}  // namespace bench::tpch
