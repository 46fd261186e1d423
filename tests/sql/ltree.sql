-- The extension ltree: paths of labels, and the two kinds of patterns for them.
select 'a'::ltree;
select 'a'::lquery;
create function nlevel(text) returns int return -1;
select nlevel('a.b'), public.nlevel('a b');
drop function nlevel(text);
create extension ltree;
select * from pg_available_extensions where name = 'ltree';
select typname, typlen, typcategory, typnamespace::regnamespace::text from pg_type where typname ~ '^_?(ltree|lquery|ltxtquery)$';

-- Forms
select ''::ltree::text, 'Top.Größe._1'::ltree::text, '{a.b,"",NULL}'::ltree[]::text, to_json('a.b'::ltree);
select 'a..b'::ltree;
select 'ä.b c'::ltree;
select 'a.'::ltree;
select repeat('x', 256)::ltree;
select q::lquery::text from unnest(array['*', '*{,}', '*{0,}', '*{2,2}', '*{0,3}', '*{1,}.a{,}', '!a*@%|b{1}', 'a{02,3}']) q;
select ''::lquery;
select 'a{}'::lquery;
select '*{3,2}'::lquery;
select '*{65536}'::lquery;
select '!*'::lquery;
select 'a*b'::lquery;
select q::ltxtquery::text from unnest(array['a', '((a))', 'a&b&c', 'a|b|c', 'a|b&c', '(a|b)&!c*@', '!(a&b)', '!(a|b)', '!!a']) q;
-- any message
select 'a &'::ltxtquery;

-- Order, keys and searches
create table topics (path ltree primary key);
create index on topics using gist (path);
insert into topics values (''), ('a'), ('a.b'), ('a.b.c'), ('a.b.b.c'), ('a0'), ('ab.c'), ('A.B'), ('c.red_wine'), ('c.Wines_red.b');
insert into topics values ('a.b');
select path::text as shown, nlevel(path), path <@ 'a', path @> 'a.b', path < 'a0' from topics order by path;
select q, path::text from topics, unnest(array['*', 'a', 'a.*', '*.c', 'a@.b@', 'a*.*{1}', '*.!b', 'a.b{1,2}.c', '!b{,}', '*{,1}.b|c.*',
    '*.wine%', '*.red_wine%@*.*', 'a{0}.*{2,3}', '*.b.*{1}']) q where path ~ q::lquery;
select q, path::text from topics, unnest(array['a & !c', 'a@ | red%', '!(a* | b)', 'c & (b | wine%)']) q where path @ q::ltxtquery;
select path::text from topics where path ? '{a,*.c}' or '*.B'::lquery ~ path;
select p @> 'a.b.c'::ltree, p <@ 'x'::ltree, 'a'::ltree @> p, p ~ '*.d'::lquery, p @ 'x'::ltxtquery, p ? '{c.*}'::lquery[],
    (p ?@> 'c.d.e')::text, (p ?<@ 'x')::text, (p ?~ '*')::text, (p ?@ 'd')::text from (select '{a.b,c.d}'::ltree[] p) s;
select '{a,NULL}'::ltree[] ~ 'a'::lquery;
select 'a'::lquery order by 1;

-- Functions
select (path || 'z')::text, ('y'::text || path)::text, (path || path)::text, ltree2text(path) from topics;
select 'a'::ltree || '.'::text;
select i, subpath('a.b.c.d', i)::text, subpath('a.b.c.d', i, 2)::text, subpath('a.b.c.d', i, -1)::text, subpath('a.b.c.d', i, 0)::text,
    index('a.b.a.b', 'a.b', i) from generate_series(-5, 3) i;
select subltree('a.b.c', 1, 9)::text, index('a', ''), index('a.b', 'b'), text2ltree('a.b')::text;
select subpath('a', 1);
select subltree('a.b', 1, 0);
select lca(path, 'a.b.c')::text, lca(array[path])::text, lca(path, 'a.b.x', 'a.y')::text from topics;

create table filters (pattern lquery);
drop table topics;
drop extension ltree;
drop extension ltree cascade;
select * from filters;
