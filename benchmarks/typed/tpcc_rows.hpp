/// @file Defines the rows of TPC-C. Money is in cents, rates are in basis points, and times are transaction numbers.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

namespace bench::tpcc {

struct warehouse {
    int w;
    std::string name, address;
    int tax;
    std::int64_t ytd;
};
struct district {
    int w, d;
    std::string name, address;
    int tax;
    std::int64_t ytd;
    int next_order;
};
struct customer {
    int w, d, c;
    std::string first, last, address, credit;
    int discount;
    std::int64_t balance, ytd;
    int payments, deliveries;
    std::string data;
};
struct history {
    int id, w, d, c;
    std::int64_t amount;
    std::string data;
};
struct new_order {
    int w, d, o;
};
struct order {
    int w, d, o, c, entered;
    std::optional<int> carrier;
    int lines;
};
struct order_line {
    int w, d, o, number, item;
    std::optional<int> delivered;
    int quantity, amount;
    std::string info;
};
struct item {
    int id;
    std::string name;
    int price;
    std::string data;
};
struct stock {
    int w, item, quantity;
    std::string infos;
    int ytd, orders;
    std::string data;
};

}  // namespace bench::tpcc
