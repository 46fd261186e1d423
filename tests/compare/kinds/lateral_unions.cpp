#include "compare/kinds/kinds.hpp"
#include "compare/kinds/scenario.hpp"

// Lateral joins over set operations, below correlated subqueries that read the same outer columns. Some customers have
// no payments, and the join condition rejects all payments of others, so outer joins pad rows between those that match.

namespace phantomdb::compare {
namespace {

grammar const lateral_rules{
    {"payments", {"card", "cash"}},
    {"correlation", {"x.c = c.id", "x.c = c.id", "x.c = c.id and x.amt > c.lim", "x.c between c.id and c.id + 1"}},
    {"branch",
     {"select amt, {c.id|c.lim|x.c|amt + c.id} as v from @payments x where @correlation",
      "select amt, {c.id|x.c} as v from @payments x where @correlation",
      "(select amt, c.id as v from @payments x where @correlation order by amt{| desc} limit #1..2)",
      "select max(amt) as amt, c.lim as v from @payments x where @correlation",
      "select c.lim + #0..1 as amt, c.id as v{| where c.id % #2..3 = 0}",
      "select amt, c.id as v from @payments x where x.c <= #1..4"}},
    {"rows",
     {"@branch union all @branch", "@branch union all @branch", "@branch union @branch",
      "@branch union all @branch {union all|union|except|except all|intersect} @branch", "@branch"}},
    {"on", {"p.amt > c.lim", "p.amt > c.lim", "p.amt < c.lim", "p.v = c.id", "p.amt % 3 = c.id % 3", "true"}},
    {"join", {"left join", "left join", "left join", "join"}},
    {"from",
     {"customer c @join lateral (@rows) p on @on", "customer c @join lateral (@rows) p on @on",
      "customer c @join lateral (@rows) p on @on left join lateral (@rows) q on q.amt > {p.amt|c.lim}"}},
    {"test",
     {"{|not }exists (select from @payments x where @correlation)",
      "c.lim {<|>} {any|all} (select amt from @payments x where @correlation)",
      "p.amt in (select amt from @payments x where @correlation)"}},
    {"number",
     {"(select {count(*)|sum(amt)|max(amt)} from @payments x where @correlation)", "(select c.{id|lim})",
      "(select count(*) from @payments x where x.c = c.id and x.amt <> p.amt)", "(select sum(amt) from (@rows) u)",
      "case when @test then p.amt else c.id end"}},
    {"statement",
     {"select c.id, p.amt, p.v, {@test|@number} from @from", "select c.id, p.amt, p.v, @test, @number from @from",
      "select c.id, p.amt, p.v from @from where @test{| or p.amt is null}",
      "select c.id, count(p.amt), sum(p.v), sum(@number) from @from group by c.id",
      "update customer set paid = s.total + coalesce(s.extra, 0) from (select c.id, sum(p.amt) as total, "
      "max(@number) as extra from @from group by c.id) s where s.id = customer.id returning customer.*"}},
};

}  // namespace

void lateral_unions(round& r) {
    scenario joins(r, lateral_rules);
    joins.bind("customers", "{#3..6|#3..12|#20..40}");
    joins.create_table("customer (id int{| primary key}, lim int, paid bigint)");
    joins.set_up("insert into customer select i, nullif(i * #7..29 % 90, #0..9) from generate_series(1, @customers) i");
    for (std::string const name : {"card", "cash"}) {
        joins.create_table(name + " (c int, amt int)");
        joins.set_up("insert into " + name +
                     " select i * #1..5 % (@customers + 2), nullif(i * #11..37 % 100, #0..40) "
                     "from generate_series(1, @customers * #1..4 / 2) i");
        if (r.random.one_in(2)) joins.set_up("create index on " + name + " (c{|, amt})");
    }
    if (r.random.one_in(2)) joins.set_up("analyze customer, card, cash");
    for (int i = 0; i < 12; ++i) {
        if (i % 6 == 0) choose_rewrites(r);
        joins.run("@statement");
    }
    joins.set_up("drop table customer, card, cash");
}

}  // namespace phantomdb::compare
