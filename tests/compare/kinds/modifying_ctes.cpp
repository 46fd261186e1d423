#include "compare/kinds/kinds.hpp"
#include "compare/kinds/scenario.hpp"

// Statements with several parts that change one table. All parts read the same snapshot, and the first part that
// changes a row keeps later ones from changing it. Parts overlap only where PostgreSQL's order of them is fixed:
//
// - A CTE that nothing reads runs after the main statement.
// - A CTE that is read through an aggregate has ended before its reader changes a row.
// - A part that reads a CTE row by row writes only the key of the row that it has just read.

namespace phantomdb::compare {
namespace {

grammar const cte_rules{
    {"filter", {"true", "k <= #2..8", "k > #2..8", "k % #2..3 = 0", "v < #20..80", "v > (select avg(v) from stock)"}},
    {"new_rows",
     {"values (#1..4, #1..99), (#5..8, #1..99), (#9..14, #1..99)",
      "select i, i * #2..9 from generate_series(#1..6, #6..12) i", "select k + #0..3, v + 1 from stock where @filter"}},
    {"on_conflict",
     {"on conflict (k) do update set v = excluded.v", "on conflict (k) do update set v = (stock.v + excluded.v) % 100",
      "on conflict (k) do update set v = excluded.v where stock.v < #20..80",
      "on conflict (k) do update set v = (select count(*) from stock)", "on conflict do nothing"}},
    {"upsert", {"insert into stock @new_rows @on_conflict"}},
    {"update", {"update stock set v = {(v + #1..30) % 100|(select min(v) from stock) + k} where @filter"}},
    {"delete", {"delete from stock where @filter"}},
    {"change", {"@upsert", "@update", "@delete"}},
    {"statement",
     {
         // The CTE is not read.
         "with c as ({@delete|@update}) @upsert{| returning *}",
         "with c as ({@delete|@update}) @change{| returning *}",
         "with c as (@upsert) @change{| returning *}",
         // The CTE is read through an aggregate.
         "with c as (@change returning *) insert into stock select i, n from (select count(*) as n from c) total, "
         "generate_series(#1..6, #6..12) i @on_conflict returning *",
         "with c as (@change returning *) update stock set v = n from (select count(*) as n from c) total "
         "where @filter returning stock.*",
         "with c as (@change returning *) delete from stock where k <= (select count(*) from c) + #0..4 returning *",
         // The CTE is read row by row.
         "with c as (@delete returning *) insert into stock select k, v + 1 from c{| @on_conflict} returning *",
         "with c as (@change returning *), l as (insert into history select * from c returning v) "
         "select (select sum(v) from l), (select count(*) from history), count(*), sum(v) from stock",
         "with c as (@change returning *) select * from c full join stock using (k)",
         // The parts change different rows.
         "with a as (@delete and k % 2 = 0 returning *), b as (@update and k % 2 = 1 returning *), "
         "c as (insert into stock values (#20..22, #1..99) on conflict (k) do nothing returning *) "
         "insert into history select * from a union all select * from b union all select * from c returning *",
     }},
};

}  // namespace

void modifying_ctes(round& r) {
    scenario ctes(r, cte_rules);
    ctes.create_table("stock (k int {primary key|primary key|unique}, v int)");
    ctes.create_table("history (k int, v int)");
    if (r.random.one_in(3)) ctes.set_up("create index on stock (v)");
    for (int i = 0; i < 4; ++i) {
        ctes.set_up(
            "insert into stock select i, i * #11..37 % 100 from generate_series(1, #4..9) i on conflict do nothing");
        ctes.run("@statement");
        ctes.run("select * from stock");
    }
    ctes.run("select * from history");
    ctes.set_up("drop table stock, history");
}

}  // namespace phantomdb::compare
