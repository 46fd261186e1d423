// Results as lazy views, and ranges as the input of writes.
#include <phantomdb/database/rows.hpp>
#include <phantomdb/ranges.hpp>

#include <range/v3/range/conversion.hpp>
#include <range/v3/view/filter.hpp>
#include <range/v3/view/generate_n.hpp>
#include <range/v3/view/take.hpp>
#include <range/v3/view/transform.hpp>

#include <list>
#include <ranges>

#include "database/order_system.hpp"
#include "support/catch.hpp"

namespace order_system {

using namespace pdb::literals;
using pdb::from, pdb::select, pdb::where;

namespace {

auto numbered(int count) {
    return ranges::views::generate_n(
        [id = 0]() mutable { return ++id, customer{id, "customer " + std::to_string(id), {}}; },
        static_cast<std::size_t>(count));
}

// It fails at the row that `stop` names.
constexpr auto fragile =
    from<customers> | where(name != "not"_arg) | select(customer_id, 1 / (customer_id - "stop"_arg));

}  // namespace

TEST_CASE("a stream throws only for a row that is taken") {
    auto db = pdb::test::empty_database<tables>();
    db.insert(numbered(5000));
    auto const open = [&](int stop) {
        return db.stream<fragile>("stop"_arg = stop, "not"_arg = std::string_view(std::string(40, 'x')));
    };
    static_assert(ranges::view_<decltype(open(0))> && std::ranges::view<decltype(open(0))> &&
                  std::ranges::input_range<decltype(open(0))>);
    auto const id = [](auto const& row) { return std::get<0>(row); };
    CHECK(text_of(open(11) | ranges::views::take(10) | ranges::views::transform(id) | ranges::to_vector) ==
          "[1 2 3 4 5 6 7 8 9 10]");
    CHECK(text_of(open(2) | ranges::views::take(1) | ranges::views::transform(id) | ranges::to_vector) == "[1]");
    int count = 0;
    CHECK(state_of([&] {
              for (int const one : open(3000) | std::views::transform(id)) count = one;
          }) == "22012");
    CHECK(count == 2999);
    CHECK(state_of([&] { open(1); }) == "22012");
}

TEST_CASE("a stream keeps its snapshot, and its database") {
    std::optional db(filled());
    auto names = db->stream<from<customers>>();
    db->erase<customers>(4);
    db->insert(customer{5, "Eve", {}});
    db.reset();
    CHECK(text_of(names) == "1/Ada/- 2/Bo/1 3/Cy/2 4/Di/1");
    CHECK(names.begin() == names.end());
}

TEST_CASE("any input range is inserted, saved or queried") {
    auto db = pdb::test::empty_database<tables>();
    std::list<customer> people{{1, "Ada", {}}, {2, "Bo", 1}, {3, "Cy", 1}};
    auto const is_referred = [](customer const& one) { return one.referrer.has_value(); };
    db.insert(people | std::views::filter(is_referred));
    CHECK(db.run<from<customers>>().size() == 2);
    people.back().name = "Cyril";
    db.save(people);
    db.save<&customer::referrer>(numbered(4));
    CHECK(text_of(db.run<from<customers>>()) == "1/Ada/- 2/Bo/- 3/Cyril/- 4/customer 4/-");
    static constexpr auto add = pdb::insert_into<customers> | pdb::on_conflict<&customer::id>();
    CHECK(db.run<add>(pdb::objects(numbered(6))) == 2);
    CHECK(text_of(pdb::from_rows(people | ranges::views::filter(is_referred)).run<from<customers>>()) ==
          "2/Bo/1 3/Cyril/1");
    CHECK(ranges::distance(db.run<from<customers>>() | ranges::views::take(4)) == 4);
}

}  // namespace order_system
