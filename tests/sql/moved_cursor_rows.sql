-- WHERE CURRENT OF follows its row when the primary key changes.
create table t (id int primary key, n int);
insert into t select i, i from generate_series(1, 5) i;

-- The transaction's own changes.
begin;
update t set id = 9 where id = 1;
update t set id = 1 where id = 9;
declare c cursor for select n from t where n = 1;
fetch c;
update t set id = 10 where current of c;
update t set n = 11 where current of c returning *;
savepoint s;
update t set id = 20 where id = 10;
insert into t values (1, 0), (10, 0);
update t set n = 12 where current of c returning *;
rollback to s;
update t set n = 13 where current of c returning *;
delete from t where current of c returning *;
insert into t values (10, 0);
update t set n = 14 where current of c returning *;
select * from t order by id;
rollback;

-- Another row takes the key of a deleted one.
begin;
declare c cursor for select n from t where n = 2 for update;
fetch c;
delete from t where id = 2;
update t set id = 2 where id = 3;
delete from t where current of c returning *;
rollback;

-- Changes that others have committed.
begin;
declare c cursor for select n from t where n = 3;
fetch c;
-- on b
update t set id = 30 where id = 3;
insert into t values (3, 0);
-- on a
update t set id = 31 where current of c returning *;
update t set n = 33 where current of c returning *;
commit;

-- A change that the statement waits for.
begin;
declare c cursor for select n from t where n = 4;
fetch c;
-- on b
begin;
update t set id = 40 where id = 4;
-- on a
-- waits
update t set n = 44 where current of c returning *;
-- on b
commit;
-- on a
commit;

-- A cursor that locks its rows has read the newest key.
begin;
declare c cursor for select n from t where n = 5 for update;
-- on b
update t set id = 50 where id = 2;
update t set id = 2 where id = 5;
-- on a
fetch c;
update t set n = 55 where current of c returning *;
commit;
select * from t order by id;

-- A table that nobody else can write, a key of two columns, a cascade and PL/pgSQL.
begin;
create table parent (name text primary key);
create table child (k int, name text references parent on update cascade, n int, primary key (name, k));
insert into parent values ('a');
insert into child values (1, 'a', 0), (2, 'a', 0);
do $$
declare c cursor for select * from child;
begin
  for r in c loop
    update parent set name = name || 'b';
    update child set k = k + 10 where current of c;
    update child set n = n + r.k where current of c;
  end loop;
end $$;
select * from child order by k;
rollback;

-- Another transaction changes the key under a table lock.
begin;
declare c cursor for select n from t where n = 1;
fetch c;
-- on b
begin;
lock table t in exclusive mode;
update t set id = 100 where id = 1;
commit;
-- on a
delete from t where current of c returning *;
rollback;

-- TRUNCATE between two changes of the key does not hide the row.
create table scratch (n int);
do $$
declare c cursor for select * from t where n = 1; r record;
begin
  insert into scratch select generate_series(1, 50);
  open c;
  fetch c into r;
  update t set id = 101 where current of c;
  truncate scratch;
  update t set id = 102 where current of c;
  assert found;
  update t set n = 1 where current of c;
  assert found;
end $$;
