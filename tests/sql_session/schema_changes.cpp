/// @file Tests what scripts cannot compare with PostgreSQL: refusals around DDL and `xmin`, queries with several
/// statements, and the stored form of disabled foreign keys.

#include <phantomdb/schema/catalog_archive.hpp>

#include <future>
#include <string>
#include <vector>

#include "sql_session/stage.hpp"
#include "support/catch.hpp"

using namespace phantomdb;
using namespace phantomdb::test;

TEST_CASE("AND CHAIN outside a transaction block commits nothing") {
    stage s;
    REQUIRE(s.run("create table t (a int)").ok());
    CHECK(s.run("insert into t values (1); commit and chain").sqlstate == "25P01");
    CHECK(s.rows("select count(*) from t") == "0");
}

TEST_CASE("xmin is refused where it would be taken for a transaction id") {
    stage s;
    REQUIRE(s.run("create table t (id int primary key, v int); insert into t values (1, 1);"
                  "create view versions as select id, xmin::text::bigint version from t")
                .ok());
    for (std::string const statement :
         {"select * from t where xmin::text::bigint > 5", "select * from t where xmin::text::int between 1 and 5",
          "select max(xmin::text::bigint) from t", "select * from t order by xmin::text::bigint desc",
          "select age(xmin) from t", "select * from versions where version >= 5",
          "with c as materialized (select xmin x from t union all select xmin from t) select min(x::text) from c",
          "select rank() over (order by version) from versions", "delete from t where xmin::text::bigint < 5",
          "select * from t where xmin::text = (txid_current() % 4294967296)::text"}) {
        INFO(statement);
        CHECK(s.run(statement).sqlstate == "0A000");
    }
    std::string const version = s.rows("select version from versions where id > 0 order by id");
    CHECK(s.run("update t set v = 2 where id < 5 and xmin::text::bigint = " + version).tag == "UPDATE 1");
    CHECK(s.run("update t set v = 3 where id < 5 and xmin = '" + version + "'").tag == "UPDATE 0");
}

TEST_CASE("xmin is refused where it would not cover the columns of a child table") {
    stage s;
    REQUIRE(s.run("create table parent (a int); create table child () inherits (parent); insert into child values (1)")
                .ok());
    CHECK(s.rows("select count(*) from parent p join child c on p.xmin = c.xmin") == "1");
    REQUIRE(s.run("alter table child add b int").ok());
    CHECK(s.run("select xmin from parent").sqlstate == "0A000");
    CHECK(s.run("update parent set a = 2 where xmin = '5'").sqlstate == "0A000");
    CHECK(s.run("delete from parent returning xmin").sqlstate == "0A000");
    CHECK(s.run("select xmin from only parent union all select xmin from child").ok());
}

TEST_CASE("a rewrite goes ahead once the deferred checks of its table pass") {
    stage s;
    REQUIRE(s.run("create table p (id int primary key);"
                  "create table c (id int primary key, p int references p deferrable initially deferred)")
                .ok());
    CHECK(s.run("insert into c values (1, 5); insert into p values (5); alter table c alter id type bigint").ok());
    CHECK(s.run("insert into c values (2, 6); alter table c add note text; insert into p values (6)").ok());
    CHECK(s.run("insert into c values (3, 7); alter table c add later text").sqlstate == "23503");
    CHECK(s.rows("select id from c") == "1|2");
}

TEST_CASE("DDL is refused where stored SQL cannot keep its meaning") {
    stage s;
    REQUIRE(
        s.run("create table a (id int, v int); create table b (id int); create table c (x int);"
              "create function all_a() returns setof a language sql as 'select * from a';"
              "create view through as select v from all_a();"
              "create view merged as select (select count(*) from c where x = id) from a full join b using (id);"
              "create view whole as select b::text from b;"
              "create table d (x int, y int);"
              "create function all_d() returns setof d language sql as 'select * from d';"
              "create view by_position as select first from all_d() d (first);"
              "create table e (k int); create table f (k int);"
              "create function joined() returns bigint language sql return (select count(*) from e join f using (k))")
            .ok());
    for (std::string const statement :
         {"alter table a rename v to w", "alter table c add id int", "alter table b add b int", "alter table d drop x",
          "alter table e rename k to l"}) {
        INFO(statement);
        CHECK(s.run(statement).sqlstate == "2BP01");
    }
    REQUIRE(s.run("create function wide(bigint, bigint) returns int language sql as 'select 1';"
                  "create function narrow(int, int) returns int language sql as 'select 2';"
                  "create operator === (function = wide, leftarg = bigint, rightarg = bigint);"
                  "create view compared as select 1 === 2 result")
                .ok());
    CHECK(s.run("create operator === (function = narrow, leftarg = int, rightarg = int)").sqlstate == "0A000");
    CHECK(s.rows("select * from compared") == "1");
}

TEST_CASE("other sessions wait for an uncommitted restart of a sequence") {
    bool const commits = GENERATE(false, true);
    stage s;
    auto const other = s.another();
    REQUIRE(s.run("create sequence s; select nextval('s')").ok());
    REQUIRE(s.run("begin; alter sequence s restart 100").ok());
    CHECK(stage::run(*other, "set local lock_timeout = 1; select nextval('s')").sqlstate == "55P03");
    auto number =
        std::async(std::launch::async, [&] { return stage::flat(stage::run(*other, "select nextval('s')")); });
    CHECK(s.run(commits ? "commit" : "rollback").ok());
    CHECK(number.get() == (commits ? "100" : "2"));
}

TEST_CASE("only a superuser disables foreign keys") {
    stage s;
    REQUIRE(s.run("create role owner; create table t (id int primary key, parent int references t);"
                  "alter table t owner to owner; set role owner")
                .ok());
    collecting_sink sink(s.session);
    s.session.run("alter table t disable trigger all", sink);
    CHECK(sink.notices == std::vector<std::string>{"foreign keys of table \"t\" are still enforced"});
    CHECK(s.run("insert into t values (1, 2)").sqlstate == "23503");
}

TEST_CASE("a table needs the newest record format only while a foreign key is disabled") {
    schema::table_descriptor table;
    table.foreign_keys.resize(2);
    CHECK(table.archive_version() == 4);
    table.foreign_keys[0].disabled_in_child = table.foreign_keys[1].disabled_in_parent = true;
    auto const keys = codec::unpack<schema::table_descriptor>(codec::pack(table)).foreign_keys;
    CHECK((keys[0].disabled_in_child && !keys[0].disabled_in_parent));
    CHECK((!keys[1].disabled_in_child && keys[1].disabled_in_parent));
}

TEST_CASE("ALTER TABLE can change a column that it has just added") {
    stage s;
    REQUIRE(s.run("create table t (id int); insert into t values (1)").ok());
    REQUIRE(s.run("alter table t add z int not null default 7, alter z drop default, alter z type text").ok());
    CHECK(s.rows("select z || '!' from t") == "7!");
    CHECK(s.run("insert into t values (2)").sqlstate == "23502");
}

TEST_CASE("CREATE TABLE AS warns and uses the base type where an outer join violates a domain") {
    stage s;
    REQUIRE(s.run("create domain required as int not null; create domain positive as int check (value > 0);"
                  "create table t (id int, r required, p positive); insert into t values (1, 1, 1)")
                .ok());
    collecting_sink sink(s.session);
    s.session.run("create table c as select g, r, p from generate_series(1, 3) g left join t on id = g", sink);
    CHECK(sink.notices ==
          std::vector<std::string>{"column \"r\" has the base type of its domain, because it contains null values"});
    CHECK(s.run("update c set g = g + 1").tag == "UPDATE 3");
    CHECK(s.run("update c set p = -1").sqlstate == "23514");
}
