-- information_schema has PostgreSQL's views, columns and rows.
create role information_guest;
create type mood as enum ('sad');
create domain code as varchar(5) not null default 'x' check (value <> '');
create domain short_code as code;
create sequence numbers as smallint increment 2 cycle;
create table parent (a int, b bigint generated always as identity (start 5 increment 3), c numeric(7, 2) default 0 check (c >= 0), unique (b, a));
create table child (id serial primary key, a int, b bigint, gone int, h char(3), t text[], m mood, ms mood[], k code, s short_code, f real,
    at timestamptz(2), d date, i interval day to second(1), j interval, twice int generated always as (a * 2) stored,
    foreign key (a, b) references parent (a, b) on delete set null deferrable);
alter table child drop gone;
create view sums as select a, sum(c) from parent group by a;
grant select (a), update (b) on child to information_guest;
grant usage on numbers to information_guest;

select table_name, string_agg(column_name || ' ' || udt_name, ', ' order by ordinal_position) from information_schema.columns
    where table_schema = 'information_schema' and table_name !~ '^_' group by 1 order by 1;
select * from information_schema.schemata where schema_name = 'public';
select * from information_schema.tables where table_schema = 'public';
select * from information_schema.columns where table_schema = 'public';
select * from information_schema.key_column_usage where table_schema = 'public';
select * from information_schema.constraint_column_usage where table_schema = 'public';
select * from information_schema.constraint_table_usage where table_schema = 'public';
select * from information_schema.column_domain_usage where table_schema = 'public';
select * from information_schema.column_udt_usage where table_schema = 'public';
select * from information_schema.column_column_usage where table_schema = 'public';
select * from information_schema.view_table_usage where table_schema = 'public';
select * from information_schema.view_column_usage where table_schema = 'public';
select * from information_schema.view_routine_usage where table_schema = 'public';
select * from information_schema.role_column_grants where table_schema = 'public';
select * from information_schema.sequences where sequence_schema = 'public';
select * from information_schema.referential_constraints where constraint_schema = 'public';
select * from information_schema.domain_constraints where constraint_schema = 'public';
select * from information_schema.check_constraint_routine_usage where constraint_schema = 'public';
select * from information_schema.domains where domain_schema = 'public';
select * from information_schema.domain_udt_usage where domain_schema = 'public';
select * from information_schema.element_types where object_schema = 'public';
select * from information_schema.data_type_privileges where object_schema = 'public';
select * from information_schema.usage_privileges where object_schema = 'public';
select * from information_schema.role_usage_grants where object_schema = 'public';
select * from information_schema.routines where specific_schema = 'public';
select * from information_schema.parameters where specific_schema = 'public';
select * from information_schema.role_routine_grants where specific_schema = 'public';
select * from information_schema.routine_table_usage where specific_schema = 'public';
select * from information_schema.routine_column_usage where specific_schema = 'public';
select * from information_schema.routine_sequence_usage where specific_schema = 'public';
select * from information_schema.routine_routine_usage where specific_schema = 'public';
select * from information_schema.triggers where trigger_schema = 'public';
select * from information_schema.triggered_update_columns where trigger_schema = 'public';
select * from information_schema.attributes where udt_schema = 'public';
select * from information_schema.user_defined_types where user_defined_type_schema = 'public';
select * from information_schema.collations where collation_schema = 'public';
select * from information_schema.table_constraints where table_schema = 'public' and constraint_name !~ 'not_null';
select check_clause from information_schema.check_constraints where constraint_schema = 'public';
select table_name, check_option, is_updatable from information_schema.views where table_schema = 'public';

set role information_guest;
select table_name, column_name from information_schema.columns where table_schema = 'public';
select table_name from information_schema.tables where table_schema = 'public';
select sequence_name from information_schema.sequences;
select * from information_schema.applicable_roles;
reset role;
drop owned by information_guest;
drop role information_guest;
