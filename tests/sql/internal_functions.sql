-- LANGUAGE internal gives a built-in function another name.
create function quiet(text) returns text language internal immutable strict as 'lower';
select quiet('LOUD'), quiet(null);
create function plus(int, int) returns int language internal immutable strict as 'int4pl';
select plus(1, 2);
select l.lanname, prosrc, pg_get_functiondef(p.oid) from pg_proc p join pg_language l on l.oid = prolang where proname = 'quiet';
create function missing() returns int language internal as 'no_such_function';
create function public.array_in(anyarray, oid, integer) returns anyarray language internal stable strict as 'array_in';
drop function public.array_in(anyarray, oid, integer);
create role internal_clerk;
grant create on schema public to internal_clerk;
set role internal_clerk;
create function mine(text) returns text language internal as 'lower';
select quiet('A');
reset role;
drop owned by internal_clerk;
drop role internal_clerk;

-- A backslash at the end of a pattern is an error where matching reaches it. Names of the catalog are looked up.
create table "a\" ();
create table ab ();
select 'ab' like 'a\';
select 'a' like 'a\', 'b' like 'a\';
select relname from pg_class where relname like 'a\';
select relname from pg_class where relname like 'a\\';
select tablename from pg_tables where tablename like 'a_';
