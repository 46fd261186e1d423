// As in SQL, an uncorrelated subquery runs once for a statement, even if it calls a volatile function.
#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <set>
#include <string>

namespace pdb = phantomdb;

namespace {

struct ticket {
    int id;
    std::string holder;
};
using tickets = pdb::table<"tickets", ticket, pdb::primary_key<&ticket::id>>;

constexpr auto id = pdb::col<&ticket::id>;
constexpr auto drawn = pdb::alias<"drawn", tickets>;
constexpr auto drum = pdb::from<std::remove_const_t<decltype(drawn)>>;
constexpr auto shuffled = pdb::order_by(pdb::call<"random">());
constexpr auto winner = drum | pdb::select(drawn(&ticket::holder)) | shuffled | pdb::take(1);

auto hundred_tickets() {
    auto db = pdb::test::empty_database<pdb::schema_of<tickets>>();
    for (int i = 0; i < 100; ++i) db.insert(ticket{i, "the holder of ticket " + std::to_string(i)});
    return db;
}

template <class Rows>
std::size_t count_distinct(Rows const& rows) {
    return std::set(rows.begin(), rows.end()).size();
}

}  // namespace

TEST_CASE("a sort by a selected volatile value is refused") {
    static constexpr auto lots =
        pdb::from<tickets> | pdb::select(pdb::as<"lot">(pdb::call<"random">() + 1)) | pdb::order_by(pdb::asc<"lot">);
    CHECK(pdb::problem_of_query<lots>.ends_with("a selected volatile value; select it in a view"));
}

TEST_CASE("a volatile subquery has one value for all rows of a run") {
    static constexpr auto announced =
        pdb::from<tickets> |
        pdb::select(pdb::value_of(winner), pdb::exists(drum | pdb::where(pdb::call<"random">() < 0.007)));
    auto db = hundred_tickets();
    std::set<std::string> winners;
    for (int run = 0; run < 10; ++run) {
        auto const rows = db.run<announced>();
        CHECK(count_distinct(rows) == 1);
        winners.insert(std::get<0>(rows.front()).value());
    }
    CHECK(winners.size() > 1);
    CHECK(winners.begin()->starts_with("the holder of ticket "));
}

TEST_CASE("a change of a random sample changes as many rows as the sample has") {
    static constexpr auto cancel =
        pdb::from<tickets> | pdb::where(pdb::in(id, drum | pdb::select(drawn(&ticket::id)) | shuffled | pdb::take(7))) |
        pdb::erase();
    auto db = hundred_tickets();
    for (int run = 0; run < 10; ++run) CHECK(db.run<cancel>() == 7);
}

TEST_CASE("a correlated volatile subquery runs for each row") {
    static constexpr auto own = pdb::alias<"own", tickets>;
    static constexpr auto others =
        pdb::from<std::remove_const_t<decltype(own)>> |
        pdb::select(pdb::value_of(winner | pdb::where(drawn(&ticket::id) != own(&ticket::id))));
    CHECK(count_distinct(hundred_tickets().run<others>()) > 1);
}

TEST_CASE("a nested volatile subquery runs once for each row of the innermost query that it reads") {
    static constexpr auto own = pdb::alias<"own", tickets>;
    static constexpr auto other = pdb::value_of(winner | pdb::where(drawn(&ticket::id) != own(&ticket::id)));
    static constexpr auto winners = pdb::from<tickets> | pdb::where(pdb::col<&ticket::holder> == other);
    static constexpr auto draws =
        pdb::from<std::remove_const_t<decltype(own)>> | pdb::select(pdb::value_of(winners | pdb::select(pdb::count())),
                                                                    pdb::value_of(winners | pdb::select(pdb::min(id))));
    auto const rows = hundred_tickets().run<draws>();
    for (auto const& row : rows) CHECK(std::get<0>(row) == 1);
    CHECK(count_distinct(rows) > 1);
}
