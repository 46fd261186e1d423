-- FOR UPDATE of an ordered view leaves out the rows that a subquery's constants rule out.
create table q (id int primary key);
insert into q select generate_series(1, 8);
create table k (id int);
insert into k values (3), (4), (5);
create view ordered as select id from q order by id;
begin;
select * from ordered where id in (select 1) for update;
select * from ordered o where exists (select where o.id = 2) for update;
select * from ordered where id in (select id from k where id = 3) for update;
select * from ordered o where exists (select from k where k.id = o.id and k.id = 4) for update;
select * from ordered where id > any (select 7) for update;
-- on b
select * from q order by id for update skip locked;
-- on a
select * from ordered where id not in (select 1) for update;
select * from ordered where id in (select 1 where false) for update;
select * from ordered o where not exists (select where o.id = 2) for update;
rollback;

-- Other subqueries are tested after the lock, as in PostgreSQL.
begin;
select * from ordered where id in (select id from k) for update;
-- on b
select * from q order by id for update skip locked;
-- on a
rollback;
begin;
select * from ordered o where id = (select max(id) from k where k.id = o.id) for update;
-- on b
select * from q order by id for update skip locked;
-- on a
rollback;
