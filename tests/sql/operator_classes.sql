create view classes as select amname, opcname, opcdefault from pg_opclass c join pg_am a on a.oid = opcmethod
    where amname in ('gin', 'gist', 'spgist') and opcname not in ('poly_ops', 'tsquery_ops');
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
