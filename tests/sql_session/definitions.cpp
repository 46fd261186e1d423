/// @file What definitions and COPY answer where PostgreSQL has no say, or plain scripts no words.
#include "sql_session/stage.hpp"

using namespace phantomdb;
using namespace phantomdb::test;

TEST_CASE("collations have the names of ICU and of the system, whichever locales that has") {
    stage s;
    for (std::string const name : {"en_US", "en_US.utf8", "de_AT.UTF-8", "en-x-icu", "und-x-icu", "sr-Latn-RS-x-icu"}) {
        INFO(name);
        CHECK(s.run("select 1 / ('a' < 'B' collate \"" + name + "\")::int").ok());
    }
    for (std::string const name : {"nonsense", "en", "EN_us", "en_USA", "x-icu", "-x-icu", "c", "_US", ""}) {
        INFO(name);
        if (!name.empty()) CHECK(s.run("create table t(x text collate \"" + name + "\")").sqlstate == "42704");
    }
    CHECK(s.run("create table t(x text collate \"C\", y text collate pg_catalog.\"default\")").ok());
    CHECK(s.run("create index on t(x collate \"und-x-icu\")").ok());
}

TEST_CASE("COPY leaves generated columns out") {
    stage s;
    s.run("create table t(a int, b int generated always as (a * 2) stored, c text)");
    s.run("insert into t(a, c) values (1, 'x'), (2, 'y')");
    auto copied = [&](std::string const& statement) {
        collecting_sink sink(s.session);
        s.session.run(statement, sink);
        return sink.copied;
    };
    CHECK(copied("copy t to stdout") == "1\tx\n2\ty\n");
    CHECK(copied("copy t(c, a) to stdout") == "x\t1\ny\t2\n");
    CHECK(copied("copy (select * from t) to stdout") == "1\t2\tx\n2\t4\ty\n");
    for (std::string const statement : {"copy t(b) to stdout", "copy t(a, b) from stdin"}) {
        auto const answer = s.run(statement);
        CHECK(answer.sqlstate == "42P10");
        CHECK(answer.message == "column \"b\" is a generated column");
        CHECK(answer.detail == "Generated columns cannot be used in COPY.");
    }
    collecting_sink sink(s.session);
    sink.to_copy = {"5\tz\n"};
    s.session.run("copy t from stdin", sink);
    CHECK(s.rows("select * from t order by a") == "1,2,x|2,4,y|5,10,z");
}

TEST_CASE("a role that owns a database stays") {
    stage s;
    s.run("create role keeper");
    s.run("create database kept owner keeper");
    auto const answer = s.run("drop role keeper");
    CHECK(answer.sqlstate == "2BP01");
    CHECK(answer.message == "role \"keeper\" cannot be dropped because some objects depend on it");
    CHECK(answer.detail == "owner of database kept");
    s.run("drop database kept");
    CHECK(s.run("drop role keeper").ok());
}

TEST_CASE("what a clause asks for is not silently left out") {
    stage s;
    auto const said = [&](std::string const& statement) {
        collecting_sink sink(s.session);
        s.session.run(statement, sink);
        return sink.notices;
    };
    s.run("create table t(a int primary key, b int, unique (a, b))");
    CHECK(s.run("create view v with (check_option = local) as select distinct * from t").sqlstate == "0A000");
    CHECK(s.run("create table u(a int, b int, foreign key (a, b) references t(a, b) on delete set null (a, b))").ok());
    CHECK(said("create database d connection limit -1 allow_connections true is_template false locale 'C'").empty());
    CHECK(said("create database e locale 'German_Germany.1252'") ==
          std::vector<std::string>{"text is ordered by its bytes, not as locale \"German_Germany.1252\" says"});
    CHECK(said("alter table u disable trigger all").empty());
    s.run("create table alone(a int)");
    CHECK(said("alter table alone disable trigger all").empty());
}

TEST_CASE("what would miss the rows of children is refused, and works with ONLY") {
    stage s;
    REQUIRE(s.run("create table parent (a int primary key); create table child () inherits (parent);"
                  "create function f() returns trigger language plpgsql as 'begin return null; end';"
                  "create trigger t after delete on parent referencing old table gone execute function f()")
                .ok());
    for (std::string const statement :
         {"merge into %parent using (select) s on true when matched then update set a = 1", "select ctid from %parent",
          "delete from %parent"}) {
        INFO(statement);
        CHECK(s.run(std::string(statement).replace(statement.find('%'), 1, "")).sqlstate == "0A000");
        CHECK(s.run(std::string(statement).replace(statement.find('%'), 1, "only ")).ok());
    }
    CHECK(s.run("update parent set a = 1 where current of c").sqlstate == "0A000");
    CHECK(s.run("create temporary table brief () inherits (parent)").sqlstate == "0A000");
}

TEST_CASE("a change of a parent refuses what would differ from table to table") {
    stage s;
    REQUIRE(
        s.run("create table jobs (_id bigint primary key, doc jsonb); create table urgent () inherits (jobs)").ok());
    for (std::string const statement :
         {"update %jobs set doc = '1' where _id = (select _id from jobs limit 1 for update skip locked)",
          "delete from %jobs where _id in (select _id from jobs order by random() limit 1)",
          "delete from %jobs j using (select _id from jobs limit 1 for update) o where j._id = o._id returning 1"}) {
        INFO(statement);
        CHECK(s.run(std::string(statement).replace(statement.find('%'), 1, "")).sqlstate == "0A000");
        CHECK(s.run(std::string(statement).replace(statement.find('%'), 1, "only ")).ok());
    }
    CHECK(s.run("select * from phantom.find('jobs')").sqlstate == "0A000");
    REQUIRE(s.run("alter table urgent no inherit jobs").ok());
    CHECK(s.run("select * from phantom.find('jobs')").ok());
}

TEST_CASE("with many children, a long condition reaches each scan, and a change does not grow without end") {
    stage s;
    REQUIRE(s.run("create table parent (a int)").ok());
    std::string list = "0";
    for (int i = 1; i < 40; ++i) list += ", " + std::to_string(i);
    int children = 0;
    for (int const wanted : {100, 700}) {  // with all rewrites, and with too many tables for them
        while (children < wanted)
            REQUIRE(s.run("create table child" + std::to_string(++children) + " () inherits (parent)").ok());
        std::string const plan = s.rows("explain select * from parent where a in (" + list + ")");
        CHECK(plan.find("Filter: (child" + std::to_string(wanted) + ".a IN") != std::string::npos);
    }
    CHECK(s.run("delete from parent where a = (select max(a) from parent)").sqlstate == "54001");
}
