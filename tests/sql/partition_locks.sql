create table q (k int, id int, n int, primary key (k, id)) partition by list (k);
create table q1 (n int, id int not null, k int not null);
alter table q attach partition q1 for values in (1);
create table q_rest partition of q default;
insert into q values (1, 1, 0), (1, 2, 0);

-- A waiting update continues with the newest version, unless the row has left its partition.
begin;
update q set n = n + 1 where id = 1;
-- on b
-- waits
update q set n = n + 10 where id = 1 returning *;
-- on a
commit;
-- on b
select * from q order by id;
-- on a
begin;
update q set k = 2 where id = 2;
-- on b
-- waits
update q set n = n + 10 where id = 2;
-- on a
commit;
-- on b
select * from q order by id;

-- A writer of the default partition sees the new sibling.
-- on a
begin;
create table q3 partition of q for values in (3);
-- on b
-- waits
insert into q_rest values (3, 1, 0);
-- on a
commit;
-- on b
select count(*) from q;

-- A writer of the parent sees the new index of one partition.
-- on a
begin;
create unique index on q1 (n);
-- on b
insert into q values (3, 1, 0);
-- waits
insert into q values (1, 3, 11);
-- on a
commit;
-- on b
select * from q order by k, id;
