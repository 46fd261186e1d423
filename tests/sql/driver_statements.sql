-- Statements that drivers and ORMs send.

-- JDBC asks for the privileges of every type.
create table shelf (id int);
create view shelves as select * from shelf;
create role type_reader;
select typname, has_type_privilege('type_reader', oid, 'usage'), has_type_privilege('type_reader', oid, 'usage with grant option'),
    has_type_privilege(oid, 'usage with grant option') from pg_type where typnamespace = 'public'::regnamespace;
select has_type_privilege('pg_class', 'usage'), count(has_type_privilege(oid, 'usage')) > 0 from pg_type;
select has_table_privilege('shelf', 'RULE'), has_table_privilege('shelves', 'select, rule');
create sequence counter;
select has_table_privilege('counter', 'select, insert, rule'), has_table_privilege('type_reader', 'counter', 'insert');
drop role type_reader;

-- Drivers look types up by name, so an array must not share its name with another type.
create type pair as (i int);
create type _pair as (f float);
create type _mood as enum ('bad');
create type mood as enum ('good');
create table _shelf (id int);
select typname, format_type(oid, null) from pg_type where typnamespace = 'public'::regnamespace;
select pg_typeof(null::__pair)::text, pg_typeof(null::public.___pair)::text, '___mood'::regtype::text, '_mood'::regtype::text;
select null::____pair;

-- Sequelize's findOrCreate makes and drops a temporary function for each model.
drop function if exists pg_temp.attempt();
begin;
create or replace function pg_temp.attempt(out response shelf, out failure text) as 'select null::shelf, null' language sql;
drop function if exists pg_temp.attempt();
create or replace function pg_temp.attempt(out response _shelf, out failure text) as 'select null::_shelf, null' language sql;
alter function pg_temp.attempt() rename to second_attempt;
drop function pg_temp.second_attempt();
commit;
select count(*) from pg_proc where proname like '%attempt';

select pg_sleep(0)::varchar, pg_sleep(0)::text = '';
select array[0, 1, 2]::oidvector, array[3, 4]::int2vector;
select datname from pg_database limit 1;
create type "enum_Users_kind" as enum ('a');
select '{b}'::"enum_Users_kind"[];

-- A read-only transaction writes temporary tables, and nothing else through them.
create temp table scratch (id serial primary key, n int);
create temp table fleeting (n int) on commit delete rows;
create function on_scratch() returns trigger language plpgsql as $$
begin
    if new.n < 0 then insert into shelf values (1); end if;
    begin perform 1 / 0; exception when division_by_zero then end;
    return new;
end $$;
create trigger on_scratch before insert on scratch for each row execute function on_scratch();
create sequence lasting;
begin isolation level serializable read only deferrable;
insert into scratch (n) values (1), (2), (3);
insert into fleeting values (1);
update scratch set n = 0 where id = 1;
delete from scratch where id = 2;
select * from scratch for update;
commit;
set default_transaction_read_only = on;
insert into scratch (n) values (-1);
insert into scratch (n) values (nextval('lasting'));
-- any message
with gone as (delete from shelf) insert into scratch (n) values (4);
insert into scratch (n) select id from shelf for update;
reset default_transaction_read_only;
select *, (select count(*) from fleeting) from scratch;

-- Parameters choose the partial index of ON CONFLICT.
create table accounts (id int primary key, name text, kind varchar(9), level int);
create unique index on accounts (name) where kind = 'user';
create unique index on accounts (name) where kind = 'group';
prepare upsert (int, varchar) as insert into accounts values ($1, 'ann', $2, 0)
    on conflict (name) where kind = $2 do update set level = accounts.level + 1 returning *;
execute upsert(1, 'user');
execute upsert(2, 'group');
execute upsert(3, 'group');
execute upsert(4, 'other');
execute upsert(5, 'user');

-- Casts to pseudo-types.
select array_length('{1,2}'::int[]::anyarray, 1), 1::anyelement, 2::anynonarray, ''::void;
select 1::anyarray;
select array[1]::anynonarray;
select 1::void;
create table nothing as select ''::void;

select null::bit(83886080), null::varbit(83886080);
select null::bit(83886081);
