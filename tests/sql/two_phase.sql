-- PREPARE TRANSACTION, COMMIT PREPARED and ROLLBACK PREPARED. Restarts and clusters: tests/recovery/two_phase.py.
create table accounts (id int primary key, balance int not null, owner text unique);
create table entries (account int references accounts deferrable initially deferred, amount int);
insert into accounts values (1, 100, 'Ada'), (2, 100, 'Linus'), (3, 100, 'Grace');

-- Nothing is seen before the second phase, and any session can run that.
begin;
update accounts set balance = balance - 10 where id = 1;
insert into entries values (1, -10);
set application_name = 'stays';
prepare transaction 'first';
show application_name;
select * from accounts;
select gid, owner, database = current_database(), prepared <= clock_timestamp() from pg_prepared_xacts;
insert into entries values (2, 0);
-- on b
-- any message
select * from accounts where id = 1 for update nowait;
-- waits
update accounts set balance = balance * 2 where id = 1 returning balance;
-- on c
commit prepared 'first';
-- on b
select * from entries;
select gid from pg_prepared_xacts;
commit prepared 'first';
rollback prepared 'first';

-- A unique key is taken until the rollback.
-- on a
begin;
insert into accounts values (4, 0, 'Edsger');
prepare transaction 'it''s a name: ü';
-- on b
-- waits
insert into accounts values (5, 0, 'Edsger');
-- on a
rollback prepared 'it''s a name: ü';
-- on b
select * from accounts;

-- What fails is rolled back.
-- on a
begin;
prepare transaction '';
begin;
delete from accounts where id = 5;
prepare transaction '';
select count(*) from accounts;
begin;
commit prepared '';
rollback;
commit prepared '';
prepare transaction 'no block';
begin;
select 1 / 0;
prepare transaction 'failed';
begin;
insert into entries values (99, 1);
prepare transaction 'deferred';
begin;
prepare transaction '12345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890123456789012345678901234567890';
begin;
notify somebody;
prepare transaction 'notifies';
begin;
declare lasting cursor with hold for select 1;
prepare transaction 'cursor';
begin;
create temporary table scratch (a int);
prepare transaction 'temporary';
create temporary table scratch (a int);
begin;
insert into scratch values (1);
prepare transaction 'temporary';
drop table scratch;
select gid from pg_prepared_xacts;

-- Savepoints, and the locks that they gave back.
begin;
update accounts set balance = 1 where id = 1;
savepoint s;
update accounts set balance = 2 where id = 2;
rollback to s;
select pg_advisory_xact_lock(7);
prepare transaction 'savepoints';
select id from accounts for update skip locked;
select pg_try_advisory_xact_lock(7);
commit prepared 'savepoints';
select pg_try_advisory_xact_lock(7);
select * from accounts;

-- Definitions.
begin;
create table notes (id serial primary key, body text);
insert into notes (body) values ('one'), ('two');
alter table accounts add column note int references notes;
create index on accounts (balance);
truncate entries;
insert into entries values (3, 3);
prepare transaction 'defines';
select * from notes;
create table beside (a int);
-- on b
-- waits
insert into accounts values (6, 6, 'Barbara') returning id;
-- on a
commit prepared 'defines';
-- on b
insert into notes (body) values ('three') returning id;
insert into entries values (6, 6);
select * from accounts where balance = 6;
select * from entries;
select * from beside;
begin;
drop table notes cascade;
prepare transaction 'drops';
rollback prepared 'drops';
select * from notes;
begin;
drop table notes cascade;
prepare transaction 'drops';
commit prepared 'drops';
select * from notes;

-- Write skew: the one that is prepared cannot fail any more, so the other does.
-- on a
begin isolation level serializable;
select balance from accounts where id = 1;
update accounts set balance = 20 where id = 2;
-- on b
begin isolation level serializable;
select balance from accounts where id = 2;
update accounts set balance = 10 where id = 1;
-- on a
prepare transaction 'skew';
-- on b
prepare transaction 'other skew';
-- on a
commit prepared 'skew';
select id, balance from accounts;

-- Who may decide.
create role two_phase_clerk;
begin;
prepare transaction 'mine';
set role two_phase_clerk;
commit prepared 'mine';
begin;
prepare transaction 'theirs';
select gid, owner from pg_prepared_xacts;
rollback prepared 'theirs';
reset role;
rollback prepared 'mine';
drop role two_phase_clerk;
select gid from pg_prepared_xacts;
