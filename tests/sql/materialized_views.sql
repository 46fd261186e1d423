create table t (a int primary key, b text);
insert into t values (1, 'x'), (2, 'y');
create materialized view m (id) as select * from t with no data;
select * from m;
refresh materialized view concurrently m;
create materialized view if not exists m as select 1;
create materialized view above as select count(*) from m with no data;
refresh materialized view above;
select matviewname, ispopulated, hasindexes from pg_matviews order by 1;
refresh materialized view m;
refresh materialized view concurrently m;
create unique index on m (b);
insert into t values (3, 'z');
begin;
refresh materialized view concurrently m;
select * from m where b = 'z';
-- on b
select * from m order by 1;
-- on a
rollback;
select * from m order by 1;
insert into t values (4, 'z');
-- any message
refresh materialized view m;
delete from t where a = 4;
-- It is no table.
insert into m values (5);
update m set id = 1;
delete from m;
truncate m;
select * from m for share;
drop table m;
drop view m;
drop materialized view t;
refresh materialized view t;
alter materialized view t rename to u;
create table child (b text references m (b));
-- any message
alter table m add c int;
comment on table m is 'no';
comment on materialized view m is 'yes';
select relkind, relispopulated, obj_description(oid), pg_get_viewdef(oid) ~* 'from' from pg_class where relname = 'm';
select table_name from information_schema.tables where table_schema = 'public';
select tablename from pg_tables where schemaname = 'public' union all select viewname from pg_views where schemaname = 'public';
-- Renames and dependencies.
alter table t rename b to c;
alter table t rename to u;
alter table u add d int;
alter materialized view m rename id to k;
alter materialized view m rename to n;
create schema s;
alter materialized view n set schema s;
alter schema s rename to z;
refresh materialized view z.n;
refresh materialized view above;
select * from z.n, above order by 1;
drop table u;
-- The query runs with the owner's rights.
create role materializer;
alter materialized view above owner to materializer;
-- any message
refresh materialized view above;
grant select on z.n to materializer;
refresh materialized view above;
drop owned by materializer;
drop role materializer;
create materialized view m as table u with data;
refresh materialized view m with no data;
table m;
drop materialized view m;
drop table u cascade;
select count(*) from pg_matviews;
drop schema z;
