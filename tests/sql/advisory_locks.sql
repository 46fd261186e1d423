-- Only the rows that are returned get their advisory locks.
create table q (id int primary key, kind text);
insert into q values (1, 'a'), (2, 'b'), (3, 'b'), (4, 'b');
select id from q where pg_try_advisory_lock(id) limit 1;
-- on b
select id from q where pg_try_advisory_lock(id) limit 1;
-- on c
select id from q where pg_try_advisory_xact_lock(id);
-- on b
select pg_advisory_unlock_all();
-- on a
select pg_advisory_unlock_all();

-- A session and its transaction can hold the same key, and each gives it back by itself.
select pg_advisory_lock(1);
begin;
select pg_try_advisory_xact_lock(1);
select pg_advisory_xact_lock(1);
select pg_advisory_unlock(1);
-- on b
select pg_try_advisory_xact_lock(1);
-- on a
commit;
-- on b
select pg_try_advisory_xact_lock(1);
-- on a
begin;
select pg_advisory_xact_lock(1, 2);
select pg_try_advisory_lock(1, 2);
commit;
-- on b
select pg_try_advisory_xact_lock(1, 2);
-- on a
begin;
savepoint before;
select pg_advisory_xact_lock(1, 2);
rollback to before;
select pg_advisory_unlock(1, 2);
-- on b
select pg_try_advisory_xact_lock(1, 2);
-- on a
commit;

-- A session can hold a key in both modes, in either order, and releases each separately.
select pg_advisory_lock_shared(5), pg_advisory_lock(5), pg_advisory_lock(6), pg_advisory_lock_shared(6);
-- on b
select pg_try_advisory_xact_lock_shared(5), pg_try_advisory_xact_lock_shared(6);
-- on a
select pg_advisory_unlock(5), pg_advisory_unlock(6), pg_advisory_unlock(6);
-- on b
select pg_try_advisory_xact_lock(5), pg_try_advisory_xact_lock(6), pg_try_advisory_lock_shared(5);
-- on a
begin;
select pg_try_advisory_lock(5), pg_try_advisory_xact_lock(5), pg_try_advisory_xact_lock(6);
select pg_advisory_xact_lock_shared(7), pg_advisory_lock(7), pg_advisory_unlock(7);
-- on b
select pg_try_advisory_xact_lock_shared(6), pg_try_advisory_xact_lock(7), pg_try_advisory_xact_lock_shared(7);
-- on a
commit;
-- on b
select pg_try_advisory_xact_lock(6), pg_try_advisory_xact_lock_shared(6), pg_try_advisory_xact_lock(7);
