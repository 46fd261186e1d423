-- A child may repeat a key of its parent: GROUP BY the key gives one row, all of whose values are of one table's row.
create type mood as enum ('sad', 'glad');
create table parent (id int primary key, name varchar(9), marks int[], doc json, mood mood, price numeric(5, 2));
create table child (extra int) inherits (parent);
insert into parent values (1, 'a', null, '[1]', 'sad', 1.5), (2, null, '{}', null, null, null);
insert into child values (1, 'b', '{2}', '[2]', 'glad', 2), (3, 'c', '{{3},{4}}', '{}', 'glad', 3);
select id, name, count(*) from parent group by id;
select p.*, p::text, tableoid::regclass::text, count(*) from parent p group by id order by name;
select id, (select upper(p.name)), sum(id) from parent p group by id having mood < 'glad' or count(*) > 5;
select id, name, mood, count(*) from parent group by id, rollup (mood) order by id, mood, name;
select id, name, rank() over (order by price) from parent group by id;
select id, name, count(*) from only parent group by id;

create view own as table only parent;
create view own_too as table only (parent);
create view whole as table parent *;
select id from own;
select id from own_too;
select id from whole;
drop view own, own_too, whole;

-- USING is read anew for each table, so it cannot name the parent.
alter table parent alter price type text using parent.price::text;
alter table parent alter price type text using price::text || name;
select price from parent;

-- A change that has waited takes no row that matches only since then, in whichever table.
create table counter (v int);
create table first_child () inherits (counter);
create table last_child () inherits (counter);
insert into counter values (9);
insert into first_child values (10);
insert into last_child values (9);
begin;
update counter set v = v + 1;
-- on b
-- waits
delete from counter where v = 10;
-- on a
commit;
-- on b
select tableoid::regclass::text, v from counter;

-- It takes those that still match, in tables before and behind the one that it has waited for.
-- on a
insert into counter values (20);
insert into first_child values (20);
insert into last_child values (20), (19);
begin;
update first_child set v = 21 where v = 20;
update last_child set v = 20 where v = 19;
-- on b
-- waits
with raised as (update counter set v = v + 100 where v >= 20 returning v) select * from raised;
-- on a
commit;
-- on b
select tableoid::regclass::text, v from counter;

-- One job is claimed, of whichever table.
-- on a
with job as (select v from counter order by v desc limit 1 for update skip locked)
update counter set v = -v where v = (select v from job) returning v;
with job as (select v from counter order by v desc limit 1 for update skip locked)
delete from counter using job where counter.v = job.v returning counter.v;
update counter c set v = (select c.v + (random() * 0)::int) where v in (select v from counter where v < 15);
select v from counter;
