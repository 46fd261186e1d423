-- A schema change whose routine waits for a lock must keep what other transactions define meanwhile.

create table source (id int);
create table target (id int);
create table log (id int);
insert into target values (1);
create function source_rows() returns int language plpgsql as $$
begin return (select count(*) from source); end $$;
create function guarded_rows() returns int language plpgsql as $$
begin return (select count(*) from source); exception when others then return -1; end $$;
create function logged() returns int language plpgsql as $$
begin perform pg_advisory_xact_lock(1); insert into log values (1); return 1; end $$;

-- The routine reads a locked table.
begin;
lock table source;
-- on b
-- waits
alter table target add a int default source_rows();
-- on a
insert into source values (1);
create table first_new (id int);
commit;
-- on b
table first_new;

-- Its exception handler notices nothing.
-- on a
begin;
lock table source;
-- on b
-- waits
alter table target add b int default guarded_rows();
-- on a
insert into source values (2);
create table second_new (id int);
commit;
-- on b
table second_new;

-- The routine writes a table after another schema change has committed.
-- on a
begin;
select pg_advisory_xact_lock(1);
-- on b
-- waits
alter table target add c int default logged();
-- on a
create table third_new (id int);
commit;
-- on b
table third_new;
table target;
table log;
