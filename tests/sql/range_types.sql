-- CREATE TYPE … AS RANGE.
create schema other;
create type floatrange as range (subtype = float8, subtype_diff = float8mi);
create type words as range (subtype = text, collation = "C");
create type other.hours as range (subtype = time, multirange_type_name = shifts);
create type ints as range (subtype = int);
create type reals as range (subtype = float4);
create type spans as range (subtype = interval);
create type hosts as range (subtype = inet);
create type ints as range (subtype = int);
create type wrong as range (collation = "C");
create type wrong as range (subtype = int, collation = "C");
create type wrong as range (subtype = json);
create type wrong as range (subtype = int, colour = red);
create type wrong as range (subtype = int, multirange_type_name = words);

select rngtypid::regtype, rngsubtype::regtype, rngmultitypid::regtype, rngcollation, opcname
    from pg_range join pg_opclass o on o.oid = rngsubopc where rngtypid >= 16384;
select typname, typtype, typcategory, typlen, typelem::regtype, typarray::regtype, typinput, typreceive from pg_type where typname ~ 'float.*range';

-- Values.
select '[1.5,2]'::floatrange, '(1,3]'::ints, 'empty'::words, '[8:00,)'::other.hours, reals(0.1, 'NaN'), spans('1 day', '30 hours'), hosts('10.0.0.1', '::1');
select words('', 'a "b", \c'), '["a,b","z""]"]'::words, words(null, null), words('a', 'a', '[]');
select floatrange(2, 1);
select floatrange(1);
select floatrange(true, false);
select floatmultirange(), floatmultirange(null), floatmultirange(floatrange(3, 4), '[1,3)'), other.hours('1:00', '2:00')::shifts, '{[a,c),[b,d]}'::words_multirange;
select floatrange(1, 2)::floatmultirange, multirange(ints(1, 2)), array[ints(1, 2), '[3,4]'], '{"{[1,2]}"}'::ints_multirange[], '[1,2]'::text::ints;
select floatrange(1, 2)::ints;
select floatrange(1, 2)::ints_multirange;
select floatrange(1, 2) && ints(1, 2);
select ints(1, 2) = int4range(1, 2);

-- Operators, keys and rules.
create table t (r floatrange primary key, w words default words('a', 'b') check (w <@ words('a', 'z')), m floatmultirange,
    low float8 generated always as (lower(r)) stored);
insert into t (r, m) values ('[-2,-1)', '{[-5,0]}'), ('[-1,3]', '{[0,1],[2,9]}'), ('[0,1)', '{}'), ('empty', null), ('(,5)', '{(,)}');
insert into t values ('[-0,1)');
insert into t values ('[7,8)', '[A,b)');
insert into t values ('[7,8)', '[ab,b)');
create index on t (floatrange(low, 100));
select * from t order by r;
select w from t group by w order by w desc;
select upper(r), lower(w), isempty(r), r @> 0.5::float8, 'aa'::text <@ w, r && '[0,1]', r * '[0,2]', r <@ m, m - multirange(r), range_merge(m), to_json(r) from t;
select range_agg(r), range_intersect_agg(w), pg_typeof(range_agg(r)), array_agg(r order by r) from t;
select unnest(m) from t where r in ('[-1,3]', '[0,1)');
select u, pg_typeof(u) from unnest('{[1,2],[4,5]}'::ints_multirange) u;
prepare p as select count(*) from t where r && floatrange($1, $2);
execute p(0, 1);
create function width(r floatrange) returns float8 language plpgsql as $$ begin return upper(r) - lower(r); end $$;
select width(r) from t;
create domain filled as ints check (not isempty(value));
select 'empty'::filled;

-- What depends on them.
create view v as select upper(reals(1, 2));
set search_path = other;
select * from public.v;
insert into public.t values ('[8,9)') returning w;
reset search_path;
alter type reals rename to singles;
select *, '[1,2]'::singles from v;
drop type singles;
drop type singles cascade;
select * from v;
alter type ints owner to postgres;
drop type floatmultirange;
drop type floatrange;
begin;
drop type words cascade;
select * from t;
rollback;
drop type spans, hosts;
drop schema other cascade;
select typname from pg_type where typtype in ('r', 'm') and oid >= 16384;

-- A foreign key needs the same range type on both sides.
create type weights as range (subtype = float8);
create type initials as range (subtype = text, collation = "C");
create table weight_classes (span weights primary key);
create table boxers (span initials references weight_classes);
create table boxers (span weights references weight_classes);

-- Bounds of citext compare without case.
create extension citext;
create type word_range as range (subtype = citext);
select word_range('a', 'C') @> 'B'::citext, word_range('a', 'C') = word_range('A', 'c'), '[b,D)'::word_range * '[C,e)', isempty('[a,A)'::word_range);
select word_range('B', 'a');
create table word_ranges (r word_range primary key);
insert into word_ranges values ('[B,c)'), ('[a,c)');
insert into word_ranges values ('[A,C)');
select r, lower(r) = 'A' from word_ranges order by r;
drop table word_ranges;
-- any message
drop extension citext;
drop type word_range;
drop extension citext;
