// The examples of docs/guides/typed-search.md, in the order of the page.
#include "show.hpp"

#include <phantomdb/search.hpp>
#include <phantomdb/sql.hpp>

#include <iostream>

namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::col, pdb::from, pdb::order_by, pdb::select, pdb::take, pdb::where;

struct note {
    int id;
    std::string body;
    std::vector<std::string> tags;
};
struct berth {
    int id;
    pdb::point place;
};
struct booking {
    int id;
    int berth_id;
    pdb::range<int> days;
};

using notes = pdb::table<"notes", note, pdb::primary_key<&note::id>, pdb::inverted_index<"by_tag", &note::tags>,
                         pdb::trigram_index<"by_part", &note::body>, pdb::text_index<"by_word", &note::body, "english">,
                         pdb::bm25_index<"by_score", &note::body, "english">>;
using berths = pdb::table<"berths", berth, pdb::primary_key<&berth::id>, pdb::point_index<"by_place", &berth::place>>;
using bookings = pdb::table<"bookings", booking, pdb::primary_key<&booking::id>,
                            pdb::no_overlap<"by_day", &booking::days, pdb::per<&booking::berth_id>>>;

constexpr auto tagged = from<notes> | where(pdb::has_element(col<&note::tags>, "tag"_arg)) | select(col<&note::id>);
static_assert(pdb::must_use_index<tagged, "by_tag">);
constexpr auto with_words = from<notes> | where(pdb::matches(col<&note::body>, "words"_arg)) | select(col<&note::body>);
static_assert(pdb::must_use_index<with_words, "by_word">);
constexpr auto with_part = from<notes> | where(pdb::ilike(col<&note::body>, "%ARBO%")) | select(col<&note::id>);
static_assert(pdb::must_use_index<with_part, "by_part">);
constexpr auto score = pdb::bm25(col<&note::body>, "words"_arg);
constexpr auto best = from<notes> | select(col<&note::id>, score) | order_by(score) | take(2);
static_assert(pdb::must_use_index<best, "by_score">);
constexpr auto occupied =
    from<bookings> | where(col<&booking::berth_id> == "berth"_arg and pdb::overlaps(col<&booking::days>, "days"_arg));
static_assert(pdb::must_use_index<occupied, "by_day">);
constexpr auto nearest = from<berths> | order_by(pdb::distance(col<&berth::place>, "to"_arg)) | take(2);

int main() {
    auto db = pdb::open<pdb::schema_of<notes, berths, bookings>>("store.phantom");
    db.insert(std::vector<note>{
        {1, "Slow ships in the harbour", {"sea", "log"}}, {2, "A ship, a ship!", {"sea"}}, {3, "Gulls", {}}});
    db.insert(std::vector<berth>{{1, {0, 0}}, {2, {3, 4}}, {3, {9, 1}}});
    db.insert(std::vector<booking>{{1, 1, {1, 5}}, {2, 1, {5, 9}}, {3, 2, {4, std::nullopt}}});

    show(db.run<tagged>("tag"_arg = "sea"));

    show(db.run<with_words>("words"_arg = "shipping -slow"));

    show(db.run<with_part>());

    show_ordered(db.run<best>("words"_arg = "slow ship"));

    for (booking const& row : db.run<occupied>("berth"_arg = 1, "days"_arg = pdb::range<int>(5, 7)))
        show(row.id, row.berth_id, row.days.lower(), row.days.upper());

    auto within = occupied | where(pdb::contained_in(col<&booking::days>, pdb::range<int>(0, 6)));
    for (booking const& row : db.run(within, "berth"_arg = 1, "days"_arg = pdb::range<int>(4, 7)))
        std::cout << *row.days.lower() << " to " << *row.days.upper() << "\n";

    try {
        db.insert(booking{4, 1, {8, 12}});
    } catch (pdb::error const& failure) {
        std::cout << failure.code.view() << "\n";
    }

    for (berth const& row : db.run<nearest>("to"_arg = pdb::point(8, 2))) show(row.id, row.place.x, row.place.y);

    show(db.explain<best>().find("notes") != std::string::npos);  // The wording of a plan may change.
    pdb::connection sql(db);
    for (auto row : sql.query("explain (costs off) select * from notes where to_tsvector('english', body) @@ 'gull'"))
        if (row[0].text().find("Scan") != std::string::npos) show(row[0].text().find("by_word") != std::string::npos);
}
