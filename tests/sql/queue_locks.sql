-- A worker locks only the rows that it takes.
create table q (id int primary key, kind text, done bool default false);
insert into q select g, case when g % 2 = 1 then 'a' else 'b' end from generate_series(1, 6) g;
create table kinds (kind text primary key, rank int);
insert into kinds values ('a', 1), ('b', 2), ('c', 3);
create view free as select id from q order by id for update skip locked;
create function take() returns int language plpgsql as $$
declare i int; begin select id into i from q order by id for update skip locked; return i; end $$;
create function take_in_sql() returns int language sql as 'select id from q order by id for update skip locked';
create function take_by_cursor() returns int language plpgsql as $$
declare c cursor for select id from q order by id for update skip locked; i int;
begin open c; fetch c into i; close c; return i; end $$;
begin;
select take();
-- on b
begin;
select take_in_sql();
-- on c
begin;
select take_by_cursor();
-- on d
select * from free;
-- on c
rollback;
-- on b
rollback;
-- on a
rollback;

begin;
declare c cursor for select id from q order by id for update skip locked;
-- on b
select * from free;
-- on a
fetch c;
-- on b
begin;
declare c cursor for select id from q order by id for update skip locked;
fetch c;
-- on a
fetch c;
-- on b
rollback;
-- on a
truncate q;
rollback;

begin;
select exists (select from q for update skip locked);
-- on b
select count(*) from free;
-- on a
rollback;
begin;
select x.id from kinds, lateral (select id from q where q.kind = kinds.kind for update) x limit 1;
-- on b
select count(*) from free;
-- on a
rollback;

-- Conditions reach into a view or subquery that locks, but not into a WITH query.
create view ordered as select * from q order by id;
create function label(int) returns text stable language sql as $$ select 'job ' || $1 $$;
create view detailed as select *, label(id), (select max(rank) from kinds where kinds.kind = q.kind) rank from q;
begin;
select * from ordered where kind = 'a' for update skip locked;
-- on b
select * from ordered where kind = 'b' for update skip locked;
-- on a
rollback;
begin;
select * from ordered where kind = (select min(kind) from kinds) for update skip locked;
-- on b
select * from free;
-- on a
rollback;
begin;
select * from (select * from q for update) x where id = 2;
select * from detailed order by rank desc, id desc limit 1 for update;
-- on b
select * from free;
-- on a
rollback;
begin;
with c as (select * from q for update) select * from c where id = 2;
-- on b
select * from free;
-- on a
rollback;
begin;
with c as (select id from q order by id for update skip locked) update q set done = false where id = (select id from c limit 1);
-- on b
select * from free;
-- on a
rollback;

-- A cursor gives the newest version of a row, if that still matches.
begin;
declare c cursor for select q.*, rank from q join kinds using (kind) where not done order by id for update of q;
fetch c;
-- on b
update q set done = true where id = 2;
delete from q where id = 3;
update q set kind = 'c' where id = 4;
update q set done = false where id = 5;
-- on a
update q set kind = 'a' where id = 6;
fetch all from c;
rollback;
begin;
declare c cursor for select * from q where exists (select from kinds where kinds.kind = q.kind) order by id for update;
-- on b
begin;
update q set done = true where id = 1;
-- on a
-- waits
fetch c;
-- on b
commit;
-- on a
update q set done = false where current of c returning *;
commit;
begin isolation level repeatable read;
declare c cursor for select * from q order by id for update;
fetch c;
-- on b
update q set kind = 'c' where id = 2;
-- on a
fetch c;
rollback;

-- A condition from outside of the locking subquery also holds for the newest version of a row.
begin;
update q set kind = 'c' where id = 1;
-- on b
-- waits
select * from ordered where kind = 'a' for update;
-- on a
commit;

-- A cursor follows a row whose key another transaction has changed.
begin;
declare c cursor for select id from q where id > 4 order by id for update;
-- on b
update q set id = 50 where id = 5;
-- on a
fetch all from c;
rollback;
