-- Shared advisory locks admit each other, and an exclusive lock waits for all of them.
select pg_advisory_lock_shared(81), pg_advisory_lock_shared(81);
-- on b
begin;
select pg_try_advisory_xact_lock_shared(81);
-- on c
select pg_try_advisory_lock(81), pg_advisory_unlock_shared(81);
-- waits
select pg_advisory_lock(81);
-- on a
select pg_advisory_unlock(81), pg_advisory_unlock_shared(81), pg_advisory_unlock_shared(81);
-- on b
commit;
-- on c
select pg_advisory_lock_shared(8, 1);
-- on a
select pg_try_advisory_lock_shared(81), pg_try_advisory_lock(8, 1), pg_try_advisory_lock_shared(8, 1);
select pg_advisory_unlock_shared(8, 1), pg_advisory_unlock_shared(null);
-- waits
select pg_advisory_xact_lock_shared(81), pg_advisory_xact_lock_shared(8, 1), pg_try_advisory_xact_lock_shared(8, 1);
-- on c
select pg_advisory_unlock_all();
