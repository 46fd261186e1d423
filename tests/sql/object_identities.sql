-- The names of an object, from its address in the catalog and back.
create schema "Shop";
create domain "Shop".price as numeric constraint positive check (value > 0);
create table "Shop"."order" (id serial primary key, "Total" "Shop".price);
create view totals as select 1 as one, "Total" as "the {total}", id from "Shop"."order";
create materialized view kept as select id from totals;
create function mixed(int, text[], varchar, "Shop".price, timestamptz, numeric, "char") returns int return 1;
create procedure tidy() language sql as 'select 1';
create trigger quiet before update on "Shop"."order" for each row execute function suppress_redundant_updates_trigger();
create policy own on "Shop"."order" using (true);
select lo_create(77);
create table named (kind text, names text[], args text[] default '{}');
insert into named (kind, names) values ('table', '{Shop,order}'), ('view', '{totals}'), ('materialized view', '{kept}'), ('index', '{Shop,order_pkey}'),
    ('sequence', '{Shop,order_id_seq}'), ('table column', '{Shop,order,Total}'), ('default value', '{Shop,order,id}'), ('schema', '{Shop}'),
    ('table constraint', '{Shop,order,order_pkey}'), ('trigger', '{Shop,order,quiet}'), ('policy', '{Shop,order,own}'), ('rule', '{totals,_RETURN}'),
    ('type', '{int}'), ('type', '{text[]}'), ('type', '{interval}'), ('type', '{totals}'), ('role', '{pg_monitor}'), ('extension', '{plpgsql}'),
    ('language', '{sql}'), ('access method', '{btree}'), ('text search configuration', '{simple}'), ('large object', '{77}'), ('procedure', '{tidy}');
insert into named values ('function', '{mixed}', array['int', 'text[]', 'varchar', '"Shop".price', 'timestamptz', 'numeric', '"char"']),
    ('cast', '{int}', '{bigint}'), ('domain constraint', array['"Shop".price'], '{positive}');
select classid::regclass, objsubid, pg_identify_object(classid, objid, objsubid), a.*
    from named, pg_get_object_address(kind, names, args), pg_identify_object_as_address(classid, objid, objsubid) a;
select (pg_identify_object('pg_class'::regclass, 'named'::regclass, 0)).identity;
select * from pg_identify_object('pg_operator'::regclass, '+(int,int)'::regoperator, 0);
select pg_identify_object(c, 0, 0), pg_identify_object_as_address(c, 0, 0) from unnest('{pg_class,pg_proc,pg_type,pg_trigger}'::regclass[]) c;
select pg_get_object_address('table', '{totals}', '{}');
select pg_get_object_address('table', '{nowhere}', '{}');
select pg_get_object_address('table column', '{named,x}', '{}');
select pg_get_object_address('database', '{nowhere}', '{}');
select pg_get_object_address('procedure', '{lower}', '{text}');
select pg_get_object_address('type', '{int4,text}', '{}');
select pg_identify_object(1259, null, 0), * from pg_identify_object(1259, null, 0);
-- The tree of a view names the column behind each of its own.
select ev_class::regclass, left(ev_action::text, 7), m[1], m[2]::oid::regclass, m[3]
    from pg_rewrite, regexp_matches(ev_action::text, ':resname ((?:\\.|\S)+) (?::ressortgroupref \d+ )?:resorigtbl (\d+) :resorigcol (\d+)', 'g') m
    where ev_class in ('totals'::regclass, 'kept'::regclass);
-- Every schema that is not PostgreSQL's own is the user's.
select nspname from pg_namespace where nspname !~ '^pg_' order by 1;
select distinct home::regnamespace::text from (select relnamespace from pg_class union select pronamespace from pg_proc
    union select typnamespace from pg_type) o (home) where home::regnamespace::text !~ '^pg_';
