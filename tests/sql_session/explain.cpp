// EXPLAIN ANALYZE: what each operator of a plan has done.

#include "sql_session/stage.hpp"

#include <boost/json/parse.hpp>

#include <array>
#include <functional>
#include <string>
#include <utility>
#include <vector>

using namespace phantomdb;
using namespace phantomdb::test;

TEST_CASE("EXPLAIN ANALYZE counts for each operator its rows, its loops, and what its filter removed") {
    stage on;
    on.run("create table t (a int primary key, b text)");
    on.run("insert into t select i, 'x' || i from generate_series(1, 1000) i");
    auto const counted = [&](std::string const& query) {
        return on.rows("explain (analyze, costs off, timing off, summary off) " + query);
    };
    CHECK(counted("select a from t where b like 'x5%'") ==
          "Project (actual rows=111 loops=1)|  Output: t.a|  ->  Seq Scan on t (actual rows=111 loops=1)|"
          "        Filter: (t.b ~~ 'x5%'::text)|        Rows Removed by Filter: 889");
    CHECK(counted("select a from t where a between 5 and 8") ==
          "Project (actual rows=4 loops=1)|  Output: t.a|  ->  Index Scan using t_pkey on t (actual rows=4 loops=1)|"
          "        Index Cond: (a >= 5) AND (a <= 8)");
    // The inner side of a join by look-ups runs once for each outer row, and its rows are those of one loop.
    std::string const joined = counted("select u.b from t join t u on u.a = t.a + 1 where t.a < 11");
    INFO(joined);
    CHECK(joined.find("Index Scan using t_pkey on t (actual rows=10 loops=1)") != std::string::npos);
    CHECK(joined.find("Index Scan using t_pkey on u (actual rows=1 loops=10)") != std::string::npos);
}

TEST_CASE("an index is read for each value of a list") {
    stage on;
    on.run("create table t (a int primary key, b int, c text)");
    on.run("insert into t select i, i % 100, 'x' || i from generate_series(1, 5000) i");
    on.run("create index on t (b, c)");
    auto const plan = [&](std::string const& condition) {
        return on.rows("explain (costs off) select c from t where " + condition);
    };
    for (auto const& [condition, index, shown] : std::vector<std::array<std::string, 3>>{
             {"a in (5, 10, 15)", "t_pkey", "(t.a IN (5, 10, 15))"},
             {"a = any ('{5,10}')", "t_pkey", "(t.a = ANY ('{5,10}'::integer[]))"},
             {"a = 5 or a = 6", "t_pkey", "((t.a = 5) OR (t.a = 6))"},
             {"b = 5 and c in ('x5', 'x105')", "t_b_c_idx", "(b = 5) AND (t.c IN ('x5'::text, 'x105'::text))"}}) {
        INFO(condition);
        std::string const scan = index == "t_pkey" ? "Index Scan" : "Index Only Scan";
        CHECK(plan(condition) ==
              "Project|  Output: t.c|  ->  " + scan + " using " + index + " on t|        Index Cond: " + shown);
    }
    CHECK(plan("a not in (5, 10)").find("Seq Scan") != std::string::npos);
    CHECK(plan("a = 5 or b = 6").find("Seq Scan") == std::string::npos);
    CHECK(plan("a = 5 or c = 'x6'").find("Seq Scan") != std::string::npos);  // no index begins with c
    std::string const page = plan("(b, c) > (98, 'x7') order by b, c limit 5");
    INFO(page);
    CHECK(page.find("Index Cond: (b >= 98)") != std::string::npos);
    CHECK(page.find("Sort") == std::string::npos);
    CHECK(plan("a = (select 5)").find("Index Cond: (a = (SubPlan))") != std::string::npos);
    CHECK(plan("a = (select u.b from t u where u.a = t.b)").find("Seq Scan on t|") != std::string::npos);
    CHECK(plan("a in (b, 6)").find("Seq Scan") != std::string::npos);
}

TEST_CASE("EXPLAIN writes YAML and XML, in which texts stay texts") {
    stage on;
    on.run("create table t (a text)");
    CHECK_THAT(on.rows("explain (format yaml) select * from t"),
               phantomdb::test::contains("- Plan: \n    Node Type: \""));
    CHECK_THAT(on.rows("explain (format xml) select * from t where a < '&'"),
               phantomdb::test::contains("a &lt; '&amp;'::text)</Filter>"));
    CHECK(on.run("explain (format csv) select 1").sqlstate == "22023");
}

TEST_CASE("EXPLAIN (FORMAT JSON) has PostgreSQL's keys") {
    stage on;
    on.run("create table people (id int primary key, name text)");
    auto const plan =
        boost::json::parse(on.rows("explain (format json) select p.name, q.id from people p left join people q on "
                                   "q.name = p.name order by p.name desc, q.id"))
            .at(0)
            .at("Plan");
    std::string nodes;
    std::function<void(boost::json::value const&)> const look = [&](boost::json::value const& node) {
        boost::json::object const& here = node.as_object();
        nodes += std::string(here.at("Node Type").as_string()) + ";";
        CHECK(here.at("Startup Cost").is_double());
        CHECK(here.contains("Plan Width"));
        if (auto const* output = here.if_contains("Output")) CHECK(output->as_array().size() == 2);
        if (auto const* keys = here.if_contains("Sort Key")) CHECK(keys->as_array().at(0) == "p.name DESC");
        if (auto const* join = here.if_contains("Join Type")) CHECK(*join == "Left");
        if (auto const* table = here.if_contains("Relation Name")) {
            CHECK(*table == "people");
            CHECK(here.at("Alias").as_string().size() == 1);
        }
        if (auto const* plans = here.if_contains("Plans")) {
            for (auto const& child : plans->as_array()) {
                CHECK(child.as_object().contains("Parent Relationship"));
                look(child);
            }
        }
    };
    look(plan);
    INFO(nodes);
    CHECK(nodes.find("Hash Join;Seq Scan;Seq Scan;") != std::string::npos);
}

namespace {

struct shop : stage {
    shop() {
        REQUIRE(run("create table c (id int primary key, region int); create table o (id int primary key, cid int, "
                    "placed int, n int);"
                    "insert into c select i, i % 50 from generate_series(1, 2000) i;"
                    "insert into o select i, i % 2000 + 1, nullif(i * 7 % 20000 * (i % 2), 0), i % 700 from "
                    "generate_series(1, 20000) i;"
                    "create index on o (cid); create index on o (placed)")
                    .ok());
    }

    /// The rows that all scans of tables looked at.
    std::int64_t rows_read(std::string const& query) {
        boost::json::parse_options deep;
        deep.max_depth = 100;
        return rows_read(
            boost::json::parse(rows("explain (analyze, format json) " + query), {}, deep).at(0).at("Plan").as_object());
    }

private:
    static std::int64_t rows_read(boost::json::object const& node) {
        auto const count = [&](char const* key) {
            return node.contains(key) ? node.at(key).to_number<std::int64_t>() : 0;
        };
        std::int64_t sum = node.contains("Schema")
                               ? (count("Actual Rows") + count("Rows Removed by Filter")) * count("Actual Loops")
                               : 0;
        if (auto const* inputs = node.if_contains("Plans")) {
            for (auto const& input : inputs->as_array()) sum += rows_read(input.as_object());
        }
        return sum;
    }
};

}  // namespace

TEST_CASE("who asks for a few rows reads a few") {
    shop on;
    on.run("prepare page (int, int) as select * from o where (placed, id) > ($1, $2) order by placed, id limit 10");
    for (std::string const query :
         {"execute page (5000, 3)", "select * from o where cid in (select region from c where id < 4)",
          "select * from o join c on c.id = o.cid order by placed limit 10",
          "select * from o left join c on c.id = o.cid order by placed desc limit 10",
          "select * from c join o on o.cid = c.id where c.id between 100 and 105",
          "select * from c join o on o.id in (c.id, c.region) where c.id < 4",
          "select * from c left join o on o.cid = any (array[c.id, c.region + 100]) where c.id < 4",
          "select * from c join o on o.id between c.id and c.id + 2 where c.id < 4",
          "select * from (select o.id, placed from o join c on c.id = cid) v order by placed limit 3",
          "select max(placed) from o where placed > 5"}) {
        INFO(on.rows("explain " + query));
        CHECK(on.rows_read(query) < 100);
    }
}

TEST_CASE("each rewrite spares rows, and can be switched off") {
    shop on;
    for (auto const& [rewrite, query] : std::vector<std::pair<std::string, std::string>>{
             {"fold_projects", "select * from c join (select id, placed from o) v on v.id = c.region where c.id < 4"},
             {"split_conditions", "select * from o where (cid, n) in ((1, 2), (3, 4))"},
             {"split_conditions", "select * from o where id = 7 or cid = 3"},
             {"split_conditions", "update o set n = n where id in (7, 8) or (cid = 3 and n > 0)"},
             {"simplify_outer_joins", "select * from o left join c on c.id = o.cid where c.id = 5"},
             {"spread_constants",
              "select * from c join (select cid, count(*) from o group by cid) t on t.cid = c.id where c.id = 5"},
             {"push_conditions", "select * from (select cid from o union select id from c) t where cid = 5"},
             {"read_index_ends", "select min(placed), max(placed), max(id) from o"},
             {"unnest_subqueries",
              "select (select id from o where n = c.id order by cid + 1 limit 1) from c where id < 50"},
             {"unnest_subqueries",
              "select * from c left join c d on d.id = c.id and d.id < (select sum(cid) from o where n = c.id) where "
              "c.id < 50"},
             {"unnest_subqueries",
              "select (with x as (select cid from o where n = c.id) select count(*) from x where cid = (select "
              "max(cid) from x)) "
              "from c where id < 50"},
             {"unnest_subqueries",
              "select * from (select * from c where id < 50) c full join c d "
              "on d.id = c.id and d.region < (select sum(cid) from o where n = c.id)"},
             {"unnest_subqueries",
              "select * from (select * from c where id < 50) c full join (select * from c where id < 60) d "
              "on d.id = (select min(cid) from o where n = c.id)"},
             {"unnest_subqueries",
              "select (with recursive r(id) as (select id from o where n = c.id union all select id * 2 from r "
              "where id < 100) select count(*) from r) from c where id < 50"},
             {"unnest_subqueries",
              "with recursive r(id) as (select 1 union all select id + 1 from r where id < 50) "
              "select id, (select sum(cid) from o where n = r.id) from r order by id"},
             {"unnest_subqueries",
              "update c set region = region where id < 50 returning (select sum(cid) from o where n = c.id)"},
             {"unnest_subqueries", "select * from c where id < 50 and (id, region) not in (select cid, n from o)"},
             {"keep_cheap_subqueries",
              "select id from c where (select count(*) from o where cid = c.id) > 1 limit 3"}}) {
        on.run("reset phantomdb.skip_rewrites");
        INFO(on.rows("explain " + query));
        std::int64_t const with = on.rows_read(query);
        REQUIRE(on.run("set phantomdb.skip_rewrites = '" + rewrite + "'").ok());
        CHECK(on.rows_read(query) > 10 * with);
    }
    CHECK_FALSE(on.run("set phantomdb.skip_rewrites = 'push_condition'").ok());
}

TEST_CASE("NOT IN over several columns, and a subquery as the key of a join, are hashed") {
    shop on;
    CHECK_THAT(on.rows("explain select * from c where (id, region) not in (select cid, n from o)"),
               phantomdb::test::contains("Hash Cond: (candidates.cid = domain.id) AND (candidates.n = domain.region)"));
    std::string const plan =
        on.rows("explain select * from c join c d on d.id = (select min(cid) from o where n = c.id)");
    CHECK_THAT(plan, phantomdb::test::contains("Domain: c.id"));
    CHECK(plan.find("Nested Loop") == std::string::npos);
}

TEST_CASE("joins of four tables are measured, where statistics of single ones mislead") {
    shop on;
    // One customer in 2,000 has half of the orders.
    on.run("update c set region = -1 where id = 7; update o set cid = 7 where id % 2 = 0; analyze");
    std::string const from =
        " from c join o on o.cid = c.id join o p on p.id = o.id join o r on r.n = p.id where region = -1";
    double const truth = std::stod(on.rows("select count(*)" + from));
    auto const expected = boost::json::parse(on.rows("explain (format json) select 1" + from))
                              .at(0)
                              .at("Plan")
                              .at("Plan Rows")
                              .to_number<double>();
    CHECK(expected > truth / 3);
    CHECK(expected < truth * 3);
}

TEST_CASE("EXPLAIN of DECLARE shows the plan for the first rows, and opens no cursor") {
    stage on;
    on.run("create table t (a int primary key, b int); create index on t (b)");
    on.run("insert into t select i, i % 2000 from generate_series(1, 20000) i");
    std::string const pairs = "select x.a + y.a from t x join t y using (b)";
    CHECK(on.rows("explain " + pairs).find("Hash Join") != std::string::npos);
    CHECK(on.rows("explain declare c cursor for " + pairs).find("Nested Loop") != std::string::npos);
    CHECK(on.rows("explain analyze declare c cursor for select * from t").find("rows=20000 loops=1") !=
          std::string::npos);
    CHECK(on.rows("select count(*) from pg_cursors") == "0");
    CHECK(on.run("explain analyze declare c cursor for with d as (delete from t returning a) table d").sqlstate ==
          "0A000");
}
