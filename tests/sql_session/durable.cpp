#include "sql_session/stage.hpp"
#include "support/process.hpp"

#include <sys/wait.h>
#include <unistd.h>

using namespace phantomdb;
using namespace phantomdb::test;

TEST_CASE("what was committed is there after opening again") {
    temporary_folder folder;
    {
        sql::instance store = sql::instance::open(folder.path() / "data");
        sql::session session(store, {});
        auto run = [&](std::string const& text) { return stage::run(session, text); };
        REQUIRE(run("create table t (id serial primary key, b text default 'none', c int check (c > 0))").ok());
        REQUIRE(run("insert into t (c) values (1), (2)").ok());
        REQUIRE(run("create table heap (a int)").ok());
        REQUIRE(run("insert into heap values (1), (2), (3)").ok());
        REQUIRE(run("create view v as select id, c from t").ok());
        REQUIRE(run("create index on t (c)").ok());
        REQUIRE(run("create role reader login password 'secret'").ok());
        REQUIRE(run("alter table t add column d int default 42").ok());
        REQUIRE(run("create table parent (a int, check (a > 0) no inherit)").ok());
        REQUIRE(run("create table child () inherits (parent); insert into child values (0)").ok());
        REQUIRE(run("begin").ok());
        REQUIRE(run("create table never (a int)").ok());
        REQUIRE(run("insert into t (c) values (3)").ok());
    }
    sql::instance store = sql::instance::open(folder.path() / "data");
    CHECK(store.password_set());
    CHECK(store.find_role("reader"));
    sql::session session(store, {});
    auto rows = [&](std::string const& text) { return stage::flat(stage::run(session, text)); };
    CHECK(rows("select id, b, c, d from t order by id") == "1,none,1,42|2,none,2,42");
    CHECK(rows("select * from v order by id") == "1,1|2,2");
    CHECK(rows("insert into heap values (4) returning a") == "4");
    CHECK(rows("select count(*) from heap") == "4");
    CHECK(stage::run(session, "insert into t (c) values (0)").sqlstate == "23514");
    CHECK(stage::run(session, "select * from never").sqlstate == "42P01");
    CHECK(rows("select a from parent") == "0");
    CHECK(rows("select attislocal::text, attinhcount from pg_attribute where attrelid = 'child'::regclass") ==
          "false,1");
    CHECK(rows("select connoinherit::text from pg_constraint where conname = 'parent_a_check'") == "true");
    // A restart may skip numbers but must not give one again.
    CHECK(std::stoi(rows("insert into t (c) values (9) returning id")) > 2);
    CHECK(rows("select count(*) from pg_indexes where tablename = 't'") == "2");
}

TEST_CASE("rows without a key are not overwritten after a deletion that was rolled back") {
    std::string const removal = GENERATE("delete from heap", "truncate heap");
    temporary_folder folder;
    {
        sql::instance store = sql::instance::open(folder.path() / "data");
        sql::session session(store, {});
        REQUIRE(stage::run(session, "create table heap (a int); insert into heap values (1), (2), (3)").ok());
    }
    sql::instance store = sql::instance::open(folder.path() / "data");
    sql::session session(store, {});
    REQUIRE(stage::run(session, "begin; " + removal + "; insert into heap values (9); rollback").ok());
    REQUIRE(stage::run(session, "insert into heap values (4)").ok());
    CHECK(stage::flat(stage::run(session, "select a from heap order by a")) == "1|2|3|4");
}

TEST_CASE("one process has a directory at a time") {
    temporary_folder folder;
    sql::instance first = sql::instance::open(folder.path() / "data");
    sql::instance const again = sql::instance::open(folder.path() / "data");  // within it, all share what is open
    CHECK(&again.shared() == &first.shared());
    pid_t const other = ::fork();
    if (other == 0) {
        try {
            sql::instance::open(folder.path() / "data");
        } catch (error const& refused) {
            ::_exit(refused.code == errc::lock_file_exists ? 7 : 8);
        }
        ::_exit(0);
    }
    int status = 0;
    ::waitpid(other, &status, 0);
    CHECK(WEXITSTATUS(status) == 7);
}

TEST_CASE("unknown databases and roles are refused") {
    sql::instance store = sql::instance::in_memory();
    sql::session_options options;
    options.database = "nope";
    CHECK_THROWS_AS(sql::session(store, options), error);
    options.database = "postgres";
    options.user = "nobody";
    CHECK_THROWS_AS(sql::session(store, options), error);
}
