#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <phantomdb/database/migration.hpp>
#include <phantomdb/search.hpp>

#include <algorithm>
#include <cmath>
#include <map>

namespace search_test {

namespace pdb = phantomdb;

enum class wing { east, west };
using labels = std::map<std::string, int>;

struct note {
    int id;
    int tenant;
    std::optional<std::string> body;
    std::vector<int> tags;
    pdb::document<labels> extra;
};

struct booking {
    int id;
    wing side;
    pdb::range<std::int64_t> during;
    std::optional<pdb::point> place;
};

struct offer {
    int id;
    pdb::range<pdb::numeric> prices;
    std::vector<double> weights;
};

}  // namespace search_test

template <>
struct phantomdb::column_type<search_test::wing> : sql_enum<search_test::wing, "wing", "east", "west"> {};

namespace search_test {
namespace {

using namespace pdb::literals;
using pdb::col, pdb::from, pdb::order_by, pdb::select, pdb::where;
using pdb::test::empty_database, pdb::test::reopened;
using numbers = std::vector<int>;
using period = pdb::range<std::int64_t>;

template <class... Options>
using notes_with = pdb::table<"notes", note, pdb::primary_key<&note::id>, Options...>;
template <class... Options>
using bookings_with = pdb::table<"bookings", booking, pdb::primary_key<&booking::id>, Options...>;

using notes = notes_with<pdb::inverted_index<"by_tag", &note::tags>, pdb::inverted_index<"by_extra", &note::extra>,
                         pdb::trigram_index<"by_part", &note::body>,
                         pdb::text_index<"by_word", &note::body, "english", pdb::per<&note::tenant>>>;
using ranked_notes = notes_with<pdb::bm25_index<"by_score", &note::body, "english">>;
using bookings = bookings_with<pdb::range_index<"by_time", &booking::during, pdb::per<&booking::side>>,
                               pdb::point_index<"by_place", &booking::place>>;
using plain_notes = pdb::schema_of<notes_with<>>;

constexpr auto body = col<&note::body>;
constexpr auto during = col<&booking::during>;

template <class Table = notes>
constexpr auto notes_where(auto const& predicate) {
    return from<Table> | where(predicate) | select(col<&note::id>);
}

numbers ids(auto const& rows) {
    numbers list;
    list.reserve(rows.size());
    for (auto const& row : rows) list.push_back(std::get<0>(row));
    return list;
}

numbers sorted(auto const& rows) {
    numbers list = ids(rows);
    std::ranges::sort(list);
    return list;
}

pdb::sqlstate failure_of(auto const& action) {
    try {
        action();
    } catch (pdb::error const& failure) {
        return failure.code;
    }
    return pdb::sqlstate{"00000"};
}

/// Three rows are older than the indexes, and two are newer.
template <class Table>
auto filled_notes() {
    auto plain = empty_database<plain_notes>();
    plain.insert(std::vector<note>{{1, 1, "Slow ships in the harbour", {1, 2}, labels{{"a", 1}}},
                                   {2, 2, "A ship, a ship!", {2, 3}, labels{{"a", 2}, {"b", 1}}},
                                   {3, 1, std::nullopt, {}, {}}});
    auto db = reopened<pdb::schema_of<Table>>(plain);
    db.insert(std::vector<note>{{4, 1, "Shipping is slow", {3}, labels{{"b", 1}}}, {5, 2, "Gulls", {1, 2, 3}, {}}});
    return db;
}

constexpr auto with_tag = notes_where(pdb::has_element(col<&note::tags>, "tag"_arg));
constexpr auto with_words = notes_where(pdb::matches(body, "words"_arg));
static_assert(pdb::must_use_index<with_tag, "by_tag"> && pdb::must_use_index<with_words, "by_word">);
static_assert(!pdb::may_scan<with_tag>);

TEST_CASE("inverted indexes find vectors and documents") {
    static constexpr auto by_tags =
        notes_where(pdb::overlaps("any"_arg, col<&note::tags>) || pdb::contained_in(col<&note::tags>, "all"_arg));
    static constexpr auto by_extra =
        notes_where(pdb::contains(col<&note::extra>, "part"_arg) && pdb::has_key(col<&note::extra>, "key"_arg));
    static constexpr auto by_keys =
        notes_where(pdb::has_any_key(col<&note::extra>, "any"_arg) && !pdb::has_all_keys(col<&note::extra>, "any"_arg));
    static_assert(pdb::must_use_index<by_tags, "by_tag"> && pdb::must_use_index<by_extra, "by_extra"> &&
                  pdb::must_use_index<by_keys, "by_extra">);

    auto db = filled_notes<notes>();
    CHECK(sorted(db.run<with_tag>("tag"_arg = 3)) == numbers{2, 4, 5});
    CHECK(sorted(db.run<by_tags>("any"_arg = {1, 9}, "all"_arg = numbers{3})) == numbers{1, 3, 4, 5});
    CHECK(ids(db.run<by_extra>("part"_arg = pdb::document<labels>(labels{{"b", 1}}), "key"_arg = "a")) == numbers{2});
    CHECK(sorted(db.run<by_keys>("any"_arg = std::vector<std::string>{"a", "b"})) == numbers{1, 4});

    static constexpr auto retag =
        from<notes> | where(pdb::has_element(col<&note::tags>, 1)) | pdb::assign<&note::tags>("tags"_arg);
    CHECK(db.run<retag>("tags"_arg = {1, 7}) == 2);
    CHECK(ids(db.run<with_tag>("tag"_arg = 2)) == numbers{2});
    CHECK(sorted(db.run<with_tag>("tag"_arg = 7)) == numbers{1, 5});
}

TEST_CASE("text is found by words and by patterns") {
    static constexpr auto of_tenant = notes_where(pdb::matches(body, "ships") && col<&note::tenant> == 2);
    static constexpr auto unstemmed = notes_where(pdb::matches<"simple">(body, "ships"));
    static constexpr auto by_pattern = notes_where(pdb::ilike(body, "pattern"_arg));
    static_assert(pdb::must_use_index<of_tenant, "by_word"> && pdb::must_use_index<by_pattern, "by_part">);
    static_assert(pdb::scans<unstemmed>);
    static constexpr auto newest = with_words | order_by(pdb::desc(col<&note::id>)) | pdb::take(1);
    static_assert(pdb::must_use_index<newest, "by_word">);

    auto db = reopened<pdb::schema_of<notes>>(filled_notes<notes>(), false);
    std::map<std::string, numbers> const answers{{"ships", {1, 2, 4}}, {"\"slow ship\"", {1}},
                                                 {"ship -slow", {2}},  {"gull or harbours", {1, 5}},
                                                 {"-ship", {5}},       {"the", {}}};
    for (auto const& answer : answers) CHECK(sorted(db.run<with_words>("words"_arg = answer.first)) == answer.second);
    CHECK(ids(db.run<of_tenant>()) == numbers{2});
    CHECK(ids(db.run<unstemmed>()) == numbers{1});
    CHECK(sorted(db.run<by_pattern>("pattern"_arg = "%SLOW%")) == numbers{1, 4});
    CHECK(ids(db.run<by_pattern>("pattern"_arg = "%s")) == numbers{5});
}

TEST_CASE("BM25 reads the best rows from its index", "[phantomdb]") {
    static constexpr auto score = pdb::bm25(body, "words"_arg);
    static constexpr auto best =
        from<ranked_notes> | select(col<&note::id>, score) | order_by(score) | pdb::take("count"_arg);
    static_assert(pdb::must_use_index<best, "by_score"> && pdb::plan_of<best>.sorts == 0);

    auto db = reopened<pdb::schema_of<ranked_notes>>(filled_notes<ranked_notes>(), false);
    auto const rows = db.run<best>("words"_arg = "ships", "count"_arg = 9);
    REQUIRE(ids(rows) == numbers{2, 4, 1, 5, 3});
    // Three of four documents have the term. The best has it twice, and is of average length.
    CHECK(std::abs(*std::get<1>(rows[0]) + std::log(1 + 1.5 / 3.5) * 2 * 2.2 / (2 + 1.2)) < 1e-12);
    CHECK(std::get<1>(rows[3]) == 0.0);
    CHECK_FALSE(std::get<1>(rows[4]));
    CHECK(ids(db.run<best>("words"_arg = "slow harbour", "count"_arg = 1)) == numbers{1});
}

TEST_CASE("ranges are normalized and checked", "[embedded]") {
    CHECK(period(1, 4, "(]") == period(2, 5));
    CHECK(period(3, 3) == period());
    CHECK_FALSE(period().lower());
    pdb::range<pdb::numeric> const open(std::nullopt, pdb::numeric(4), "[]");
    CHECK((!open.lower() && !open.includes_lower() && open.upper() == pdb::numeric(4) && open.includes_upper()));
    CHECK(failure_of([] { return period(2, 1); }) == pdb::errc::data_exception);
    CHECK(failure_of([] { return period(1, 2, "["); }) == pdb::errc::syntax_error);
    CHECK(failure_of([] { return period(1, INT64_MAX, "[]"); }) == pdb::errc::numeric_value_out_of_range);
}

TEST_CASE("GiST indexes find ranges and the nearest points") {
    static constexpr auto id = col<&booking::id>;
    static constexpr auto other = pdb::alias<"other", bookings>;
    static constexpr auto busy = from<bookings> |
                                 where(col<&booking::side> == "side"_arg && pdb::has_element(during, 4)) |
                                 select(id, pdb::upper(during));
    static constexpr auto clashes = from<bookings> | pdb::join<other>(pdb::overlaps(during, other(&booking::during))) |
                                    where(id == 1) | select(other(&booking::id));
    static constexpr auto by_distance = order_by(pdb::distance(col<&booking::place>, "to"_arg));
    static constexpr auto nearest = from<bookings> | select(id) | by_distance | pdb::take(4);
    static constexpr auto nearest_odd = from<bookings> | where(id % 2 == 1) | by_distance | pdb::take(4);
    static_assert(pdb::must_use_index<busy, "by_time"> && pdb::must_use_index<clashes, "by_time">);
    static_assert(pdb::must_use_index<nearest, "by_place"> && !pdb::may_scan<nearest>);
    static_assert(pdb::must_use_index<nearest_odd, "by_place"> && pdb::may_scan<nearest_odd>);

    auto db = reopened<pdb::schema_of<bookings>>(empty_database<pdb::schema_of<bookings>>(), false);
    db.insert(std::vector<booking>{{1, wing::east, {1, 5}, {{0, 0}}},
                                   {2, wing::east, {5, 9}, std::nullopt},
                                   {3, wing::west, {2, std::nullopt}, {{3, 4.5}}},
                                   {4, wing::west, {}, {{-9, 1}}}});
    CHECK(db.find<bookings>(3)->during == period(2, std::nullopt));
    CHECK(db.find<bookings>(3)->place == pdb::point(3, 4.5));
    CHECK(db.find<bookings>(4)->during.empty());
    auto const west = db.run<busy>("side"_arg = wing::west), east = db.run<busy>("side"_arg = wing::east);
    REQUIRE((ids(west) == numbers{3} && ids(east) == numbers{1}));
    CHECK((!std::get<1>(west[0]) && std::get<1>(east[0]) == 5));
    CHECK(sorted(db.run<clashes>()) == numbers{1, 3});
    CHECK(ids(db.run<nearest>("to"_arg = pdb::point(3, 3))) == numbers{3, 1, 4, 2});
}

TEST_CASE("no_overlap checks old and new rows") {
    using per_wing = pdb::schema_of<bookings_with<pdb::no_overlap<"once", &booking::during, pdb::per<&booking::side>>>>;
    using anywhere = pdb::schema_of<bookings_with<pdb::no_overlap<"alone", &booking::during>>>;
    auto unchecked = empty_database<pdb::schema_of<bookings>>();
    unchecked.insert(std::vector<booking>{{1, wing::east, {1, 5}, {}}, {2, wing::west, {4, 9}, {}}});
    CHECK(failure_of([&] { reopened<per_wing>(unchecked, false); }) == pdb::errc::undefined_object);
    CHECK(failure_of([&] { reopened<anywhere>(unchecked); }) == pdb::errc::exclusion_violation);

    auto db = reopened<per_wing>(reopened<per_wing>(unchecked), false);
    db.insert(booking{3, wing::east, {5, 7}, {}});
    db.update(booking{3, wing::east, {5, 8}, {}});
    CHECK(failure_of([&] { db.insert(booking{4, wing::west, {8, 10}, {}}); }) == pdb::errc::exclusion_violation);
    CHECK(failure_of([&] { db.update(booking{3, wing::east, {4, 8}, {}}); }) == pdb::errc::exclusion_violation);
}

TEST_CASE("included members are read from the index") {
    using covered = notes_with<pdb::including<pdb::index<"by_tenant", &note::tenant>, &note::body>>;
    using wider = notes_with<pdb::including<pdb::index<"by_tenant", &note::tenant>, &note::tags>>;
    static constexpr auto whole = from<covered> | where(col<&note::tenant> == 1) | order_by(col<&note::id>);
    static constexpr auto texts = whole | select(col<&note::id>, body);

    auto db = reopened<pdb::schema_of<covered>>(filled_notes<covered>(), false);
    db.update(note{4, 1, "Changed", {3}, {}});
    auto const rows = db.run<texts>();
    REQUIRE(ids(rows) == numbers{1, 3, 4});
    CHECK((std::get<1>(rows[0]) == "Slow ships in the harbour" && !std::get<1>(rows[1]) &&
           std::get<1>(rows[2]) == "Changed"));
    CHECK(db.run<whole>()[0].tags == numbers{1, 2});
    if (db.untyped().remote() == nullptr) CHECK_THAT(db.explain<texts>(), pdb::test::contains("index only"));
    CHECK(failure_of([&] { reopened<pdb::schema_of<wider>>(db, false); }) == pdb::errc::undefined_object);
}

constexpr auto of_first_tenant = col<&note::tenant> == 1;

TEST_CASE("a partial search index serves only its rows, and is not a B-tree") {
    using searched = notes_with<pdb::partial<pdb::inverted_index<"by_tag", &note::tags>, of_first_tenant>>;
    using ordered = notes_with<pdb::partial<pdb::index<"by_tag", &note::tags>, of_first_tenant>>;
    static constexpr auto anywhere = notes_where<searched>(pdb::has_element(col<&note::tags>, 2));
    static constexpr auto covered = notes_where<searched>(pdb::has_element(col<&note::tags>, 2) && of_first_tenant);
    static_assert(pdb::scans<anywhere> && pdb::must_use_index<covered, "by_tag">);

    auto db = filled_notes<searched>();
    CHECK(ids(db.run<covered>()) == numbers{1});
    CHECK(failure_of([&] { reopened<pdb::schema_of<ordered>>(db, false); }) == pdb::errc::undefined_object);
    using complete = notes_with<pdb::inverted_index<"by_tag", &note::tags>>;
    CHECK(failure_of([&] { reopened<pdb::schema_of<complete>>(db, false); }) == pdb::errc::undefined_object);
}

TEST_CASE("an index without entries or with another stemmer is rebuilt or refused", "[embedded]") {
    auto db = filled_notes<notes>();
    auto& parts = db.untyped().directory()->parts();
    auto const before = parts.catalog->current();
    pdb::schema::table_descriptor table = *before->find_table(pdb::find_home(*before, {}), "notes");
    pdb::schema::index_descriptor& index = table.indexes.back();
    index.id = parts.catalog->new_id();  // It has no entries under this id.
    SECTION("another stemmer") { index.stemmer_version = "other"; }
    SECTION("an older version") {
        index.absent_method = std::exchange(index.search_method, {});
        index.stemmer_version.clear();
        index.keys.back() = {.expression = GENERATE(as<std::string>(), "to_tsvector('english',body)",
                                                    R"(to_tsvector('pg_catalog.english', "body"::text))")};
    }
    auto work = parts.begin({});
    pdb::schema::catalog_edit edit(*before);
    edit.put(table);
    auto const changes = edit.take_changes();
    auto next = std::move(edit).finish(parts.catalog->new_version());
    pdb::exec::stored_catalog::write(work, *before, *next, changes);
    parts.catalog->commit(work, std::move(next), {before, changes});

    CHECK(failure_of([&] { reopened<pdb::schema_of<notes>>(db, false); }) ==
          pdb::errc::object_not_in_prerequisite_state);
    CHECK(sorted(reopened<pdb::schema_of<notes>>(db).run<with_words>("words"_arg = std::string("ship"))) ==
          numbers{1, 2, 4});
    CHECK(parts.catalog->current()->table(table.id)->indexes.size() == table.indexes.size());
}

TEST_CASE("equal ranges and vectors form one group, whatever their bytes") {
    using offers = pdb::table<"offers", offer, pdb::primary_key<&offer::id>>;
    static constexpr auto prices = from<offers> | select(col<&offer::prices>) | pdb::distinct();
    static constexpr auto weights = from<offers> | select(pdb::count_distinct(col<&offer::weights>));
    auto db = empty_database<pdb::schema_of<offers>>();
    db.insert(offer{1, {pdb::numeric("1.0"), std::nullopt}, {0.0}});
    db.insert(offer{2, {pdb::numeric("1.00"), std::nullopt}, {-0.0}});
    db.insert(offer{3, {pdb::numeric("1.01"), std::nullopt}, {1.0}});
    CHECK(db.run<prices>().size() == 2);
    CHECK(std::get<0>(db.run<weights>()[0]) == 2);
}

static_assert(
    pdb::query::lower(from<bookings> | order_by(col<&booking::place>)).problem.view().ends_with("use its distance"));

template <class Option>
constexpr bool is_refused_with(std::string_view diagnostic) {
    return notes_with<Option>::first_problem().view().ends_with(diagnostic);
}
static_assert(
    is_refused_with<pdb::text_index<"i", &note::body, "klingon">>("not a built-in text search configuration"));
static_assert(is_refused_with<pdb::range_index<"i", &note::id>>("needs a range, and `id` is integer"));
static_assert(is_refused_with<pdb::trigram_index<"i", &note::body, pdb::per<&note::extra>>>(
    "needs scalar members, and `extra` is jsonb"));
static_assert(
    is_refused_with<pdb::kept_by<pdb::engine::lsm, pdb::trigram_index<"i", &note::body>>>("an engine of its own"));

}  // namespace
}  // namespace search_test
