create table t (id int primary key, gone int, n int default 7 check (n < 1000), twice int generated always as (n * 2) stored);
alter table t drop gone;
create table s (id int, d int);
insert into t values (1, 10), (2, 20), (3, 30);
insert into s values (1, 1), (2, null), (4, 4), (5, 0);
merge into t using s on t.id = s.id when matched and d is null then delete when matched then update set n = n + d
    when not matched and d > 0 then insert values (id, 100 / d) when not matched then insert (id) values (s.id);
select * from t order by 1;
merge into t using (values (1), (1)) v (id) on t.id = v.id when matched then delete;
merge into t using (values (1), (1)) v (id) on t.id = v.id when matched then do nothing;
merge into t using (values (9), (9)) v (id) on t.id = v.id when not matched then insert values (id);
merge into t using s on t.id = s.id when matched then update set n = 1000;
merge into t using s on t.id = s.id when matched then delete when matched then delete;
merge into t using s on t.id = s.id when not matched then insert values (t.id);
with w as (select * from s) merge into t x using w on x.id = w.id
    when matched and exists (select from s where s.d = x.id) then update set n = (select sum(d) from s where s.id <= x.id) + w.d
    when not matched then insert values (w.id, (select count(*) from s where s.id > w.id));
select * from t order by 1;
prepare put (int, int) as merge into t using (select $1 as id) v on t.id = v.id
    when matched then update set n = n + $2 when not matched then insert values (v.id, $2);
execute put (8, 1);
execute put (8, 2);
merge into s using generate_series(1, 5000) g on g = id when matched then update set d = 1 when not matched then insert values (g, 2);
merge into s using generate_series(1, 6000) g on g = id when matched then update set d = 3 when not matched then insert values (g, 4);
select count(*), sum(d) from s;
-- A row that another client removes meanwhile is inserted.
begin;
delete from t where id = 1;
update t set n = 500 where id = 3;
-- on b
-- waits
merge into t using (values (1), (3)) v (id) on t.id = v.id when matched then update set n = n + 1 when not matched then insert values (id);
-- on a
commit;
-- on b
select * from t order by 1;
create role merger;
grant select, update on t to merger;
set role merger;
merge into t using (select 1 as id) v on t.id = v.id when matched then update set n = default;
merge into t using (select 1 as id) v on t.id = v.id when matched then delete;
merge into t using (select 1 as id) v on t.id = v.id when not matched then insert default values;
reset role;
drop table t;
drop role merger;
