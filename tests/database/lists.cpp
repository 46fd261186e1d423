#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <array>
#include <set>

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

struct tag {
    int id;
    std::string name;
    std::optional<int> weight;
    pdb::numeric price{};
};
struct use {
    int id;
    int tag_id;
};
using tags = pdb::table<"tags", tag, pdb::primary_key<&tag::id>, pdb::unique<&tag::name>>;
using uses = pdb::table<"uses", use, pdb::primary_key<&use::id>, pdb::foreign_key<&use::tag_id, &tag::id>>;
using things = pdb::schema_of<tags, uses>;

constexpr auto by_id =
    pdb::from<tags> | pdb::where(pdb::in(pdb::col<&tag::id>, "ids"_arg)) | pdb::select(pdb::col<&tag::id>);
constexpr auto by_name =
    pdb::from<tags> | pdb::where(pdb::in(pdb::col<&tag::name>, "names"_arg)) | pdb::select(pdb::col<&tag::id>);
constexpr auto by_weight = pdb::from<tags> | pdb::where(pdb::in(pdb::col<&tag::weight>, "weights"_arg)) |
                           pdb::select(pdb::col<&tag::id>) | pdb::order_by(pdb::col<&tag::id>);
constexpr auto not_by_weight =
    pdb::from<tags> | pdb::where(pdb::not_in(pdb::col<&tag::weight>, "weights"_arg)) | pdb::select(pdb::col<&tag::id>);
constexpr auto either = pdb::from<tags> |
                        pdb::where(pdb::in(pdb::col<&tag::price>, "prices"_arg) or pdb::col<&tag::id> == 1) |
                        pdb::select(pdb::col<&tag::id>);
constexpr auto used = pdb::from<uses> | pdb::left_join<tags>() | pdb::where(pdb::in(pdb::col<&use::id>, "ids"_arg)) |
                      pdb::select(pdb::col<&use::id>, pdb::col<&tag::name>) | pdb::order_by(pdb::col<&use::id>);
constexpr auto drop = pdb::from<uses> | pdb::where(pdb::in(pdb::col<&use::id>, "ids"_arg)) | pdb::erase();
constexpr auto once_a_value = pdb::from<tags> |  // an argument that is a value elsewhere is one here, too
                              pdb::where(pdb::in(pdb::col<&tag::id>, "id"_arg), pdb::col<&tag::weight> == "id"_arg);

auto filled() {
    auto db = pdb::test::empty_database<things>();
    db.insert(std::vector<tag>{{1, "a", 1, 1}, {2, "b", {}, 2}, {3, "c", 3, 3}, {4, "d", 3, 4}, {5, "e", 5, 5}});
    db.insert(std::vector<use>{{1, 1}, {2, 1}, {3, 4}});
    return db;
}

template <class Rows>
std::vector<int> numbers(Rows const& rows) {
    std::vector<int> made;
    for (auto const& row : rows) made.push_back(std::get<0>(row));
    return made;
}
using ids = std::vector<int>;

}  // namespace

TEST_CASE("a list of any length is one argument, and finds rows by their key") {
    static_assert(not pdb::scans<by_id>);
    static_assert(not pdb::scans<by_name>);
    auto db = filled();
    CHECK(numbers(db.run<by_id>("ids"_arg = std::vector{5, 3, 9, 3})) == ids{3, 5});
    CHECK(numbers(db.run<by_id>("ids"_arg = {2, 1})) == ids{1, 2});
    CHECK(numbers(db.run<by_id>("ids"_arg = std::array<std::int64_t, 2>{4, 5})) == ids{4, 5});
    CHECK(db.run<by_id>("ids"_arg = std::vector<int>{}).empty());
    CHECK(numbers(db.run<by_id>("ids"_arg = 4)) == ids{4});  // one value is a list of one
    CHECK(numbers(db.run<by_name>("names"_arg = std::set<std::string>{"e", "a"})) == ids{1, 5});
    CHECK(numbers(db.run<by_name>("names"_arg = std::vector<std::string_view>{"b"})) == ids{2});
    CHECK(numbers(db.run<by_name>("names"_arg = "c")) == ids{3});
    CHECK_THROWS_AS(db.run<by_id>("ids"_arg = std::vector{std::int64_t{1} << 40}), pdb::error);
}

TEST_CASE("lists without an index, and nulls in them") {
    auto db = filled();
    using optionals = std::vector<std::optional<int>>;
    CHECK(numbers(db.run<by_weight>("weights"_arg = std::vector{3, 1})) == ids{1, 3, 4});
    CHECK(numbers(db.run<by_weight>("weights"_arg = optionals{3, std::nullopt})) == ids{3, 4});
    CHECK(numbers(db.run<not_by_weight>("weights"_arg = std::vector{3})) == ids{1, 5});
    CHECK(db.run<not_by_weight>("weights"_arg = optionals{3, std::nullopt}).empty());
    CHECK(db.run<not_by_weight>("weights"_arg = std::vector<int>{}).size() == 5);
    CHECK(numbers(db.run<either>("prices"_arg = std::vector<pdb::numeric>{5, 4})) == ids{1, 4, 5});
    CHECK(db.run<once_a_value>("id"_arg = 3).size() == 1);
}

TEST_CASE("lists go with joins and changes") {
    auto db = filled();
    auto const rows = db.run<used>("ids"_arg = std::vector{3, 1}).to_vector();
    REQUIRE(rows.size() == 2);
    CHECK(std::get<1>(rows[1]) == "d");
    CHECK(db.run<drop>("ids"_arg = std::vector{1, 2, 7}) == 2);
    CHECK(pdb::to_sql<drop>() == "delete from uses where id = any ($1)");
    CHECK(pdb::to_sql<not_by_weight>() == "select id from tags where weight <> all ($1)");
}
