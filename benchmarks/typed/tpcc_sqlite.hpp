/// @file Defines `sqlite_store`: the statements of TPC-C in SQLite, each prepared once.
#pragma once

#include <phantomdb/schema/record.hpp>

#include <sqlite3.h>

#include <cstdint>
#include <optional>
#include <stdexcept>
#include <string>
#include <type_traits>
#include <vector>

#include "tpcc_rows.hpp"

namespace bench::tpcc {

/// One connection that holds its file alone, with a write-ahead log that is not synced and a cache for all pages.
/// A process has one, because each call site keeps its statement in a static variable.
class sqlite_store {
public:
    explicit sqlite_store(std::string const& file) {
        check(sqlite3_open_v2(file.c_str(), &db_, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX,
                              nullptr));
        execute(
            R"(pragma locking_mode = exclusive; pragma journal_mode = wal; pragma synchronous = off; pragma cache_size = -1000000;
            create table warehouses (w integer primary key, name, address, tax, ytd);
            create table districts (w, d, name, address, tax, ytd, next_order, primary key (w, d)) without rowid;
            create table customers (w, d, c, first, last, address, credit, discount, balance, ytd, payments, deliveries, data,
                                    primary key (w, d, c)) without rowid;
            create index by_name on customers (w, d, last, first);
            create table histories (id integer primary key, w, d, c, amount, data);
            create table new_orders (w, d, o, primary key (w, d, o)) without rowid;
            create table orders (w, d, o, c, entered, carrier, lines, primary key (w, d, o)) without rowid;
            create index by_customer on orders (w, d, c, o);
            create table order_lines (w, d, o, number, item, delivered, quantity, amount, info, primary key (w, d, o, number)) without rowid;
            create table items (id integer primary key, name, price, data);
            create table stocks (w, item, quantity, infos, ytd, orders, data, primary key (w, item)) without rowid)");
    }
    sqlite_store(sqlite_store const&) = delete;
    sqlite_store& operator=(sqlite_store const&) = delete;
    ~sqlite_store() {
        while (sqlite3_stmt* const statement = sqlite3_next_stmt(db_, nullptr)) sqlite3_finalize(statement);
        sqlite3_close(db_);
    }

    void begin() {
        ask([] { return "begin"; });
    }
    void commit() {
        ask([] { return "commit"; });
    }
    void rollback() {
        ask([] { return "rollback"; });
    }
    void checkpoint() { execute("analyze; pragma wal_checkpoint"); }
    template <class Row>
    void insert(Row const& row) {
        auto const text = [] {
            std::string_view const name = phantomdb::record_of<Row>.name.substr(sizeof "bench::tpcc:");
            std::string sql =
                "insert into " + (name == "history" ? "histories" : std::string(name) + "s") + " values (?";
            for (std::size_t i = 1; i < phantomdb::record_of<Row>.members.size(); ++i) sql += ", ?";
            return sql + ")";
        };
        phantomdb::detail::members<Row>::with(row, [&](auto const&... members) { ask(text, members...); });
    }

    int warehouse_tax() {
        return number(ask([] { return "select tax from warehouses where w = 1"; }));
    }
    // A SELECT and an UPDATE stand in the place of RETURNING, for which SQLite fills a temporary table.
    int take_order_number(int d) {
        ask([] { return "update districts set next_order = next_order + 1 where w = 1 and d = ?"; }, d);
        return number(ask([] { return "select next_order, tax from districts where w = 1 and d = ?"; }, d)) - 1;
    }
    std::int64_t read_customer(int d, int c) {
        auto const& row =
            ask([] { return "select discount, balance, last, credit from customers where w = 1 and d = ? and c = ?"; },
                d, c);
        return row.numbers.at(0) + row.numbers.at(1);
    }
    std::optional<int> item_price(int id) {
        auto const& row = ask([] { return "select price, name, data from items where id = ?"; }, id);
        return row.numbers.empty() ? std::nullopt : std::optional(number(row));
    }
    std::string take_stock(int d, int id, int count) {
        ask(
            [] {
                return "update stocks set quantity = case when quantity >= ?1 + 10 then quantity - ?1 else quantity - "
                       "?1 + 91 end, ytd = ytd + ?1, orders = orders + 1 where w = 1 and item = ?2";
            },
            count, id);
        return ask([] { return "select substr(infos, ?, 24), data from stocks where w = 1 and item = ?"; }, 24 * d - 23,
                   id)
            .texts.at(0);
    }
    std::string pay_warehouse(int amount) {
        ask([] { return "update warehouses set ytd = ytd + ? where w = 1"; }, amount);
        return ask([] { return "select name, address from warehouses where w = 1"; }).texts.at(0);
    }
    std::string pay_district(int d, int amount) {
        ask([] { return "update districts set ytd = ytd + ? where w = 1 and d = ?"; }, amount, d);
        return ask([] { return "select name, address from districts where w = 1 and d = ?"; }, d).texts.at(0);
    }
    int customer_named(int d, std::string const& last) {
        auto const& rows =
            ask([] { return "select c from customers where w = 1 and d = ? and last = ? order by first"; }, d, last)
                .numbers;
        return static_cast<int>(rows.at((rows.size() - 1) / 2));
    }
    std::string pay_customer(int d, int c, int amount) {
        ask(
            [] {
                return "update customers set ytd = ytd + ?1, balance = balance - ?1, payments = payments + 1 where w = "
                       "1 and d = ?2 and c = ?3";
            },
            amount, d, c);
        return ask([] { return "select credit, address from customers where w = 1 and d = ? and c = ?"; }, d, c)
            .texts.at(0);
    }
    void note_payment(int d, int c, std::string const& note) {
        ask([] { return "update customers set data = substr(? || data, 1, 500) where w = 1 and d = ? and c = ?"; },
            note, d, c);
    }
    int last_order(int d, int c) {
        return number(
            ask([] { return "select o from orders where w = 1 and d = ? and c = ? order by o desc limit 1"; }, d, c));
    }
    std::int64_t read_lines(int d, int o) {
        return total(
            ask([] { return "select item, quantity, amount from order_lines where w = 1 and d = ? and o = ?"; }, d, o));
    }
    std::optional<int> take_oldest_order(int d) {
        auto const& row = ask([] { return "select o from new_orders where w = 1 and d = ? order by o limit 1"; }, d);
        if (row.numbers.empty()) return std::nullopt;
        int const o = number(row);
        ask([] { return "delete from new_orders where w = 1 and d = ? and o = ?"; }, d, o);
        return o;
    }
    int set_carrier(int d, int o, int carrier) {
        ask([] { return "update orders set carrier = ? where w = 1 and d = ? and o = ?"; }, carrier, d, o);
        return number(ask([] { return "select c from orders where w = 1 and d = ? and o = ?"; }, d, o));
    }
    std::int64_t deliver_lines(int d, int o, int time) {
        ask([] { return "update order_lines set delivered = ? where w = 1 and d = ? and o = ?"; }, time, d, o);
        return total(ask([] { return "select sum(amount) from order_lines where w = 1 and d = ? and o = ?"; }, d, o));
    }
    void charge(int d, int c, std::int64_t amount) {
        ask(
            [] {
                return "update customers set balance = balance + ?, deliveries = deliveries + 1 where w = 1 and d = ? "
                       "and c = ?";
            },
            amount, d, c);
    }
    int next_order(int d) {
        return number(ask([] { return "select next_order from districts where w = 1 and d = ?"; }, d));
    }
    std::int64_t low_stock(int d, int o, int least) {
        return total(ask(
            [] {
                return "select count(distinct s.item) from order_lines l cross join stocks s on s.w = 1 and s.item = "
                       "l.item where l.w = 1 and d = ?1 and o between ?2 - 20 and ?2 - 1 and s.quantity < ?3";
            },
            d, o, least));
    }

private:
    /// The values of all rows, in their order.
    struct answer {
        std::vector<std::int64_t> numbers;
        std::vector<std::string> texts;
    };
    static int number(answer const& rows) { return static_cast<int>(rows.numbers.at(0)); }
    static std::int64_t total(answer const& rows) {
        std::int64_t sum = 0;
        for (std::int64_t const value : rows.numbers) sum += value;
        return sum;
    }

    int check(int code) const {
        if (code != SQLITE_OK && code != SQLITE_ROW && code != SQLITE_DONE)
            throw std::runtime_error(sqlite3_errmsg(db_));
        return code;
    }
    void execute(char const* sql) { check(sqlite3_exec(db_, sql, nullptr, nullptr, nullptr)); }

    template <class Value>
    static void bind(sqlite3_stmt* statement, int place, Value const& value) {
        if constexpr (std::is_same_v<Value, std::string>)
            sqlite3_bind_text(statement, place, value.data(), static_cast<int>(value.size()), SQLITE_STATIC);
        else if constexpr (std::is_integral_v<Value>) sqlite3_bind_int64(statement, place, value);
        else if (value) bind(statement, place, *value);
        else sqlite3_bind_null(statement, place);
    }

    template <class Text, class... Arguments>
    answer const& ask(Text text, Arguments const&... arguments) {
        static sqlite3_stmt* const statement = [&] {
            sqlite3_stmt* prepared = nullptr;
            check(sqlite3_prepare_v3(db_, std::string(text()).c_str(), -1, SQLITE_PREPARE_PERSISTENT, &prepared,
                                     nullptr));
            return prepared;
        }();
        [[maybe_unused]] int place = 0;
        (bind(statement, ++place, arguments), ...);
        answer_.numbers.clear();
        answer_.texts.clear();
        while (check(sqlite3_step(statement)) == SQLITE_ROW) {
            for (int i = 0; i < sqlite3_column_count(statement); ++i) {
                if (sqlite3_column_type(statement, i) != SQLITE_TEXT)
                    answer_.numbers.push_back(sqlite3_column_int64(statement, i));
                else answer_.texts.emplace_back(reinterpret_cast<char const*>(sqlite3_column_text(statement, i)));
            }
        }
        sqlite3_reset(statement);
        return answer_;
    }

    sqlite3* db_ = nullptr;
    answer answer_;
};

}  // namespace bench::tpcc
