#include "compare/kinds/kinds.hpp"
#include "compare/kinds/scenario.hpp"

// Calls of sequences and of functions that write. PostgreSQL evaluates them row by row, from left to right, and only
// for the rows that are asked for. Each statement either reads its rows in a defined order (a series, a list of values
// or ORDER BY), or neither passes a column to a call nor shows which row got which result.

namespace phantomdb::compare {
namespace {

grammar const volatile_rules{
    {"call",
     {"nextval('ticket')", "nextval('ticket')", "currval('ticket')", "lastval()", "post(#1..3)", "balance()",
      "nextval('ticket') * 100 + currval('ticket')"}},
    {"row_call",
     {"@call", "@call", "@call", "post(i)", "case when i % #2..3 = 0 then @call else @call end",
      "coalesce(nullif(i % 2, 0), @call)", "setval('ticket', currval('ticket') + i)"}},
    {"series", {"generate_series(1, #2..6) i"}},
    {"ordered_rows",
     {"@series", "@series where i % #2..3 <> 0", "@series limit #1..3", "@series offset #1..2",
      "item order by i{| desc}{| limit #1..3}", "(select i from item order by i{| desc}) sorted",
      "(values (3), (1), (2)) list (i)"}},
    {"statement",
     {"select i, @row_call, @row_call{|, @row_call} from @ordered_rows",
      "select i, @row_call, @row_call from @ordered_rows", "select sum(@call), {sum|max}(@call) from {@series|item}",
      "select sum(nextval('ticket')), sum(nextval('ticket')), count(*) from {@series|item}",
      "select i, @row_call from @series where @call % #2..3 <> 0{| limit #1..2}",
      "select post(#1..3) from {@series|item|item join item other using (i)} where balance() % 16 < #4..12",
      "select count(*) from (select @call from {@series|item}) unused",
      "with calls as (select i, @row_call as a, @row_call as b from @series) select * from calls x join calls y using "
      "(i)",
      "insert into invoice (a) values (#1..9), (#1..9), (#1..9) returning *",
      "insert into invoice (a, b) values (@call, @call), (@call, @call) returning *",
      "insert into invoice (a, b) select @row_call, @row_call from @series returning *{|, @call}",
      "with changed as (update item set a = @call, b = @call where i > #0..2 returning a, b) select * from changed",
      "update item set a = @call, b = 0 returning a, @call"}},
};

}  // namespace

void volatile_calls(round& r) {
    scenario calls(r, volatile_rules);
    calls.set_up("create sequence ticket");
    calls.create_table("till (total bigint)");
    calls.create_table("item (i int primary key, a bigint, b bigint)");
    calls.create_table(
        "invoice (id bigint primary key default nextval('ticket'), "
        "label text default concat('INV-', currval('ticket')), a bigint, b bigint)");
    calls.set_up("insert into till values (nextval('ticket'))");
    calls.set_up("insert into item select generate_series(1, #3..6)");
    calls.set_up(
        "create function post(n int) returns bigint language {sql as 'update till set total = total + n returning "
        "total'|"
        "plpgsql as 'declare t bigint; begin update till set total = total + n returning total into t; return t; "
        "end'}");
    calls.set_up("create function balance() returns bigint language sql as 'select total from till'");
    for (int i = 0; i < 6; ++i) {
        if (r.random.one_in(8)) {
            calls.run("begin");
            calls.run("declare c cursor for select i, @row_call, @row_call from {@series|item order by i}");
            calls.run("fetch #1..2 from c");
            calls.run("select @call, balance()");
            calls.run("{fetch|move} #1..2 from c");
            calls.run("commit");
        } else {
            calls.run("@statement");
        }
        calls.run("select currval('ticket'), balance()");
    }
    calls.set_up("drop function post, balance");
    calls.set_up("drop table till, item, invoice");
    calls.set_up("drop sequence ticket");
}

}  // namespace phantomdb::compare
