// A dump of a PostgreSQL database that has more than PhantomDB: what will not load, and what is not in it, is said.

#include "phantomsql/shell.hpp"
#include "support/postgres.hpp"

#include <sstream>

using namespace phantomdb::test;

TEST_CASE("phantomsql: a dump tells what PhantomDB will not load, and what it leaves out") {
    auto* const server = private_postgres::shared();
    if (server == nullptr) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    temporary_folder folder;
    sql_client(server->connection()).query("create database gaps");
    std::string const from = server->connection("gaps");
    auto const dump = [&](std::string const& definitions) {
        REQUIRE(shell(from, {"-q", "--stop-on-error", "-c", definitions}).status == 0);
        return shell(from, {"--dump"});
    };
    auto const nothing = dump("create table fine (id int primary key, t text); insert into fine values (1, 'x')");
    CHECK(nothing.status == 0);
    // The server is shared with other tests, so the lists of its roles and databases vary.
    auto const own_gaps = [](std::string const& errors) {
        std::istringstream lines(errors);
        std::string rest;
        for (std::string line; std::getline(lines, line);) {
            if (line.find("roles") == line.npos && line.find(": other databases (") == line.npos) rest += line + "\n";
        }
        return rest;
    };
    CHECK(own_gaps(nothing.errors).empty());
    CHECK(nothing.errors.find("not in the dump: other databases (") != std::string::npos);

    auto const left_out = dump(
        "create materialized view kept as table fine; create index on kept (id); create table parted (a int) partition "
        "by list (a); create rule ignored as on delete to parted do instead nothing");
    CHECK(left_out.status == 0);
    CHECK(own_gaps(left_out.errors) == "phantomsql: not in the dump: rules (1): ignored on parted\n");

    auto const refused = dump("create table places (id int, outline polygon); create index on places (id)");
    CHECK(refused.status == 3);
    CHECK(refused.errors.find("phantomsql: PhantomDB will not load: CREATE TABLE public.places: ") !=
          std::string::npos);
    CHECK(refused.errors.find("phantomsql: statements that need these: 1\n") != std::string::npos);
    // The rest of it loads.
    REQUIRE(shell(folder / "to", {"-q", "-f", "-"}, refused.output).status == 3);
    CHECK(shell(folder / "to", {"-t", "-c", "select * from kept"}).output == "  1 | x\n");
}

TEST_CASE("phantomsql: a dump of PostgreSQL names each kind of object that it leaves out") {
    auto* const server = private_postgres::shared();
    if (server == nullptr) PHANTOMDB_SKIP("PostgreSQL 15 is not installed");
    sql_client(server->connection()).query("create database unusual");
    std::string const from = server->connection("unusual");
    auto const made = shell(from, {"-q", "--stop-on-error", "-f", "-"}, R"(
        create unlogged table t (a int, b text, r int4range, exclude using gist (r with &&));
        alter table t alter b set storage plain, enable row level security;
        create policy p on t using (true);
        create rule r as on delete to t do instead nothing;
        create view v as select a from t; alter view v alter a set default 1;
        create foreign data wrapper w; create server s foreign data wrapper w; create foreign table f (a int) server s;
        create type pair as (a int); comment on column pair.a is 'first';
        create cast (pair as int) with inout;
        create type words as range (subtype = text, subtype_opclass = text_pattern_ops);
        create operator class ints for type int using hash as operator 1 =, function 1 hashint4(int);
        create conversion c for 'LATIN1' to 'UTF8' from iso8859_1_to_utf8;
        create text search parser p (start = prsd_start, gettoken = prsd_nexttoken, end = prsd_end, lextypes = prsd_lextype);
        create text search template t (lexize = dsimple_lexize);
        create function e() returns event_trigger language plpgsql as 'begin end';
        create event trigger e on sql_drop execute function e();
        create language l handler plpgsql_call_handler; create access method m type table handler heap_tableam_handler;
        create collation k from "C"; comment on collation k is 'bytes'; select lo_create(7);
        comment on large object 7 is 'a picture')");
    INFO(made.errors);
    REQUIRE(made.status == 0);
    auto const dump = shell(from, {"--dump"});
    CHECK(dump.output.find("ADD CONSTRAINT t_r_excl EXCLUDE USING gist (r WITH &&);") != std::string::npos);
    std::string const& errors = dump.errors;
    CHECK(dump.output.find("CREATE POLICY p ON public.t USING (true);") != std::string::npos);
    CHECK(dump.output.find("ALTER TABLE public.t ENABLE ROW LEVEL SECURITY;") != std::string::npos);
    INFO(errors);
    CHECK(errors.find("if there are any") == errors.npos);
    for (std::string const kind :
         {"foreign tables", "foreign servers", "foreign-data wrappers", "rules", "defaults of views",
          "UNLOGGED, OF, tablespace or replica identity of relations", "storage and statistics settings of columns",
          "canonical functions and operator classes of range types", "operator classes", "conversions",
          "text search parsers", "text search templates", "event triggers", "languages", "access methods",
          "comments on large objects", "comments on collations", "comments on attributes of types"})
        CHECK(errors.find("not in the dump: " + kind + " (1): ") != errors.npos);
}

TEST_CASE("phantomsql: a dump names the sagas that it leaves out, and lets none go on") {
    temporary_folder folder;
    std::string const from = folder / "from";
    auto const run = [&](std::string const& text) { return shell(from, {"-qt", "--stop-on-error", "-c", text}); };
    // ALTER SYSTEM RESET counts from the next opening.
    for (char const* const text :
         {"alter system set phantomdb.saga_workers = 0",
          "create table t (at timestamptz);"
          "select phantom.define_saga('s', jsonb_build_array(phantom.saga_step('a', 'insert into t values (now())')));"
          "select phantom.start_saga('s', '{}', 'k')",
          "alter system reset phantomdb.saga_workers"})
        REQUIRE(run(text).status == 0);
    auto const first = shell(from, {"--dump"});
    CHECK(first.errors == "phantomsql: not in the dump: sagas (1): s\n");
    CHECK(shell(from, {"--dump"}).output == first.output);
    REQUIRE(run("select phantom.wait_saga('s', 'k')").status == 0);
    CHECK(shell(from, {"--dump"}).output != first.output);
}

TEST_CASE("phantomsql: what old rows break is dumped behind them, and stays NOT VALID") {
    temporary_folder folder;
    std::string const from = folder / "from", to = folder / "to";
    REQUIRE(
        shell(from, {"-q", "-c",
                     "create table t (v int, constraint old check (v < 9)); insert into t values (-5); alter table t "
                     "add constraint positive check (v > 0) not valid"})
            .status == 0);
    auto const dumped = shell(from, {"--dump"});
    REQUIRE(shell(to, {"-q", "--stop-on-error", "-f", "-"}, dumped.output).status == 0);
    CHECK(
        shell(
            to,
            {"-t", "-c",
             "select v, (select string_agg(conname || convalidated, ' ' order by conname) from pg_constraint) from t"})
            .output == " -5 | oldtrue positivefalse\n");
}

TEST_CASE("phantomsql: domains are dumped before tables, with conditions that old rows break behind these") {
    temporary_folder folder;
    std::string const from = folder / "from", to = folder / "to";
    REQUIRE(
        shell(from, {"-q", "-c",
                     "create sequence s; create domain few as int default nextval('s') check (value < 999); create "
                     "domain \"Fewer\" as few not null check (value <> 5); create domain late as text default case "
                     "when true then 'x' end; comment on domain few is 'not many'; create table t (id int, a few, b "
                     "\"Fewer\", c late); insert into t (id) values (1); alter domain late add check (value <> 'x') "
                     "not valid"})
            .status == 0);
    auto const dumped = shell(from, {"--dump"});
    auto const loaded = shell(to, {"-q", "--stop-on-error", "-f", "-"}, dumped.output);
    CHECK(loaded.errors.find("ERROR") == std::string::npos);
    REQUIRE(loaded.status == 0);
    CHECK(shell(to, {"-t", "-c", "select * from t"}).output == "  1 | 1 | 2 | x\n");
    CHECK(shell(to, {"-t", "-c", "select obj_description('few'::regtype::oid, 'pg_type')"}).output == " not many\n");
    CHECK(shell(to, {"-c", "insert into t (id, b, c) values (2, 5, 'y')"}).errors.find("Fewer_check") !=
          std::string::npos);
    CHECK(shell(to, {"-c", "insert into t (id, c) values (2, 'x')"}).errors.find("late_check") != std::string::npos);
    CHECK(shell(to, {"-t", "-c", "insert into t (id, c) values (2, 'y') returning a, b"}).status == 0);
}

TEST_CASE("phantomsql: statistics objects outlast a restart and a dump") {
    temporary_folder folder;
    std::string const from = folder / "from", to = folder / "to";
    REQUIRE(shell(from, {"-q", "-c",
                         "create table t (a int, b int); create statistics s (mcv) on a, b from t; alter statistics s "
                         "set statistics 7; comment on statistics s is 'why'"})
                .status == 0);
    REQUIRE(shell(to, {"-q", "--stop-on-error", "-f", "-"}, shell(from, {"--dump"}).output).status == 0);
    CHECK(shell(to, {"-t", "-c",
                     "select concat_ws(' ', pg_get_statisticsobjdef(oid), stxstattarget, obj_description(oid, "
                     "'pg_statistic_ext')) from pg_statistic_ext"})
              .output == " CREATE STATISTICS public.s (mcv) ON a, b FROM t 7 why\n");
}

TEST_CASE("phantomsql: owners and privileges are dumped on request") {
    temporary_folder folder;
    std::string const from = folder / "from", to = folder / "to", roles = "create role keeper; create role reader;";
    REQUIRE(shell(from, {"-q", "-c",
                         roles + "create type mood as enum ('calm'); alter type mood owner to keeper; revoke usage on "
                                 "type mood from public; grant usage on type mood to reader with grant option"})
                .status == 0);
    CHECK(shell(from, {"--dump"}).output.find("keeper") == std::string::npos);
    REQUIRE(shell(to, {"-q", "--stop-on-error", "-f", "-"}, roles + shell(from, {"--dump", "--privileges"}).output)
                .status == 0);
    CHECK(shell(to, {"-t", "-c", "select typacl from pg_type where typname = 'mood'"}).output ==
          " {keeper=U/keeper,reader=U*/keeper}\n");
}

TEST_CASE("phantomsql: aggregates are dumped before the views that use them") {
    temporary_folder folder;
    std::string const from = folder / "from", to = folder / "to";
    REQUIRE(shell(from, {"-q", "-c",
                         "create function times(int, int) returns int return $1 * $2; create aggregate product(int) "
                         "(sfunc = times, stype = int, initcond = '10'); create materialized view v as select "
                         "product(i) from generate_series(1, 4) i"})
                .status == 0);
    REQUIRE(shell(to, {"-q", "--stop-on-error", "-f", "-"}, shell(from, {"--dump"}).output).status == 0);
    CHECK(shell(to, {"-t", "--csv", "-c", "table v"}).output == "240\n");
}

TEST_CASE("phantomsql: a dump keeps inheritance, and each row in its table") {
    temporary_folder folder;
    std::string const from = folder / "from", to = folder / "to";
    REQUIRE(shell(from, {"-q", "--stop-on-error", "-c",
                         "create table a (v int); create table b (w int); create table child () inherits (b, a); "
                         "insert into a values (1); insert into child values (2, -3); alter table a add check (v > 0) "
                         "not valid; create materialized view kept as select count(*) from a"})
                .status == 0);
    REQUIRE(shell(to, {"-q", "--stop-on-error", "-f", "-"}, shell(from, {"--dump"}).output).status == 0);
    CHECK(shell(to, {"-t", "-c",
                     "select concat_ws(' ', (select string_agg(inhparent::regclass::text, '' order by inhseqno) from "
                     "pg_inherits), (select count(*) from only a), (select sum(v) from a), (table kept))"})
              .output == " ba 1 -2 2\n");
}
