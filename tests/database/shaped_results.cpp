// Nested results, pages, and fields by name.
#include <phantomdb/hana.hpp>

#include "database/order_system.hpp"
#include "support/catch.hpp"

namespace order_system {

using namespace pdb::literals;
using pdb::as, pdb::from, pdb::order_by, pdb::select, pdb::where;

namespace {

struct position {
    std::string item;
    int quantity;
};
struct invoice {
    int id;
    customer buyer;
    std::vector<position> positions;
};
struct discount {
    std::optional<int> coupon;
};
struct summary {
    std::string name;
    std::vector<int> days;
    std::optional<customer> referrer;
};

constexpr auto invoices =
    from<orders> | order_by(day, order_id) | pdb::after("cursor"_arg) | pdb::take("n"_arg) |
    select(order_id, as<"buyer">(pdb::one<customers>()), as<"positions">(pdb::many<lines>(select(item, quantity))));
static_assert(!pdb::scans<invoices> && !pdb::may_scan<invoices> && pdb::plan_of<invoices>.sorts == 0);

}  // namespace

TEST_CASE("pages of nested results have each row once") {
    auto const db = filled();
    std::vector<std::string> pages;
    std::optional<std::string> cursor;
    do {
        auto const page = db.run<invoices>(pdb::into<invoice>, "cursor"_arg = cursor, "n"_arg = std::size_t{3});
        pages.push_back(text_of(page));
        cursor = page.cursor();
    } while (cursor);
    CHECK(pages == std::vector<std::string>{"13/3/Cy/2/[] 10/1/Ada/-/[nail/5 saw/1] 11/1/Ada/-/[nail/20]",
                                            "12/2/Bo/1/[glue/2 saw/2] 14/1/Ada/-/[vise/1]", ""});
    static_assert(
        std::is_same_v<pdb::row_of<invoices>, std::tuple<int, customer, std::vector<std::tuple<std::string, int>>>>);
    CHECK(text_of(db.run<invoices>("n"_arg = 1)) == "13,3/Cy/2,[]");
    for (char const* const wrong : {"", "37", "zz.31", "37.31.31", "78.31", "3.31"})
        CHECK(state_of([&] {
                  db.run<invoices>(pdb::into<invoice>, "cursor"_arg = std::optional<std::string>(wrong),
                                   "n"_arg = std::size_t{3});
              }) == "22023");
}

TEST_CASE("a page continues in mixed directions and over groups") {
    auto const db = filled();
    static constexpr auto popular = from<lines> | pdb::group_by(item) | select(item, as<"n">(pdb::count())) |
                                    order_by(pdb::desc<"n">, item) | pdb::after("cursor"_arg) | pdb::take(3);
    auto const first = db.run<popular>();
    CHECK(text_of(first) == "nail,2 saw,2 glue,1");
    CHECK(text_of(db.run<popular>("cursor"_arg = *first.cursor())) == "vise,1");
}

TEST_CASE("nested results take any query, and nest further") {
    auto const db = filled();
    using buyers = pdb::table_alias<"buyer", customers>;
    static constexpr auto summaries =
        from<buyers> | where(customer_id < 3) |
        select(name, as<"days">(pdb::many<orders>(select(day), order_by(pdb::desc(day)), pdb::take(2))),
               as<"referrer">(pdb::one(from<customers> | where(customer_id == buyers{}(&customer::referrer)))));
    CHECK(text_of(db.run<summaries>(pdb::into<summary>)) == "Ada/[9 7]/- Bo/[7]/1/Ada/-");
    static constexpr auto deep = from<customers> | where(customer_id == 2) |
                                 select(pdb::many<orders>(select(order_id, pdb::many<lines>(select(item)))));
    std::string text;
    db.for_each<deep>([&](auto const& row) { text = text_of(row); });
    CHECK(text == "[12,[glue saw]]");
    static constexpr auto coupons =
        from<lines> | where(item == "nail") | select(as<"coupon">(pdb::one<orders>(select(coupon))));
    CHECK(text_of(db.run<coupons>(pdb::into<discount>)) == "- 2");
    static constexpr auto ambiguous = from<customers> | select(pdb::one<orders>());
    CHECK(state_of([&] { db.run<ambiguous>(); }) == "21000");
}

TEST_CASE("an argument chooses the sort key") {
    static constexpr auto sorted = from<orders> | pdb::order_by_one_of("sort"_arg, day, pdb::desc(buyer)) |
                                   order_by(order_id) | select(order_id) |
                                   where(pdb::row_value(day, order_id) > pdb::row_value(7, 11));
    CHECK(text_of(filled().run<sorted>("sort"_arg = 0)) == "12 14");
    static constexpr auto all =
        from<orders> | pdb::order_by_one_of("sort"_arg, day, pdb::desc(buyer)) | order_by(order_id) | select(order_id);
    CHECK(text_of(filled().run<all>("sort"_arg = 0)) == "13 10 11 12 14");
    CHECK(text_of(filled().run<all>("sort"_arg = 1)) == "13 12 10 11 14");
}

TEST_CASE("named rows have fields, and are Hana structs") {
    auto const db = filled();
    static constexpr auto query = from<orders> | pdb::join<customers>() | pdb::where_given(order_id == "id"_arg) |
                                  select(pdb::whole<customers>, as<"next_day">(day + 1));
    auto const row = db.run<query>(pdb::with_names, "id"_arg = std::optional(12)).front();
    CHECK(row["next_day"_field] == 8);
    CHECK(row["customers"_field].name == "Bo");
    auto const& [who, next_day] = row;
    CHECK(who.id + next_day == 10);
    std::string text;
    boost::hana::for_each(row, boost::hana::fuse([&](auto key, auto const& value) {
                              text += key.c_str() + ("=" + text_of(value)) + ";";
                          }));
    CHECK(text == "customers=2/Bo/1;next_day=8;");
    CHECK(db.run<from<customers>>(pdb::with_names).front()["name"_field] == "Ada");
}

TEST_CASE("for_each copies text for a function that asks for strings") {
    static constexpr auto names = from<customers> | select(customer_id, name) | pdb::take(2);
    std::string text;
    filled().for_each<names>([&](int, std::string const& one) { text += one; });
    CHECK(text == "AdaBo");
}

}  // namespace order_system
