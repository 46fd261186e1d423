// Rows made from a schema and a seed: the database takes them, keys of every shape included.

#include <phantomdb/testing/fixture.hpp>

#include <phantomdb/phantomdb.hpp>

#include "support/catch.hpp"

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace {

namespace pdb = phantomdb;
using pdb::test::contains;

struct singer {
    std::int64_t id;
    std::string name;
    std::optional<std::int64_t> teacher;
};
struct song {
    int id;
    std::int64_t singer_id;
    pdb::decimal<4, 2> price;
    pdb::date released;
    std::chrono::system_clock::time_point added;
    pdb::uuid code;
    std::vector<std::string> tags;
    std::optional<double> rating;
};
struct biography {
    std::int64_t singer_id;
    std::string text;
};
struct duet {
    std::int64_t singer_id;
    int song_id;
};
struct toggle {
    bool is_on;
};
struct folder_row {
    int id, parent;
};
using singers = pdb::table<"singers", singer, pdb::primary_key<&singer::id>, pdb::generated<&singer::id>,
                           pdb::unique<&singer::name>, pdb::foreign_key<&singer::teacher, &singer::id>>;
using songs = pdb::table<"songs", song, pdb::primary_key<&song::id>, pdb::unique<&song::code>,
                         pdb::foreign_key<&song::singer_id, &singer::id>>;
using biographies = pdb::table<"biographies", biography, pdb::primary_key<&biography::singer_id>,
                               pdb::foreign_key<&biography::singer_id, &singer::id>>;
using duets = pdb::table<"duets", duet, pdb::primary_key<&duet::singer_id, &duet::song_id>,
                         pdb::foreign_key<&duet::singer_id, &singer::id>, pdb::foreign_key<&duet::song_id, &song::id>>;
using toggles = pdb::table<"toggles", toggle, pdb::primary_key<&toggle::is_on>>;
using folders = pdb::table<"folders", folder_row, pdb::primary_key<&folder_row::id>,
                           pdb::foreign_key<&folder_row::parent, &folder_row::id>>;
using music = pdb::schema_of<singers, songs, biographies, duets, toggles, folders>;

template <class Table>
std::size_t size_of(pdb::database<music>& db) {
    return db.run<pdb::testing::detail::all_rows<Table>>().size();
}

}  // namespace

TEST_CASE("fixture: rows refer to parents that are there, and a seed gives the same rows") {
    auto const names = [](std::uint64_t seed) {
        auto db = pdb::in_memory<music>();
        db.insert(singer{0, "Ada", {}});
        pdb::testing::fixture rows(db, seed);
        std::string all;
        int pupils = 0;
        for (singer const& one : rows.add<singers>(30)) all += one.name, pupils += one.teacher.has_value();
        CHECK((pupils > 10 && pupils < 30));
        std::set<std::int64_t> parents;
        for (song const& one : rows.add<songs>(300, [](song& draft) { draft.rating = 5; })) {
            CHECK(db.find<songs>(one.id)->rating == 5);
            parents.insert(one.singer_id);
        }
        CHECK(parents.size() > 25);
        CHECK(size_of<singers>(db) == 31);
        CHECK(db.find<songs>(300));
        CHECK(db.insert(singer{0, "Bo", {}}) == 32);
        return all;
    };
    CHECK(names(1) == names(1));
    CHECK(names(1) != names(2));
}

TEST_CASE("fixture: parents are made where there are none, or none are left") {
    auto db = pdb::in_memory<music>();
    pdb::testing::fixture rows(db, 3);
    rows.add<duets>(1);
    CHECK(size_of<singers>(db) == 1);
    CHECK(size_of<songs>(db) == 1);
    rows.add<biographies>(20);
    CHECK(size_of<singers>(db) == 20);
    rows.add<duets>(60);
    CHECK(size_of<duets>(db) == 61);
    CHECK(rows.add<folders>(10).front().parent == 1);
}

TEST_CASE("fixture: more rows than a key has values are refused, and nothing is inserted") {
    auto db = pdb::in_memory<music>();
    pdb::testing::fixture rows(db, 3);
    CHECK_THROWS_WITH(rows.add<toggles>(3), contains("duplicate key"));
    CHECK(size_of<toggles>(db) == 0);
    rows.fill(2);
    CHECK(size_of<toggles>(db) == 2);
    CHECK(size_of<duets>(db) == 2);
}
