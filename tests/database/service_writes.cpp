// Upserts, inserts from queries, row locks, savepoints, checks, partial indexes and wide foreign keys.
#include <algorithm>
#include <numeric>
#include <thread>

#include "database/order_system.hpp"
#include "support/catch.hpp"

namespace order_system {

using namespace pdb::literals;
using pdb::as, pdb::col, pdb::from, pdb::order_by, pdb::select, pdb::where;

namespace {

struct counter {
    int id;
    std::string word;
    int n;
};
constexpr auto count = col<&counter::n>;
constexpr auto is_positive = count > 0;
using plain_counters = pdb::table<"counters", counter, pdb::primary_key<&counter::id>, pdb::generated<&counter::id>,
                                  pdb::unique<&counter::word>>;
using counters = pdb::table<"counters", counter, pdb::primary_key<&counter::id>, pdb::generated<&counter::id>,
                            pdb::unique<&counter::word>, pdb::check_constraint<"positive", is_positive>>;
constexpr auto count_word = pdb::insert_into<counters> | pdb::on_conflict<&counter::word>() |
                            pdb::assign<&counter::n>(count + pdb::incoming<&counter::n>) | select(count);
constexpr auto words = from<counters> | select(col<&counter::word>, count) | order_by(col<&counter::word>);

struct job {
    int id;
    std::string key;
    std::optional<int> worker;
};
constexpr auto is_waiting = pdb::is_null(col<&job::worker>);
using jobs =
    pdb::table<"jobs", job, pdb::primary_key<&job::id>, pdb::partial<pdb::index<"waiting", &job::id>, is_waiting>,
               pdb::partial<pdb::unique_index<"one_waiting", &job::key>, is_waiting>>;
constexpr auto next_job =
    from<jobs> | where(is_waiting) | order_by(col<&job::id>) | pdb::take(1) | pdb::for_update(pdb::skip_locked);
constexpr auto claim = next_job | pdb::assign<&job::worker>("me"_arg) | select(col<&job::id>);
static_assert(pdb::must_use_index<claim, "waiting"> && !pdb::may_scan<claim> && pdb::plan_of<claim>.sorts == 0);

}  // namespace

TEST_CASE("an upsert updates the row that has the unique key") {
    auto db = pdb::test::empty_database<pdb::schema_of<counters>>();
    auto const add = [&](std::vector<counter> const& some) { return text_of(db.run<count_word>(pdb::objects(some))); };
    CHECK(add({{0, "a", 1}, {0, "b", 2}}) == "1 2");
    CHECK(add({{0, "b", 5}, {0, "c", 1}}) == "7 1");
    CHECK(state_of([&] { add({{0, "d", 1}, {0, "d", 1}}); }) == "21000");
    CHECK(state_of([&] { add({{0, "a", 1}, {0, "e", 0}}); }) == "23514");
    CHECK(state_of([&] { add({{1, "f", 1}}); }) == "23505");
    static constexpr auto if_new = pdb::insert_into<counters> | pdb::on_conflict<>();
    CHECK(db.run<if_new>(pdb::objects(counter{0, "a", 9})) == 0);
    static constexpr auto if_larger = pdb::insert_into<counters> | pdb::on_conflict<&counter::word>() |
                                      pdb::assign<&counter::n>(pdb::incoming<&counter::n>) |
                                      where(pdb::incoming<&counter::n> > count);
    CHECK(db.run<if_larger>(pdb::objects(std::vector<counter>{{0, "b", 3}, {0, "c", 3}})) == 1);
    CHECK(text_of(db.run<words>()) == "a,1 b,7 c,3");
}

TEST_CASE("concurrent upserts lose no count") {
    auto db = pdb::test::empty_database<pdb::schema_of<counters>>();
    {
        std::vector<std::jthread> writers(4);
        for (auto& writer : writers) {
            writer = std::jthread([&] {
                for (int i = 0; i < 150; ++i)
                    db.run<count_word>(pdb::objects(std::vector<counter>{{0, std::to_string(i % 3), 1}}));
            });
        }
    }
    CHECK(text_of(db.run<words>()) == "0,200 1,200 2,200");
}

TEST_CASE("a query's rows are inserted by name, and the other members get their defaults") {
    auto db = pdb::test::reopened<pdb::schema_of<customers, orders, lines, counters>>(filled());
    static constexpr auto tally = from<lines> | pdb::group_by(item) |
                                  select(as<"n">(pdb::sum(quantity)), as<"word">(item)) | pdb::insert_into<counters>;
    CHECK(db.run<tally>() == 4);
    CHECK(state_of([&] { db.run<tally>(); }) == "23505");
    static constexpr auto copy =
        from<counters> | select(as<"word">(pdb::upper(col<&counter::word>)), count) | pdb::insert_into<counters>;
    CHECK(db.run<copy>() == 4);
    CHECK(text_of(db.run<words>()) == "GLUE,2 NAIL,25 SAW,3 VISE,1 glue,2 nail,25 saw,3 vise,1");
}

TEST_CASE("locked rows are skipped, refused or shared") {
    auto db = pdb::test::empty_database<pdb::schema_of<jobs>>();
    db.insert(std::vector<job>{{1, "a", 7}, {2, "a", {}}, {3, "b", {}}});
    static constexpr auto by_id = from<jobs> | where(col<&job::id> == "id"_arg);
    static constexpr auto at_once = by_id | pdb::for_update(pdb::nowait);
    static constexpr auto shared = by_id | pdb::for_share(pdb::nowait);
    auto first = db.begin(), second = db.begin();
    CHECK(text_of(first.run<next_job>()) == "2/a/-");
    CHECK(text_of(second.run<claim>("me"_arg = 8)) == "3");
    CHECK(second.run<claim>("me"_arg = 8).empty());
    CHECK(state_of([&] { second.run<at_once>("id"_arg = 2); }) == "55P03");
    CHECK(first.run<shared>("id"_arg = 1).size() + second.run<shared>("id"_arg = 1).size() == 2);
    CHECK(state_of([&] { second.run<at_once>("id"_arg = 1); }) == "55P03");
    first.rollback();
    CHECK(text_of(second.run<claim>("me"_arg = 8)) == "2");
}

TEST_CASE("workers claim each job once") {
    auto db = pdb::test::empty_database<pdb::schema_of<jobs>>();
    std::vector<int> expected(400), claimed;
    std::iota(expected.begin(), expected.end(), 1);
    for (int const id : expected) db.insert(job{id, std::to_string(id), {}});
    std::vector<std::vector<int>> by_worker(4);
    {
        std::vector<std::jthread> workers;
        workers.reserve(4);
        for (int me = 0; me < 4; ++me) {
            workers.emplace_back([&, me] {
                while (auto const row = db.run<claim>("me"_arg = me).first())
                    by_worker[me].push_back(std::get<0>(*row));
            });
        }
    }
    for (auto const& some : by_worker) claimed.insert(claimed.end(), some.begin(), some.end());
    std::ranges::sort(claimed);
    CHECK(claimed == expected);
}

TEST_CASE("a partial index holds the rows of its condition alone") {
    auto old = pdb::test::empty_database<pdb::schema_of<pdb::table<"jobs", job, pdb::primary_key<&job::id>>>>();
    old.insert(std::vector<job>{{1, "a", 7}, {2, "a", {}}});
    auto db = pdb::test::reopened<pdb::schema_of<jobs>>(old);
    CHECK(state_of([&] { db.insert(job{3, "a", {}}); }) == "23505");
    db.insert(job{3, "a", 7});
    static constexpr auto by_key = from<jobs> | where(col<&job::key> == "a") | select(col<&job::id>);
    static constexpr auto waiting = by_key | where(is_waiting);
    static_assert(pdb::scans<by_key> && pdb::must_use_index<waiting, "one_waiting">);
    CHECK(text_of(db.run<by_key>()) == "1 2 3");
    CHECK(text_of(db.run<waiting>()) == "2");
    CHECK_NOTHROW(pdb::test::reopened<pdb::schema_of<jobs>>(db, false));
}

TEST_CASE("a new check is tested against the rows that exist") {
    auto old = pdb::test::empty_database<pdb::schema_of<plain_counters>>();
    old.insert(counter{0, "a", 0});
    CHECK(state_of([&] { pdb::test::reopened<pdb::schema_of<counters>>(old); }) == "23514");
    CHECK(state_of([&] { pdb::test::reopened<pdb::schema_of<counters>>(old, false); }) == "42704");
    old.update(counter{1, "a", 1});
    auto const db = pdb::test::reopened<pdb::schema_of<counters>>(old);
    CHECK(state_of([&] { old.update(counter{1, "a", -1}); }) == "23514");
    static constexpr auto is_large = count > 100;
    using changed = pdb::table<"counters", counter, pdb::check_constraint<"positive", is_large>>;
    CHECK(state_of([&] { pdb::test::reopened<pdb::schema_of<changed>>(old); }) == "42804");
}

TEST_CASE("a savepoint undoes writes and releases locks") {
    auto db = pdb::test::empty_database<pdb::schema_of<jobs>>();
    db.insert(job{1, "a", {}});
    auto tx = db.begin();
    tx.insert(job{2, "b", 1});
    auto const outer = tx.savepoint();
    tx.run<claim>("me"_arg = 5);
    auto const inner = tx.savepoint();
    CHECK(db.run<next_job>().empty());
    tx.rollback_to(outer);
    CHECK(db.run<next_job>().size() == 1);
    CHECK(state_of([&] { tx.rollback_to(inner); }) == "3B001");
    CHECK(state_of([&] { db.begin().rollback_to(outer); }) == "3B001");
    tx.insert(job{3, "c", 1});
    tx.rollback_to(outer);
    tx.insert(job{4, "d", 1});
    tx.release(outer);
    CHECK(state_of([&] { tx.release(outer); }) == "3B001");
    tx.commit();
    CHECK(text_of(db.run<from<jobs>>()) == "1/a/- 2/b/1 4/d/1");
    CHECK(state_of([&] { static_cast<void>(tx.savepoint()); }) == "25P01");
}

namespace {

struct refund {
    pdb::uuid id;
    std::optional<int> order_id, number;
};
using refunds =
    pdb::table<"refunds", refund, pdb::primary_key<&refund::id>, pdb::generated<&refund::id>,
               pdb::on_delete_set_null<pdb::foreign_key<pdb::members_of<refund, &refund::order_id, &refund::number>,
                                                        pdb::members_of<line, &line::order_id, &line::number>>>>;

}  // namespace

TEST_CASE("a foreign key has several columns, and a uuid is generated") {
    auto db = pdb::test::reopened<pdb::schema_of<customers, orders, lines, refunds>>(filled());
    CHECK(state_of([&] { db.insert(refund{{}, 11, 2}); }) == "23503");
    pdb::uuid const first = db.insert(refund{{}, 10, 2}), second = db.save(refund{{}, 12, 1});
    CHECK(first != second);
    db.erase<lines>(10, 2);
    CHECK(db.find<refunds>(first)->number == std::nullopt);
    static constexpr auto refunded = from<refunds> | pdb::join<lines>() | select(item);
    CHECK(text_of(db.run<refunded>()) == "glue");
}

}  // namespace order_system
