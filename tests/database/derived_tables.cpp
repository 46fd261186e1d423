// Views, CTEs, recursion, set operations, full joins and windows in constant queries.
#include "database/order_system.hpp"
#include "support/catch.hpp"

namespace order_system {

using namespace pdb::literals;
using pdb::as, pdb::from, pdb::order_by, pdb::select, pdb::where;

namespace {

constexpr auto per_order =
    from<lines> | pdb::group_by(line_order) | select(line_order, as<"total">(pdb::sum(quantity)));
using totals = pdb::view<"totals", per_order>;
constexpr auto total = totals::col<"total">;
constexpr auto ranked =
    from<orders> | pdb::join<totals>(totals::col<"order_id"> == order_id) |
    select(pdb::whole<orders>, total,
           as<"place">(pdb::over(pdb::rank(), pdb::partition_by(buyer), order_by(pdb::desc(total)))));
using places = pdb::view<"places", ranked>;

struct step {
    int id, depth;
};
using chain = pdb::table<"chain", step>;
constexpr auto depth = pdb::col<&step::depth>;

}  // namespace

TEST_CASE("a view is read like a table") {
    auto const db = filled();
    static constexpr auto best = from<places> | where(places::col<"place"> == 1) | order_by(places::col<"id">);
    CHECK(text_of(db.run<best>()) == "11/1/7/2,20,1 12/2/7/9,4,1");
    static constexpr auto largest =
        from<totals> | where(total == pdb::value_of(from<totals> | select(pdb::max(total))));
    CHECK(text_of(db.run<largest>()) == "11,20");
    CHECK_THAT(db.explain<largest>(), pdb::test::contains("common table"));
    static constexpr auto one_order = from<totals> | where(totals::col<"order_id"> == "id"_arg) | select(total);
    static_assert(!pdb::may_scan<one_order>, "the condition is pushed into the view");
    CHECK(text_of(db.run<one_order>("id"_arg = 10)) == "6");
}

TEST_CASE("a recursion goes on until it finds no rows, or a limit is reached") {
    auto const db = filled();
    static constexpr auto referred =
        from<chain> |
        pdb::with_recursive<chain>(pdb::union_all(
            from<customers> | where(customer_id == "top"_arg) | select(customer_id, 0),
            from<chain> | pdb::join<customers>(referrer == pdb::col<&step::id>) | select(customer_id, depth + 1))) |
        order_by(pdb::col<&step::id>);
    CHECK(text_of(db.run<referred>("top"_arg = 1)) == "1/0 2/1 3/2 4/1");
    CHECK(db.run<referred>("top"_arg = 9).empty());
    static constexpr auto first = from<customers> | where(customer_id == 1) | select(customer_id, 0);
    static constexpr auto endless =
        from<chain> | pdb::with_recursive<chain>(pdb::union_all(first, from<chain> | select(1, depth + 1))) |
        select(depth) | pdb::take(3);
    CHECK(text_of(db.run<endless>()) == "0 1 2");
    static constexpr auto cycle =
        from<chain> | pdb::with_recursive<chain>(pdb::union_(first, from<chain> | select(1, (depth + 1) % 4))) |
        select(depth);
    CHECK(text_of(db.run<cycle>()) == "0 1 2 3");
}

TEST_CASE("set operations take nulls for equal") {
    auto const db = filled();
    static constexpr auto coupons = from<orders> | select(coupon);
    static constexpr auto referrers = from<customers> | select(referrer);
    static constexpr auto either = pdb::union_(coupons, referrers) | order_by(coupon);
    static constexpr auto all = pdb::union_all(from<customers> | select(customer_id), coupons) | pdb::take(6);
    static constexpr auto both = pdb::intersect(coupons, referrers);
    static constexpr auto only = pdb::except(coupons, referrers);
    CHECK(text_of(db.run<either>()) == "1 2 9 -");
    CHECK(text_of(db.run<all>()) == "1 2 3 4 - 2");
    CHECK(text_of(db.run<both>()) == "- 2");
    CHECK(text_of(db.run<only>()) == "9");
}

TEST_CASE("a full join returns the rows of both sides that have no partner") {
    static constexpr auto pairs = from<customers> | pdb::full_join<orders>(coupon == customer_id) |
                                  select(name, order_id) | order_by(name, order_id);
    CHECK(text_of(filled().run<pairs>()) == "Ada,- Bo,11 Bo,14 Cy,- Di,- -,10 -,12 -,13");
}

TEST_CASE("windows have frames, shifts and filters") {
    auto const db = filled();
    static constexpr auto by_id = order_by(order_id);
    static constexpr auto rows =
        from<orders> | by_id |
        select(pdb::over(pdb::sum(day), by_id, pdb::rows_between(pdb::preceding("back"_arg), pdb::current_row)),
               pdb::over(pdb::lag(day, 1, 0), pdb::partition_by(buyer), by_id),
               pdb::over(pdb::filter(pdb::count(), day > 5), by_id));
    CHECK(text_of(db.run<rows>("back"_arg = 1)) == "5,0,0 12,5,1 14,0,2 9,0,2 11,7,3");
    CHECK(state_of([&] { db.run<rows>("back"_arg = -1); }) == "22013");
    auto longer = filled();
    longer.insert(std::vector<order>{{15, 4, 1, {}}, {16, 4, 3, {}}, {17, 4, 4, {}}});
    CHECK(text_of(longer.run<rows>("back"_arg = 4)) == "5,0,0 12,5,1 19,0,2 21,0,2 30,7,3 26,0,3 22,1,3 19,3,3");
    static constexpr auto nearby = from<orders> | by_id |
                                   select(pdb::over(pdb::count(), order_by(pdb::desc(day)),
                                                    pdb::range_between(pdb::preceding("days"_arg), pdb::current_row)));
    CHECK(text_of(db.run<nearby>("days"_arg = 2)) == "3 3 3 1 1");
    CHECK(state_of([&] { db.run<nearby>("days"_arg = -2); }) == "22013");
    static constexpr auto groups =
        from<lines> | pdb::group_by(item) | order_by(item) |
        select(pdb::over(pdb::max(item), order_by(item), pdb::rows_between(pdb::current_row, pdb::following(1))),
               pdb::over(pdb::dense_rank(), order_by(pdb::count())));
    CHECK(text_of(db.run<groups>()) == "nail,1 saw,2 vise,2 vise,1");
}

}  // namespace order_system
