-- A system table gives the same rows by key as in a scan. The cast to text keeps a comparison from using the key.
create schema other;
create type pair as (a int, b text);
create type mood as enum ('calm');
create domain small as int check (value < 9);
create table t (id serial primary key, n small default 1 check (n > 0), p pair, up int references t);
create table _t (id int generated always as identity unique);
create table other.t (m mood) inherits (t);
create index by_n on t (n);
create view v as select * from t;
create materialized view kept as select id from t;
create policy everyone on t using (true);
create function nothing() returns trigger language plpgsql as 'begin return null; end';
create constraint trigger late after insert on t for each row execute function nothing();
comment on column t.n is 'column';
comment on index by_n is 'index';
comment on constraint t_up_fkey on t is 'key';
comment on trigger late on t is 'trigger';
comment on type mood is 'type';
alter table t rename constraint t_n_check to renamed;
create table parted (id int primary key, n int references t) partition by list (id);
create table part partition of parted default;
create table points_at (id int references parted);
create statistics both_columns on id, up from t;
create function differences(system_table text, key text, test text default 'true') returns int language plpgsql as $$
declare
    wanted record;
    found bigint;
    wrong int;
begin
    for wanted in execute format('select %I::text as value, count(*) from %I where %s group by 1', key, system_table, test) loop
        execute format('select count(*) from %I where %I = %L', system_table, key, wanted.value) into found;
        wrong = coalesce(wrong, 0) + (found <> wanted.count)::int;
    end loop;
    return wrong;
end $$;
select t, k, differences(t, k) from (values ('pg_attrdef', 'adrelid'), ('pg_attribute', 'attrelid'), ('pg_class', 'oid'),
    ('pg_class', 'relname'), ('pg_constraint', 'conrelid'), ('pg_constraint', 'oid'), ('pg_index', 'indexrelid'),
    ('pg_index', 'indrelid'), ('pg_indexes', 'indexname'), ('pg_indexes', 'tablename'), ('pg_inherits', 'inhrelid'),
    ('pg_policy', 'polrelid'), ('pg_rewrite', 'ev_class'), ('pg_sequence', 'seqrelid'), ('pg_tables', 'tablename'),
    ('pg_trigger', 'tgrelid'), ('pg_type', 'oid'), ('pg_type', 'typname')) keys (t, k) order by 1, 2;
select differences('pg_description', 'objoid', 'objoid >= 16384');
select t, k, differences(t, k) from (values ('pg_constraint', 'confrelid'), ('pg_inherits', 'inhparent'), ('pg_partitioned_table', 'partrelid'),
    ('pg_sequences', 'sequencename'), ('pg_stat_all_tables', 'relid'), ('pg_stat_user_tables', 'relname'), ('pg_statistic_ext', 'stxrelid')) keys (t, k);
select differences('pg_depend', 'objid', 'objid >= 16384'), differences('pg_depend', 'refobjid', 'refobjid >= 16384');
begin;
create view later as select id from v;
select count(*) from pg_depend where refobjid = 'v'::regclass;
rollback;
select count(*) from pg_depend where refobjid = 'v'::regclass;
select relname, relkind from pg_class where relname in ('t', 'v', 't', null, 'by_n', 'pair', 'absent') order by 1;
select count(*) from pg_class where oid = null::oid or oid = any ('{0,1}');
select conname, pg_get_constraintdef(k.oid) from pg_constraint k join pg_class c on c.oid = conrelid
where relname = 't' and contype <> 'c' order by 1;
-- So many keys make the lookup read the whole table.
select count(*) = (select count(*) from pg_type) from unnest(array(select oid from pg_type)) u (id) join pg_type t on t.oid = id;
begin;
drop table _t;
select count(*) from pg_class where relname = '_t_id_key';
rollback;
select pg_get_indexdef(oid) from pg_class where relname = '_t_id_key';
