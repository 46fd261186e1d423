/// @file Defines `phantom_store`: the statements of TPC-C as constant queries.
#pragma once

#include <phantomdb/database/stated_facts.hpp>
#include <phantomdb/phantomdb.hpp>

#include <fstream>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "tpcc_rows.hpp"

namespace bench::tpcc {

namespace typed {

using namespace phantomdb;
using namespace phantomdb::literals;

// Without statistics, the planner takes two columns of a primary key for as selective as three of an index.
using warehouses = table<"warehouses", warehouse, primary_key<&warehouse::w>>;
using districts = table<"districts", district, primary_key<&district::w, &district::d>>;
using customers = table<"customers", customer, primary_key<&customer::w, &customer::d, &customer::c>,
                        phantomdb::index<"by_name", &customer::w, &customer::d, &customer::last, &customer::first>,
                        row_count<30'000>, distinct_count<&customer::w, 1>, distinct_count<&customer::d, 10>>;
using histories = table<"histories", history, primary_key<&history::id>>;
using new_orders = table<"new_orders", new_order, primary_key<&new_order::w, &new_order::d, &new_order::o>>;
using orders = table<"orders", order, primary_key<&order::w, &order::d, &order::o>,
                     phantomdb::index<"by_customer", &order::w, &order::d, &order::c, &order::o>, row_count<30'000>,
                     distinct_count<&order::w, 1>, distinct_count<&order::d, 10>>;
using order_lines =
    table<"order_lines", order_line, primary_key<&order_line::w, &order_line::d, &order_line::o, &order_line::number>>;
using items = table<"items", item, primary_key<&item::id>>;
using stocks = table<"stocks", stock, primary_key<&stock::w, &stock::item>>;
using tables = schema_of<warehouses, districts, customers, histories, new_orders, orders, order_lines, items, stocks>;

template <class Table>
inline constexpr auto of_district = from<Table> | where(col<&Table::record::w> == 1, col<&Table::record::d> == "d"_arg);
template <auto Member, class Amount>
constexpr auto add(Amount const& amount) {
    return assign<Member>(col<Member> + amount);
}

inline constexpr auto the_warehouse = from<warehouses> | where(col<&warehouse::w> == 1);
inline constexpr auto the_customer = of_district<customers> | where(col<&customer::c> == "c"_arg);
inline constexpr auto its_lines = of_district<order_lines> | where(col<&order_line::o> == "o"_arg);
inline constexpr auto quantity = col<&stock::quantity>;

inline constexpr auto warehouse_tax = the_warehouse | select(col<&warehouse::tax>);
inline constexpr auto take_order_number =
    of_district<districts> | add<&district::next_order>(1) | select(col<&district::next_order>, col<&district::tax>);
inline constexpr auto read_customer = the_customer | select(col<&customer::discount>, col<&customer::balance>,
                                                            col<&customer::last>, col<&customer::credit>);
inline constexpr auto read_item =
    from<items> | where(col<&item::id> == "item"_arg) | select(col<&item::price>, col<&item::name>, col<&item::data>);
inline constexpr auto take_stock =
    from<stocks> | where(col<&stock::w> == 1, col<&stock::item> == "item"_arg) |
    assign<&stock::quantity>(when(quantity >= "n"_arg + 10, quantity - "n"_arg).otherwise(quantity - "n"_arg + 91)) |
    add<&stock::ytd>("n"_arg) | add<&stock::orders>(1) |
    select(substr(col<&stock::infos>, arg<"at", int>, 24), col<&stock::data>);
inline constexpr auto pay_warehouse =
    the_warehouse | add<&warehouse::ytd>("amount"_arg) | select(col<&warehouse::name>, col<&warehouse::address>);
inline constexpr auto pay_district =
    of_district<districts> | add<&district::ytd>("amount"_arg) | select(col<&district::name>, col<&district::address>);
inline constexpr auto by_name = of_district<customers> | where(col<&customer::last> == "last"_arg) |
                                select(col<&customer::c>) | order_by(col<&customer::first>);
inline constexpr auto pay_customer =
    the_customer | add<&customer::ytd>("amount"_arg) | add<&customer::balance>(0 - arg<"amount", std::int64_t>) |
    add<&customer::payments>(1) | select(col<&customer::credit>, col<&customer::address>);
inline constexpr auto note_payment =
    the_customer | assign<&customer::data>(substr(infix<"||">(arg<"note", std::string>, col<&customer::data>), 1, 500));
inline constexpr auto last_order = of_district<orders> | where(col<&order::c> == "c"_arg) | select(col<&order::o>) |
                                   order_by(desc(col<&order::o>)) | take(1);
inline constexpr auto read_lines =
    its_lines | select(col<&order_line::item>, col<&order_line::quantity>, col<&order_line::amount>);
inline constexpr auto oldest_order =
    of_district<new_orders> | select(col<&new_order::o>) | order_by(col<&new_order::o>) | take(1);
inline constexpr auto set_carrier = of_district<orders> | where(col<&order::o> == "o"_arg) |
                                    assign<&order::carrier>("carrier"_arg) | select(col<&order::c>);
inline constexpr auto deliver_lines =
    its_lines | assign<&order_line::delivered>("time"_arg) | select(col<&order_line::amount>);
inline constexpr auto charge = the_customer | add<&customer::balance>("amount"_arg) | add<&customer::deliveries>(1);
inline constexpr auto next_order = of_district<districts> | select(col<&district::next_order>);
inline constexpr auto low_stock =
    of_district<order_lines> | join<stocks>(col<&stock::w> == 1, col<&stock::item> == col<&order_line::item>) |
    where(between(col<&order_line::o>, "o"_arg - 20, "o"_arg - 1), quantity < "least"_arg) |
    select(count_distinct(col<&stock::item>));

static_assert(must_use_index<by_name, "by_name"> && must_use_index<last_order, "by_customer">);

/// Its calls are those of `sqlite_store`.
class phantom_store {
public:
    explicit phantom_store(std::string const& directory) : db_(open(directory)) {}

    void begin() { tx_.emplace(db_.begin()); }
    void commit() { tx_->commit(), tx_.reset(); }
    void rollback() { tx_.reset(); }
    void checkpoint() { db_.checkpoint(); }
    template <class Row>
    void insert(Row const& row) {
        tx_->insert(row);
    }

    int warehouse_tax() { return first<typed::warehouse_tax>(); }
    int take_order_number(int d) { return first<typed::take_order_number>("d"_arg = d) - 1; }
    std::int64_t read_customer(int d, int c) {
        auto const [discount, balance, last, credit] = tx_->run<typed::read_customer>("d"_arg = d, "c"_arg = c).front();
        return discount + balance;
    }
    std::optional<int> item_price(int id) {
        auto const rows = tx_->run<read_item>("item"_arg = id);
        return rows.empty() ? std::nullopt : std::optional(std::get<0>(rows[0]));
    }
    std::string take_stock(int d, int id, int count) {
        return std::optional<std::string>(
                   first<typed::take_stock>("item"_arg = id, "n"_arg = count, "at"_arg = 24 * d - 23))
            .value();
    }
    std::string pay_warehouse(int amount) { return first<typed::pay_warehouse>("amount"_arg = amount); }
    std::string pay_district(int d, int amount) {
        return first<typed::pay_district>("d"_arg = d, "amount"_arg = amount);
    }
    int customer_named(int d, std::string const& last) {
        auto const rows = tx_->run<by_name>("d"_arg = d, "last"_arg = last);
        return std::get<0>(rows[(rows.size() - 1) / 2]);
    }
    std::string pay_customer(int d, int c, int amount) {
        return first<typed::pay_customer>("d"_arg = d, "c"_arg = c, "amount"_arg = amount);
    }
    void note_payment(int d, int c, std::string const& note) {
        tx_->run<typed::note_payment>("d"_arg = d, "c"_arg = c, "note"_arg = note);
    }
    int last_order(int d, int c) { return first<typed::last_order>("d"_arg = d, "c"_arg = c); }
    std::int64_t read_lines(int d, int o) {
        std::int64_t sum = 0;
        tx_->for_each<typed::read_lines>("d"_arg = d, "o"_arg = o,
                                         [&](int id, int count, int amount) { sum += id + count + amount; });
        return sum;
    }
    std::optional<int> take_oldest_order(int d) {
        auto const rows = tx_->run<oldest_order>("d"_arg = d);
        if (rows.empty()) return std::nullopt;
        tx_->erase<new_orders>(1, d, std::get<0>(rows[0]));
        return std::get<0>(rows[0]);
    }
    int set_carrier(int d, int o, int carrier) {
        return first<typed::set_carrier>("d"_arg = d, "o"_arg = o, "carrier"_arg = carrier);
    }
    std::int64_t deliver_lines(int d, int o, int time) {
        std::int64_t sum = 0;
        for (auto const& [amount] : tx_->run<typed::deliver_lines>("d"_arg = d, "o"_arg = o, "time"_arg = time))
            sum += amount;
        return sum;
    }
    void charge(int d, int c, std::int64_t amount) {
        tx_->run<typed::charge>("d"_arg = d, "c"_arg = c, "amount"_arg = amount);
    }
    int next_order(int d) { return first<typed::next_order>("d"_arg = d); }
    std::int64_t low_stock(int d, int o, int least) {
        return first<typed::low_stock>("d"_arg = d, "o"_arg = o, "least"_arg = least);
    }

private:
    /// The cache holds all pages, as SQLite's does.
    static database<tables> open(std::string const& directory) {
        phantomdb::open<schema_of<>>(directory);
        std::ofstream(directory + "/phantomdb.conf", std::ios::app) << "shared_buffers = 1GB\n";
        return phantomdb::open<tables>(directory, {.synchronous_commit = false});
    }

    /// Returns the first value of the first row.
    template <auto const& Query, class... Arguments>
    std::tuple_element_t<0, row_of<Query>> first(Arguments const&... arguments) {
        return std::get<0>(tx_->run<Query>(arguments...).front());
    }

    database<tables> db_;
    std::optional<database<tables>::transaction> tx_;
};

}  // namespace typed

using typed::phantom_store;

}  // namespace bench::tpcc
