// Clauses that are taken and change nothing say so.
#include <phantomdb/sql/session.hpp>

#include "sql_session/stage.hpp"

using namespace phantomdb;
using namespace phantomdb::test;

namespace {

std::vector<std::string> said(stage& s, std::string const& statement) {
    collecting_sink sink(s.session);
    INFO(statement);
    s.session.run(statement, sink);
    return sink.notices;
}

}  // namespace

TEST_CASE("a clause without an effect answers with a warning") {
    stage s;
    s.run("create table t(a int primary key, b text, c int)");
    s.run("create table guarded(a int)");
    s.run("create index t_b on t (b)");
    for (auto const& [statement, warning] : std::vector<std::pair<std::string, std::string>>{
             {"create unlogged table u(a int)", "table \"u\" is logged as any other"},
             {"create unlogged table u2 as select 1 as a", "table \"u2\" is logged as any other"},
             {"create unlogged sequence us", "sequence \"us\" is logged as any other"},
             {"alter table t set unlogged", "table \"t\" is logged as any other"},
             {"create table f(a int) with (fillfactor = 70)", "storage parameter \"fillfactor\" has no effect"},
             {"alter table t set (autovacuum_enabled = false)",
              "storage parameter \"autovacuum_enabled\" has no effect"},
             {"create index on t (b) with (fillfactor = 70)", "storage parameter \"fillfactor\" has no effect"},
             {"alter index t_b set (fillfactor = 70)", "storage parameter \"fillfactor\" has no effect"},
             {"alter table t alter column b set storage external", "SET STORAGE has no effect"},
             {"alter table t alter column b set statistics 500", "SET STATISTICS has no effect"},
             {"alter table t alter column b set (n_distinct = 5)", "SET (…) of a column has no effect"},
             {"alter table t alter column b set compression lz4", "COMPRESSION has no effect"},
             {"alter table t cluster on t_pkey", "CLUSTER ON has no effect"},
             {"alter table t replica identity full", "REPLICA IDENTITY has no effect"},
             {"create sequence many cache 20", "CACHE has no effect"},
             {"create index on t using brin (b)", "an index using brin speeds nothing up: only its definition is kept"},
             {"create type n as range (subtype = float8, subtype_diff = float8mi)", "subtype_diff has no effect"},
             {"explain verbose select 1", "EXPLAIN option VERBOSE has no effect"},
             {"create database c lc_ctype 'tr_TR.UTF-8'",
              "letters change their case as Unicode says, not as locale \"tr_TR.UTF-8\" does"},
             {"drop extension plpgsql", "extension \"plpgsql\" is built in, and stays"}}) {
        INFO(statement);
        CHECK(said(s, statement) == std::vector{warning});
    }
    for (std::string const statement :
         {"create table plain(a int, b timestamp(6), c numeric(35, 2))", "create sequence one cache 1",
          "alter table t set logged", "reindex table t", "explain (buffers, settings) select 1",
          "begin; lock table t; commit", "create database lower lc_ctype 'de_DE.UTF-8'"}) {
        INFO(statement);
        CHECK(said(s, statement).empty());
    }
}

TEST_CASE("fractions of a second beyond microseconds are refused aloud, as PostgreSQL does") {
    stage s;
    CHECK(said(s, "create table t(a timestamp(7), b timestamptz(8), c time(9))") ==
          std::vector<std::string>{"TIMESTAMP(7) precision reduced to maximum allowed, 6",
                                   "TIMESTAMP(8) WITH TIME ZONE precision reduced to maximum allowed, 6",
                                   "TIME(9) precision reduced to maximum allowed, 6"});
    CHECK(said(s, "select interval(7) '1 second'") ==
          std::vector<std::string>{"INTERVAL(7) precision reduced to maximum allowed, 6"});
    CHECK(said(s, "select current_timestamp(7) is null") ==
          std::vector<std::string>{"TIMESTAMP(7) WITH TIME ZONE precision reduced to maximum allowed, 6"});
}

TEST_CASE("REINDEX (VERBOSE) names what it has made anew") {
    stage s;
    s.run("create table t(a int primary key, b int unique)");
    CHECK(said(s, "reindex (verbose) table t") ==
          std::vector<std::string>{"index \"t_pkey\" was reindexed", "index \"t_b_key\" was reindexed"});
    CHECK(said(s, "reindex (verbose) index t_b_key") == std::vector<std::string>{"index \"t_b_key\" was reindexed"});
    CHECK(said(s, "reindex (verbose) system postgres").empty());
}

TEST_CASE("EXPLAIN (ANALYZE, BUFFERS) counts what the store was asked for") {
    stage s;
    s.run("create table t(a int primary key)");
    s.run("insert into t select generate_series(1, 100)");
    std::string const shown = s.rows("explain (analyze, buffers, costs off, timing off, summary off) select * from t");
    CHECK(shown.find("Buffers: shared hit=") != std::string::npos);
    CHECK(s.rows("explain (analyze, buffers, format json) select * from t").find("\"Shared Hit Blocks\":") !=
          std::string::npos);
    CHECK(s.rows("explain (buffers) select * from t").find("Buffers") == std::string::npos);
}

TEST_CASE("view options are checked by ALTER VIEW, too") {
    stage s;
    s.run("create view v as select 1 as a");
    CHECK(s.run("alter view v set (security_invokr = true)").sqlstate == "22023");
    CHECK(s.run("alter view v set (check_option = local)").sqlstate == "0A000");
    CHECK(s.run("alter view v set (security_invoker = true)").ok());
}
