/// @file Defines the tables of TPC-H. They have primary keys alone, as in benchmarks/analytics/tpch.py, and state no facts.
#pragma once

#include <phantomdb/phantomdb.hpp>

#include <chrono>
#include <string>
#include <tuple>
#include <vector>

namespace bench::tpch {

namespace pdb = phantomdb;
using money = pdb::decimal<15, 2>;

struct region_row {
    int r_regionkey;
    std::string r_name, r_comment;
};
struct nation_row {
    int n_nationkey;
    std::string n_name;
    int n_regionkey;
    std::string n_comment;
};
struct supplier_row {
    int s_suppkey;
    std::string s_name, s_address;
    int s_nationkey;
    std::string s_phone;
    money s_acctbal;
    std::string s_comment;
};
struct customer_row {
    int c_custkey;
    std::string c_name, c_address;
    int c_nationkey;
    std::string c_phone;
    money c_acctbal;
    std::string c_mktsegment, c_comment;
};
struct part_row {
    int p_partkey;
    std::string p_name, p_mfgr, p_brand, p_type;
    int p_size;
    std::string p_container;
    money p_retailprice;
    std::string p_comment;
};
struct partsupp_row {
    int ps_partkey, ps_suppkey, ps_availqty;
    money ps_supplycost;
    std::string ps_comment;
};
struct orders_row {
    int o_orderkey, o_custkey;
    std::string o_orderstatus;
    money o_totalprice;
    pdb::date o_orderdate;
    std::string o_orderpriority, o_clerk;
    int o_shippriority;
    std::string o_comment;
};
struct lineitem_row {
    int l_orderkey, l_partkey, l_suppkey, l_linenumber;
    money l_quantity, l_extendedprice, l_discount, l_tax;
    std::string l_returnflag, l_linestatus;
    pdb::date l_shipdate, l_commitdate, l_receiptdate;
    std::string l_shipinstruct, l_shipmode, l_comment;
};

#ifdef TPCH_COLUMNAR
using table_engine = pdb::engine::columnar;
#else
using table_engine = pdb::engine::btree;
#endif

using region = pdb::table<"region", region_row, pdb::primary_key<&region_row::r_regionkey>, table_engine>;
using nation = pdb::table<"nation", nation_row, pdb::primary_key<&nation_row::n_nationkey>, table_engine>;
using supplier = pdb::table<"supplier", supplier_row, pdb::primary_key<&supplier_row::s_suppkey>, table_engine>;
using customer = pdb::table<"customer", customer_row, pdb::primary_key<&customer_row::c_custkey>, table_engine>;
using part = pdb::table<"part", part_row, pdb::primary_key<&part_row::p_partkey>, table_engine>;
using partsupp = pdb::table<"partsupp", partsupp_row,
                            pdb::primary_key<&partsupp_row::ps_partkey, &partsupp_row::ps_suppkey>, table_engine>;
using orders = pdb::table<"orders", orders_row, pdb::primary_key<&orders_row::o_orderkey>, table_engine>;
using lineitem = pdb::table<"lineitem", lineitem_row,
                            pdb::primary_key<&lineitem_row::l_orderkey, &lineitem_row::l_linenumber>, table_engine>;
using database = pdb::database<pdb::schema_of<region, nation, supplier, customer, part, partsupp, orders, lineitem>>;

// NOLINTBEGIN(bugprone-macro-parentheses)
#define COLUMN(table, name) inline constexpr auto const& name = pdb::col<&table##_row::name>;
// NOLINTEND(bugprone-macro-parentheses)
COLUMN(region, r_regionkey)
COLUMN(region, r_name)
COLUMN(nation, n_nationkey)
COLUMN(nation, n_name)
COLUMN(nation, n_regionkey)
COLUMN(supplier, s_suppkey)
COLUMN(supplier, s_name)
COLUMN(supplier, s_address)
COLUMN(supplier, s_nationkey)
COLUMN(supplier, s_phone)
COLUMN(supplier, s_acctbal)
COLUMN(supplier, s_comment)
COLUMN(customer, c_custkey)
COLUMN(customer, c_name)
COLUMN(customer, c_address)
COLUMN(customer, c_nationkey)
COLUMN(customer, c_phone)
COLUMN(customer, c_acctbal)
COLUMN(customer, c_mktsegment)
COLUMN(customer, c_comment)
COLUMN(part, p_partkey)
COLUMN(part, p_name)
COLUMN(part, p_mfgr)
COLUMN(part, p_brand)
COLUMN(part, p_type)
COLUMN(part, p_size)
COLUMN(part, p_container)
COLUMN(partsupp, ps_partkey)
COLUMN(partsupp, ps_suppkey)
COLUMN(partsupp, ps_availqty)
COLUMN(partsupp, ps_supplycost)
COLUMN(orders, o_orderkey)
COLUMN(orders, o_custkey)
COLUMN(orders, o_orderstatus)
COLUMN(orders, o_totalprice)
COLUMN(orders, o_orderdate)
COLUMN(orders, o_orderpriority)
COLUMN(orders, o_shippriority)
COLUMN(orders, o_comment)
COLUMN(lineitem, l_orderkey)
COLUMN(lineitem, l_partkey)
COLUMN(lineitem, l_suppkey)
COLUMN(lineitem, l_quantity)
COLUMN(lineitem, l_extendedprice)
COLUMN(lineitem, l_discount)
COLUMN(lineitem, l_tax)
COLUMN(lineitem, l_returnflag)
COLUMN(lineitem, l_linestatus)
COLUMN(lineitem, l_shipdate)
COLUMN(lineitem, l_commitdate)
COLUMN(lineitem, l_receiptdate)
COLUMN(lineitem, l_shipinstruct)
COLUMN(lineitem, l_shipmode)
#undef COLUMN

constexpr pdb::date day(int year, unsigned month, unsigned of_month) {
    return std::chrono::year(year) / std::chrono::month(month) / std::chrono::day(of_month);
}
template <class Value>
constexpr auto in_period(Value const& value, pdb::date first, pdb::date end) {
    return value >= first and value < end;
}
inline constexpr auto volume = l_extendedprice * (1 - l_discount);

/// Each row as the SQL texts of its values, each followed by a bar.
using text_rows = std::vector<std::string>;

struct typed_query {
    text_rows (*run)(database const&);
    std::string (*explain)();
};

template <class Value>
void append_value(std::string& row, Value const& value) {
    pdb::nullable_datum const cell = pdb::to_nullable(value, nullptr);
    row += (cell.null ? "" : pdb::detail::column_text({pdb::sql_type_of<Value>.id, -1}, cell.value)) + "|";
}

template <auto const& Query>
text_rows run(database const& db) {
    text_rows rows;
    db.for_each<Query>([&](auto const& row) {
        std::apply([&text = rows.emplace_back()](auto const&... values) { (append_value(text, values), ...); }, row);
    });
    return rows;
}
template <auto const&... Queries>
std::vector<typed_query> typed_queries() {
    return {{&run<Queries>, &pdb::explain<Queries>}...};
}

/// Queries 1 to 8, 9 to 16, and 17 to 22. They are in three files so that these compile side by side.
std::vector<typed_query> first_queries();
std::vector<typed_query> middle_queries();
std::vector<typed_query> last_queries();

}  // namespace bench::tpch
