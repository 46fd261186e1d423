#include "compare/kinds/kinds.hpp"
#include "compare/kinds/scenario.hpp"

// A statement waits for locks while other sessions change what it reads and writes. Under READ COMMITTED, PostgreSQL
// then rechecks only the newest version of each changed row, and reads everything else from the statement's snapshot.
//
// These rules keep the result independent of plans and of the order in which rows are locked:
//
// - Holders take their locks before the waiter starts. Two holders own different rows, by the column `part`.
// - While the waiter waits, others only insert rows or change `rate`, which it never locks.
// - A target row has at most one join partner.
// - IN and EXISTS correlate by `part`, which never changes: PostgreSQL rechecks a semi-join only with its first partner.
// - So do subqueries in SET, and those that read a modifying CTE. If a column that they depend on has changed, phantomd
//   may restart the statement on a later snapshot (docs/guides/transactions.md).
// - A locking subquery is one that PostgreSQL runs once and completely.
// - MERGE reads a constant source, except in `merge_after_wait`.

namespace phantomdb::compare {
namespace {

/// Session 0 is the one whose rewrites `choose_rewrites` switches off.
constexpr int waiter = 0, first_holder = 1, second_holder = 2;

grammar const wait_rules{
    {"job_filter",
     {"true", "true", "job.id = #1..6", "job.id <= #2..6", "job.acc = #1..3", "job.acc <> #1..3", "job.amt < #20..70",
      "job.amt > #10..50", "job.id = (select {max|min}(id) from job)", "job.amt >= (select avg(amt) from job)",
      "job.amt < (select max(j.amt) from job j where j.acc = job.acc)",
      "job.amt > (select 5 * factor from rate where rate.acc = job.acc)",
      "{|not }exists (select from rate where rate.acc = job.part + 1 and factor < #2..4)",
      "job.part in (select acc - 1 from rate where factor < #3..5)"}},
    {"acc_filter",
     {"true", "acc.id = #1..3", "acc.id <> #1..3", "acc.bal < #150..350", "acc.bal = (select {max|min}(bal) from acc)",
      "acc.bal > (select sum(amt) from job where job.acc = acc.id)"}},
    {"job_assignment",
     {"amt = amt + #1..50", "acc = #1..3", "amt = amt + (select count(*) from job)", "amt = (select sum(bal) from acc)",
      "amt = amt * coalesce((select factor from rate where rate.acc = job.part + 1), 1)", "id = job.id + 100000"}},
    {"job_order", {"id", "id desc", "amt, id", "amt desc, id"}},
    {"row_lock", {"for update", "for update", "for no key update", "for share"}},
    {"claim_jobs",
     {"d as (delete from job where @job_filter returning *)",
      "d as (update job set @job_assignment where @job_filter returning *)",
      "d as (delete from job where id = (select id from job order by @job_order limit 1 for update{| skip locked}) "
      "returning *)",
      "t as (select id from job order by @job_order limit #1..4 for update{| skip locked}), "
      "d as (delete from job using t where job.id = t.id returning job.*)"}},
    {"totals", {"(select acc, sum(amt) as total from d group by acc) s"}},

    // What a waiter runs.
    {"change_jobs",
     {"update job set @job_assignment where @job_filter{| returning *}",
      "delete from job where @job_filter{| returning *}",
      "update job set amt = amt + bal from acc where acc.id = job.acc and @job_filter returning job.*, bal",
      "delete from job using rate where rate.acc = job.acc and @job_filter returning job.*, factor",
      "with @claim_jobs select (select sum(amt) from d), count(*), sum(amt) from job",
      "with d as (delete from job where @job_filter) select count(*), sum(amt) from job",
      "with @claim_jobs insert into done select id, amt + (select count(*) from job) from d"}},
    {"change_accounts",
     {"update acc set bal = bal + (select coalesce(sum(amt), 0) from job where job.part = acc.part) where @acc_filter",
      "update acc set bal = bal * factor from rate where rate.acc = acc.id and @acc_filter returning acc.*",
      "merge into acc using (values (1, #1..9), (#2..4, #1..9)) s (id, total) on s.id = acc.id "
      "{|when matched and bal < #150..350 then delete }when matched then update set bal = bal + total"
      "{| when not matched then insert values (s.id, s.id % 2, total)}"}},
    {"change_both",
     {"with @claim_jobs update acc set bal = bal + total from @totals where s.acc = acc.id{| returning acc.*}",
      "with @claim_jobs, u as (update acc set bal = bal + total from @totals where s.acc = acc.id returning bal) "
      "select (select sum(amt) from d), (select sum(bal) from u), (select sum(amt) from job), sum(bal) from acc",
      "with @claim_jobs insert into acc select acc, acc % 2, total from @totals "
      "on conflict (id) do update set bal = acc.bal + excluded.bal",
      "with u as (update acc set bal = bal - 1 where @acc_filter returning id) "
      "delete from job where part + 1 = any (array(select id from u)) returning *"}},
    {"lock_jobs",
     {"select *, (select sum(amt) from job) from job where @job_filter @row_lock",
      "select * from job where @job_filter order by @job_order limit #1..3 @row_lock",
      "select job.*, bal from job join acc on acc.id = job.acc where @job_filter @row_lock{| of job| of acc}",
      "select count(*), sum(amt), (select count(*) from job) from (select amt from job where @job_filter @row_lock) "
      "l"}},
    {"waiting_statement",
     {"@change_jobs", "@change_jobs", "@change_accounts", "@change_both", "@change_both", "@lock_jobs"}},
    {"read_jobs",
     {"select count(*), sum(amt) from job where @job_filter", "select * from acc where @acc_filter",
      "insert into done select 1, max(amt) + 10 from job"}},

    // What a holder runs. `@part` is its share of the rows, and `@fresh` is higher than any key so far.
    {"own_rows", {"part = @part", "part = @part", "part = @part and id {<=|>=} #2..4"}},
    {"new_job", {"insert into job values ({|-}@fresh + @part, @part, #1..3, #1..99)"}},
    {"hold_rows",
     {"update job set {amt = amt + #1..40|amt = amt - #1..40|acc = acc % 3 + 1|amt = amt} where @own_rows",
      "update job set {amt = amt + #1..40|acc = #1..3} where @own_rows",
      "update job set id = id + @fresh where @own_rows", "delete from job where @own_rows",
      "select id from job where @own_rows @row_lock", "update acc set bal = bal {+|-} #1..150 where @own_rows",
      "update acc set bal = bal + 1 where part = @part",
      "{delete from acc|update acc set id = id + @fresh} where @own_rows"}},
    {"unlocked_change", {"@new_job", "@new_job", "update rate set factor = factor + #1..3 where acc % 2 = @part"}},
    {"end", {"commit", "commit", "commit", "commit", "rollback"}},
};

/// Owns the tables of a queue of jobs that are credited to accounts, and the steps that the kinds below share.
class queue_scenario : public scenario {
public:
    explicit queue_scenario(round& host) : scenario(host, wait_rules), random_(host.random) {
        create_table("acc (id int primary key, part int, bal int)");
        create_table("job (id int{ primary key| primary key| primary key| unique|}, part int, acc int, amt int)");
        create_table("rate (acc int primary key, factor int)");
        create_table("done (id int, amt int)");
        if (random_.one_in(3)) set_up("create index on job ({acc|amt|acc, amt})");
        set_up("insert into acc select i, i % 2, 100 * i from generate_series(1, 3) i");
        set_up("insert into job select i, i % 2, i * #1..2 % 3 + 1, i * #11..37 % 80 from generate_series(1, #3..7) i");
        set_up("insert into rate select i, i + 1 from generate_series(1, 3) i");
    }

    /// Runs a statement on the rows of `session`'s part.
    void run_on_part(std::string_view pattern, int session) {
        bind("part", std::to_string(session % 2));
        bind("fresh", std::to_string(fresh_key_ *= 2));
        run(pattern, session);
    }

    /// Changes or locks rows in the open transaction of `session`.
    void hold_rows(int session) {
        for (int i = random_.between(1, 2); i > 0; --i) run_on_part("@hold_rows", session);
        if (random_.one_in(4)) {
            // Another row takes over a key. The waiter must not mistake it for the row that it had found.
            bind("key", "2 * #1..2 - @part");
            run_on_part("{delete from job|update job set id = id + @fresh} where id = @key", session);
            run_on_part("insert into job values (@key, @part, #1..3, #1..99)", session);
        }
        if (random_.one_in(2)) run_on_part("@unlocked_change", session);
    }

    void compare_and_drop() {
        run("select 'job', id, acc, amt from job union all select 'acc', id, null, bal from acc "
            "union all select 'done', id, null, amt from done");
        set_up("drop table acc, job, rate, done");
    }

private:
    random_source& random_;
    int fresh_key_ = 10;
};

}  // namespace

void recheck_two_sessions(round& r) {
    queue_scenario queue(r);
    queue.run("begin", first_holder);
    queue.hold_rows(first_holder);
    bool const in_block = r.random.one_in(3);
    if (in_block) queue.run("begin{|| isolation level repeatable read}");
    queue.send("@waiting_statement");
    if (r.random.one_in(3)) queue.run_on_part("@unlocked_change", first_holder);
    queue.run("@end", first_holder);
    r.answer(waiter);
    if (in_block) queue.run("commit");
    queue.compare_and_drop();
}

void recheck_three_sessions(round& r) {
    queue_scenario queue(r);
    queue.run("begin", first_holder);
    queue.hold_rows(first_holder);
    // The third session either holds rows too, or commits changes while the waiter waits.
    bool const both_hold = r.random.one_in(2);
    if (both_hold) {
        queue.run("begin", second_holder);
        queue.hold_rows(second_holder);
    }
    queue.send("@waiting_statement");
    for (int i = r.random.between(1, 2); i > 0; --i) queue.run_on_part("@unlocked_change", second_holder);
    queue.run("@end", first_holder);
    if (both_hold) queue.run("@end", second_holder);
    r.answer(waiter);
    queue.compare_and_drop();
}

void wait_in_chain(round& r) {
    // The waiter needs accounts that the second holder has changed, which in turn needs jobs of the first holder.
    queue_scenario queue(r);
    queue.run("begin", first_holder);
    queue.run_on_part("update job set {amt = amt + #1..40|acc = #1..3|id = id + @fresh} where @own_rows", first_holder);
    queue.run_on_part("@unlocked_change", first_holder);
    queue.run("begin", second_holder);
    queue.run("update acc set bal = bal + #1..150 where id <= #1..3", second_holder);
    queue.send("@change_jobs", second_holder);
    queue.send("@change_accounts");
    queue.run("@end", first_holder);
    r.answer(second_holder);
    queue.run("@end", second_holder);
    r.answer(waiter);
    queue.compare_and_drop();
}

void merge_after_wait(round& r) {
    // phantomd runs a MERGE that meets a changed row again, as a whole, on a later snapshot. The reference gets the same
    // snapshot by waiting for a table lock first.
    queue_scenario queue(r);
    queue.run("begin", first_holder);
    queue.run("update acc set bal = bal + #1..150", first_holder);
    queue.hold_rows(first_holder);
    // The second run must also find a target row that the first one could not see.
    if (r.random.one_in(2))
        queue.run("insert into acc values (4, 0, #1..400); insert into job values (9, 1, 4, #1..99)", first_holder);
    queue.send(only_reference("lock table acc in share mode;") +
               "with d as ({select * from job|delete from job returning *|update job set amt = amt + 1 returning *}) "
               "merge into acc using @totals on s.acc = acc.id "
               "{|when matched and bal < #150..350 then delete }when matched then update set bal = bal + total"
               "{| when not matched then insert values (s.acc, s.acc % 2, total)}");
    queue.run_on_part("@unlocked_change", second_holder);
    queue.run("commit", first_holder);
    r.answer(waiter);
    queue.compare_and_drop();
}

void wait_for_table(round& r) {
    queue_scenario queue(r);
    queue.run("begin", first_holder);
    // The weaker modes let plain readers pass. They also let FOR UPDATE pass, which phantomd makes wait.
    bool const blocks_row_locks = !r.random.one_in(4);
    queue.run(blocks_row_locks ? "lock table job{|| in access exclusive mode| in exclusive mode}"
                               : "lock table job in share{| row exclusive} mode",
              first_holder);
    queue.hold_rows(first_holder);
    queue.send(blocks_row_locks ? "{@read_jobs|@read_jobs|@waiting_statement}"
                                : "{@read_jobs|@change_jobs|insert into job select 99, 1, 1, max(amt) + 10 from job}");
    if (r.random.one_in(2)) queue.run("update rate set factor = factor + 1 where acc = 2", second_holder);
    queue.run("@end", first_holder);
    r.answer(waiter);
    queue.compare_and_drop();
}

}  // namespace phantomdb::compare
