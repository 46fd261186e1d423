-- Scans of many chunks: columns are decoded as conditions and joins come to need them, and joins drop rows by filters of their keys.
-- Nulls and short rows lie in some chunks only.
create table facts (id int primary key, near int, far bigint, price numeric, word text, day date);
insert into facts select g, case when g not between 5000 and 5100 then g % 700 - 350 end, (g % 900)::bigint * 9007199254740993 - 4000000000000000000, case when g % 4000 <> 0 then g % 1000 / 8.0 end, case when g <> 7000 then repeat('w', g % 9) || g % 5 end, date '2020-01-01' + g % 400 from generate_series(1, 9000) g;
alter table facts add late int default 7;
alter table facts add later text;
insert into facts select g, g % 700, -9223372036854775807 - 1 + g % 400, case when g % 16 = 0 then 1e40 + g else g end, 'w1', null, nullif(g % 9, 0), 'l' || g % 3 from generate_series(9001, 14000) g;
create table picks (near int, far bigint, word text);
insert into picks select near, far, word from facts where id % 397 = 0;
insert into picks values (null, null, null), (1, -9223372036854775807 - 1, null), (0, 9223372036854775807, ''), (-350, 0, 'w1');
create table bits (flag boolean);
insert into bits select case when g <> 3000 then g % 3 = 0 end from generate_series(1, 5000) g;
set default_statistics_target = 10;
analyze;

select count(*), count(flag), count(*) filter (where flag) from bits;
select count(*), sum(price), min(word), max(later) from facts where day >= '2020-03-01' and day < '2020-04-01' and price between 10 and 90;
select count(*), sum(price), sum(late), count(later) from facts where late = 7 and near <> 3;
select count(*), sum(id) from facts where near <= late and far > near;
select count(*), sum(id) from facts where near = -350 or later = 'l1' or word is null;
select count(*) from facts where near < null::int;
select word in ('w1', 'ww2'), word not in ('w1', null), near in (1, late), count(*) from facts group by 1, 2, 3;
select word, later, count(*), sum(price * (1 - price / 1000)) from facts group by 1, 2;
select count(*), sum(price) from facts f where id between 4000 and 5600 and near > 0 and exists (select from picks p where p.word = f.word and p.near > f.late offset 0) and id % 2 = 0;

-- Keys that lie close together, keys from end to end of bigint, both, and computed ones; in each kind of join.
select count(*), sum(f.price), max(f.word), sum(f.late) from facts f join picks p using (near);
select count(*), sum(f.price), max(f.later) from facts f join picks p using (far);
select count(*), sum(f.id) from facts f join picks p using (near, far, word) where f.day > '2020-02-01';
select count(*), sum(f.id) from facts f join picks p on p.far = f.near;
select count(*), sum(f.id) from facts f join picks p on p.near = f.near + f.late and f.word <> p.word;
select count(*), count(p.near), sum(f.price) from facts f left join picks p using (near);
select count(*), count(f.id), sum(f.price) from facts f right join picks p using (far);
select count(*), count(f.id), count(p.word) from facts f full join picks p on p.near = f.near;
select count(*), sum(price) from facts f where id between 4000 and 5600 and exists (select from picks p where p.near = f.near);
select count(*), sum(price) from facts f where id between 4000 and 5600 and not exists (select from picks p where p.near = f.near);
select count(*) from picks p where near < -200 and exists (select from facts f where p.far = f.far and f.word > p.word);
select count(*) from picks p where near < -200 and not exists (select from facts f where p.far = f.far);
prepare joined (int) as select count(*), sum(f.id) from facts f join picks p using (near) where p.near > $1;
execute joined (0);
execute joined (-100);

-- The rows before one that fails are whole, though an earlier condition has left out others.
select id, word, price from facts where id % 1000 = 0 and 1 / (id - 3000) < 1 limit 2;
select id, word, price from facts where id % 1000 = 0 and 1 / (id - 3000) < 1;

begin;
update facts set near = 0, later = 'own' where id % 50 = 0;
delete from facts where near = 47 and late = 7;
delete from facts f using picks p where p.far = f.far and f.id < 4000;
select count(*), sum(f.price), count(f.later) from facts f join picks p using (near) where f.late > 2;
rollback;

-- Sums at the edge of what is added in place.
select x + x, x + y, x - y, y * y, x > y from (values (166153499473114484112975882535043071, 166153499473114484112975882535043072), (-332306998946228968225951765070086144, -332306998946228968225951765070086144), (-36028797018963968, -0.36028797018963968), (36028797018963967, 0.00000000000000001)) v (x, y);
