-- Subqueries in the ON of a full join, with recursions, and over changed rows. Without keep_cheap_subqueries they become joins, and answer the same.

create table a(id int primary key, k int, t text);
insert into a values (1, 1, 'one'), (2, 1, null), (3, 2, 'two'), (4, null, 'none'), (5, 9, 'nine'), (6, 3, 'three');
create table b(k int, v int, j json);
insert into b values (1, 10, '1'), (1, 10, '1'), (1, 20, '[]'), (2, null, null), (null, 5, '{}'), (7, 0, '7'), (3, 1, '3');
create table c(k int, w int);
insert into c values (1, 10), (1, 15), (2, 2), (3, 0), (7, 1), (7, 2), (9, 1), (9, 2);

-- Rows with several partners, with none, and with only such as the subquery refuses; equal rows stay apart.
select * from a full join b on a.k = b.k and b.v > (select min(w) + a.id from c where c.k = a.k);
select * from a full join b on a.k = b.k and exists (select from c where c.k = a.k and c.w = b.v) and a.t is not null;
select * from a full join b on a.k = b.k and b.v not in (select w from c where c.k = a.k) and a.id < (select count(*) + 1 from c where c.k = b.k);
select count(*) from a full join b on a.k = b.k and not exists (select from c where c.w = b.v + a.id - 1);
select k, count(a.id), count(v) from a full join b using (k) full join c using (k) group by k;
select a, b.v, a.ctid is null from a full join b on a.k = b.k and (a.id = 1 or exists (select from c where c.w < b.v and c.k = a.k));
select a.id, v, c.w from a full join b on a.k = b.k and v >= (select max(w) from c where c.k = a.k)
  full join c on c.k = coalesce(a.k, b.k) and c.w < (select count(*) from b d where d.k = c.k or d.v = a.id);
select id, (select count(*) from c where c.k = b.k) from a full join b on a.k = b.k and v > (select count(*) from c where c.k = a.k) where id is null or v is null;

-- Only pairs with equal keys ask the subquery: rows 7 and 9 would fail.
select id, v from (select * from a where k <> 1) a full join b on a.k = b.k and v >= (select w from c where c.k = a.k or c.k = b.k);
select id, v from a full join b on a.k = b.k and v >= (select w from c where c.k = a.k or c.k = b.k);

-- Subqueries as keys, and a full join inside of a subquery.
select id, v from a full join b on (select min(w) from c where c.k = a.k) = v;
select id, v from a full join b on (select max(w) from c where c.k = b.k) = (select count(*) from c where c.k = a.k) and v < (select 6 + a.id);
select id, v from a join b on (select min(w) from c where c.k = a.k) = v;
select id, v from a left join b on v = (select min(w) from c where c.k = a.k) and a.k = (select min(k) from c where c.w <= b.v);
select id, v from a right join b on a.k = (select max(k) from c where c.w = b.v) where id is null or id > 1;
select id, v from a left join b on a.k in (2, 3) and v = (select max(w) + 1 from c where c.k = a.k);
select id, (select count(*) * 100 + count(v) from c full join b on b.k = c.k and b.v > (select count(*) * o.id from a where a.k = c.k)) from a o;
select id from a o where exists (select from c full join b on b.k = c.k and b.v > (select min(id) from a where a.k = c.k) where c.w = o.id and v is null);

-- Recursions that are read to their end.
create table tree(id int primary key, parent int);
insert into tree select i, nullif(i / 2, 0) from generate_series(1, 12) i;
insert into tree values (20, 21), (21, 20);
select id, (with recursive up(id) as (select t.parent union select parent from tree join up using (id)) select count(id) from up) from tree t;
select id, array(with recursive down as (select id, 0 depth from tree where id = a.k union all
  select tree.id, depth + 1 from down, tree where parent = down.id) select id from down order by depth desc, id limit 3) from a;
select id, (with recursive r(n) as (select 1 union all select n + 1 from r where n < a.k) select sum(n) from r) from a;
select id, 4 in (with recursive r(n) as (select a.k union all select n * 2 from (select * from r where n < 8) s) select n from r) from a;
select id, (with recursive r(n) as (select a.k union select distinct (n + 1) % 4 from r) select count(*) from r, r s) from a;
select id, s.* from a, lateral (with recursive r(n) as (values (a.id), (a.k) union all
  select x from r left join lateral (select id x from tree where parent = n) d on true where n < 4) select n from r) s order by 1, 2;

-- Recursions without an end, which their readers stop.
select id from a where id < 4 and exists (with recursive r(n) as (select a.id union all select n + 1 from r) select from r where n = 7);
select id, (with recursive r(n) as (select a.id union all select n + 1 from r) select sum(n) from (select n from r limit 3) s) from a;
with recursive r(n) as (select 1 union all select n + 1 from r) select n, (select count(*) from c where k = n) from r limit 4;
begin;
declare endless cursor for with recursive r(n) as (select 1 union all select n + 1 from r) select n, (select count(*) from c where k = n) from r;
fetch 3 from endless;
commit;

-- Over the rows of a recursion.
with recursive r(n) as (select 1 union all select n + 1 from r where n < 9) select n, (select sum(w) from c where k = n) from r order by n;
with recursive r(n) as (select 1 union all select n + 1 from r where n < 9) select count(*) from r where 1 < (select count(*) from c where k = n);

-- Over changed rows: the subquery sees the tables as they were.
update c set w = w + 1 where k < 8 returning k, w, (select sum(w) from c d where d.k = c.k);
insert into c select k, 3 from a returning k, (select count(*) from c d where d.k = c.k), exists (select from b where b.k = c.k);
insert into c values (1, 1) returning (select count(*) from c d where d.k = c.k);
insert into a values (1, 2, 'again'), (7, 3, 'new') on conflict (id) do update set k = excluded.k returning id, (select max(w) from c where c.k = a.k);
update a set t = 'joined' from b where b.k = a.k and b.v = 1 returning id, (select count(*) from c where c.k = a.k and c.w >= b.v);
with gone as (delete from c where w = 3 returning *) select k, (select count(*) from c where c.k = gone.k) from gone;
with gone as (delete from c where k = 9 returning *) select * from a where false;
with gone as (delete from c where k = 7 returning *) select id, s.* from a, lateral (select count(*) from gone where gone.w > a.id) s;
delete from c where k = 1 returning (select w from c d where d.k = c.k);
delete from c where k = 2 returning (select count(*) from c d where d.k = c.k);
select * from c;

-- A row IN a subquery is true, false or null.
create table pairs(x int, y text);
insert into pairs values (1, 'a'), (1, 'b'), (2, 'a'), (2, null), (null, 'a'), (null, 'c'), (null, null), (3, 'c');
select x, y, (x, y) in (select 1::bigint, 'a' union all select 3, 'c') from pairs;
select x, y, (x, y) in (select k, 'a' from b) from pairs;
select x, y, (x, y) not in (select * from pairs p where x = 2) from pairs;
select x, y, (x, y) not in (select * from pairs p where x is null and y is null), (x, y) not in (select * from pairs p where x > 5) from pairs;
select * from pairs where (x, y) not in (select k, 'b' from b where k > 0);
select * from pairs where (x + 1, upper(y), 1) not in (select k, 'A', v / 10 from b where v >= 0) or x = 3;
select * from pairs where (x, y) not in (select k, 'a' from b where b.v > pairs.x);
select * from pairs where (x, y) <> all (select k, 'a' from b where k > 0);
select id, (select count(*) from pairs where (x, a.id) not in (select k, v from b where v > 0 and k > 0)) from a;
select x, (1 / (x - 1), y) not in (select * from pairs p where x > 5) from pairs;
select id, case when exists (select from b where v > 50) then (select w from c where c.k <= a.k) else (select count(*) from c where c.k = a.k) end from a;
delete from pairs where (x, y) not in (select * from pairs where x < 3 and y = 'a') returning *;

-- The recursive part reads its working rows twice, through a CTE.
select i, (with recursive r(n) as (select i union select m from (values (8), (9)) v(g),
    lateral (with x as (select n from r where n <= g) select x.n + y.n m from x, x y) s) select sum(n) from r) from generate_series(1, 6) i;
