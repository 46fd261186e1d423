-- Correlated subqueries of every shape. Without keep_cheap_subqueries they become domain joins, and answer the same.

create table o(id int primary key, k int, n numeric, j json);
insert into o values (1, 1, 1.0, '{"a": 1}'), (2, 1, 1.00, '{"a": 2}'), (3, 2, 2, null), (4, null, null, '[]'), (5, 9, 0, '1');
create table i(id int primary key, k int, v int, t text);
insert into i values (1, 1, 10, '1'), (2, 1, 20, '2'), (3, 2, null, '3'), (4, null, 5, '4'), (5, 7, 0, 'x'), (6, 1, 20, '6');

-- Empty groups, and nulls among the outer values.
select id, (select count(*) from i where i.k = o.k), (select sum(v) from i where i.k is not distinct from o.k) from o;
select id, (select count(*) + o.id from i where i.k = o.k having count(*) < 2) from o;
select id from o where 0 = (select count(v) from i where i.k = o.k);

-- Equal values that can be told apart, and values without equality.
select id, (select o.n::text || max(v) from i where i.k = o.n), (select o.j::text || count(*) from i) from o;

-- A second row is an error, but only for rows that ask.
select id, (select v from i where i.k = o.k) from o;
select id, (select v from i where i.k = o.k) from o where id > 2;
select id, case when id > 2 then (select id from i where i.k = o.k) end from o;
select id from o where k = 1 or (select id from i where i.k = o.k) = 3;
select coalesce(nullif(k, 2), (select id from i where i.k = o.k)) from o;
select sum((select id from i where i.k = o.k)) filter (where id > 2) from o;

-- Rows that nobody asks for cannot fail.
select id, (select sum(100 / v) from i where i.k = o.k) from o;
select id, (select count(*) from i where i.k = o.k and t::int > 1) from o;
select id from o where id in (select t::int from i where i.k = o.k);
select id, case when n <> 0 then (select max(v / o.n)::int from i) end from o;

-- ANY and ALL are true, false or null.
select id, 20 in (select v from i where i.k = o.k), 5 not in (select v from i where i.k = o.k), k < all (select v from i where i.k = o.k) from o;
select id, (k, 20) not in (select k, v from i) from o;

-- Orders, limits, windows, sets, joins.
select id, array(select t from i where i.k = o.k order by v desc, t) from o order by id desc;
select o.id, s.* from o left join lateral (select v from i where i.k = o.k order by v desc fetch first 1 row with ties) s on true;
select o.id, s.* from o, lateral (select id, sum(v) over (order by id) from i where i.k <= o.k order by id limit 2 offset 1) s;
select o.id, s.* from o, lateral (select v from i where i.k = o.k union select o.id except select 2) s;
select id, (select count(*) from (select * from i where k = o.k) a full join (select * from i where id > o.id) b on a.id = b.id) from o;
select id from o where exists (select from i where i.k = o.k and not exists (select from i m where m.v > i.v and m.id > o.id));
select id, (select sum(g) from generate_series(1, o.k) g), (with c as (select v from i where i.k = o.k) select count(*) from c, c d) from o;
select count(*) from o a, i b join lateral (values (a.k)) s(x) on b.k = s.x;

-- WITH TIES ends its own input, and nothing above it.
(select v from i order by v fetch first 1 row with ties) union all select id from o order by 1;
select o.id, s.k from (select k from i order by k fetch first 1 row with ties) s full join o on o.k = s.k order by 1;

-- One subquery that the statement names twice.
select id, (select count(*) from i where i.k = o.k) c from o order by c, id;
select id from o where (select max(v) from i where i.k = o.k) between 5 and 30;

-- What runs once for each distinct outer value.
select id, (select max(v) from (values (o.id), (o.k)) t(v)) from o;
select o.id, s.id from o, lateral (select id from i where i.id > o.id order by id limit o.k) s;
select id, (select sum(v) over (order by id rows o.id preceding) from i order by id desc limit 1) from o;

-- In the ON of outer joins. A subquery that fails for rows without a partner is not asked about them.
select o.id, i.id from o left join i on i.k = o.k and i.v = (select max(v) from i m where m.k = o.k);
select o.id, i.id from i right join o on i.id = (select min(id) from i m where m.k = o.k);
select o.id, i.id from o left join i on exists (select from i m where m.id > i.id and m.v = i.v);
select o.id, i.id from o left join i on i.k = o.k and not exists (select from i m where m.k = o.k and m.id > i.id);
select o.id, i.id from o left join i on i.k = o.k and i.v > (select count(*) / o.n from i m where m.k = i.k);
select o.id, i.id from o full join i on i.k = o.k and i.v >= (select max(v) from i m where m.k = o.k);

-- A correlated CTE that is read twice.
select id, (with c as (select v from i where i.k = o.k) select count(*) from c a join c b on a.v < b.v) from o;
select id, (with c as (select v from i where i.k = o.k) select sum(v) from c where v = (select max(v) from c)) from o;
select id, (with c as (select random() r from i where i.k = o.k) select count(*) from c a join c b using (r)) from o;

-- Conditions that guard others, volatile ones, and casts that cut.
select id, (select count(*) from i where i.k = o.k and t::int = o.id) from o;
create sequence s;
select count(*) from (select * from o where nextval('s') > 0) a join i on i.k = a.k;
select currval('s');
create table w(s text primary key);
insert into w values ('ab'), ('ac');
select count(*) from w, w u where w.s::"char" = u.s::"char" and w.s = 'ab';

update o set (k, n) = (select count(*), max(v) from i where i.k = o.k) where not exists (select from i where i.v < o.id - 4) returning id, k, n;
delete from i where v < (select avg(v) from i m where m.k = i.k) returning id;
