/// @file `analyze` and `step` of typed queries.
#include "query/shop.hpp"
#include "support/catch.hpp"

#include <phantomdb/debugger.hpp>

#include <map>

namespace {

pdb::database<shop> filled() {
    auto db = pdb::in_memory<shop>();
    for (int i = 1; i <= 20; ++i) {
        db.insert(user{i, "user " + std::to_string(i), 15 + i % 5, std::nullopt, {}});
        if (i % 2 == 0) db.insert(order{i, i, i, pdb::timestamp(i)});
    }
    return db;
}

template <class Call>
std::string sqlstate_of(Call const& call) {
    try {
        call();
    } catch (pdb::error const& wrong) {
        return std::string(wrong.code.view());
    }
    return {};
}

constexpr auto& age = pdb::col<&user::age>;
constexpr auto& total = pdb::col<&order::total>;

constexpr auto by_age = pdb::from<orders> | pdb::join<users>() | pdb::where(total > "least"_arg) | pdb::group_by(age) |
                        pdb::select(age, pdb::count());
constexpr auto lone_sum =
    pdb::from<orders> | pdb::where(pdb::col<&order::user_id> + 0 > 10) | pdb::select(pdb::count());
constexpr auto birthday = pdb::from<users> |
                          pdb::where(pdb::exists(pdb::from<orders> | pdb::where(total == pdb::col<&user::id>))) |
                          pdb::assign<&user::age>(age + 1);

}  // namespace

TEST_CASE("analyze counts the rows and loops of each operator") {
    auto const db = filled();
    auto const profile = db.analyze<by_age>("least"_arg = 8);
    INFO(profile.text());
    CHECK(profile.operators.front().rows == db.run<by_age>("least"_arg = 8).size());
    CHECK(profile.find("Seq Scan on orders").rows == 6);
    CHECK(profile.find("Seq Scan on orders").removed_rows == 4);
    CHECK(profile.find("Index Scan").loops == 6);
    CHECK(profile.find("Index Scan").own.total_ns() > 0);
    CHECK(profile.json().find("\"Rows Removed by Filter\":4") != std::string::npos);
    CHECK(db.analyze<lone_sum>().find("Seq Scan").rows == 5);  // `run` has the aggregate apply this condition
}

TEST_CASE("step shows each row of each operator, with names and types") {
    auto const db = filled();
    std::map<int, std::uint64_t> seen;
    std::vector<std::string> joined;
    auto const profile = db.step<by_age>(
        [&](pdb::operator_row const& row) {
            CHECK(row.number == ++seen[row.from.number]);
            if (row.from.name != "Nested Loop") return;
            joined.push_back(*row.get<std::string>("name") + " " + std::to_string(*row.get<int>("orders.id")));
            CHECK(!row.get<std::int64_t>("boss_id"));
            CHECK(sqlstate_of([&] { row.get<int>("id"); }) == "42702");
            CHECK(sqlstate_of([&] { row.get<int>("name"); }) == "42804");
            CHECK(sqlstate_of([&] { row.get<int>("nope"); }) == "42703");
        },
        "least"_arg = 16);
    CHECK(joined == std::vector<std::string>{"user 18 18", "user 20 20"});
    for (auto const& entry : profile.operators) CHECK(entry.rows == seen[entry.number]);
}

TEST_CASE("step stops when told to, and changes are rolled back") {
    auto const db = filled();
    CHECK(db.analyze<birthday>().find("Update").rows == 10);
    std::string last;
    auto const profile = db.step<birthday>([&](pdb::operator_row const& row) {
        last = row.text();
        return !row.from.name.starts_with("Update");
    });
    CHECK(!profile.is_complete);
    CHECK(profile.find("Update").rows == 1);
    INFO(last);
    CHECK(last.starts_with("users.id=2 users.name=user 2 users.age=18 "));
    CHECK(db.find<users>(2)->age == 17);
}
