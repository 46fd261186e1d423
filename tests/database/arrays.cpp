#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <phantomdb/phantomdb.hpp>

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

struct album_notes {
    int id;
    std::vector<std::string> tags;
    std::optional<std::vector<int>> marks;
    std::vector<std::optional<double>> weights;
    std::vector<bool> flags;
    std::vector<phantomdb::decimal<8, 2>> prices;
};
BOOST_HANA_ADAPT_STRUCT(album_notes, id, tags, marks, weights, flags, prices);

namespace {

namespace pdb = phantomdb;
using namespace pdb::literals;
using notes = pdb::table<"notes", album_notes, pdb::primary_key<&album_notes::id>,
                         pdb::index<"notes_by_tags", &album_notes::tags>>;
using note_store = pdb::schema_of<notes>;

constexpr auto tags_of_all =
    pdb::from<notes> | pdb::select(pdb::col<&album_notes::tags>) | pdb::order_by(pdb::col<&album_notes::id>);

}  // namespace

TEST_CASE("vectors are array columns") {
    auto db = pdb::test::empty_database<note_store>();
    db.insert(album_notes{1, {"slow", "b c", ""}, std::nullopt, {1.5, std::nullopt}, {true, false}, {{"1.25"}}});
    db.insert(album_notes{2, {}, std::vector{3, 4}, {}, {}, {}});
    auto const first = *db.find<notes>(1), second = *db.find<notes>(2);
    CHECK(first.tags == std::vector<std::string>{"slow", "b c", ""});
    CHECK(!first.marks);
    CHECK(first.weights == std::vector<std::optional<double>>{1.5, std::nullopt});
    CHECK(first.flags == std::vector<bool>{true, false});
    CHECK(first.prices.at(0) == pdb::decimal<8, 2>("1.25"));
    CHECK(second.tags.empty());
    CHECK(second.marks == std::vector{3, 4});

    static constexpr auto tagged = pdb::from<notes> | pdb::where(pdb::col<&album_notes::tags> == "tags"_arg);
    CHECK(db.run<tagged>("tags"_arg = std::vector<std::string>{"slow", "b c", ""}).size() == 1);
    CHECK(db.run<tagged>("tags"_arg = std::vector<std::string>{"slow"}).empty());
    static constexpr auto tag =
        pdb::from<notes> | pdb::where(pdb::col<&album_notes::id> == 1) | pdb::assign<&album_notes::tags>("tags"_arg);
    CHECK(db.run<tag>("tags"_arg = std::vector<std::string>{"new"}) == 1);
    CHECK(db.find<notes>(1)->tags == std::vector<std::string>{"new"});
    db.update(first);

    std::vector<std::vector<std::string>> seen;
    for (auto const& [tags] : db.run<tags_of_all>()) seen.push_back(tags);
    CHECK(seen == std::vector<std::vector<std::string>>{first.tags, {}});
}
