-- What pg_catalog and information_schema show of extensions' types, routines, triggers, composite types, views and temporary tables.
select to_regtype('hstore'), count(*) from pg_type where typname in ('hstore', '_hstore', 'citext');
create table early (a citext);
create schema tools;
create extension citext;
create extension hstore schema tools;
select typname, typnamespace::regnamespace, oid::regtype, format_type(oid, null), pg_type_is_visible(oid) from pg_type
    where typname in ('hstore', '_hstore', 'citext');
create table tools.hidden ();
select typname, pg_type_is_visible(oid) from pg_type where typname like '%hidden';

create table t (id int generated always as identity, mail citext, tags tools.hstore[], span int4range, n int);
create view whole as select id, n from t;
create view partly as select n, n + 1 as more from whole;
create view computed as select n + 1 as more from t;
create view summed as select sum(n) from t;
select table_name, column_name, data_type, udt_schema, udt_name, is_updatable from information_schema.columns where table_schema = 'public';
select table_name, is_updatable, is_insertable_into from information_schema.views where table_schema = 'public';
select table_name, table_type, is_insertable_into from information_schema.tables where table_schema = 'public';
select relname, pg_relation_is_updatable(oid, false), pg_column_is_updatable(oid, 2::int2, false) from pg_class
    where relnamespace = 'public'::regnamespace;

create type tools.pair as (word varchar(5), amount numeric(4, 1), mails citext[]);
select udt_name, attribute_name, ordinal_position, data_type, character_maximum_length, numeric_scale, attribute_udt_name
    from information_schema.attributes;
select user_defined_type_name from information_schema.user_defined_types;

create function my_sum(a tools.hstore, out total int, b int default 1+2, c text default 'x') language sql stable as 'select b';
create procedure my_step(inout n int) language plpgsql security definer as 'begin end';
create function my_trigger() returns trigger language plpgsql as 'begin return new; end';
create function my_cursor(c refcursor, e anyelement, out a int, out b int) language sql as 'select 1, 2';
create function my_count() returns bigint return (select count(*) from t);
select pg_get_function_identity_arguments('my_sum'::regproc);
select routine_name, routine_type, data_type, type_udt_name, routine_definition, external_language, security_type
    from information_schema.routines where routine_name like 'my%';
select ordinal_position, parameter_mode, parameter_name, data_type, udt_name, parameter_default from information_schema.parameters
    where specific_name like 'my%';
select routine_name, table_name from information_schema.routine_table_usage where routine_schema = 'public';
create trigger guard before insert or update of n on t for each row when (new.n > 0) execute function my_trigger('a');
select trigger_name, event_manipulation, action_order, action_condition, action_statement, action_orientation, action_timing
    from information_schema.triggers;
select event_object_column, hastriggers from information_schema.triggered_update_columns join pg_tables on tablename = event_object_table;

create function my_count(int) returns bigint return 1;
alter table t alter n set default my_count(1);
select refobjid::regprocedure from pg_depend where classid = 'pg_attrdef'::regclass and refclassid = 'pg_proc'::regclass;

select proname from pg_proc where pg_function_is_visible(oid) and pronamespace::regnamespace::text not in ('pg_catalog', 'public');

create temporary table scratch (a int);
select table_type from information_schema.tables where table_name = 'scratch';
-- on other
select count(*) from information_schema.columns where table_name = 'scratch';
