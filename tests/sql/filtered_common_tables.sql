-- A CTE with several readers gets the OR of their predicates, which must not change what any reader sees.
create table sale (id int primary key, cust int, yr int, channel text, amt int);
insert into sale select g, g % 10, 2001 + g / 10 % 3, case g / 30 when 0 then 's' when 1 then 'w' end, g * 7 % 31
from generate_series(0, 89) g;
create table customer (id int primary key, code text);
insert into customer values (1, '10'), (2, '20'), (3, null), (77, 'not a number');
with t as (select cust::varchar, yr, channel ch, sum(amt) total from sale where cust < 9 group by 1, 2, 3
           union all select cust::varchar, yr, 'x', sum(amt) from sale where amt < 5 group by 1, 2)
select a.cust from t a, t b, t c, t d
where b.cust = a.cust and a.cust = c.cust and a.cust = d.cust and a.ch = 's' and b.ch = 's' and c.ch = 'w' and d.ch = 'w'
  and a.yr = 2001 and b.yr = 2002 and c.yr = 2001 and d.yr = 2002 and a.total > 0 and c.total > 0
  and d.total / c.total >= b.total / a.total order by 1;
-- One reader needs all rows, depends on an outer row, or tests only the result of an aggregate.
with t as (table sale) select (select count(*) from t where yr = 2001), (select count(*) from t);
with t as (table sale) select id, (select count(*) from t where cust = c.id), (select count(*) from t where cust = 1) from customer c order by 1;
with t as (select cust, sum(amt) s from sale group by 1) select * from t where cust = 1 union all select * from t where s > 140 order by 1;
with t as (table sale) select count(*), count(b.id) from t a left join t b on a.yr = 2001 and b.yr = 2002 and a.cust = b.cust;
-- Other rows decide the result of these bodies.
with t as (select id from sale order by id limit 5) select * from t where id = 4 union all select * from t where id = 6;
with t as (select id, cust, rank() over (partition by cust order by id) from sale)
select * from t a, t b where a.id = 41 and a.cust = 1 and b.id = 72 and b.cust = 2;
with t as (select distinct on (cust) cust, id from sale order by cust, id) select * from t where id = 4 union all select * from t where id = 15;
with t as (select cust, yr, sum(amt) from sale group by rollup (cust, yr))
select * from t where cust is null union all select * from t where cust = 1 and yr = 2002 order by 1;
with t as (select s.id, c.code from sale s left join customer c on c.id = s.cust)
select (select count(*) from t where code is null), (select count(*) from t where code = '10');
with t as (select s.id, c.code from sale s full join customer c on c.id = s.cust)
select (select count(*) from t where id is null), (select count(*) from t where id = 1);
with t as (select cust from sale except all select id from customer)
select (select count(*) from t where cust = 1), (select count(*) from t where cust = 5);
with recursive t(n) as (select 1 union all select n + 1 from t where n < 9) select * from t a, t b where a.n = 4 and b.n = 7;
-- The join and the filter keep rows from expressions that would fail.
with t as (select c.code::int n from customer c join sale s on s.cust = c.id) select count(*) from t a, t b where a.n = 10 and b.n = 20;
with t as (select amt from sale where amt <> 0) select count(*) from t a, t b where 30 / a.amt = 1 and 30 / b.amt = 2;
-- Only one branch can test `b`, which must neither bring back a removed row nor leave half a group.
with t as (select a, b, 10 / b from (select x a, y - 1 b from (values (1, 1), (1, 2), (2, 3)) v (x, y)
                                     except select * from (values (1, 0), (5, 5)) w) e)
select * from t x, t y where x.a = 1 and x.b > 0 and y.a = 2 and y.b > 0;
with t as (select a, b, 10 / sum(c) from (select x a, y - 1 b, c from (values (1, 1, 0), (1, 2, 1), (2, 3, 1)) v (x, y, c)
                                          union all select * from (values (1, 0, 1), (5, 5, 1)) w) u group by a, b)
select * from t x, t y where x.a = 1 and x.b > 0 and y.a = 2 and y.b > 0;
-- Predicates pass from one CTE to the next.
with t as (table sale), u as (select a.id, b.yr from t a join t b on a.cust = b.cust where b.amt < 9)
select count(*), sum(x.yr) from u x, u y where x.id = 3 and y.id in (4, 5);
-- Effects happen for all rows.
create sequence numbers;
with t as (select id, nextval('numbers') from sale) select count(*) from t a, t b where a.id = 1 and b.id = 2;
select currval('numbers');
with t as (update sale set amt = amt + 1 returning id) select * from t a, t b where a.id = 1 and b.id = 2;
select sum(amt) from sale;
with t as materialized (select id, 1 / (id - 50) x from sale) select * from t a, t b where a.id = 1 and b.id = 2;
-- A cached plan serves other values.
prepare pair (int, int) as with t as (table sale) select a.amt, b.amt from t a, t b where a.id = $1 and b.id = $2;
execute pair (1, 1);
execute pair (5, 8);
execute pair (5, null);
