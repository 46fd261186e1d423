// The examples of docs/guides/typed-services.md, in the order of the page.
#include "show.hpp"

#include <phantomdb/hana.hpp>
#include <phantomdb/ranges.hpp>

#include <range/v3/view/take.hpp>

#include <iostream>

namespace pdb = phantomdb;
using namespace pdb::literals;
using pdb::as, pdb::col, pdb::from, pdb::order_by, pdb::select, pdb::where;

struct customer {
    int id;
    std::string name;
    std::optional<int> referrer;
};
struct purchase {
    int id;
    int customer_id;
    int day;
};
struct line {
    int purchase_id;
    int number;
    std::string item;
    int quantity;
};
struct tally {
    std::string item;
    std::int64_t sold;
};
struct job {
    int id;
    int purchase_id;
    int number;
    std::optional<std::string> worker;
};

constexpr auto is_positive = col<&line::quantity> > 0;
constexpr auto is_waiting = pdb::is_null(col<&job::worker>);

using customers = pdb::table<"customers", customer, pdb::primary_key<&customer::id>,
                             pdb::on_delete_set_null<pdb::foreign_key<&customer::referrer, &customer::id>>>;
using purchases =
    pdb::table<"purchases", purchase, pdb::primary_key<&purchase::id>,
               pdb::foreign_key<&purchase::customer_id, &customer::id>, pdb::index<"by_day", &purchase::day>>;
using lines =
    pdb::table<"lines", line, pdb::primary_key<&line::purchase_id, &line::number>,
               pdb::foreign_key<&line::purchase_id, &purchase::id>, pdb::check_constraint<"positive", is_positive>>;
using tallies = pdb::table<"tallies", tally, pdb::unique<&tally::item>>;
using jobs =
    pdb::table<"jobs", job, pdb::primary_key<&job::id>, pdb::partial<pdb::index<"waiting", &job::id>, is_waiting>,
               pdb::foreign_key<pdb::members_of<job, &job::purchase_id, &job::number>,
                                pdb::members_of<line, &line::purchase_id, &line::number>>>;

constexpr auto count_sales = from<lines> | pdb::group_by(col<&line::item>) |
                             select(col<&line::item>, as<"sold">(pdb::sum(col<&line::quantity>))) |
                             pdb::insert_into<tallies>;
constexpr auto add_sale = pdb::insert_into<tallies> | pdb::on_conflict<&tally::item>() |
                          pdb::assign<&tally::sold>(col<&tally::sold> + pdb::incoming<&tally::sold>) |
                          select(col<&tally::item>, col<&tally::sold>);
constexpr auto claim = from<jobs> | where(is_waiting) | order_by(col<&job::id>) | pdb::take(1) |
                       pdb::for_update(pdb::skip_locked) | pdb::assign<&job::worker>("me"_arg) | select(col<&job::id>);
static_assert(pdb::must_use_index<claim, "waiting">);
struct position {
    std::string item;
    int quantity;
};
struct invoice {
    int id;
    customer buyer;
    std::vector<position> positions;
};

constexpr auto invoices = from<purchases> | order_by(col<&purchase::day>, col<&purchase::id>) |
                          pdb::after("cursor"_arg) | pdb::take(2) |
                          select(col<&purchase::id>, as<"buyer">(pdb::one<customers>()),
                                 as<"positions">(pdb::many<lines>(select(col<&line::item>, col<&line::quantity>))));
static_assert(not pdb::may_scan<invoices>);

constexpr auto per_purchase = from<lines> | pdb::group_by(col<&line::purchase_id>) |
                              select(col<&line::purchase_id>, as<"pieces">(pdb::sum(col<&line::quantity>)));
using sizes = pdb::view<"sizes", per_purchase>;

constexpr auto trend = from<purchases> | pdb::join<sizes>(sizes::col<"purchase_id"> == col<&purchase::id>) |
                       select(col<&purchase::id>,
                              pdb::over(pdb::rank(), pdb::partition_by(col<&purchase::customer_id>),
                                        order_by(pdb::desc(sizes::col<"pieces">))),
                              pdb::over(pdb::max(sizes::col<"pieces">), order_by(col<&purchase::id>),
                                        pdb::rows_between(pdb::preceding(1), pdb::current_row))) |
                       order_by(col<&purchase::id>);
struct step {
    int id;
    int depth;
};
using chain = pdb::table<"chain", step>;
constexpr auto referred =
    from<chain> | pdb::with_recursive<chain>(pdb::union_all(
                      from<customers> | where(col<&customer::id> == "first"_arg) | select(col<&customer::id>, 0),
                      from<chain> | pdb::join<customers>(col<&customer::referrer> == col<&step::id>) |
                          select(col<&customer::id>, col<&step::depth> + 1)));
constexpr auto never_bought =
    pdb::except(from<customers> | select(col<&customer::id>), from<purchases> | select(col<&purchase::customer_id>));
constexpr auto matched = from<tallies> | pdb::full_join<lines>(col<&line::quantity> == col<&tally::sold>) |
                         select(col<&tally::item>, col<&line::item>);
constexpr auto names = from<customers> | select(col<&customer::id>, as<"loud">(pdb::upper(col<&customer::name>)));

int main() {
    auto db = pdb::open<pdb::strict_schema_of<customers, purchases, lines, tallies, jobs>>("store.phantom");
    db.insert(std::vector<customer>{{1, "Ada", {}}, {2, "Bo", 1}, {3, "Cy", 2}});
    db.insert(std::vector<purchase>{{10, 1, 5}, {11, 1, 7}, {12, 2, 7}});
    db.insert(std::vector<line>{{10, 1, "nail", 5}, {10, 2, "saw", 1}, {11, 1, "nail", 20}, {12, 1, "glue", 2}});
    db.insert(std::vector<job>{{1, 10, 1, "Eve"}, {2, 10, 2, {}}, {3, 11, 1, {}}});

    show(db.run<count_sales>());

    show(db.run<add_sale>(pdb::objects(std::vector<tally>{{"saw", 2}, {"vise", 1}})));

    show(db.run<claim>("me"_arg = "Finn"));

    db.transact([](auto& tx) {
        auto const before = tx.savepoint();
        tx.insert(customer{4, "Di", {}});
        tx.rollback_to(before);
        tx.insert(customer{5, "Ed", {}});
    });

    auto const first = db.run<invoices>(pdb::into<invoice>);
    for (invoice const& one : first)
        std::cout << one.id << " " << one.buyer.name << " " << one.positions.size() << "\n";
    std::cout << db.run<invoices>(pdb::into<invoice>, "cursor"_arg = first.cursor()).front().id << "\n";

    show_ordered(db.run<trend>());

    for (step const& row : db.run<referred>("first"_arg = 1)) show(row.id, row.depth);

    show(db.run<never_bought>());

    show(db.run<matched>());

    for (auto const& row : db.stream<names>(pdb::with_names) | ranges::views::take(2)) {
        std::cout << row["loud"_field] << ":";
        boost::hana::for_each(boost::hana::keys(row), [](auto key) { std::cout << " " << key.c_str(); });
        std::cout << "\n";
    }
}
