#include <phantomdb/database/stated_facts.hpp>

#include <phantomdb/phantomdb.hpp>

#include "support/catch.hpp"

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

struct town {
    int id;
    int size;
};
struct buyer {
    int id;
    std::optional<int> town_id;
};
struct sale {
    int id;
    int buyer_id;
    int day;
};
using towns = pdb::table<"towns", town, pdb::primary_key<&town::id>, pdb::row_count<5'000>>;
using buyers = pdb::table<"buyers", buyer, pdb::primary_key<&buyer::id>, pdb::foreign_key<&buyer::town_id, &town::id>,
                          pdb::row_count<100'000>>;
using sales = pdb::table<"sales", sale, pdb::primary_key<&sale::id>, pdb::foreign_key<&sale::buyer_id, &buyer::id>,
                         pdb::index<"by_day", &sale::day>, pdb::row_count<9'000'000>,
                         pdb::distinct_count<&sale::buyer_id, 100'000>>;

constexpr auto all = pdb::from<buyers> | pdb::left_join<towns>() | pdb::join<sales>() |
                     pdb::select(pdb::col<&sale::id>, pdb::col<&town::size>);
constexpr auto earliest = all | pdb::order_by(pdb::col<&sale::day>) | pdb::take(2);

// All rows are hashed; a few follow the order of an index of the table that was named last.
static_assert(pdb::plan_of<all>.full_scans == 3);
static_assert(pdb::must_use_index<earliest, "by_day"> && !pdb::scans<earliest> && pdb::plan_of<earliest>.sorts == 0);

template <class Rows>
std::string listed(Rows const& rows) {
    std::string text;
    for (auto const& [id, size] : rows) text += std::to_string(id) + ":" + std::to_string(size.value_or(0)) + " ";
    return text;
}

}  // namespace

TEST_CASE("plans by stated facts find the rows that there are") {
    auto db = pdb::in_memory<pdb::schema_of<towns, buyers, sales>>();
    db.insert(town{1, 70});
    db.insert(std::vector<buyer>{{1, 1}, {2, {}}, {3, 1}});
    db.insert(std::vector<sale>{{1, 1, 30}, {2, 1, 20}, {3, 2, 10}});
    CHECK(listed(db.run<all>()) == "1:70 2:70 3:0 ");
    CHECK(listed(db.run<earliest>()) == "3:0 2:70 ");
}
