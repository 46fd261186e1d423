create view classes as select amname, opcname, opcdefault from pg_opclass c join pg_am a on a.oid = opcmethod
    where amname in ('gin', 'gist', 'spgist') and opcname <> 'poly_ops';
select * from classes order by 1, 2;
create extension btree_gin;
create extension btree_gist;
create extension hstore;
create extension ltree;
create extension pg_trgm;
select * from classes order by 1, 2;

create table t (n int, a int[], j jsonb, h hstore, s text, r int4range, p point, l ltree[], i inet);
create index t_gin on t using gin (n, a, j jsonb_path_ops, h, s gin_trgm_ops);
create index t_gist on t using gist (n, s, r, p, l, i inet_ops);
create index t_spgist on t using spgist (p);
select indexrelid::regclass::text, opcname, opcdefault from pg_index join pg_opclass c on c.oid = any (indclass)
    where indrelid = 't'::regclass order by 1, 2;
create index on t using gin (n oid_ops);

-- options of classes
drop table t;
create table t (v tsvector,s text,l ltree,ll ltree[],h hstore,a int[],n int,q tsquery);
create index on t using gist (v tsvector_ops(siglen=0));
create index on t using gist (s gist_trgm_ops(siglen=0));
create index on t using gist (l gist_ltree_ops(siglen=0));
create index on t using gist (ll gist__ltree_ops(siglen=0));
create index on t using gist (ll gist__ltree_ops(siglen=5));
create index on t using gist (h gist_hstore_ops(siglen=0));
create index on t using gist (v tsvector_ops(siglen));
create index on t using gist (v tsvector_ops(siglen=1.6));
create index on t using gist (v tsvector_ops(siglen=' 0x10 '));
create index on t using gist (v tsvector_ops(a.siglen=1));
create index on t using gist (v tsvector_ops(siglen=1,siglen=2));
create index on t using gist (v tsvector_ops(siglen=-1));
create index on t using gin (v tsvector_ops(siglen=1));
create index on t (n int4_ops(siglen=1));
create index on t using brin (n int4_minmax_multi_ops(values_per_range=1));
create index on t using brin (n int4_bloom_ops(n_distinct_per_range=-2));
create index on t using brin (n int4_bloom_ops(false_positive_rate=1));
create index on t using brin (n int4_bloom_ops(false_positive_rate=x));
create index on t using brin (n int4_bloom_ops(false_positive_rate=0.1,n_distinct_per_range=-1));
alter table t add exclude using gist (l gist_ltree_ops(siglen=8) with =);
create index on t using gist (v tsvector_ops(length=1));
create index wide on t using gist (n, h gist_hstore_ops(siglen=32), lower(s || 'x') gist_trgm_ops(siglen=64)) with (fillfactor=50);
alter table t add exclude using gist (int4range(n, n+1, '[]') with &&, subpath(l, 1) with =) where (s<>'' and n>0) deferrable;
reindex table t;
select attname, attoptions, reloptions from pg_attribute join pg_class c on c.oid = attrelid where relname = 'wide' order by 1;
set search_path = '';
select indexdef from pg_indexes where tablename = 't' order by indexname;
select pg_get_constraintdef(oid), pg_get_constraintdef(oid, true) from pg_constraint where contype = 'x' order by conname;
reset search_path;

-- tsquery
create table wanted as select n, format('a%s & !b%s:*', n % 50, n % 7)::tsquery q from generate_series(1, 700) n;
insert into wanted values (-1, 'a3'), (-2, null);
create index on wanted using gist (q);
analyze wanted;
select n from wanted where q @> 'a3 | b2' order by n;
select n from wanted where q <@ 'a3 & b2 & c' order by n;
