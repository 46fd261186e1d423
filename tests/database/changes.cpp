#include <phantomdb/phantomdb.hpp>

#include "database/empty_database.hpp"
#include "support/catch.hpp"

#include <thread>

namespace pdb = phantomdb;
using namespace pdb::literals;

namespace {

struct project {
    int id;
    std::string name;
};
struct task {
    int id;
    int project_id;
    std::string title;
    int priority = 0;
    std::optional<std::string> status{};
};
struct remark {
    int id;
    int task_id;
    std::string text;
};
struct event {  // a table without primary key
    int kind;
    std::string text;
};
struct changed {
    std::string title;
    int priority;
};

using projects = pdb::table<"projects", project, pdb::primary_key<&project::id>>;
using tasks =
    pdb::table<"tasks", task, pdb::primary_key<&task::id>, pdb::unique<&task::title>,
               pdb::foreign_key<&task::project_id, &project::id>, pdb::index<"tasks_by_priority", &task::priority>>;
using remarks = pdb::table<"remarks", remark, pdb::primary_key<&remark::id>,
                           pdb::cascading_foreign_key<&remark::task_id, &task::id>>;
using events = pdb::table<"events", event>;
using board = pdb::schema_of<projects, tasks, remarks, events>;

constexpr auto finish =
    pdb::from<tasks> | pdb::where(pdb::col<&task::project_id> == "project"_arg) | pdb::assign<&task::status>("done");
constexpr auto raise_priority = pdb::from<tasks> |
                                pdb::where(pdb::between(pdb::col<&task::priority>, "from"_arg, 1000)) |
                                pdb::assign<&task::priority>(pdb::col<&task::priority> + 10) |
                                pdb::assign<&task::status>(pdb::cast<std::string>(pdb::col<&task::priority>)) |
                                pdb::select(pdb::col<&task::id>, pdb::col<&task::priority>, pdb::col<&task::status>);
constexpr auto drop = pdb::from<tasks> | pdb::where(pdb::col<&task::id> == "id"_arg) | pdb::erase();
constexpr auto drop_project = pdb::from<projects> | pdb::where(pdb::col<&project::id> == "id"_arg) | pdb::erase() |
                              pdb::select(pdb::col<&project::name>);
constexpr auto all_of = pdb::from<tasks> | pdb::order_by(pdb::col<&task::id>);

auto filled() {
    auto db = pdb::test::empty_database<board>();
    db.insert(std::vector<project>{{1, "House"}, {2, "Garden"}, {3, "Empty"}});
    db.insert(std::vector<task>{{1, 1, "Roof", 5}, {2, 1, "Door", 1}, {3, 2, "Hedge", 2}, {4, 2, "Pond", 7}});
    db.insert(std::vector<remark>{{1, 1, "leaks"}, {2, 1, "still leaks"}, {3, 3, "grows"}});
    return db;
}

/// The SQLSTATE that a call fails with.
template <class Call>
std::string refusal_of(Call&& call) {
    try {
        call();
    } catch (pdb::error const& e) {
        return std::string(e.code.view());
    }
    return "none";
}

}  // namespace

TEST_CASE("an update gives the number of its rows, or what it selects of them") {
    static_assert(not pdb::scans<drop>);
    static_assert(pdb::must_use_index<raise_priority, "tasks_by_priority">);
    auto db = filled();
    std::size_t const done = db.run<finish>("project"_arg = 1);
    CHECK(done == 2);
    CHECK(db.find<tasks>(1)->status == "done");
    CHECK_FALSE(db.find<tasks>(3)->status);
    CHECK(db.run<finish>("project"_arg = 3) == 0);

    // Rows move up in the very index they are found by: each is met once, and both values are made of the row as it was.
    auto raised = db.run<raise_priority>("from"_arg = 2).to_vector();
    using row = std::tuple<int, int, std::optional<std::string>>;
    REQUIRE(raised.size() == 3);
    if (db.untyped().remote() != nullptr)  // A server chooses its own plan.
        std::ranges::sort(raised, {}, [](row const& one) { return std::get<1>(one); });
    CHECK(raised[0] == row(3, 12, "2"));
    CHECK(raised[1] == row(1, 15, "5"));
    CHECK(raised[2] == row(4, 17, "7"));
    CHECK(db.find<tasks>(1)->priority == 15);
    CHECK(db.find<tasks>(2)->priority == 1);
    CHECK(db.run<raise_priority>("from"_arg = 12).size() == 3);

    auto const named = db.run<raise_priority>("from"_arg = 27);
    CHECK(named.size() == 1);
}

TEST_CASE("keys hold, and a refused change changes nothing") {
    auto db = filled();
    static constexpr auto rename = pdb::from<tasks> | pdb::assign<&task::title>("one"_arg);
    CHECK(refusal_of([&] { db.run<rename>("one"_arg = "same"); }) == "23505");
    CHECK(db.find<tasks>(1)->title == "Roof");
    static constexpr auto move = pdb::from<tasks> | pdb::assign<&task::project_id>("to"_arg);
    CHECK(refusal_of([&] { db.run<move>("to"_arg = 9); }) == "23503");
    CHECK(refusal_of([&] { db.run<drop_project>("id"_arg = 1); }) == "23503");
    CHECK(std::get<0>(db.run<drop_project>("id"_arg = 3).front()) == "Empty");
    CHECK_FALSE(db.find<projects>(3));

    CHECK(db.run<drop>("id"_arg = 1) == 1);  // takes two remarks along
    CHECK(db.run<drop>("id"_arg = 1) == 0);
    CHECK_FALSE(db.find<remarks>(1));
    CHECK(db.find<remarks>(3));

    static constexpr auto renumber =
        pdb::from<tasks> | pdb::where(pdb::col<&task::id> == 4) | pdb::assign<&task::id>(40);
    CHECK(db.run<renumber>() == 1);
    CHECK(db.find<tasks>(40)->title == "Pond");
    CHECK_FALSE(db.find<tasks>(4));
}

TEST_CASE("changes belong to their transaction") {
    auto db = filled();
    auto tx = db.begin();
    CHECK(tx.run<finish>("project"_arg = 1) == 2);
    CHECK(tx.run<drop>("id"_arg = 3) == 1);
    CHECK(tx.run<all_of>().size() == 3);
    CHECK(tx.run<finish>("project"_arg = 1) == 2);
    CHECK(db.run<all_of>().size() == 4);
    tx.rollback();
    CHECK(db.run<all_of>().size() == 4);
    CHECK_FALSE(db.find<tasks>(1)->status);
    db.transact([](auto& own) {
        own.insert(task{5, 3, "Shed"});
        CHECK(own.template run<finish>("project"_arg = 3) == 1);
    });
    CHECK(db.find<tasks>(5)->status == "done");
}

TEST_CASE("a joined row is changed once, however many partners it has") {
    auto db = filled();
    static constexpr auto remarked = pdb::from<tasks> | pdb::join<remarks>() |
                                     pdb::assign<&task::priority>(pdb::col<&task::priority> + 1) |
                                     pdb::select(pdb::col<&task::title>, pdb::col<&task::priority>);
    CHECK(db.run<remarked>().size() == 2);
    CHECK(db.find<tasks>(1)->priority == 6);
    auto const views = db.run<remarked>(pdb::into<changed>).to_vector();
    REQUIRE(views.size() == 2);
    CHECK(views[0].priority == (views[0].title == "Roof" ? 7 : 4));
    static constexpr auto of_project = pdb::from<tasks> | pdb::join<projects>() |
                                       pdb::where(pdb::col<&project::name> == "name"_arg) | pdb::erase() |
                                       pdb::select(pdb::col<&task::title>, pdb::col<&project::name>);
    auto const gone = db.run<of_project>("name"_arg = "Garden").to_vector();
    REQUIRE(gone.size() == 2);
    CHECK(std::get<1>(gone[0]) == "Garden");
    CHECK(db.run<all_of>().size() == 2);
}

TEST_CASE("rows without a primary key are changed, too") {
    auto db = pdb::test::empty_database<board>();
    db.insert(std::vector<event>{{1, "a"}, {1, "a"}, {2, "b"}});
    static constexpr auto clear =
        pdb::from<events> | pdb::where(pdb::like(pdb::col<&event::text>, "a%")) | pdb::erase();
    CHECK(db.run<clear>() == 2);
    CHECK(db.run<clear>() == 0);
}

TEST_CASE("updates of one row from several threads all count") {
    auto db = filled();
    static constexpr auto up = pdb::from<tasks> | pdb::where(pdb::col<&task::id> == 2) |
                               pdb::assign<&task::priority>(pdb::col<&task::priority> + 1);
    auto work = [&] {
        for (int i = 0; i < 200; ++i) db.run<up>();
    };
    std::thread first(work), second(work);
    first.join(), second.join();
    CHECK(db.find<tasks>(2)->priority == 401);
}

TEST_CASE("the SQL of a change") {
    CHECK(pdb::to_sql<finish>() == "update tasks set status = 'done' where project_id = $1");
    CHECK(pdb::to_sql<drop_project>() == "delete from projects where id = $1 returning name");
    static constexpr auto joined =
        pdb::from<tasks> | pdb::join<projects>() | pdb::where(pdb::col<&project::name> == "x") |
        pdb::assign<&task::priority>(pdb::col<&task::priority> * 2) | pdb::assign<&task::status>(std::nullopt);
    CHECK(pdb::to_sql<joined>() ==
          "update tasks set priority = tasks.priority * 2, status = null from projects where tasks.project_id = "
          "projects.id "
          "and projects.name = 'x'");
    CHECK(pdb::explain<drop>() == "erase\n  primary key of tasks\ndelete from tasks where id = $1\n");
}
