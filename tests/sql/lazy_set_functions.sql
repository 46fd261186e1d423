-- A set-returning SQL function in a select list computes only the rows that are read.
create sequence s;
create table log (n int);
create function numbers(n int) returns setof bigint language sql strict as
  $$ insert into log values (n); select nextval('s') from generate_series(1, n) $$;
select numbers(6) limit 1;
select currval('s'), count(*) from log;
select numbers(n) from (values (2), (null), (0), (5)) v (n) limit 3;
select currval('s');
select numbers(3), currval('s');
select exists (select from (select numbers(4)) x), currval('s');
select * from numbers(6) limit 1;
select currval('s');
begin;
declare c cursor for select numbers(9);
fetch 2 from c;
select currval('s');
fetch c;
commit;
select currval('s');

-- Its settings hold for each of its rows, and not for its caller.
create function setting() returns text language plpgsql as $$ begin return current_setting('application_name'); end $$;
create function pairs(out n bigint, out name text) returns setof record language sql set application_name = 'inner' as
  $$ select nextval('s'), setting() from generate_series(1, 5) $$;
set application_name = 'outer';
select pairs(), setting() limit 2;
select currval('s');

-- An error waits for its row.
create function failing() returns setof bigint language sql as $$ select nextval('s') / (3 - g) from generate_series(1, 5) g $$;
select failing() limit 2;
select failing();
create function failing_plainly() returns setof int language sql as $$ select 6 / (3 - g) from generate_series(1, 5) g $$;
select failing_plainly() limit 2;
select failing_plainly();

-- A statement that changes rows runs to its end.
create function logged() returns setof int language sql as $$ insert into log values (100), (101) returning n $$;
select logged() limit 1;
select count(*) from log where n >= 100;
create function nothing() returns setof void language sql as $$ insert into log values (200) $$;
select count(*) from (select nothing()) x;

create table q (id int primary key);
insert into q values (1), (2), (3);
create function take() returns setof q language sql as 'select * from q order by id for update skip locked';
begin;
select take() limit 1;
-- on b
select take();
-- on a
commit;

-- A function can call itself.
create function down(n int) returns setof int language sql as 'select n union all select down(n - 1) where n > 0';
select count(*) from (select down(100)) x;
