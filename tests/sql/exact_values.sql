-- Values that are easy to get nearly right.
select 'cat:1'::tsvector || 'dog:1', 'a:1,5B b'::tsvector || 'a:2A b:1 c'::tsvector, pg_typeof('a' || 'b'::tsvector);
select 'a:16380'::tsvector || 'a:1,5A,6B b:7,8A', 'a'::tsvector || 'b:3', 'a:1'::tsvector || 'b'::text;

select '{"a":1}'::jsonb @? '$.**.abs()', '{"a":"x"}'::jsonb @? '$.**.abs()', '{}'::jsonb @? '$.**.abs()', '"x"'::jsonb @? '$.**.abs()',
    '{"a":{"b":1}}'::jsonb @? '$.**.abs()', '{"a":1}'::jsonb @? 'strict $.**.abs()', '{"a":1}'::jsonb @@ '$.**.abs() == 1';
select jsonb_path_query_array('{"a":-1}', '$.**.abs()', '{}', true), jsonb_path_query_array('{"a":-1}', '$ ? (@.**.abs() == 1)');
select jsonb_path_query_array('{"a":-1}', '$.**.abs()');
select '["x", 1]'::jsonb @? '-$[*]', '["x"]'::jsonb @? '-$[*]', '["x"]'::jsonb @? 'strict -$[*]', '["x", 1]'::jsonb @@ 'exists(-$[*])';
select jsonb_path_query('[{"a":1}, "xyz", 12345.678, 0, 0.00001, 1e300, true, {"b":{"c":[]}}, {"d":null}]', '$.** ? (@.type() == "object").keyvalue()');
select jsonb_path_query('{"a":{"b":1},"c":{"d":2}}', p::jsonpath, '{"v":{"w":1}}')
    from unnest(array['$.keyvalue().keyvalue()', '$.keyvalue().value.keyvalue()', '$v.keyvalue()']) p;

create extension hstore;
create table bag (id int, h hstore);
insert into bag values (1, 'b=>1'), (2, 'aa=>1'), (3, ''), (4, 'a=>2, b=>1'), (5, 'a=>a1'), (6, 'b=>NULL'), (7, 'b=>""'), (8, null), (9, 'a=>2b1'), (10, 'é=>1');
select id from bag order by h;
select id from bag order by (h, 1) desc;
select array_agg(distinct h)::text, min(array[h])::text, greatest('b=>1'::hstore, 'aa=>1')::text,
    (percentile_disc(0.5) within group (order by h))::text from bag;
select id, rank() over (order by h) from bag order by id;
create index on bag (h);
select id from bag order by h limit 3;

create extension pg_trgm;
select show_trgm('äb Über 日本語 word');
create extension unaccent;
select unaccent(U&'\212A \212B \2126 \1F71 \03AC \037E \2329 é');
select pg_size_pretty(n) from unnest(array[1.5, 10239.6, 10240.5, -10751.9, 1e19, -1e30, null]) n order by n;

-- The whole row of a join is never NULL.
create table a (x int);
create table b (y int);
insert into a values (null);
insert into b values (null);
select i, j::text, (select count(*) from a where j::text = '(,)') from (values (1), (2)) o (i) left join (a cross join b) j on i = 1 order by i;
select count(j) from (a left join b on false) j right join (values (1), (2)) o (i) on i = 1;
select u::text from (values (1), (2)) o (i) left join (a full join a a2 using (x) as u) on i = 1 order by i;
-- Plain decimals are read, and fitted to their type, by a shorter path.
select t::numeric, t::numeric(20, 2) from unnest('{5.,.5,-.5,-0.00,007,999999999999999999,-12345678.123456789,1.005}'::text[]) t;
select '.'::numeric;
select '1.2.3'::numeric;
select '99.9'::numeric(4, 2), '-0.05'::numeric(1, 2), '1'::numeric(18, 17);
select '-100'::numeric(4, 2);
