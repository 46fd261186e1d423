-- These functions maintain BRIN indexes, collations and logs, or belong to event triggers.
set client_min_messages = error;
create table readings (id int primary key, taken int);
insert into readings values (1, 1);
create index by_time on readings using brin (taken);
reset client_min_messages;
select brin_summarize_new_values('by_time'), brin_summarize_range('by_time', 0), brin_summarize_range('by_time', 4294967295);
select brin_desummarize_range('by_time', 0), brin_summarize_new_values(null);
select brin_summarize_new_values('readings');
select brin_summarize_new_values('readings_pkey');
select brin_summarize_range('by_time', -1);
select brin_summarize_range('by_time', 4294967296);
select brin_desummarize_range('by_time', 4294967295);

select * from pg_event_trigger_ddl_commands();
select count(*) from pg_event_trigger_ddl_commands();
select object_identity from pg_event_trigger_dropped_objects() where original;
select pg_event_trigger_dropped_objects();
select pg_event_trigger_table_rewrite_oid();
select pg_event_trigger_table_rewrite_reason();

select pg_import_system_collations('pg_catalog');
select pg_import_system_collations(1::oid);
select pg_rotate_logfile();

set shop.name = 'corner';
select pg_settings_get_flags(name) from unnest(array['WORK_MEM', 'role', 'datestyle', 'shop.name', 'nothing', null]) name;
select * from pg_get_catalog_foreign_keys() where fktable = 'pg_index'::regclass order by fkcols;

create role maintenance_guest;
set role maintenance_guest;
select brin_summarize_new_values('by_time');
select brin_desummarize_range('by_time', 0);
select pg_import_system_collations('pg_catalog');
select pg_rotate_logfile();
select has_function_privilege('pg_rotate_logfile()', 'execute');
reset role;
drop role maintenance_guest;
