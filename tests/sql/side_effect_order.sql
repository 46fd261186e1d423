-- Calls with side effects are made one row at a time, and only for the rows that are read.
create sequence s;
create table inv (id serial primary key, no text default 'INV-' || currval('inv_id_seq'), who text);
insert into inv (who) values ('a'), ('b'), ('c') returning *;
insert into inv (who) select g::text from generate_series(1, 3) g returning *;
insert into inv (id, who) values (default, 'x'), (default, 'y') returning *, currval('inv_id_seq');
select nextval('s'), currval('s'), lastval() from generate_series(1, 3);
create table pair (id int primary key, a bigint, b bigint);
insert into pair select g, nextval('s'), currval('s') from generate_series(1, 3) g returning *;
update pair set b = currval('s'), a = nextval('s') returning *, lastval();
update pair set b = nextval('s'), a = nextval('s') returning *;
insert into pair select g, nextval('s'), 0 from generate_series(2, 4) g
on conflict (id) do update set b = nextval('s'), a = nextval('s') returning *;
select n, currval('s') from (select nextval('s') n from generate_series(1, 3)) x;
select (select nextval('s') + 0 * g), currval('s') from generate_series(1, 3) g;
select g, n, currval('s') from generate_series(1, 3) g, lateral (select nextval('s') + 0 * g n) x;
values (nextval('s'), currval('s')), (nextval('s'), currval('s'));

-- Two columns that take numbers from one sequence, and a trigger that does.
create table two (a int default nextval('s'), b int default nextval('s'), c int);
insert into two (c) select generate_series(1, 3) returning *;
create table stamped (id serial, seen int, who text);
create function stamp() returns trigger language plpgsql as $$ begin new.seen := currval('stamped_id_seq'); return new; end $$;
create trigger stamp before insert on stamped for each row execute function stamp();
insert into stamped (who) values ('a'), ('b'), ('c') returning *;

-- Aggregates and windows.
select setval('s', 1, false);
select sum(nextval('s')), sum(nextval('s')) from generate_series(1, 2);
select sum(random()) <> sum(random()) from generate_series(1, 5);
select g % 2, sum(nextval('s')) from generate_series(1, 4) g group by 1 order by sum(nextval('s'));
select currval('s');
select array_agg(nextval('s')), array_agg(currval('s')) from generate_series(1, 3);
select g, sum(nextval('s')) over (order by g desc) from generate_series(1, 3) g order by g;

-- LIMIT, OFFSET and EXISTS.
select setval('s', 1, false);
select g from generate_series(1, 100) g where nextval('s') > 2 limit 1;
select currval('s');
select * from (select nextval('s') from generate_series(1, 100)) x limit 2;
select currval('s');
select nextval('s') from generate_series(1, 5) offset 3;
select nextval('s'), g from generate_series(1, 5) g order by g desc limit 2 offset 1;
select exists (select from generate_series(1, 100) where nextval('s') > 0), currval('s');
select nextval('s') n, nextval('s') from generate_series(1, 3) order by n desc limit 2;
select nextval('s') + 100, nextval('s') n from generate_series(1, 3) order by n;
select currval('s');
select g, generate_series(nextval('s'), currval('s')) from generate_series(1, 3) g;

-- WITH queries are computed once, as far as they are read.
select setval('s', 1, false);
with c as (select nextval('s') n) select (select n + g from c) from generate_series(1, 3) g;
with c as (select g, nextval('s') n from generate_series(1, 5) g) select * from c where g = 4;
with c as materialized (select nextval('s') n from generate_series(1, 100)) select * from c limit 2;
select currval('s');
with c as (select nextval('s') n from generate_series(1, 100))
(select * from c limit 2) union all (select * from c limit 3);
select currval('s');
with c as (select nextval('s') n from generate_series(1, 4))
select (select n from c limit 1), (select sum(n) from c), exists (select from c);
with c as (select g, nextval('s') n, 1 / (3 - g) from generate_series(1, 4) g)
(select g from c limit 2) union all (select g from c limit 3);
with c as (select random() r) select count(distinct (select r + 0 * g from c)) from generate_series(1, 9) g;
select setval('s', 1, false);
with recursive r (n) as (select nextval('s') from generate_series(1, 3) union all select nextval('s') from r)
select n, currval('s') from r limit 5;
select currval('s');

-- Routines that write see the rows before theirs finished, in joins too.
create table ledger (amt int);
create function post(int) returns int language sql as 'insert into ledger values ($1) returning amt';
create function balance() returns bigint language sql as 'select coalesce(sum(amt), 0) from ledger';
create table o (id int primary key, amt int);
create table k (id int primary key);
insert into o select g, g from generate_series(1, 6) g;
insert into k select generate_series(1, 6);
select post(amt) from o join k using (id) where balance() < 5;
truncate ledger;
select post(o.amt) from o left join k on k.id = o.id and balance() + k.id + o.id < 9 where k.id is not null;
truncate ledger;
select sum(post(amt)), sum(balance()) from o;
truncate ledger;
select (select post(amt)), (select balance() + 0 * amt) from o;
truncate ledger;
select id from o where post(amt) > 0 and amt % 2 = 0;
select balance();
insert into ledger values (100), (200) returning balance();

-- All columns of a row assignment come from one run of its subquery.
select setval('s', 1, false);
update pair set (a, b) = (select n, n from (select nextval('s') n) x) returning *;
update pair set (b, a) = (select nextval('s') + 0 * id, currval('s')) returning *;
update pair set (a, b) = (select g, g from generate_series(id, 1000) g order by random() limit 1) returning a = b;
insert into pair values (1), (2) on conflict (id) do update set (a, b) = (select nextval('s'), currval('s') + excluded.id) returning *;

-- The subject of a CASE and the argument of TABLESAMPLE are computed once.
select setval('s', 1, false);
select case (select nextval('s')) when 2 then 'two' when 1 then 'one' end, currval('s');
select count(*) from o tablesample bernoulli (100 + 0 * nextval('s')) repeatable (nextval('s'));
select currval('s');

-- DISTINCT ON picks its rows before the entries that are no keys are computed.
select distinct on (id) id, unnest(l) from (values (1, array[7, 8])) t (id, l) order by id;
select distinct on (id) id, v, unnest(l), generate_series(1, v)
from (values (1, 1, array[1]), (1, 3, array[7, 8]), (2, 1, '{}'), (3, 0, '{}')) t (id, v, l) order by id, v desc;
select distinct on (id) unnest(l) from (values (1, array[7, 8]), (2, array[9, 10])) t (id, l) order by id limit 2 offset 1;
select distinct on (id) id, unnest(l) u from (values (1, array[7, 8])) t (id, l) order by id, u desc;
select distinct on (id) id, unnest(l) from (values (1, array[7, 8])) t (id, l);
select distinct on (amt % 2) amt % 2, unnest(array_agg(id)), count(*) over () from o group by amt order by amt % 2, amt;
select distinct on (amt % 2) id, nextval('s') from o order by amt % 2, id desc;
