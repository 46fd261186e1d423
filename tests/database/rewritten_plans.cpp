// The rewrites and the planner by costs inside the compiler, and the assertions about their plans.
#include <phantomdb/database/rows.hpp>
#include <phantomdb/debugger.hpp>

#include "database/order_system.hpp"
#include "support/catch.hpp"

namespace order_system {

using namespace pdb::literals;
using pdb::from, pdb::order_by, pdb::select, pdb::where;

TEST_CASE("lists, ORs, extremes and subqueries lead into an index") {
    auto const db = filled();
    static constexpr auto listed = from<orders> | where(pdb::in(order_id, 13, 10, 13, 99)) | select(order_id);
    static constexpr auto either = from<customers> | where(name == "a"_arg or name == "b"_arg) | select(customer_id);
    static constexpr auto latest = from<orders> | select(pdb::max(day));
    static constexpr auto of_some =
        from<orders> | where(pdb::in(buyer, from<customers> | where(name == "who"_arg) | select(customer_id))) |
        select(order_id);
    static_assert(!pdb::scans<listed> && !pdb::scans<either> && !pdb::may_scan<latest> && !pdb::scans<of_some>);
    static_assert(pdb::must_use_index<of_some, "by_customer">);
    CHECK(text_of(db.run<listed>()) == "10 13");
    CHECK(text_of(db.run<either>("a"_arg = "Di", "b"_arg = "Bo")) == "2 4");
    CHECK(text_of(db.run<either>("a"_arg = "Di", "b"_arg = std::nullopt)) == "4");
    CHECK(text_of(db.run<latest>()) == "9");
    CHECK(text_of(db.run<of_some>("who"_arg = "Ada")) == "10 11 14");
}

struct ticket {
    int id;
    std::string title;
    std::optional<int> owner;
};
using tickets = pdb::table<"tickets", ticket, pdb::primary_key<&ticket::id>, pdb::index<"by_title", &ticket::title>,
                           pdb::unique_index<"by_owner", &ticket::owner>>;

TEST_CASE("IS NULL and prefixes replace a full scan, unless its order is needed", "[embedded]") {
    auto db = pdb::test::empty_database<pdb::schema_of<tickets>>();
    for (ticket const& row : {ticket{1, "abd", {}}, ticket{2, "b", 7}, ticket{3, "abc", {}}}) db.insert(row);
    static constexpr auto ticket_id = pdb::col<&ticket::id>;
    static constexpr auto unowned = from<tickets> | where(pdb::is_null(pdb::col<&ticket::owner>)) | select(ticket_id);
    static constexpr auto matches = from<tickets> | where(pdb::like(pdb::col<&ticket::title>, "ab%"));
    static constexpr auto unordered = matches | select(ticket_id);
    static constexpr auto ordered = matches | order_by(ticket_id) | select(ticket_id);
    static_assert(pdb::must_use_index<unowned, "by_owner"> && pdb::must_use_index<unordered, "by_title">);
    CHECK(text_of(db.run<unowned>()) == "1 3");
    CHECK(text_of(db.run<unordered>()) == "3 1");
    CHECK(text_of(db.run<ordered>()) == "1 3");
}

TEST_CASE("an uncorrelated subquery runs once", "[embedded]") {
    auto const db = filled();
    static constexpr auto large =
        from<lines> | where(quantity > pdb::value_of(from<lines> | select(pdb::avg(quantity)))) | select(line_order);
    CHECK(text_of(db.run<large>()) == "11");
    for (auto const& step : db.analyze<large>().operators) CHECK(step.loops == 1);
    static constexpr auto coupons = from<orders> | where(order_id > "after"_arg) | select(coupon);
    static constexpr auto tests =
        from<customers> | select(pdb::in(referrer, coupons), pdb::not_in(customer_id, coupons));
    CHECK(text_of(db.run<tests>("after"_arg = 12)) == "-,- -,0 1,- -,-");
    CHECK(text_of(db.run<tests>("after"_arg = 13)) == "-,1 0,0 1,1 0,1");
    CHECK(text_of(db.run<tests>("after"_arg = 14)) == "0,1 0,1 0,1 0,1");
}

TEST_CASE("the key that all sides of an OR share is hashed") {
    static constexpr auto pairs =
        from<orders> |
        pdb::join<customers>((coupon == referrer and day == 7) or (coupon == referrer and name == "Ada")) |
        select(order_id, name);
    CHECK_THAT(pdb::explain<pairs>(), pdb::test::contains("hash join"));
    CHECK(text_of(filled().run<pairs>()) == "11,Cy");
}

TEST_CASE("correlated subqueries become joins, also over objects in memory") {
    static constexpr auto unused = from<customers> |
                                   where(pdb::not_exists(from<orders> | where(coupon == customer_id))) | select(name) |
                                   order_by(name);
    static constexpr auto uses =
        from<customers> | select(pdb::value_of(from<orders> | where(coupon == customer_id) | select(pdb::count()))) |
        order_by(name);
    static_assert(!pdb::rescans<unused> && !pdb::rescans<uses>);
    static constexpr auto kept = unused | pdb::skip_rewrites<"unnest_subqueries">();
    static_assert(pdb::rescans<kept>);
    CHECK(text_of(filled().run<unused>()) == "Ada Cy Di");
    CHECK(text_of(filled().run<uses>()) == "0 2 0 0");
    static constexpr auto sorted =
        from<customers> | where(referrer == 1) | order_by(pdb::desc(name)) |
        select(name, pdb::value_of(from<orders> | where(coupon == customer_id) | select(pdb::count())));
    CHECK(text_of(filled().run<sorted>()) == "Di,0 Bo,2");
    std::vector<customer> const people{{1, "Ada", {}}, {2, "Bo", 1}};
    std::vector<order> const sales{{10, 1, 5, {}}, {11, 1, 7, 2}};
    CHECK(text_of(pdb::from_rows(people, sales).run<unused>()) == "Ada");
}

TEST_CASE("a grouped subquery reads the rows of the outer table's keys") {
    static constexpr auto uses = pdb::value_of(from<orders> | where(coupon == customer_id) | select(pdb::count()));
    static constexpr auto referred = from<customers> | where(referrer == 1) | select(name, uses) | order_by(name);
    CHECK_THAT(pdb::explain<referred>(), pdb::test::contains("(semi)"));
    CHECK(text_of(filled().run<referred>()) == "Bo,2 Di,0");
}

namespace {

constexpr auto optional = from<orders> | pdb::where_given(buyer == "who"_arg);
constexpr auto filtered_walk = from<orders> | where(coupon == 2) | order_by(day) | pdb::take(10);
constexpr auto last_ten = from<orders> | order_by(pdb::desc(order_id)) | pdb::take(10);
static_assert(!pdb::scans<optional> && pdb::may_scan<optional>);
static_assert(!pdb::scans<filtered_walk> && pdb::may_scan<filtered_walk>);
static_assert(pdb::scans<last_ten> && !pdb::may_scan<last_ten>);

}  // namespace

}  // namespace order_system
