-- CREATE TABLE AS gives a column the domain that PostgreSQL gives its expression.
create domain positive as int default 3 check (value > 0);
create domain small as positive check (value < 10);
create table t (id int, p positive, s small, ps positive[]);
insert into t values (1, 1, 2, '{1}');
create table copy as select * from t;
insert into copy (p) values (-5);
insert into copy (s) values (50);
insert into copy (ps) values ('{-1}');
insert into copy (id) values (2) returning p, s;
alter domain positive add check (value <> 4);
insert into copy (p) values (4);
select p into selected from t;
insert into selected values (0);
create view v as select p, p::int plain from t;
create function one() returns positive language sql return 1;
create table kinds as
with w as (select p from t order by p limit 1)
select v.p of_view, plain, w.p of_cte, t.p::int cast_away, t.p + 0 computed, 5::positive cast_to, t.s::positive widened,
       coalesce(t.p, t.p) both_sides, coalesce(t.p, 1) one_side, case when id = 1 then t.p else t.p end chosen,
       case when id = 1 then t.p end without_else, nullif(t.p, 2) nulled, (select p from t) scalar, one() called,
       lag(t.p) over () lagged, array[t.p] listed, greatest(t.p, t.p) greater
from t, v, w;
create table grouped as select p, max(s) most, array_agg(s) collected from t group by p;
create table united as select p same, p mixed, p constant from t union select p, s, 1 from t;
create table joined as select * from (select p, p q from t) l join (select p, id q from t) r using (p, q);
create table listed as values (1::positive, 1::positive), (2::positive, 2);
create table changed as with i as (insert into t (p) values (9) returning p) select * from i;
create materialized view stored as select p from t;
refresh materialized view stored;
select attrelid::regclass::text, attname, format_type(atttypid, atttypmod) from pg_attribute
where attrelid::regclass::text in ('kinds', 'grouped', 'united', 'joined', 'listed', 'changed', 'stored') and attnum > 0
order by 1, attnum;
insert into kinds (plain, cast_away) values (-1, -1);

-- pg_typeof and json_populate_record know the domain, too.
select pg_typeof(p), pg_typeof(p::int), pg_typeof(p + 1), pg_typeof(ps), pg_typeof(1::small) from t where id = 1;
select pg_typeof(p), pg_typeof(plain) from v limit 1;
create type pair as (a int);
create domain large_pair as pair check ((value).a > 5);
select json_populate_record(null::large_pair, '{"a": 1}');
select * from jsonb_populate_record(null::large_pair, '{"a": 1}');
select * from jsonb_populate_record(null::large_pair, '{"a": 6}');

-- Fields, array elements and LIKE of a view keep their domains.
create type holder as (n int, p positive);
create table holders (h holder, ps positive[]);
create table parts as select (h).n, (h).p field, ps[1] element, ps[1:1] slice, unnest(ps) unnested from holders;
insert into parts (n) values (-1);
insert into parts (field) values (-1);
insert into parts (element) values (-1);
insert into parts (slice) values ('{-1}');
insert into parts (unnested) values (-1);
create table cycled as with recursive r (a) as (select ps from t union select array[a[1]] from r) select a[1] from r;
create table like_view (like v);
insert into like_view (p) values (-1);
insert into like_view (plain) values (-1) returning *;

-- An overload for a domain wins where the arguments have exactly its types.
create function kind(positive) returns text language sql as $$ select 'domain' $$;
create function kind(int) returns text language sql as $$ select 'base' $$;
create view calls as select kind(p) of_domain, kind(p::int) of_base from t where id = 1;
select kind(p), kind(s), kind(id), kind(1), kind(1::positive), kind(p + 1), kind(p::int) from t where id = 1;
select * from calls;
