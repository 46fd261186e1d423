-- Migration tools, ORMs and table browsers send these statements.
select count(*) > 0 from pg_type where typinput = 'array_in(cstring,oid,integer)'::regprocedure;
select typname, typinput::oid::regprocedure, typoutput::oid::regprocedure, typreceive::oid::regprocedure, typsend::oid::regprocedure,
    typinput::oid::regprocedure::text::regprocedure::oid = typinput
from pg_type
where typname in ('_int4', 'bit', 'bool', 'bpchar', 'char', 'date', 'float8', 'int4range', 'interval', 'jsonb', 'numeric', 'text',
    'timestamptz', 'timetz', 'uuid', 'varbit', 'varchar')
order by 1;
select to_regprocedure('array_in(cstring)'), to_regprocedure('public.textin(cstring)'), to_regprocedure('pg_catalog.textout(text)');

create domain code as varchar(5);
create table a (id serial primary key, name text, kind code);
create table b (id int, name text);
create function described(int, code, text[]) returns int language sql as 'select 1';
select oidvectortypes('23 25'), oidvectortypes(''), oidvectortypes(null), oidvectortypes(proargtypes) from pg_proc where proname = 'described';
select attname, information_schema._pg_truetypid(a.*, t.*), information_schema._pg_truetypmod(a, t)
from pg_attribute a join pg_type t on t.oid = a.atttypid where attrelid = 'a'::regclass and attnum > 0 order by 1;

-- A view holds only the columns that it reads, not all columns of those names.
create view v as select a.name from a join b on a.id = b.id;
select pg_get_serial_sequence('v', 'name');
select pg_get_serial_sequence('v', 'id');
alter table b alter name type varchar(200);
alter table a alter name type varchar(200);
alter table b alter id type int8;
select * from v;
create view whole as select to_json(b) from b;
alter table b alter name type text;
create view joined as select 1 as one from a join b using (name);
alter table b alter name type varchar(9);

select pg_stat_get_dead_tuples('a'::regclass), pg_stat_get_live_tuples('v'::regclass), pg_stat_get_tuples_inserted(null);
analyze a;
vacuum a;
select pg_stat_get_analyze_count(relid), pg_stat_get_vacuum_count(relid), pg_stat_get_last_analyze_time(relid) = last_analyze,
    pg_stat_get_last_vacuum_time(relid) = last_vacuum, pg_stat_get_autovacuum_count(relid), pg_stat_get_autoanalyze_count(relid),
    pg_stat_get_last_autovacuum_time(relid), pg_stat_get_last_autoanalyze_time(relid)
from pg_stat_user_tables where relname = 'a';
insert into a (name) select 'x' from generate_series(1, 5);
update a set id = -id where id < 3;
delete from a where id = 5;
select pg_stat_force_next_flush();
select pg_stat_get_tuples_inserted(t), pg_stat_get_tuples_updated(t), pg_stat_get_tuples_deleted(t), pg_stat_get_tuples_hot_updated(t),
    pg_stat_get_mod_since_analyze(t), pg_stat_get_ins_since_vacuum(t)
from to_regclass('a') t;

set jit_optimize_above_cost = -1;
set jit_above_cost = -1;
set jit_inline_above_cost = -2;
set min_parallel_table_scan_size = '16MB';
select name, setting, unit, min_val, max_val from pg_settings where name ~ '^(jit_.*cost|min_parallel|gin_pending|temp_file)' order by 1;

select pg_sleep_for('20 ms'), clock_timestamp() - statement_timestamp() >= '20 ms', pg_sleep_for('-1 day'), pg_sleep_for(null);
select pg_sleep_until(statement_timestamp() + '20 ms'), clock_timestamp() - statement_timestamp() >= '20 ms';
select jsonb_exists('{"a": 1}', 'a'), jsonb_exists_any('["a"]', '{a,b}'), jsonb_exists_all('["a"]', '{a,b}');

select unistr('d\0061t\+000061 \u00e9\U0001F6A2 \d83d\udea2 \\0061 ü'), unistr('');
select unistr('\');
select unistr('\00g1');
select unistr('\0000');
select unistr('\+110000');
select unistr('\d83d');
select unistr('\d83d\0061');
select unistr('\dea2');

select has_parameter_privilege('work_mem', 'set'), has_parameter_privilege('pg_monitor', 'work_mem', 'SET, alter system'),
    has_parameter_privilege(10, 'app.name', 'set with grant option');
select lanname, has_language_privilege('public', lanname, 'usage'), has_language_privilege(oid, 'usage with grant option'),
    has_language_privilege('pg_monitor', oid, 'usage with grant option') from pg_language order by 1;
select spcname, has_tablespace_privilege(oid, 'create'), has_tablespace_privilege('public', spcname, 'create'),
    has_tablespace_privilege(10, 1, 'create') from pg_tablespace order by 1;
select has_language_privilege('cobol', 'usage');
select has_language_privilege('nobody', 'sql', 'usage');
select has_parameter_privilege('work_mem', 'usage');
