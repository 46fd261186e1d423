-- Functions and procedures in SQL: how calls find them, and what may be done to them.
create table item (id int primary key, name text, price numeric(6,2));
insert into item values (1, 'pen', 1.5), (2, 'ink', 4), (3, null, null);
create function plus(a int, b int default 10) returns int language sql immutable strict as 'select a + $2';
select plus(1, 2), plus(1), plus(b => 1, a => 5), plus(1, b := 3), plus(null), public.plus('7');
select plus(id) from item where plus(id, 1) > 2 group by plus(id) order by 1;
select plus();
select plus(c => 1);
select plus(1) over ();
create function plus(a int, b int) returns int language sql as 'select 1';
create or replace function plus(a int, b int) returns int language sql as 'select 1';
create or replace function plus(a int, b int default 1) returns text language sql as 'select 1';
create function wrong() returns int language sql as 'select true';
create function wrong() returns int language sql as 'delete from item';
create function wrong(a int default 1, b int) returns int language sql as 'select 1';
create function wrong() returns int language nosuch as '';
set check_function_bodies = off;
create function early() returns bigint language sql as 'select count(*) from later';
reset check_function_bodies;
select early();
create table later (a int);
select early();

-- Overloads, also of what is built in.
create function kind(int) returns text language sql as $$ select 'int' $$;
create function kind(numeric) returns text language sql as $$ select 'numeric' $$;
create function kind(text) returns text language sql as $$ select 'text' $$;
select kind(1), kind(1.5), kind('x'), kind(1::bigint), kind('x'::varchar);
select kind(1::smallint);
create function round(float8, int) returns text language sql as $$ select 'mine' $$;
create function abs(int) returns int language sql as 'select 0';
select round(1.55::float8, 1), round(1.55, 1), abs(-1), public.abs(-1);
create function total(variadic n int[]) returns bigint language sql as 'select sum(x) from unnest(n) x';
select total(1), total(1, 2, 3), total(variadic array[4, 5]);
create function pair(anyelement, anyelement) returns anyarray language sql as 'select array[$1, $2]';
select pair(1, 2), pair('a'::text, 'b');
select pair('a', 'b');
select pair(1, 2.5);
create function larger(anycompatible, anycompatible) returns anycompatible language sql as 'select greatest($1, $2)';
select larger(1, 2.5), larger('a', 'b');

-- Rows.
create function cheap(top item.price%type) returns setof item language sql stable as 'select * from item where price < top order by id';
select * from cheap(5) with ordinality;
select i.id, c.name from item i left join lateral cheap(i.price) c on true order by 1;
create function parts(n int, out half int, out rest int) language sql as 'select n / 2, n % 2';
select * from parts(7);
create function names() returns table (name text) language sql as 'select name from item order by id';
select names(), 1;
select * from names();
create function anything() returns setof record language sql as $$ values (1, 'a'), (2, 'b') $$;
select * from anything() as t(n int, s text);
create function one_item(int) returns item language sql as 'select * from item where id = $1';
select * from one_item(9);
select * from plus(1, 2) p;
create function twice(n int) returns int return n * 2;
create function factorial_of(n int) returns bigint language sql as 'select case when n < 2 then 1 else n * factorial_of(n - 1) end from item limit 1';
select twice(4), factorial_of(10);
do $$ begin create function atomic(n int) returns bigint begin atomic insert into later values (n); select count(*) from later; end; end $$;
select atomic(1);
create procedure add_item(n int, inout said text default 'none') language sql as 'insert into item values (n, said) returning upper(name)';
call add_item(4);
call add_item(said => 'cup', n => 5);
select add_item(6);
call twice(1);

-- A stable function sees what its statement sees; a volatile one what that has written, too.
create function stable_count() returns bigint language sql stable as 'select count(*) from later';
with more as (insert into later values (2) returning stable_count(), early()) select * from more;
create function sneaky() returns void language sql stable as 'delete from later';
select sneaky();

-- Definitions that call them.
create table ruled (a int default twice(2) check (twice(a) < 100), b int generated always as (plus(a)) stored);
create view doubled as select twice(id) as n from item;
create domain small as int check (twice(value) < 10);
insert into ruled default values returning *;
insert into ruled values (50);
select 4::small;
select 5::small;
select column_default from information_schema.columns where table_name = 'ruled' and column_name = 'a';
alter table item add column extra int default twice(3);
select classid::regclass::text from pg_depend where refobjid = 'twice'::regproc order by 1;
create schema tools;
alter function twice rename to double_of;
alter function double_of(int) set schema tools;
alter schema tools rename to kit;
insert into ruled default values returning *;
select * from doubled order by 1;
select * from cheap(2);
drop function kit.double_of;
drop schema kit cascade;
drop function kind;
drop function if exists nosuch(int), kind(int);
drop procedure plus(int, int);
drop table item;
begin;
drop function plus cascade;
rollback;

-- The catalog.
comment on function plus is 'adds';
alter function total stable cost 5 set search_path = public, pg_temp;
select oid::regprocedure::text, prokind, provolatile, proisstrict, pronargs, pronargdefaults, proargmodes, proargnames, proconfig,
       pg_get_function_arguments(oid), pg_get_function_identity_arguments(oid), pg_get_function_result(oid), pg_get_functiondef(oid),
       obj_description(oid, 'pg_proc')
from pg_proc where proname in ('plus', 'total', 'cheap', 'parts', 'names', 'add_item', 'pair') order by proname;
select 'plus'::regproc::text, 'kind(text)'::regprocedure::text;

-- Rights.
create role routine_guest;
create function as_owner() returns text language sql security definer set work_mem = '7MB'
    as $$ select (current_user = session_user) || current_setting('work_mem') || count(*) from item $$;
revoke execute on function plus from public;
set role routine_guest;
select as_owner(), current_user, current_setting('work_mem') = '7MB', has_function_privilege('plus(int,int)', 'execute');
select plus(1);
select * from cheap(1);
drop function plus;
reset role;
grant execute on all functions in schema public to routine_guest;
alter function pair owner to routine_guest;
set role routine_guest;
select plus(1);
reset role;
drop owned by routine_guest;
drop role routine_guest;
select pair(1, 2);
