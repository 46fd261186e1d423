-- Views and SQL-standard routine bodies keep their meaning when the objects around them change.
create table a (id int, x int);
create table b (id int, y int);
create table e (z int);
insert into a values (1, 10), (2, 20);
insert into b values (1, 100);
insert into e values (7);
create view inner_join as select * from a natural join b;
create view chained as select * from a natural left join b as other natural join e where x > 0 order by id;
create view nested as select count(*) from (a natural full join (select * from b) s)natural join generate_series(1, 2) id;
create materialized view stored as select * from a natural join b with data;
alter table a add note text;
alter table b add note int;
alter table e add w int;
alter table a add w int;
select * from inner_join;
select * from chained;
select * from nested;
refresh materialized view stored;
select * from stored;
alter table a rename id to key;
alter table b rename y to x;
select * from inner_join;
select * from chained;

-- A body follows renamed tables, columns, schemas, sequences, types and routines.
create table t (id int primary key, v int, w int);
insert into t values (1, 10, 20);
create function f() returns int language sql begin atomic select v from t; end;
create function pick(k int) returns int language sql return (select w from t where id = k);
create function whole() returns table (id int, v int, w int) language sql begin atomic select * from t; end;
create function put(n int) returns int language sql begin atomic
    insert into t (id, v) values (n, n) on conflict (id) do update set v = excluded.v + t.v;
    update t set w = v + 1 where id = n returning w;
end;
alter table t rename to old_t;
create table t (id int primary key, v int, w int);
insert into t values (1, -1, -2);
select f(), pick(1);
alter table old_t rename v to swap;
alter table old_t rename w to v;
alter table old_t rename swap to w;
alter table old_t rename id to key;
alter table old_t add k int default 0;
select f(), pick(1), * from whole();
select put(5);
select put(5);
select * from old_t order by 1;
select * from t;
create schema first;
create schema second;
set search_path = first, second;
create table second.s (v int);
insert into s values (1);
create sequence second.counter;
create type second.mood as enum ('sad', 'glad');
create function second.helper() returns int language sql as 'select 1';
create function public.mixed() returns text language sql
    return (select v from s) || ' ' || nextval('counter') || ' ' || helper() || ' ' || 'sad'::mood || ' ' || 's'::regclass;
create table first.s (v int);
insert into first.s values (2);
create sequence first.counter start 100;
create function first.helper() returns int language sql as 'select 2';
select public.mixed();
reset search_path;
alter sequence second.counter rename to numbers;
alter function second.helper rename to assistant;
alter type second.mood rename value 'sad' to 'blue';
alter type second.mood rename to feeling;
alter schema second rename to third;
select mixed();

-- What a body uses can be dropped only with it.
drop table old_t;
drop sequence third.numbers;
drop function third.assistant;
-- any message
alter table old_t drop w;
alter table old_t drop k;
alter table old_t drop w cascade;
select proname from pg_proc where proname in ('f', 'pick', 'whole', 'put');
create function outer_pick() returns int language sql return pick(1);
drop table old_t cascade;
select count(*) from pg_proc where proname in ('pick', 'outer_pick');

-- Its times are read when it is created.
set timezone = 'UTC';
create function noon() returns timestamptz language sql return '2020-01-01 12:00'::timestamptz;
set timezone = 'Asia/Tokyo';
select noon();
reset timezone;

-- A new overload changes no stored call.
create function g(n bigint, tag text default '') returns text language sql immutable as $$ select 'bigint' $$;
create function h(variadic n bigint[]) returns text language sql immutable as $$ select 'variadic' $$;
create view calls as select g(1), g(n => 1 + 1, tag => 'x') named, h(1, 2);
create table rules (n int check (g(n) = 'bigint'), d text default g(1));
create function body() returns text language sql return g(1) || lower('A'::varchar);
create function g(n int, tag text default '') returns text language sql immutable as $$ select 'int' $$;
create function other(a int, b int) returns text language sql immutable as $$ select 'pair' $$;
alter function other rename to h;
create function lower(varchar) returns text language sql as $$ select 'mine' $$;
select *, body(), g(1) from calls;
insert into rules (n) values (1) returning *;
drop function g(int, text);
select *, body() from calls;

-- A function that a materialized view calls sees the view's old rows during REFRESH.
create function previous() returns bigint language plpgsql as $$ begin return (select max(n) from generations); end $$;
create view generations as select 0::bigint n;
create materialized view next_generation as select previous() + 1 n;
drop view generations;
alter materialized view next_generation rename to generations;
refresh materialized view generations;
select * from generations;

-- Arrays of object names follow renames.
create table named ();
create view listed as select '{named,pg_class,NULL}'::regclass[] flat, '{{named},{a}}'::regclass[] nested, '{}'::regclass[] empty;
alter table named rename to renamed;
create table named ();
select * from listed;

-- A view depends on the columns that it reads through a function.
create table source (a int, b int, unread int);
insert into source values (1, 2, 3);
create function source_rows() returns setof source language sql as 'select * from source';
create view through as select b from source_rows();
-- any message
alter table source drop b;
alter table source drop unread;
alter table source add later int;
select * from through;
alter table source drop b cascade;
select * from through;
