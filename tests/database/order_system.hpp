/// @file Defines the tables and rows that the tests of views, nested results and service writes share.
#pragma once

#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace order_system {

namespace pdb = phantomdb;

struct customer {
    int id;
    std::string name;
    std::optional<int> referrer;
    bool operator==(customer const&) const = default;
};
struct order {
    int id;
    int customer_id;
    int day;
    std::optional<int> coupon;
};
struct line {
    int order_id, number;
    std::string item;
    int quantity;
};

using customers = pdb::table<"customers", customer, pdb::primary_key<&customer::id>, pdb::unique<&customer::name>>;
using orders =
    pdb::table<"orders", order, pdb::primary_key<&order::id>, pdb::foreign_key<&order::customer_id, &customer::id>,
               pdb::index<"by_customer", &order::customer_id>, pdb::index<"by_day", &order::day>>;
using lines = pdb::table<"lines", line, pdb::primary_key<&line::order_id, &line::number>,
                         pdb::foreign_key<&line::order_id, &order::id>>;
using tables = pdb::schema_of<customers, orders, lines>;

inline constexpr auto customer_id = pdb::col<&customer::id>;
inline constexpr auto name = pdb::col<&customer::name>;
inline constexpr auto referrer = pdb::col<&customer::referrer>;
inline constexpr auto order_id = pdb::col<&order::id>;
inline constexpr auto buyer = pdb::col<&order::customer_id>;
inline constexpr auto day = pdb::col<&order::day>;
inline constexpr auto coupon = pdb::col<&order::coupon>;
inline constexpr auto line_order = pdb::col<&line::order_id>;
inline constexpr auto item = pdb::col<&line::item>;
inline constexpr auto quantity = pdb::col<&line::quantity>;

inline pdb::database<tables> filled() {
    auto db = pdb::test::empty_database<tables>();
    db.insert(std::vector<customer>{{1, "Ada", {}}, {2, "Bo", 1}, {3, "Cy", 2}, {4, "Di", 1}});
    db.insert(std::vector<order>{{10, 1, 5, {}}, {11, 1, 7, 2}, {12, 2, 7, 9}, {13, 3, 2, {}}, {14, 1, 9, 2}});
    db.insert(std::vector<line>{{10, 1, "nail", 5},
                                {10, 2, "saw", 1},
                                {11, 1, "nail", 20},
                                {12, 1, "glue", 2},
                                {12, 2, "saw", 2},
                                {14, 1, "vise", 1}});
    return db;
}

template <class Value>
std::string text_of(Value const& value) {
    std::string text;
    if constexpr (pdb::is_optional<Value>) {
        text = value ? text_of(*value) : "-";
    } else if constexpr (std::is_convertible_v<Value, std::string_view>) {
        text = value;
    } else if constexpr (std::is_same_v<Value, pdb::numeric>) {
        text = pdb::to_text(value);
    } else if constexpr (std::is_arithmetic_v<Value>) {
        text = std::to_string(value);
    } else if constexpr (std::ranges::input_range<Value const>) {
        for (auto const& row : value) text += (text.empty() ? "" : " ") + text_of(row);
        if constexpr (pdb::detail::is_list_member<Value>) text = "[" + text + "]";
    } else if constexpr (pdb::detail::is_tuple<Value>) {
        std::apply([&](auto const&... parts) { ((text += (text.empty() ? "" : ",") + text_of(parts)), ...); }, value);
    } else {
        pdb::each_member(value, [&](auto, auto const& member) { text += (text.empty() ? "" : "/") + text_of(member); });
    }
    return text;
}

/// Returns the SQLSTATE that `work` throws, or "no error".
template <class Work>
std::string state_of(Work const& work) {
    try {
        work();
    } catch (pdb::error const& failure) {
        return std::string(failure.code.view());
    }
    return "no error";
}

}  // namespace order_system
