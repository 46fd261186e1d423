// A cursor fails where it could return neither PostgreSQL's rows nor those of one later snapshot.
#include "sql_session/stage.hpp"
#include "support/catch.hpp"

#include <string>
#include <utility>

using namespace phantomdb;

namespace {

constexpr char const* cursor_tables = R"(
    create table job (id int primary key, state text); insert into job select i, 'new' from generate_series(1, 5) i;
    create table wanted (state text); insert into wanted values ('new'); create sequence s)";

}  // namespace

TEST_CASE("a cursor restarts only if the later snapshot begins with the rows that it has returned") {
    auto const fetch_after = [](std::string const& columns, std::string const& change) {
        test::stage s;
        REQUIRE(s.run(cursor_tables).ok());
        REQUIRE(s.run("begin; declare c cursor for select " + columns +
                      " from job where state in (select state from wanted) order by id for update; fetch 2 from c")
                    .ok());
        REQUIRE(test::stage::run(*s.another(), "update job set state = 'done' where id = 3; " + change).ok());
        test::sql_result const result = s.run("fetch all from c");
        return result.ok() ? test::stage::flat(result) : result.sqlstate;
    };
    CHECK(fetch_after("id", "") == "4|5");
    CHECK(fetch_after("id", "insert into job values (6, 'new')") == "4|5|6");
    CHECK(fetch_after("id", "insert into job values (0, 'new')") == "40001");
    CHECK(fetch_after("id", "delete from wanted") == "40001");
    CHECK(fetch_after("id", "alter table wanted add extra int") == "40001");
    CHECK(fetch_after("id, nextval('s')", "") == "40001");
}

TEST_CASE("WHERE CURRENT OF fails after another transaction has truncated or rewritten the table") {
    for (auto const& [change, sqlstate] :
         {std::pair{"truncate job; insert into job values (1, 'other')", "40001"},
          std::pair{"alter table job alter id type int using id - 1", "40001"}, std::pair{"truncate wanted", ""}}) {
        INFO(change);
        test::stage s;
        REQUIRE(s.run(cursor_tables).ok());
        REQUIRE(s.run("begin; declare c cursor for select * from job; fetch c").ok());
        REQUIRE(test::stage::run(*s.another(), change).ok());
        CHECK(s.run("delete from job where current of c").sqlstate == sqlstate);
    }
}

TEST_CASE("FETCH fails after a change of a setting that the cursor's expressions read") {
    for (auto const& [expression, setting] :
         {std::pair{"(now() + id * interval '1 h')::date", "timezone = 'Pacific/Apia'"},
          std::pair{"(date '2020-01-02' + id)::text", "datestyle = german"},
          std::pair{"concat(id * interval '1 h')", "intervalstyle = iso_8601"},
          std::pair{"(id / 3::float8)::text", "extra_float_digits = -5"},
          std::pair{"decode(id::text, 'escape')::text", "bytea_output = escape"}}) {
        INFO(setting);
        test::stage s;
        REQUIRE(s.run(cursor_tables).ok());
        REQUIRE(s.run("begin; declare c cursor for select " + std::string(expression) + " from job; fetch c").ok());
        REQUIRE(s.run("set local " + std::string(setting)).ok());
        CHECK(s.run("fetch c").sqlstate == "0A000");
    }
}

TEST_CASE("a cursor that computes its rows in advance fails after a change of a setting that it reads") {
    for (std::string const opening :
         {"declare c cursor for select now()::text from pg_class",
          "do $$ declare c cursor for select now()::text from job order by state; begin open c; end $$"}) {
        INFO(opening);
        test::stage s;
        REQUIRE(s.run(cursor_tables).ok());
        CHECK(s.run("begin; " + opening + "; set local bytea_output = escape; fetch c; rollback").ok());
        REQUIRE(s.run("begin; " + opening + "; set local timezone = 'Pacific/Apia'").ok());
        CHECK(s.run("fetch c").sqlstate == "0A000");
    }
}
