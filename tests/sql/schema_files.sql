-- What schema files and dumps of older versions of PostgreSQL say.
create or replace procedural language plpgsql;
alter procedural language plpgsql owner to postgres;
alter language nothing owner to postgres;

-- A sequence that is named by text is looked up at each call.
create table t (id int primary key default nextval(('later'::text)::regclass), n int default nextval('later'::text));
insert into t default values;
create sequence later;
insert into t default values returning *;
drop sequence later;
create sequence later start 10;
insert into t default values returning *;
select pg_get_expr(adbin, adrelid) from pg_attrdef where adrelid = 't'::regclass and adnum = 1;

create index by_n on t (n);
create table other (id int primary key);
cluster t using t_pkey;
cluster by_n on t;
cluster t;
cluster;
cluster t using nothing;
cluster t using other_pkey;
cluster nothing;

-- pg_dump names the schemas of operators.
create extension hstore;
create extension citext;
select 'a=>1'::public.hstore operator(public.->) 'a'::text, 'A'::public.citext operator(public.=) 'a'::public.citext;
