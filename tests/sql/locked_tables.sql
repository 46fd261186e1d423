-- A statement that has waited for LOCK TABLE sees what the holder has committed. Readers wait for ACCESS EXCLUSIVE alone.

create table job (id int primary key, acc int, amt int);
create table total (amt int);
create view jobs as select * from job;
insert into job values (5, 1, 10);

begin;
lock table job in exclusive mode;
insert into job values (6, 1, 20);
-- on c
select count(*) from job;
-- on b
-- waits
insert into job select 7, 1, max(amt) + 10 from job returning *;
-- on a
commit;

-- on b
select 1;
-- on a
begin;
lock table job;
insert into job values (8, 1, 40);
select count(*) from job;
-- on b
-- waits
update job set acc = 2;
-- on c
select count(*) from total;
-- waits
select count(*) from jobs;
-- on d
-- waits
insert into total select sum(amt) from job returning *;
-- on e
begin;
-- waits
declare c cursor for select id from job order by id;
-- on a
commit;
-- on e
fetch all c;
commit;

-- A lock ends with a rollback to an earlier savepoint. A reader's wait ends at lock_timeout.
-- on a
begin;
savepoint s;
lock table job;
-- on b
set lock_timeout = 50;
select count(*) from job;
reset lock_timeout;
-- waits
select count(*) from job;
-- on a
rollback to s;
-- on b
select count(*) from job;
-- on a
commit;

-- Locking a parent locks its children.
create table old_job () inherits (job);
begin;
lock table job;
insert into old_job values (1, 1, 1);
-- on c
-- waits
select * from old_job;
-- on a
commit;
