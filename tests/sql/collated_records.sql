-- Collations of row values, domains, arrays, ordered-set aggregates and citext.
create collation caseless (provider = icu, locale = 'und-u-ks-level2', deterministic = false);
create table person (id int primary key, m text collate caseless, n text collate "en-x-icu", plain text);
insert into person values (1, 'Ann', 'apple', 'x'), (2, 'ann', 'Banana', 'x'), (3, 'bob', 'cherry', 'X'), (4, null, null, null);

-- Row values.
select count(distinct (m, 1)), count(distinct (m, plain)), count(distinct (n, 1)), count(distinct (1, (m, 2))) from person;
select id from person order by (n, id);
select id from person order by row(array[n]) desc;
select lower(r::text), count(*) from (select (m, 1) as r from person) s group by r order by 1;
select count(*) from (select distinct (m, 1) from person) s;
select count(*) from (select (m, 1) from person union select (m, 1) from person) s;
select a.id, b.id from (select id, (m, 1) r from person) a join (select id, (m, 1) r from person) b using (r) order by 1, 2;
select id, count(*) over (partition by (m, 1)), rank() over (order by (n, 1)) from person order by id;
select lower(r::text), count(*) from (select (m, 1) as r, plain from person) s group by rollup (r, plain) order by 1, 2;
select array_agg(distinct (n, 1)), array_agg(id order by (n, 1) desc) from person;
select (r).f1 = 'ANN' from (select id, (m, 1) as r from person) s order by id;
select ('a' collate "C", 'b' collate "POSIX");
create table word (n text collate "en-x-icu", k int);
insert into word select n, id from person;
select n from word order by word;
create table pair (m text collate caseless, k int);
insert into pair select m, 1 from person;
select count(distinct pair), count(*) filter (where pair = '(ANN,1)'::pair), count(*) filter (where pair in (select ('BOB', 1)::pair)),
    count(*) filter (where pair = any (array['(ANN,1)'::pair])), count(nullif(pair, '(ANN,1)'::pair)),
    count(*) filter (where pair is distinct from '(BOB,1)'::pair) from pair;
create table holder (p pair);
insert into holder select pair from pair;
select count(*) from holder where (p).m = 'ANN';
select count(distinct p), array_agg(p) @> array['(BOB,1)'::pair] from holder;
select greatest('(a,1)'::pair, '(B,1)'::pair), least('(a,1)'::pair, '(B,1)'::pair, null);

-- Domains.
create domain nick as text collate caseless;
create domain english as text collate "en-x-icu";
select 'a'::nick = 'A', 'a'::english < 'B', 'a'::nick = 'A' collate "C", 'a'::nick::text = 'A', 'A' = any ('{a}'::nick[]);
select v from (values ('a'::english), ('B')) t (v) order by v;
select plain::nick = 'X' from person order by id;
select n::nick = 'APPLE' from person order by id;
select 'a'::nick = 'A'::english;
create type tagged as (tag nick, k int);
select '(a,1)'::tagged = '(A,1)'::tagged, ('(a,1)'::tagged).tag = 'A';
create table copied as select 'a'::nick || '' as v;
select count(*) from copied where v = 'A';

create table checked (v text check (v::nick <> 'X'), p pair check (p <> '(X,1)'::pair), c text collate "C",
    lowered text generated always as (lower(c) || initcap(c)) stored, check (c !~ '^x'));
insert into checked (v, p, c) values ('a', '(a,1)', 'Éa') returning lowered;
insert into checked (v) values ('x');
insert into checked (p) values ('(x,1)');
insert into checked (c) values ('xé');

-- Ordered-set aggregates and arrays.
select percentile_disc(0) within group (order by n), percentile_disc(array[0, 1]) within group (order by n desc),
    mode() within group (order by n), percentile_disc(0) within group (order by n collate "C") from person;
select lower(mode() within group (order by m)) from (select m from person union all values ('bob'), ('ANN')) s;
select percentile_disc(0) within group (order by (n, 1)) from person;
select min(array[n]), max(array[n]), min(array[(n, 1)]) from person where id < 3;
select min(array[n]) from person where id < 0;
select id, min(array[n]) over (order by id desc), least(array[n], '{Zoo}'), greatest(array[n], '{b}') from person order by id;
select array_position(array[n, m], 'ANN' collate caseless) from person order by id;
select array_position(array['x', m], 'ANN'), array_position(array[m, m], 'ANN', 2), array_positions(array[m, 'aNN'], m) from person order by id;
select array_position('[3:4]={b,a}'::text[] collate caseless, 'A'), array_position(array[('a', 1)::pair], ('A', 1)::pair);
select '{{a,b}}'::text[] collate caseless = '{A,B}', '{{a,b}}'::text[] collate caseless = '{{A,B}}';
select width_bucket(n, array['a', 'B', 'c']) from person order by id;

-- citext is ordered by its lower case in the collation. Its object id differs between servers, so results are cast to text.
create extension citext;
create table term (t citext collate "de-x-icu" unique, u citext);
insert into term values ('Zebra', 'Zebra'), ('äpfel', 'äpfel'), ('Birne', 'Birne');
insert into term values ('ÄPFEL', null);
select t::text as shown from term order by t;
select u::text as shown from term order by u;
select u::text as shown from term order by u collate "de-x-icu" desc;
select min(t)::text, max(t)::text, min(u)::text, count(*) filter (where t < 'C'), count(*) filter (where t = 'BIRNE'), min(array[t])::text from term;
select t::text as shown, greatest(t, 'c')::text, t > any ('{C,D}'::citext[]), t::text < 'c' from term order by t;
create unique index on term (u collate "de-x-icu");
insert into term values (null, 'ZEBRA');

-- Letter case.
select lower('É' collate "C"), upper('aé' collate "C"), initcap('élan vITAL 1st' collate "POSIX"), 'É' collate "C" ilike 'é', 'aÉ' collate "C" ilike 'A_';
select initcap('o''neil a_b' collate "en-x-icu"), initcap('istanbul' collate "tr-x-icu");
select 'I' collate "tr-x-icu" ilike 'ı', 'I' collate "tr-x-icu" not ilike 'i', 'I' collate "tr-x-icu" ilike any (array['ı', null]),
    'I' collate "tr-x-icu" ilike any (select 'i'), 'I'::char(2) collate "tr-x-icu" ilike 'ı ';
select 'Émile' collate "C" ~* 'MILE', 'ab' collate "C" ~ '\w+', regexp_replace('éa' collate "C", 'A', 'i', 'i'), 'é '::char(2) collate "C" ~ 'é $';
select 'É'::citext collate "C" like 'é', 'É'::citext collate "C" not like 'é', 'Aé'::citext collate "C" like 'a_', 'I'::citext collate "tr-x-icu" like 'i',
    'I'::citext collate "tr-x-icu" like any (array['ı']), 'Émile'::citext collate "C" ~ 'MILE';

-- PostgreSQL does not search in a nondeterministic collation.
select m ^@ 'A' from person;
select string_to_table(m, 'N') from person;
select substring(m from 'N') from person;
select 'a'::citext collate caseless like 'A';

-- A literal with COLLATE still takes its type from its context.
select 'a'::citext = 'A' collate "C", 'a'::char(3) = 'a ' collate "C", 'a'::citext in ('A' collate "C", 'b'), 1 = '1' collate "C",
    'a'::char(3) < 'B' collate "en-x-icu", 'a' collate caseless = 'A', null collate "C" is null;
select 'a' collate caseless = any (array['A']), 'A' = any (array['a' collate caseless]), 'a' collate caseless in ('A', 'b'), 'a' collate caseless in (select 'A'),
    concat('a' collate caseless) = 'A', coalesce('a' collate caseless, 'b') = 'A', case 'a' collate caseless when 'A' then 1 end,
    nullif('a' collate caseless, 'A'), 'a' collate "C" collate caseless = 'A', ('a' collate caseless)::varchar = 'A', 'b' collate "en-x-icu" between 'A' and 'C';
select x = 'A' from (select 'a' collate caseless as x) s;
select x = 'A' from (select 'a' collate caseless union all select 'b') s (x);
select x = 'A' from (values ('a' collate caseless), ('b')) s (x);
with w as (select 'a' collate caseless as x) select x = 'A', (select 'a' collate caseless) = 'A' from w;
with recursive w (x, i) as (select 'a' collate caseless, 1 union all select x, i + 1 from w where i < 2) select x = 'A' from w;
select count(*) from (select 'a' collate caseless union select 'A') s;
select ('a' collate caseless, 1) = ('A', 1), to_jsonb(row('a' collate "C")), json_build_array('a' collate "C"), max('a' collate "C");
select 'a' collate "C" as x order by 1;
select 'a' collate "C" as x, count(*) from person group by 1;
insert into person (id, plain) select 5, 'y' collate "C" returning id, plain, 'z' collate "C";
prepare padded as select 'a'::char(3) = $1 collate "C";
execute padded('a ');
select row('a' collate "C", 1)::pair, row('a' collate "C", 1);

select distinct 'a' collate "C" order by 'a' collate "C";
