#include <phantomdb/database/rows.hpp>
#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <array>
#include <chrono>

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

enum class mood { calm, loud };
struct home {
    std::string city;
    std::optional<std::string> zip;
};
struct person {
    int id = 0;
    std::string name;
    std::optional<int> boss_id;
    mood now = mood::calm;
    pdb::document<home> lives;
};
struct note {
    std::int64_t id;
    int person_id;
    std::string text;
};
struct spoken {
    std::string name;
    std::int64_t notes;
};

using people = pdb::table<"people", person, pdb::primary_key<&person::id>, pdb::unique<&person::name>,
                          pdb::foreign_key<&person::boss_id, &person::id>>;
using notes = pdb::table<"notes", note, pdb::primary_key<&note::id>, pdb::foreign_key<&note::person_id, &person::id>>;
using office = pdb::schema_of<people, notes>;

constexpr auto boss = pdb::alias<"boss", people>;
constexpr auto led = pdb::from<people> | pdb::join<boss>(boss(&person::id) == pdb::col<&person::boss_id>) |
                     pdb::select(pdb::col<&person::name>, boss(&person::name)) | pdb::order_by(pdb::col<&person::id>);
constexpr auto in_city = pdb::from<people> | pdb::where(pdb::col<&person::lives> / &home::city == "city"_arg);
constexpr auto counted = pdb::from<notes> | pdb::join<people>() | pdb::group_by(pdb::col<&person::name>) |
                         pdb::select(pdb::col<&person::name>, pdb::as<"notes">(pdb::count())) |
                         pdb::order_by(pdb::desc<"notes">);
constexpr auto loud = pdb::from<people> | pdb::where(pdb::col<&person::now> == mood::loud);

}  // namespace

TEST_CASE("structs that nothing was said about are tables, documents and results") {
    auto db = pdb::test::empty_database<office>();
    db.insert(person{1, "Ada", {}, mood::loud, home{"Oslo", "0150"}});
    db.insert(std::array{person{2, "Bo", 1, mood::calm, home{"Oslo", {}}}, person{3, "Cy", 1, {}, home{"Bergen", {}}}});
    db.insert(std::vector<note>{{1, 2, "a"}, {2, 2, "b"}, {3, 3, "c"}});

    auto bo = *db.find<people>(2);
    CHECK(bo.name == "Bo");
    CHECK(bo.boss_id == 1);
    CHECK(bo.lives->city == "Oslo");
    CHECK_FALSE(bo.lives->zip);
    bo.lives->zip = "0151";
    bo.name = "Bob";
    CHECK(db.update(bo));
    CHECK(db.find<people>(2)->lives->zip == "0151");

    auto const pairs = db.run<led>().to_vector();
    REQUIRE(pairs.size() == 2);
    CHECK(pairs[0] == std::tuple(std::string("Bob"), std::string("Ada")));
    CHECK(db.run<in_city>("city"_arg = "Oslo").size() == 2);
    CHECK(db.run<loud>().front().id == 1);
    spoken const most = db.run<counted>(pdb::into<spoken>).front();
    CHECK(most.name == "Bob");
    CHECK(most.notes == 2);

    std::vector<person> const some{{1, "Ada", {}, mood::loud, {}}, {2, "Bo", 1, mood::calm, {}}};
    CHECK(pdb::from_rows(some).run<led>().front() == std::tuple(std::string("Bo"), std::string("Ada")));
}

TEST_CASE("time points of any precision, and the current time") {
    struct visit {
        int id;
        pdb::timestamptz at;
        pdb::timestamp written{};
    };
    using visits = pdb::table<"visits", visit, pdb::primary_key<&visit::id>>;
    static constexpr auto past =
        pdb::from<visits> | pdb::where(pdb::col<&visit::at> < pdb::now()) | pdb::select(pdb::col<&visit::id>);
    static constexpr auto since =
        pdb::from<visits> | pdb::where(pdb::col<&visit::at> >= "then"_arg) | pdb::select(pdb::col<&visit::id>);
    auto db = pdb::test::empty_database<pdb::schema_of<visits>>();
    auto const now = std::chrono::system_clock::now();
    db.insert(visit{1, now - std::chrono::hours(1), pdb::now()});
    db.insert(visit{2, now + std::chrono::hours(1), pdb::now()});
    CHECK(db.run<past>().size() == 1);
    CHECK(db.run<since>("then"_arg = now).size() == 1);
    CHECK(db.run<since>("then"_arg = pdb::now()).size() == 1);
    auto const stored = static_cast<std::chrono::system_clock::time_point>(db.find<visits>(1)->at);
    CHECK(stored <= now - std::chrono::hours(1));
    CHECK(stored > now - std::chrono::hours(1) - std::chrono::microseconds(1));
    CHECK(pdb::timestamptz(pdb::now()).microseconds - db.find<visits>(2)->written.microseconds < 60'000'000);

    using namespace std::chrono;
    CHECK(pdb::timestamptz(sys_time<nanoseconds>(nanoseconds(-1))).microseconds == pdb::unix_epoch_microseconds - 1);
    CHECK(pdb::timestamptz(sys_time<duration<double>>(duration<double>(1.5))).microseconds ==
          pdb::unix_epoch_microseconds + 1'500'000);
    CHECK(static_cast<sys_time<seconds>>(pdb::timestamptz(pdb::unix_epoch_microseconds - 1)) ==
          sys_time<seconds>(seconds(-1)));
}
