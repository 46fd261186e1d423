// How many rows plans expect, and which plan a statement gets for which parameters.

#include "sql_session/stage.hpp"

#include <string>

using namespace phantomdb;
using namespace phantomdb::test;

namespace {

/// Ten times as many rows as a sample has.
struct orders : stage {
    orders() {
        REQUIRE(run("create table t (id int primary key, status text, day date, a int, b int, n int, lot int)").ok());
        REQUIRE(run("insert into t select i, case when i % 5000 = 0 then 'rare' when i % 10 = 0 then 'open' else "
                    "'done' end, "
                    "date '2020-01-01' + i / 100, i % 16, i % 16, case when i % 2 = 0 then i % 1000 end, i / 20 from "
                    "generate_series(1, 40000) i")
                    .ok());
        REQUIRE(run("create index on t (status, n); create index on t (n)").ok());
    }

    double expected(std::string const& statement) {
        std::string const plan = rows("explain " + statement);
        INFO(plan);
        REQUIRE(plan.find("rows=") != std::string::npos);
        return std::stod(plan.substr(plan.find("rows=") + 5));
    }
    double expected_where(std::string const& condition) { return expected("select * from t where " + condition); }
    int status_scans() {
        return std::stoi(rows("select idx_scan from pg_stat_user_indexes where indexrelname = 't_status_n_idx'"));
    }
    std::string samples() {
        return rows("select autoanalyze_count, last_autoanalyze is not null from pg_stat_user_tables");
    }
};

}  // namespace

TEST_CASE("estimates are near the truth") {
    orders on;
    for (std::string const condition :
         {"status = 'rare'", "status = 'done'", "day between '2020-03-01' and '2020-03-03'",
          "day < date '2020-01-01' + 20", "lot = 77", "a = 0", "a in (1, 2, 3)", "a = any ('{1,2}')", "a = 0 and b = 0",
          "n > 990", "n is null", "status like '%pe%'", "status = 'open' and n < 20"}) {
        INFO(condition);
        double const truth = std::stod(on.rows("select count(*) from t where " + condition));
        CHECK(on.expected_where(condition) < 1.5 * truth);
        CHECK(on.expected_where(condition) > truth / 1.5);
    }
    CHECK(on.expected_where("a = 0 and b = 1") > 1);
    CHECK(on.expected_where("a = 0 and b = 1") < 10);
}

TEST_CASE("statistics pass through CTEs, unions, groups and casts") {
    orders on;
    for (std::string const query :
         {"(table t) select * from c where status = 'open'", "(table t) select * from c where a = 0 and b = 0",
          "(select * from t where lot < 200) select * from c where lot between 50 and 149",
          "(select status::varchar(9) s from t) select * from c where s = 'done'",
          "(select a from t union all select lot from t where id < 9000) select * from c where a > 13",
          "(select 'x' tag from t union all select 'y' from t) select * from c where tag = 'x'",
          "(select day, count(*) from t group by 1) select * from c where day < '2020-02-01'",
          "(select status, count(*) from t group by 1) select * from c where status = 'done'",
          "(select t.status from t join t u on u.id = t.lot) select * from c where status = 'open'",
          "(select a::text from t union all select b::text from t) select a from c group by a",
          "(select a::varchar from t where id <= 320) select 1 from c x join c y using (a)"}) {
        INFO(query);
        std::string const statement = "with c as materialized " + query;
        double const truth = std::stod(on.rows("select count(*) from (" + statement + ") s"));
        CHECK(on.expected(statement) < 1.5 * truth);
        CHECK(on.expected(statement) > truth / 1.5);
    }
    std::string chain = "with c0 as (select a from t)";
    for (int i = 0; i < 30; ++i) {
        std::string const previous = "table c" + std::to_string(i);
        chain += ", c" + std::to_string(i + 1) + " as (" + previous + " union all " + previous + ")";
    }
    CHECK(on.expected(chain + " select * from c30 where a = 1") >= 1);
}

TEST_CASE("plans do not rely on estimates of one row") {
    orders on;
    auto const has = [&](std::string const& query, std::string const& text) {
        std::string const plan = on.rows("explain " + query);
        UNSCOPED_INFO(plan);
        REQUIRE(plan.find("rows=") != std::string::npos);
        return plan.find(text) != std::string::npos;
    };
    // Each reader is estimated at one row, and has 2,000.
    CHECK_FALSE(
        has("with c as (select lot, count(*) k, sum(a) s from t group by 1) select 1 from c w, c x, c y, c z "
            "where w.lot = x.lot + 1 and w.lot = y.lot + 2 and w.lot = z.lot + 3 and w.s + x.s > y.s + z.s "
            "and x.k = 20 and y.k = 20 and z.k = 20",
            "Nested Loop"));
    // As in TPC-H Q19, the OR is estimated to leave far less than one row. That does not make lookups more expensive.
    CHECK(
        has("select 1 from t p, t l where p.id = l.n and ((p.lot = 1 and p.a = 5 and l.a + 1 = 3) "
            "or (p.lot = 7 and p.a = 6 and l.a + 1 = 5))",
            "t_n_idx"));
}

TEST_CASE("a shared CTE computes only the rows that some reader needs") {
    orders on;
    std::string const query =
        "(select n, sum(a) s from t group by n) select * from c x, c y where x.n = 2 and x.s > 0 and y.n = 4";
    CHECK(on.rows("explain with c as " + query).find("t_n_idx") != std::string::npos);
    CHECK(on.rows("explain with c as materialized " + query).find("Seq Scan") != std::string::npos);
    // The predicates do not count twice.
    double const rows =
        on.expected("with c as (table t) select * from c where a = 1 union all select * from c where a = 2");
    CHECK(rows > 4000);
    CHECK(rows < 6000);
}

TEST_CASE("rare and frequent values get plans of their own") {
    orders on;
    on.run("prepare first (text) as select id from t where status = $1 order by id limit 3");
    for (bool const is_prepared : {true, false, true, false}) {
        auto const first = [&](std::string const& status) {
            return on.rows(is_prepared ? "execute first ('" + status + "')"
                                       : "select id from t where status = '" + status + "' order by id limit 3");
        };
        int const before = on.status_scans();
        CHECK(first("done") == "1|2|3");
        CHECK(on.status_scans() == before);
        CHECK(first("rare") == "5000|10000|15000");
        CHECK(on.status_scans() == before + 1);
    }
}

TEST_CASE("a statement has up to four plans, and takes the nearest") {
    orders on;
    on.run("prepare p (int, int) as select * from t where id <= $1 and lot <= $2");
    double const few = on.expected("execute p (100, 9999)");
    CHECK(on.expected("execute p (300, 9999)") == few);
    CHECK(on.expected("execute p (30000, 9999)") > 20000);
    CHECK(on.expected("execute p (200, 9999)") == few);
    double const third = on.expected("execute p (30000, 100)");
    CHECK(third < 3000);
    CHECK(on.expected("execute p (1500, 9999)") > 1000);
    CHECK(on.expected("execute p (30000, 2)") == third);
    on.run("set plan_cache_mode = force_custom_plan");
    CHECK(on.expected("execute p (30000, 2)") < 200);
}

TEST_CASE("estimates tell nothing of rows that a view hides") {
    orders on;
    REQUIRE(on.run("create role guest; create view v as select * from t where a >= 0; grant select on v to guest; set "
                   "role guest")
                .ok());
    CHECK(on.expected("select * from v where status = 'rare'") == on.expected("select * from v where status = 'done'"));
    on.run("reset role");
    CHECK(on.expected("select * from v where status = 'rare'") < on.expected("select * from v where status = 'done'"));
}

TEST_CASE("a table is sampled when a plan asks, and again once a tenth of it has changed") {
    orders on;
    on.run("select * from t where id = 5");
    CHECK(on.samples() == "0,f");
    on.run("update t set a = 99 where id <= 3000");
    CHECK(on.expected_where("a = 99") < 10);
    CHECK(on.samples() == "1,t");
    on.run("update t set a = 99 where id > 38000");
    CHECK(on.expected_where("a = 99") > 4000);
    CHECK(on.samples() == "2,t");
}

TEST_CASE("pg_stats samples the tables that were loaded or have changed") {
    orders on;
    on.run("create table tiny as select 1 as a");
    auto const most_common = [&] {
        return on.rows("select most_common_vals[1] from pg_stats where attname = 'status'");
    };
    CHECK(most_common() == "done");
    CHECK(on.rows("select count(*) from pg_stats where tablename = 'tiny'") == "0");
    on.run("begin; update t set status = 'never' where id <= 5000; rollback");
    CHECK(most_common() == "done");
    CHECK(on.rows("select autoanalyze_count from pg_stat_user_tables where relname = 't'") == "1");
    on.run("update t set status = 'lost' where id <= 25000");
    CHECK(most_common() == "lost");
}
