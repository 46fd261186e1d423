#include <phantomdb/database/rows.hpp>
#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <algorithm>

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

struct job {
    int id;
    std::string status;
    std::optional<int> assignee;
    int priority;
};
using jobs = pdb::table<"jobs", job, pdb::primary_key<&job::id>, pdb::index<"jobs_by_assignee", &job::assignee>>;
using office = pdb::schema_of<jobs>;

constexpr auto listed = pdb::from<jobs> | pdb::where_given(pdb::col<&job::status> == "status"_arg) |
                        pdb::where_given(pdb::col<&job::assignee> == "who"_arg) |
                        pdb::where_given(pdb::between(pdb::col<&job::priority>, "from"_arg, "to"_arg)) |
                        pdb::select(pdb::col<&job::id>) | pdb::order_by(pdb::col<&job::id>);
constexpr auto many = pdb::from<jobs> | pdb::where(pdb::col<&job::id> > "above"_arg) |
                      pdb::where_given(pdb::in(pdb::col<&job::id>, "ids"_arg)) |
                      pdb::where_given(pdb::col<&job::status> == "status"_arg) |
                      pdb::where_given(pdb::col<&job::assignee> == "who"_arg) |
                      pdb::where_given(pdb::col<&job::priority> >= "least"_arg) |
                      pdb::where_given(pdb::col<&job::priority> <= "most"_arg) | pdb::select(pdb::col<&job::id>);
constexpr auto settle =
    pdb::from<jobs> | pdb::where_given(pdb::col<&job::assignee> == "who"_arg) | pdb::assign<&job::status>("closed");

using ids = std::vector<int>;
template <class Rows>
ids numbers(Rows const& rows) {
    ids made;
    for (auto const& row : rows) made.push_back(std::get<0>(row));
    return made;
}

auto filled() {
    auto db = pdb::test::empty_database<office>();
    db.insert(std::vector<job>{{1, "open", 1, 5}, {2, "open", 2, 1}, {3, "done", 1, 3}, {4, "open", {}, 9}});
    return db;
}

}  // namespace

TEST_CASE("a part counts where its arguments are given") {
    auto db = filled();
    CHECK(numbers(db.run<listed>()) == ids{1, 2, 3, 4});
    CHECK(numbers(db.run<listed>("status"_arg = "open")) == ids{1, 2, 4});
    CHECK(numbers(db.run<listed>("who"_arg = 1)) == ids{1, 3});
    CHECK(numbers(db.run<listed>("who"_arg = 1, "status"_arg = "done")) == ids{3});
    CHECK(numbers(db.run<listed>("from"_arg = 2)) == ids{1, 2, 3, 4});  // half of a part is none
    CHECK(numbers(db.run<listed>("from"_arg = 2, "to"_arg = 5)) == ids{1, 3});
    static_assert(pdb::plan_of<pdb::query::detail::chosen_parts<listed, {.absent = 5}>>.index == "jobs_by_assignee");
}

TEST_CASE("an empty optional counts as not given, for any number of them") {
    auto db = filled();
    std::optional<int> who, least, most;
    std::optional<std::string> status;
    std::optional<std::vector<int>> some;
    auto run = [&] {
        ids found = numbers(db.run<many>("above"_arg = 0, "status"_arg = status, "who"_arg = who, "least"_arg = least,
                                         "most"_arg = most, "ids"_arg = some));
        std::sort(found.begin(), found.end());
        return found;
    };
    for (int given = 0; given < 32; ++given) {
        some = given & 1 ? std::optional(std::vector{1, 2, 3}) : std::nullopt;
        status = given & 2 ? std::optional<std::string>("open") : std::nullopt;
        who = given & 4 ? std::optional(1) : std::nullopt;
        least = given & 8 ? std::optional(2) : std::nullopt;
        most = given & 16 ? std::optional(5) : std::nullopt;
        ids wanted;
        for (job const& one :
             std::vector<job>{{1, "open", 1, 5}, {2, "open", 2, 1}, {3, "done", 1, 3}, {4, "open", {}, 9}}) {
            bool const keeps = (!some || one.id < 4) && (!status || one.status == *status) &&
                               (!who || one.assignee == who) && (!least || one.priority >= *least) &&
                               (!most || one.priority <= *most);
            if (keeps) wanted.push_back(one.id);
        }
        CAPTURE(given);
        CHECK(run() == wanted);
    }
    CHECK(db.run<many>("above"_arg = 2, "who"_arg = std::nullopt).size() == 2);
}

TEST_CASE("optional parts in changes, views and for_each") {
    struct view {
        int id;
    };
    auto db = filled();
    CHECK(db.run<listed>(pdb::into<view>, "who"_arg = 2).front().id == 2);
    int rows = 0;
    db.for_each<listed>("who"_arg = std::optional(1), [&](int) { ++rows; });
    CHECK(rows == 2);
    CHECK(db.run<settle>("who"_arg = 1) == 2);
    CHECK_THROWS_AS(db.run<settle>(), pdb::error);
}

TEST_CASE("optional parts and lists over objects in memory") {
    std::vector<job> const some{{1, "open", 1, 5}, {2, "open", 2, 1}, {3, "done", 1, 3}};
    auto const rows = pdb::from_rows(some);
    CHECK(numbers(rows.run<listed>()) == ids{1, 2, 3});
    CHECK(numbers(rows.run<listed>("who"_arg = std::optional(1), "status"_arg = "open")) == ids{1});
    CHECK(rows.run<many>("above"_arg = 0, "ids"_arg = std::vector{3, 2}).size() == 2);
}
