-- What dumps, monitors and ORMs ask of pg_catalog beyond tables and columns.
create domain positive as int constraint above check (value > 0);
create table a (id int primary key, n int constraint few check (n < id), twice int generated always as (n * 2) stored);
create table b (id serial primary key, a int constraint to_a references a);
create view v as select a.id, a.n::positive::int, count(*) from a, b group by a.id;
create statistics s on id, n from a;

comment on constraint few on a is 'check';
comment on constraint to_a on b is 'key';
comment on constraint a_pkey on a is 'constraint';
comment on index a_pkey is 'index';
comment on constraint above on domain positive is 'domain';
comment on constraint nothing on a is 'x';
comment on constraint nothing on domain positive is 'x';
comment on column a is 'x';
alter table a rename constraint few to fewer;
create table plain (like a including constraints, p positive);
create table commented (like a including constraints including comments);
select conrelid::regclass, conname, obj_description(oid, 'pg_constraint') from pg_constraint where connamespace = 'public'::regnamespace;
select pg_describe_object(classoid, objoid, objsubid), description from pg_description where objoid > 16383 and classoid <> 'pg_namespace'::regclass;
select obj_description('a_pkey'::regclass, 'pg_class'), obj_description('public'::regnamespace, 'pg_namespace');
select pg_describe_object(classid, objid, objsubid), pg_describe_object(refclassid, refobjid, refobjsubid), deptype from pg_depend
    where objid > 16383 and classid::regclass::text in ('pg_rewrite', 'pg_constraint', 'pg_attrdef', 'pg_statistic_ext');

select c.tableoid::regclass, t.tableoid, i.tableoid from pg_class c join pg_type t on t.oid = 23 left join pg_index i on false where c.relname = 'a';
select tableoid from pg_class, pg_type;
select tableoid from pg_tables;
select typname[0], typname[4] from pg_type where oid = 1007;

select last_value, is_called from b_id_seq;
select setval('b_id_seq', 7, false);
select s.last_value, s.is_called, pg_sequence_last_value('b_id_seq') from public.b_id_seq s;
select nextval('b_id_seq');
select last_value, is_called from b_id_seq;

create role "catalog = ""Guest""";
grant select, update on a to "catalog = ""Guest""" with grant option;
grant insert on a to public;
select k, acldefault(k::"char", oid)::text from unnest('{c,r,s,d,f,l,L,n,p,t,F,S,T}'::text[]) k, pg_roles where rolname like 'catalog =%';
select grantor::regrole, grantee::regrole, privilege_type, is_grantable from pg_class, aclexplode(relacl) where relname = 'a';
select objid::regclass, deptype from pg_shdepend join pg_roles r on r.oid = refobjid where rolname like 'catalog =%';
set role "catalog = ""Guest""";
select last_value from b_id_seq;
select * from pg_ls_waldir();
-- any message
select * from pg_shadow;
reset role;
drop owned by "catalog = ""Guest""";
drop role "catalog = ""Guest""";

select * from pg_options_to_table('{a=1,b,c=x=y}') with ordinality;
select * from pg_options_to_table('{d=2}') o (k, v);
select * from pg_options_to_table('{e=3}') o (k, v);
select * from pg_options_to_table(1);
select * from pg_get_keywords();
select information_schema._pg_char_max_length(1043, max(n)), information_schema._pg_numeric_scale((select 23), -1) from (values (14)) t (n);
select lanname, lanpltrusted from pg_language;
select castcontext from pg_cast where castsource = 'int4'::regtype and casttarget in ('int2'::regtype, 'int8'::regtype);
select oprresult::regtype from pg_operator where oprname = '+' and oprleft = 'date'::regtype and oprright = 'int4'::regtype;
select archived_count, failed_count, pg_last_wal_receive_lsn() is null, pg_current_wal_lsn() is null from pg_stat_archiver;
select count(*) from pg_stat_replication, pg_replication_slots, pg_stat_get_progress_info('VACUUM');
select sum(size) >= 0 is not false from pg_ls_waldir();
select state, wait_event_type from pg_stat_activity where pid = pg_backend_pid();

select typname, typreceive, typsend, proname from pg_type join pg_proc p on p.oid = typreceive where typname in ('int4', '_text', 'uuid', 'positive');
select pg_size_pretty(sum(n)), pg_size_pretty(max(n)) from (values (123456789::int8)) t (n);
select p, pg_index_column_has_property('a_pkey', 1, p) from unnest('{asc,desc,nulls_first,nulls_last,orderable,other}'::text[]) p;
select pg_column_is_updatable('a', 1::int2, false), pg_relation_is_updatable('v', false), pg_relation_filenode('v'), pg_stat_get_live_tuples('a'::regclass);
select viewname, definition is null, pg_get_viewdef('v'::regclass, 80) is null from pg_views where schemaname = 'public';
select pg_advisory_lock(0, 1), pg_advisory_xact_lock(-1, -1);
-- on b
select pg_try_advisory_lock(0, 1), pg_try_advisory_xact_lock(1), pg_try_advisory_xact_lock(-1, -1);
-- on a
select pg_advisory_unlock(0, 1);
