-- pg_stat_activity, pg_locks and pg_blocking_pids.
select * from pg_stat_activity where false;
select * from pg_locks where false;
create table watched (id int primary key, n int);
insert into watched values (1, 0);
create view others as select * from pg_stat_activity where datname = current_database() and application_name in ('holder', 'waiter');
create view waits as select a.application_name as who, a.wait_event_type, b.application_name as whom
  from others a join others b on b.pid = any (pg_blocking_pids(a.pid));
select state, wait_event, backend_type, xact_start <= query_start, backend_start <= state_change from pg_stat_activity where pid = pg_backend_pid();
select pg_blocking_pids(pg_backend_pid()), pg_blocking_pids(-1), pg_blocking_pids(null);

-- States, also after errors.
-- on holder
set application_name = holder;
select 1 / 0;
-- on observer
select state, wait_event, xact_start from others;
-- on holder
begin;
-- on observer
select state, xact_start <= state_change from others;
-- on holder
select 1 / 0;
-- on observer
select state from others;

-- A row.
-- on holder
rollback;
begin;
update watched set n = 1;
-- on waiter
set application_name = waiter;
-- waits
update watched set n = 2;
-- on observer
create procedure await_waiter() language plpgsql as $$ begin
  for attempt in 1..6000 loop exit when exists (select from waits); perform pg_sleep(0.01), pg_stat_clear_snapshot(); end loop; end $$;
call await_waiter();
select * from waits;
-- on holder
commit;

-- A table.
-- on waiter
select 1;
-- on holder
begin;
lock table watched;
-- on waiter
-- waits
delete from watched;
-- on observer
call await_waiter();
select application_name, locktype, mode, granted, waitstart is null, wait_event from pg_locks join others using (pid)
  where relation = 'watched'::regclass order by 1;
-- on holder
commit;

-- Advisory locks of sessions and of transactions.
select pg_advisory_lock(-4711), pg_advisory_lock(47, 11);
-- on waiter
-- waits
select pg_advisory_xact_lock(-4711);
-- on observer
call await_waiter();
select application_name, classid, objid, objsubid, mode, granted, wait_event from pg_locks join others using (pid)
  where locktype = 'advisory' order by 1, 2;
-- on holder
select pg_advisory_unlock_all();
-- on waiter
select count(*) from pg_locks join others using (pid) where locktype = 'advisory';
