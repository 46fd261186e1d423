-- Temporary tables, views, sequences and types: who sees them, and how long they live.
select pg_my_temp_schema();
select * from pg_temp.t;
drop table if exists pg_temp.t;
create table t (a int primary key);
insert into t values (1);
create view over_permanent as select * from t;

-- The first temporary object is rolled back, with its schema.
begin;
create temp table t (b text);
select * from t;
rollback;
select pg_my_temp_schema(), * from t;

-- It hides the permanent table, but not from views and other sessions.
create temp table t (id serial primary key, b text unique check (b <> ''));
insert into t (b) values ('x'), ('y');
select * from t;
select * from pg_temp.t;
select * from public.t;
select * from over_permanent;
create temp table t (a int);
create temp table if not exists t (a int);
select relname, relkind::text, relpersistence::text from pg_class where relnamespace = pg_my_temp_schema();
select 'pg_temp.t'::regclass, 'public.t'::regclass, pg_table_is_visible('public.t'::regclass);
select current_schema, current_schemas(false), cardinality(current_schemas(true)), pg_is_other_temp_schema(pg_my_temp_schema());
-- on b
select * from t;
select pg_is_other_temp_schema(relnamespace) from pg_class where relname = 't';
create temp table t as select 'of b' as c;
select * from t;
discard temp;
select * from t;
-- on a
alter table t add column n int default 3, alter column b type varchar(5);
create index on t (n);
update t set n = n + id returning *;
set search_path = public, pg_temp;
select * from t;
set search_path = pg_temp, public;
create table by_path (a int);
reset search_path;

-- Other kinds.
create temp sequence s start 5;
select nextval('s'), nextval('pg_temp.s');
create view over_temporary as select b from t;
create temp view v as select a from public.t;
select 1 as one into temp selected;
create table pg_temp.named (a int generated always as identity);
create type pg_temp.mood as enum ('sad', 'glad');
create domain pg_temp.positive as int check (value > 0);
select 'glad'::mood > 'sad'::pg_temp.mood, 2::positive;
select * from over_temporary, v, selected;
select relname from pg_class where relpersistence = 't';

-- Temporary and permanent do not mix.
create temp table public.wrong (a int);
create unlogged table pg_temp.wrong (a int);
create view public.wrong as select * from t;
create table wrong (a int references t);
create temp table wrong (a int references public.t);
create table wrong (a int) on commit drop;
alter table selected set schema public;
alter view over_permanent set schema pg_temp;
alter schema public rename to pg_temp_2200;

-- ON COMMIT.
create temp table emptied (a int primary key, b int unique) on commit delete rows;
insert into emptied values (1, 1);
begin isolation level serializable;
insert into emptied values (1, 1), (2, 2);
select count(*) from emptied;
commit;
select * from emptied where b = 1;
create temp table child (a int references emptied);
begin;
create temp table dropped (a serial) on commit drop;
create temp table dropped_too on commit drop as select 1 as a;
create view over_dropped as select * from dropped;
savepoint s;
drop table dropped_too;
rollback to s;
declare held cursor with hold for select * from dropped_too;
set transaction read only;
commit;
fetch all from held;
select relname from pg_class where relname like '%dropped%';

-- DISCARD is transactional.
begin;
discard temp;
select * from t;
create temp table t (again int);
rollback;
select * from t;
discard all;
select relname from pg_class where relpersistence = 't';
select 'sad'::mood;

-- The right TEMPORARY on the database is enough.
create role temporary_user login;
-- on c as temporary_user
create temp table mine (a serial);
insert into pg_temp.mine default values returning a;
create index on mine (a);
alter table mine rename to still_mine;
discard temp;
-- on a
drop role temporary_user;
