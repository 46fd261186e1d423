-- The target of a change is always a table, also where a CTE has its name.
create table t (a int);
with t as (select 1 a union all select 2) insert into t select * from t;
with t as (select 2 a) update t set a = t.a + 10 where a in (select a from t);
with t as (select 1 a) delete from t target using t where target.a = t.a;
with t as (select 7 a) merge into t target using t on target.a = t.a when not matched then insert values (t.a);
with t as (delete from t where a = 7 returning a) insert into t select a + 1 from t;
select * from t order by a;
with absent as (select 1 a) insert into absent values (1);
