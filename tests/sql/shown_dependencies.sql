-- What pg_depend shows.

create type mood as enum ('calm');
create domain temper as mood;
create table parents (id serial primary key, m mood, t temper);
create table children (name text, parent int references parents);
create index by_name on children (name);
create view child_names as select name from children;
comment on type mood is 'how one feels';

select c.relname, d.objsubid, t.typname, d.deptype from pg_depend d join pg_class c on c.oid = d.objid join pg_type t on t.oid = d.refobjid
  where t.typname in ('mood', 'temper') order by 1, 2;
select t.typname, d.deptype from pg_depend d join pg_type t on t.oid = d.objid where d.refobjid = 'mood'::regtype::oid order by 1;
select c.relname from pg_depend d join pg_class c on c.oid = d.objid join pg_namespace n on n.oid = d.refobjid
  where n.nspname = 'public' order by 1;
select c.relname, d.refobjsubid, d.deptype from pg_depend d join pg_class c on c.oid = d.objid
  where c.relname in ('by_name', 'parents_pkey', 'parents_id_seq') and d.deptype <> 'n' order by 1;
select c.relname, d.refobjsubid, d.deptype from pg_depend d join pg_constraint k on k.oid = d.objid join pg_class c on c.oid = d.refobjid
  where k.conname = 'children_parent_fkey' order by 1;
select a.adnum, d.deptype from pg_depend d join pg_attrdef a on a.oid = d.objid where d.refobjid = 'parents_id_seq'::regclass::oid;
select distinct c.relname, d.deptype from pg_depend d join pg_rewrite r on r.oid = d.objid join pg_class c on c.oid = r.ev_class
  where d.refobjid = 'children'::regclass::oid;
select description from pg_description where objoid = 'mood'::regtype::oid and classoid = 'pg_type'::regclass::oid;
