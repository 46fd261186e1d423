/// @file Defines the tables and rows that the tests of `checked_sql` share.
#pragma once

#include <phantomdb/checked_sql.hpp>
#include <phantomdb/schema/enum_column.hpp>
#include <phantomdb/sql.hpp>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace checked_shop {
enum class stage { open, paid };
}  // namespace checked_shop

template <>
struct phantomdb::column_type<checked_shop::stage> : phantomdb::sql_enum<checked_shop::stage, "stage", "open", "paid"> {
};

namespace checked_shop {

namespace pdb = phantomdb;

enum class tier { basic, gold };
struct profile {
    std::string city;
};
struct person {
    int id;
    std::string name;
    std::optional<int> boss;
    tier level;
    pdb::document<profile> about;
};
struct sale {
    int id, person_id;
    pdb::decimal<8, 2> price;
    pdb::date day;
    std::optional<std::string> remark;
    stage state;
};
struct reading {
    std::int64_t id;
    std::int16_t small;
    float ratio;
    double amount;
    std::optional<bool> isValid;
    pdb::timestamptz at;
    std::vector<std::string> tags;
};
struct counter {
    std::string word;
    std::int64_t n;
    std::optional<int> extra;
};

using people = pdb::table<"people", person, pdb::primary_key<&person::id>>;
using sales = pdb::table<"sales", sale, pdb::primary_key<&sale::id>, pdb::index<"by_day", &sale::day>,
                         pdb::renamed<&sale::remark, "note">>;
using readings = pdb::table<"readings", reading, pdb::primary_key<&reading::id>>;
using counters = pdb::table<"counters", counter, pdb::primary_key<&counter::word>>;
using old_counters = pdb::table<"old_counters", counter, pdb::primary_key<&counter::word>>;
using shop = pdb::schema_of<people, sales, readings, counters, old_counters>;

inline constexpr char const* create_tables = R"(
    create type stage as enum ('open', 'paid');
    create table people (id int primary key, name text not null, boss int, level int not null, about jsonb not null);
    create table sales (id int primary key, person_id int not null, price numeric(8, 2) not null, day date not null,
                        note text, state stage not null);
    create table readings (id bigint primary key, small smallint not null, ratio real not null, amount float8 not null,
                           "isValid" boolean, at timestamptz not null, tags text[] not null);
    create table counters (word text primary key, n bigint not null, extra int);
    create table old_counters (word text primary key, n bigint not null, extra int);)";

inline constexpr char const* insert_rows = R"(
    set timezone = 'UTC';
    insert into people values (1, 'Ann', null, 1, '{"city": "Oslo"}'), (2, 'O''Neil', 1, 0, '{"city": "Cork"}'),
                              (3, 'Cy_', 1, 0, '{"city": "Oslo"}'), (7, 'Dee', 3, 1, '{"city": "Rome"}');
    insert into sales values (1, 2, 10.50, '2024-01-31', 'gift', 'paid'), (2, 2, 3.25, '2024-02-29', null, 'open'),
                             (3, 1, 7.00, '2024-02-01', 'late', 'paid'), (4, 3, 7.00, '2023-12-24', null, 'open'),
                             (5, 9, 0.99, '2024-03-15', '50%', 'paid');
    insert into readings values (1, -3, 0.1, 0.1, true, '2024-01-01 10:00+00', '{a,b}'),
                                (2, 5, 2.5, -1.5, false, '2024-06-30 23:30+00', '{}'),
                                (5000000000, 0, 0.2, 1e10, null, '2023-01-01 00:00+00', '{b}');
    insert into counters values ('a', 1, null), ('b', 2, 5);
    insert into old_counters values ('b', 20, 5), ('c', 30, null);)";

using text_rows = std::vector<std::vector<std::optional<std::string>>>;

inline text_rows text_of(pdb::sql_rows const& result) {
    text_rows rows;
    for (pdb::sql_row const row : result) {
        rows.emplace_back();
        for (std::size_t i = 0; i < row.size(); ++i) rows.back().push_back(row[i].as<std::optional<std::string>>());
    }
    return rows;
}

/// Returns rows in a form that a failing test can show.
inline std::string shown(text_rows const& rows) {
    std::string text;
    for (auto const& row : rows) {
        for (auto const& cell : row) text += cell ? "'" + *cell + "' " : "NULL ";
        text += '\n';
    }
    return text;
}

}  // namespace checked_shop
