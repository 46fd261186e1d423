-- Several values of an indexed column: lists, arrays and ORs read the index once for each value.

create table orders(id int primary key, customer smallint, at date, note text);
insert into orders select i, i % 50, date '2026-01-01' + i % 30, 'n' || i % 7 from generate_series(1, 3000) i;
create index on orders (customer);
create index on orders (note, at);
analyze orders;
select id, note from orders where id in (5, 10, 15) order by id;
select id from orders where id in (15, 5, 10, 5, 15, null, 99999) order by id desc;
select id from orders where id in (5, 3000000000, -7) order by id;
select id from orders where id = any ('{7, 5, 7, null}') order by id;
select id from orders where id = any ('{}'::int[]);
select id from orders where id = any (null::int[]);
select id from orders where id = 5 or id = 6 or id in (8, 6) or 9 = id order by id;
select count(*), min(id), max(id) from orders where customer = 5 or customer = 6;
select count(*) from orders where customer in (5, 70000);
select count(*) from orders where customer = 5 or id = 6;
select count(*) from orders where id in (5, 10) and customer in (5, 6);
select count(*) from orders where id in (5, 10) or id is null;
select id from orders where id not in (5, 10) and id < 12 order by id;
select id from orders where id <> all ('{5, 10}') and id < 12 order by id;
select id from orders where id = all ('{5}');
select id from orders where id < any ('{4, 2}') order by id;
select count(*) from orders where note = 'n3' and at in ('2026-01-04', '2026-01-09', '2026-01-04');
select count(*) from orders where note in ('n3', 'n4') and at = '2026-01-04';
select count(*) from orders where note in (lower('N3'), 'n' || 4, 'x');
select id from orders where id in (20, 10, 30) order by id limit 2;
select id from orders where id in (20, 10, 30) order by id desc limit 1 offset 1;
select o.id, v.x from (values (1), (2)) v(x) join orders o on o.id in (v.x, v.x + 100) order by 1, 2;
select v.x, (select count(*) from orders where id in (v.x, v.x, 3)) from (values (1), (3)) v(x) order by 1;
select id, customer from orders where id in (select 4 union all select 4) order by id;
prepare some(int, int, int) as select id from orders where id in ($1, $2, $3) order by id;
execute some(1, 2, 3);
execute some(9, 9, null);
execute some(-1, 3000, 17);
prepare among(int[]) as select id from orders where id = any ($1) order by id;
execute among('{3, 2, 2}');
execute among(null);
update orders set note = 'changed', id = id + 10000 where id in (5, 10005, 10, 5) returning id;
select id from orders where id in (5, 10, 10005, 10010) order by id;
delete from orders where id = any (array[1, 2, 2]) or id = 3;
select count(*) from orders where id in (1, 2, 3, 4);
begin;
select id from orders where id in (8, 7) order by id for update;
-- on b
-- waits
update orders set note = 'b' where id in (7, 8, 9);
-- on a
commit;
-- on b
select id, note from orders where id in (7, 8, 9) order by id;
begin;
declare c cursor for select id from orders where id in (12, 11, 13) order by id;
fetch 2 from c;
fetch 2 from c;
commit;
-- Rows are compared from their first column on; what all sides of an OR say of a column bounds the index.
create index on orders (at, id);
select at, id from orders where (at, id) > ('2026-01-30', 2950) order by at, id limit 5;
select at, id from orders where (at, id) <= ('2026-01-01', 60) order by at desc, id desc limit 5;
select at, id from orders where (at, id, note) < ('2026-01-02', 31, 'n9') order by at desc, id desc limit 3;
prepare page(date, int) as select id from orders where (at, id) > ($1, $2) order by at, id limit 3;
execute page('2026-01-15', 2000);
execute page('2026-01-30', 2990);
execute page(null, 1);
select count(*) from orders where (id > 2990 and customer = 1) or id > 2995 or id = 2990;
select count(*) from orders where id < 20 or id > 2990;
select count(*) from orders where (id = 20 and customer = 20) or (id = 20 and customer = 3);
select id from orders where id = (select max(id) - 5 from orders);
select count(*) from orders where id > (select 2990) and at < (select date '2026-01-20');
select id from orders where id = (select 1 where false);
select id from orders where id = (select 7 union all select 8);
select o.id from orders o where o.id = (select min(i.id) + 1 from orders i where i.customer = o.customer) order by 1 limit 3;
prepare after(int, int) as select id from orders where customer > $1 or (customer = $1 and id > $2) order by customer, id limit 3;
execute after(48, 2900);
-- Few rows of many, in another order than that of the values.
select id from orders where customer in (3, 4) order by id limit 3;
select id from orders where customer between (select 3) and (select 4) order by id desc limit 3;
-- Conditions without columns guard the values.
prepare guarded(text) as select count(*) from orders where $1 <> '' and id in ($1::int, 4);
execute guarded('');
execute guarded('5');
prepare guarded_one(int) as select count(*) from orders where $1 <> 0 and id = 100 / $1;
execute guarded_one(0);
execute guarded_one(20);
prepare guarded_range(int) as select count(*) from orders where $1 > 0 and id < 100 / $1 and $1 is not null;
execute guarded_range(0);
execute guarded_range(20);
execute guarded_range(null);
prepare guarded_subquery(text) as select count(*) from orders where $1 <> '' and id = (select $1::int);
execute guarded_subquery('');
execute guarded_subquery('7');
create table parts(kind text, number numeric, size char(4), primary key (kind, number));
insert into parts values ('a', 1, 'x'), ('a', 1.5, 'y'), ('a', 2, 'x '), ('b', 1, 'x'), ('b', 2.0, 'z');
create index on parts (size);
select * from parts where kind = 'a' and number in (1.0, 2.00, 1) order by number;
select * from parts where kind in ('b', 'a') and number = 1 order by kind;
select kind, number from parts where size in ('x', 'z   ') order by kind, number;
create table marks(id int, mark int);
insert into marks select i, nullif(i % 100, 0) from generate_series(1, 2000) i;
create index on marks using hash (mark);
select count(*) from marks where mark in (1, 2, 2, null);
select count(*) from marks where mark = 1 or mark is null;

-- Lists on the inner side of a join: each value once, nulls never.
create table picks(id int primary key, one int, other bigint, many int[], names text[]);
insert into picks values (1, 5, 5, '{7,7,null,9}', '{n7,n7,none}'), (2, 6, null, '{}', null), (3, null, 9000, null, '{n1}'), (4, 1, 2, '{{1,2},{3,9000}}', '{}');
create table goods(id int primary key, shelf int, name text unique);
insert into goods select i, i % 500, 'n' || i from generate_series(1, 2000) i;
create index on goods (shelf, name);
analyze picks, goods;
select p.id, g.id from picks p join goods g on g.id in (p.one, p.other, 11);
select p.id, g.id from picks p left join goods g on g.id = any (p.many) and g.id <> 2;
select p.id, g.name from picks p join goods g on g.name = any (p.names);
select p.id, g.id from picks p join goods g on g.shelf = p.one or g.shelf = p.other;
select p.id, g.id from picks p join goods g on g.shelf = p.one and g.name in ('n5', 'n505', 'n' || p.id * 503);
select p.id, q.id, g.id from picks p join picks q on q.id = p.id + 1 join goods g on g.id in (p.one, q.one);
select id from picks p where exists (select from goods g where g.shelf = any (p.many));
select id from picks p where not exists (select from goods g where g.id in (p.one, p.other));
