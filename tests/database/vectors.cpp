#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <phantomdb/database/search.hpp>

#include <algorithm>
#include <cmath>
#include <random>

namespace vectors_test {

namespace pdb = phantomdb;

struct photo {
    int id;
    int album;
    std::optional<pdb::vector<3>> color;
    std::string caption = std::string(3000, 'x');  // It is stored apart, so filters run before it is read.
};

struct wider_photo {
    int id;
    int album;
    std::optional<pdb::vector<4>> color;
};

namespace {

using namespace pdb::literals;
using pdb::col, pdb::from, pdb::nearest, pdb::select, pdb::where;
using rgb = pdb::vector<3>;

using photos = pdb::table<"photos", photo, pdb::primary_key<&photo::id>,
                          pdb::vector_index<"by_color", &photo::color, pdb::euclidean, pdb::per<&photo::album>, 99>>;
using store = pdb::schema_of<photos>;

constexpr auto similar =
    from<photos> | where(col<&photo::album> == "album"_arg, col<&photo::id> > "after"_arg, col<&photo::caption> != "") |
    nearest<&photo::color>("q"_arg, "k"_arg);
constexpr auto by_angle =
    from<photos> | nearest<&photo::color, pdb::cosine>("q"_arg, 1) |
    select(col<&photo::color> + "q"_arg, pdb::distance<pdb::taxicab>(col<&photo::color>, "q"_arg));
static_assert(pdb::must_use_index<similar, "by_color"> && pdb::scans<by_angle>);

std::string state_of(auto const& work) {
    try {
        work();
    } catch (pdb::error const& failure) {
        return std::string(failure.code.view());
    }
    return "no error";
}

TEST_CASE("nearest finds the closest vectors that pass a filter, and rows without one last", "[phantomdb]") {
    auto db = pdb::test::empty_database<store>();
    std::mt19937 random(1);
    std::vector<photo> all{{1000, 1, std::nullopt}};
    for (int id = 0; id < 600; ++id) all.push_back({id, id % 2, rgb{random() % 999, random() % 999, random() % 999}});
    db.transact([&](auto& tx) {
        for (photo const& row : all) tx.insert(row);
    });
    std::ranges::sort(all, {}, [](photo const& row) {
        return row.color ? std::hypot((*row.color)[0] - 500, (*row.color)[1], (*row.color)[2]) : HUGE_VALF;
    });
    // The typed API cannot ask for packing, so tests/vectors/ covers packed trees.
    for (int const after : {0, 400, 590}) {
        std::vector<int> expected, actual;
        for (photo const& row : all) {
            if (row.album == 1 && row.id > after && expected.size() < 7) expected.push_back(row.id);
        }
        for (photo const& row :
             db.run<similar>("album"_arg = 1, "after"_arg = after, "q"_arg = rgb{500, 0, 0}, "k"_arg = 7))
            actual.push_back(row.id);
        CHECK(actual == expected);
    }
}

TEST_CASE("vectors keep their dimensions and are finite", "[phantomdb]") {
    auto db = pdb::test::empty_database<store>();
    db.insert(photo{1, 1, rgb{10, 0, 0.5}});
    db.insert(photo{2, 1, rgb{1, 1, 0}});
    auto const rows = db.run<by_angle>("q"_arg = rgb{1, 0, 0});
    auto const [sum, distance] = *rows.begin();
    CHECK((sum == rgb{11, 0, 0.5} && distance == 9.5));
    CHECK(state_of([] { return rgb{1, NAN, 0}; }) == "22000");
    CHECK(state_of([] { return rgb(std::vector<float>(4)); }) == "22000");
    using wider = pdb::schema_of<pdb::table<"photos", wider_photo, pdb::primary_key<&wider_photo::id>>>;
    CHECK(state_of([&] { pdb::test::reopened<wider>(db); }) == "42804");
    CHECK(state_of([&] { pdb::test::reopened<store>(db); }) == "no error");
}

}  // namespace
}  // namespace vectors_test
