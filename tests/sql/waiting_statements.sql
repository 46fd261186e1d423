-- Under READ COMMITTED, a statement that has waited for a row rechecks that row alone. All of its other parts keep the first snapshot.

create table acc (id int primary key, bal int);
create table job (id int primary key, acc int, amt int);
create index on job (acc);
create procedure reset() language sql as $$
  delete from acc; delete from job;
  insert into acc values (1, 0), (2, 0); insert into job values (5, 1, 10) $$;
create view state as select 'acc' as t, id, bal as a, null::int as b from acc union all select 'job', * from job;

-- A job that arrives during the wait is neither deleted nor credited.
call reset();
begin;
update acc set bal = bal + 1 where id = 1;
-- on b
-- waits
with d as (delete from job returning *) update acc set bal = bal + amt from d where d.acc = acc.id;
-- on c
insert into job values (2, 2, 500);
-- on a
commit;
-- on b
table state;

-- on a
call reset();
begin;
update acc set bal = bal + 1 where id = 1;
-- on b
-- waits
with d as (delete from job where id = (select id from job order by id limit 1 for update skip locked) returning *)
update acc set bal = bal + amt from d where d.acc = acc.id;
-- on c
insert into job values (2, 2, 500);
-- on a
commit;
-- on b
table state;

-- The query beside a modifying CTE, and a subquery, read the first snapshot.
-- on a
call reset();
begin;
update job set acc = 2;
insert into job values (2, 2, 500);
-- on b
-- waits
with d as (delete from job) select sum(amt) from job;
-- on a
commit;
-- on b
table state;

-- on a
call reset();
begin;
update job set amt = 11;
insert into job values (6, 1, 0);
-- on b
-- waits
update job set acc = 9, amt = amt + (select count(*) from job) where id = (select max(id) from job) returning *;
-- on a
commit;
-- on b
table state;

-- A predicate with a subquery is tested again: it fails for one row and holds for the other.
-- on a
call reset();
begin;
update acc set bal = id * 7;
update job set amt = 100;
-- on b
-- waits
update acc set bal = -bal where bal < (select max(amt) from job) returning *;
-- on a
commit;
-- on b
table state;

-- A row is followed to its new key, also through a chain of keys that other rows have had.
-- on a
call reset();
begin;
update job set id = 6;
-- on b
-- waits
update job set amt = amt + 50 where acc = 1 returning *;
-- on a
commit;
-- on b
select * from job where acc = 1;
-- on a
begin;
update job set id = 7;
-- on b
-- waits
update job set amt = 0 where id = 6;
-- on a
commit;
-- on b
table state;
-- on a
insert into job values (8, 2, 20), (9, 2, 30);
begin;
update job set id = 1 where id = 7;
update job set id = 7 where id = 8;
update job set id = 8 where id = 1;
update job set id = 1 where id = 9;
delete from job where id = 1;
insert into job values (9, 2, 99);
-- on b
-- waits
update job set amt = amt + id returning *;
-- on a
commit;
-- on b
table state;
-- on a
begin;
update job set id = id + 10;
-- on b
-- waits
delete from job where amt > 30 returning *;
-- on a
commit;
-- on b
table state;

-- A new row under the old key is another row, whether one transaction or two have replaced it.
-- on a
call reset();
begin;
delete from job;
insert into job values (5, 2, 99);
-- on b
-- waits
delete from job where id = 5;
-- on a
commit;
-- on b
table state;
-- on a
begin;
update acc set bal = 1 where id = 1;
-- on b
-- waits
update acc set bal = bal + 100 returning *;
-- on c
delete from acc where id = 2;
insert into acc values (2, 7);
-- on a
commit;
-- on b
table state;

-- A replacement that was rolled back to a savepoint does not count.
-- on a
call reset();
begin;
savepoint s;
delete from job;
insert into job values (5, 2, 99);
rollback to s;
update job set amt = 12;
-- on b
-- waits
delete from job returning *;
-- on a
commit;

-- The statement moves a row to the key of a later row, which was deleted meanwhile.
call reset();
insert into job values (4, 2, 40);
begin;
update job set amt = 41 where id = 4;
delete from job where id = 5;
-- on b
-- waits
update job set id = id + 1 returning *;
-- on a
commit;
-- on b
select * from job where acc in (1, 2);

-- A changed join key finds no other partner.
-- on a
call reset();
begin;
update job set acc = 2;
-- on b
-- waits
update job set amt = bal from acc where acc.id = job.acc;
-- on a
commit;
-- on b
table state;

-- FOR UPDATE tests the newest versions of all locked tables together, and leaves the others in the snapshot.
-- on a
call reset();
begin;
update acc set bal = 3;
update job set amt = 13;
-- on b
-- waits
select * from job join acc on amt = bal + 10 for update;
-- on a
commit;
begin;
update acc set bal = 4;
update job set amt = 14;
-- on b
-- waits
select *, (select sum(bal) from acc) from job join acc on acc.id = job.acc for update of job;
-- on a
commit;

-- Below a LIMIT, the next row of the snapshot takes the place of one that no longer matches.
insert into job values (6, 1, 20), (7, 1, 30);
begin;
update job set acc = 2 where id = 5;
update job set amt = 0 where id = 6;
insert into job values (1, 1, 1);
-- on b
-- waits
select * from job where acc = 1 order by amt limit 2 for update;
-- on a
commit;

-- FOR KEY SHARE is not concerned by a change of other columns.
begin;
update acc set bal = 5 where id = 2;
delete from acc where id = 1;
-- on b
-- waits
select * from acc where bal = 4 order by id for key share;
-- on a
commit;

-- An upsert updates the newest row, from a source that it has read in its snapshot.
call reset();
begin;
update acc set bal = 1 where id = 1;
insert into job values (6, 2, 20);
-- on b
-- waits
with d as (delete from job returning *)
insert into acc select acc, sum(amt) from d group by acc on conflict (id) do update set bal = acc.bal + excluded.bal;
-- on a
commit;
-- on b
table state;

-- Triggers and sequences run once, and triggers see the newest row.
-- on a
call reset();
create sequence calls;
create table seen (n bigint, old_bal int, new_bal int);
create function note() returns trigger language plpgsql as $$
  begin insert into seen values (nextval('calls'), old.bal, new.bal); return coalesce(new, old); end $$;
begin;
update acc set bal = 1 where id = 2;
commit;
create trigger note before update or delete on acc for each row execute function note();
begin;
select from acc where id = 2 for update;
-- on b
-- waits
update acc set bal = bal + 10;
-- on a
select pg_sleep(0.05);
update acc set bal = 2 where id = 2;
commit;
-- on b
table seen;
-- on a
begin;
update acc set bal = 20 where id = 1;
-- on b
-- waits
delete from acc where bal < 15 returning *;
-- on a
commit;
-- on b
table seen;

-- Tables without a primary key, and with children.
-- on a
create table parent (k int, v text);
create table child (extra int default 0, v text, k int);
alter table child inherit parent;
insert into parent values (1, 'a');
insert into child (k, v) values (2, 'b'), (3, 'c');
begin;
update parent set v = v || '!';
update parent set k = 30 where k = 3;
insert into parent values (0, 'new');
-- on b
-- waits
select tableoid::regclass::text, * from parent where k < 10 for update;
-- on a
commit;
begin;
update parent set k = k + 8;
-- on b
-- waits
update parent set v = v || k where k < 10 returning *;
-- on a
commit;
