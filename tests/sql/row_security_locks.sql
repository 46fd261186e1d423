-- A statement that has waited for a row tests the policies again, before its own predicates.
create role waiting_tenant;
create table t (id int primary key, tenant int, n int);
create table heir () inherits (t);
insert into t values (1, 1, 1), (2, 1, 1), (3, 1, 1);
insert into heir values (4, 1, 1);
alter table t enable row level security;
create policy first on t using (tenant = 1);
grant all on t to public;
begin;
update t set tenant = 2, n = 0 where id = 1;
-- on b
set role waiting_tenant;
-- waits
update only t set n = n + 1 where id < 3 and 1 / n > 0 returning *;
-- on a
commit;
-- on b
select count(*) from t;
-- on a
begin;
update t set tenant = 2 where id = 4;
-- on b
-- waits
select * from t where id > 2 order by id for update;
-- on a
commit;
-- on b
reset role;
drop role waiting_tenant;
