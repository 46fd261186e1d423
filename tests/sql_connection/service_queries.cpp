// The newer clauses as SQL text and as run-time queries, and what typed tables and SQL see of each other's rules.
#include <phantomdb/sql.hpp>

#include "database/order_system.hpp"
#include "support/catch.hpp"

namespace order_system {

using namespace pdb::literals;
using pdb::as, pdb::col, pdb::from, pdb::order_by, pdb::select, pdb::where;

namespace {

std::string ask(pdb::connection& sql, std::string const& query, auto const&... arguments) {
    std::string text;
    for (pdb::sql_row const row : sql.query(query, arguments...)) {
        for (std::size_t i = 0; i < row.size(); ++i) text += row[i].text() + (i + 1 < row.size() ? "|" : ";");
    }
    return text;
}

constexpr auto per_order =
    from<lines> | pdb::group_by(line_order) | select(line_order, as<"total">(pdb::sum(quantity)));
using totals = pdb::view<"totals", per_order>;

struct task {
    int id;
    std::string state;
    std::optional<int> tries;
};
constexpr auto few_tries = col<&task::tries> >= 0 and col<&task::tries> < 4;
constexpr auto is_tried = pdb::is_not_null(col<&task::tries>);
using tasks = pdb::table<"tasks", task, pdb::primary_key<&task::id>, pdb::check_constraint<"few_tries", few_tries>,
                         pdb::partial<pdb::index<"tried", &task::tries>, is_tried>>;

}  // namespace

TEST_CASE("rows keep the names of enum labels and of objects") {
    pdb::connection sql(pdb::instance::in_memory());
    sql.run("create type mood as enum ('sad', 'very glad')");
    auto const rows =
        sql.query("select m, array[m], row(1, m), 'pg_class'::regclass, null::mood from cast('very glad' as mood) m");
    sql.run("drop type mood");
    CHECK(rows[0][0].as<std::string>() == "very glad");
    CHECK(rows[0][1].as<std::vector<std::string>>() == std::vector<std::string>{"very glad"});
    CHECK(rows[0][2].text() + rows[0][3].text() + rows[0][4].text() == "(1,\"very glad\")pg_class");
    CHECK(rows[0][3].as<std::int64_t>() == 1259);
}

TEST_CASE("the SQL of nested results, pages and upserts runs") {
    auto const db = filled();
    pdb::connection sql(db);
    static constexpr auto invoices =
        from<orders> | order_by(pdb::desc(day), order_id) | pdb::after("cursor"_arg) | pdb::take("n"_arg) |
        select(order_id, pdb::one<customers>(select(name)), pdb::many<lines>(select(item, quantity)));
    CHECK(ask(sql, db.to_sql<invoices>(), 2, 7, 11) ==
          R"x(12|(Bo)|{"(glue,2)","(saw,2)"};10|(Ada)|{"(nail,5)","(saw,1)"};)x");
    static constexpr auto rename =
        pdb::insert_into<customers> | pdb::on_conflict<&customer::id>() |
        pdb::assign<&customer::name>(pdb::infix<"||">(name, pdb::incoming<&customer::name>)) |
        where(name != "keep"_arg) | select(name);
    CHECK(ask(sql, db.to_sql<rename>(), "Ada", 2, "b", std::nullopt) == "Bob;");
}

TEST_CASE("run-time queries take views, locks and inserts") {
    auto db = filled();
    CHECK(text_of(db.run(from<orders> | pdb::join<totals>(totals::col<"order_id"> == order_id) |
                         where(totals::col<"total"> > 10) | select(pdb::whole<orders>, totals::col<"total">))) ==
          "11/1/7/2,20");
    CHECK(text_of(db.run(from<orders> | order_by(day) | pdb::take(1) | pdb::for_update(pdb::skip_locked) |
                         pdb::assign<&order::coupon>(5))) == "13/3/2/5");
    CHECK(text_of(db.run(from<customers> | where(customer_id == 1) |
                         select(as<"name">(pdb::upper(name)), as<"id">(customer_id + 8)) |
                         pdb::insert_into<customers>)) == "9/ADA/-");
    CHECK_THROWS_WITH(db.run(from<customers> | select(day)),
                      pdb::test::contains("column `day` of struct `order_system::order` is not in this query"));
    CHECK(state_of([&] { db.run(from<orders> | order_by(order_id) | pdb::after("cursor"_arg)); }) == "42601");
}

TEST_CASE("a program opens the enum, check and partial index that SQL has made") {
    auto const data = pdb::instance::in_memory();
    pdb::connection sql(data);
    sql.run(
        "create type phase as enum ('open', 'done');"
        "create table tasks (note text, id int primary key, tries int constraint few_tries check ((tries >= 0) and "
        "(tries < 4)), state phase not null);"
        "create index tried on tasks (tries) where tries is not null; insert into tasks values ('', 1, 2, 'done')");
    pdb::database<pdb::schema_of<tasks>> db(data, {.migrate = false});
    db.insert(task{2, "open", {}});
    static constexpr auto retried = from<tasks> | where(col<&task::tries> > 1, col<&task::state> == "done");
    static_assert(pdb::must_use_index<retried, "tried">);
    CHECK(text_of(db.run<retried>()) == "1/done/2");
    CHECK(ask(sql, "select id from tasks order by state") == "2;1;");
}

TEST_CASE("SQL obeys the check and the partial index of a program") {
    auto const data = pdb::instance::in_memory();
    pdb::database<pdb::schema_of<tasks>> const db(data);
    pdb::connection sql(data);
    CHECK(state_of([&] { sql.run("insert into tasks values (1, 'open', 4)"); }) == "23514");
    sql.run("insert into tasks values (1, 'open', 3), (2, 'open', null)");
    static constexpr auto tried = from<tasks> | where(is_tried) | order_by(col<&task::tries>);
    static_assert(pdb::must_use_index<tried, "tried">);
    CHECK(text_of(db.run<tried>()) == "1/open/3");
    CHECK(pdb::check(data).empty());
}

TEST_CASE("a typed savepoint also undoes SQL") {
    auto db = filled();
    auto tx = db.begin();
    auto const before = tx.savepoint();
    tx.insert(customer{5, "Ed", {}});
    pdb::connection sql(tx);
    sql.run(
        "set local timezone = 'Asia/Tokyo'; alter table customers add column note text; insert into customers values "
        "(6, 'Fay')");
    tx.rollback_to(before);
    CHECK(ask(sql, "select current_setting('timezone'), * from customers where id >= 4") == "UTC|4|Di|1;");
    tx.insert(customer{7, "Gus", {}});
    tx.release(before);
    tx.commit();
    CHECK(db.run<from<customers>>().size() == 5);
}

}  // namespace order_system
