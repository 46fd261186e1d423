-- WHERE CURRENT OF follows what another transaction has done to the row while it had locked the whole table.

create table parent (name text primary key);
create table child (name text references parent on update cascade, k int, n int, primary key (name, k));
insert into parent values ('a');
insert into child values ('a', 1, 0);

-- The row is replaced by another one with the same key.
begin;
declare c cursor for select * from child;
fetch c;
-- on b
begin;
lock table child in exclusive mode;
delete from child;
insert into child values ('a', 1, 10);
commit;
-- on a
update child set n = n + 1 where current of c returning *;
commit;

-- A cascade changes its key.
begin;
declare c cursor for select * from child;
fetch c;
-- on b
begin;
lock table child in exclusive mode;
update parent set name = 'b';
commit;
-- on a
update child set n = n + 1 where current of c returning *;
commit;

-- Its key changes after DDL.
begin;
declare c cursor for select * from child;
fetch c;
-- on b
begin;
create index on child (n);
update child set k = 2;
commit;
-- on a
update child set n = n + 1 where current of c returning *;
commit;

-- A trigger changes its key.
create function renumber() returns trigger language plpgsql as $$ begin new.k := new.k + 1; return new; end $$;
create trigger renumber before update on child for each row when (new.n = 100) execute function renumber();
begin;
declare c cursor for select * from child;
fetch c;
-- on b
begin;
lock table child in exclusive mode;
update child set n = 100;
commit;
-- on a
delete from child where current of c returning *;
commit;

-- A table lock that is taken after the snapshot does not hide a concurrent update.
-- on a
create table counter (id int primary key, n int);
insert into counter values (1, 0), (2, 0);
begin isolation level repeatable read;
select 1;
-- on b
update counter set n = 1 where id = 1;
-- on a
lock table counter;
update counter set n = n + 10 where id = 2;
savepoint s;
update counter set n = n + 10 where id = 1;
rollback to s;
delete from counter;
rollback to s;
commit;
select * from counter order by id;
