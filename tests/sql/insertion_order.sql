-- With phantomdb.row_order = insertion, a scan gives rows as they were inserted, and the primary key holds all the same.
set phantomdb.row_order = insertion;
create table t (a int primary key, b text);
create table later (a int, b int references t);
insert into t values (3, 'c'), (1, 'a');
begin;
insert into t values (2, 'b'), (0, 'z');
select string_agg(b, '') from t;
commit;
insert into later values (9, 1), (8, 3), (7, 2);
alter table later add primary key (a);
create table copied (like t including all);
insert into copied select * from t;
reset phantomdb.row_order;
insert into t values (-1, 'y');
select (select string_agg(b, '') from t), (select string_agg(b, '') from copied), (select array_agg(a) from later);
insert into t values (3, 'again');
insert into t values (null, 'none');
insert into t values (3, 'changed') on conflict (a) do update set b = excluded.b returning *;
insert into later values (6, 100);
delete from t where a = 1;
select a, b, count(*) from t where a >= 2 group by a order by a;
select conname, pg_get_constraintdef(oid) from pg_constraint where conrelid in ('t'::regclass, 'later'::regclass) order by 1;
create table with_null (a int);
insert into with_null values (null);
set phantomdb.row_order = insertion;
-- any message
alter table with_null add primary key (a);
