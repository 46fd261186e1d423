-- A FOR loop that locks fewer rows than it reads ahead behaves like a single statement, which can restart.

create table job (id int primary key, state text);
insert into job select i, 'new' from generate_series(1, 30) i;
create table wanted (state text);
insert into wanted values ('new');
create function first_jobs(last int) returns int[] language plpgsql as $$
declare r record; ids int[] := '{}';
begin
  for r in select id from job where id <= last and state in (select state from wanted) order by id for update loop
    ids := ids || r.id;
  end loop;
  return ids;
end $$;
create function ten_jobs() returns int[] language plpgsql as $$
declare r record; ids int[] := '{}';
begin
  for r in select id from job where state in (select state from wanted) order by id limit 10 for update loop
    ids := ids || r.id;
  end loop;
  return ids;
end $$;
select n, first_jobs(n) from unnest(array[0, 1, 9, 10, 11, 30]) n;

begin;
update job set state = 'done' where id = 2;
-- on b
-- waits
select first_jobs(5);
-- on a
commit;

begin;
update job set state = 'done' where id = 3;
-- on b
-- waits
select ten_jobs();
-- on a
commit;
