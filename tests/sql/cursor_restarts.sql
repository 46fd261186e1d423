-- A FOR UPDATE cursor that cannot recheck a changed row restarts, and continues after the rows that it has returned.

create table job (id int primary key, state text, n int default 0);
insert into job select i, 'new' from generate_series(1, 30) i;
create table wanted (state text primary key);
insert into wanted values ('new');

-- The change is not committed yet at the first FETCH.
begin;
update job set state = 'done' where id = 1;
-- on b
begin;
declare c cursor for select id from job where state in (select state from wanted) order by id for update;
-- waits
fetch 2 from c;
-- on a
commit;
-- on b
fetch c;
commit;

-- The transaction has changed returned rows and a later one, and has added a row.
begin;
declare c cursor for select id, n from job j where exists (select from wanted w where w.state = j.state)
  order by id limit 5 for update;
fetch c;
update job set state = 'mine', n = 1 where current of c;
fetch c;
delete from job where current of c;
update job set n = 2 where id = 6;
insert into job values (0, 'new');
-- on a
update job set state = 'done' where id in (4, 7);
-- on b
fetch c;
update job set n = 3 where current of c returning id;
fetch all from c;
rollback;

-- The changed column decides an outer join or a NOT EXISTS, and there are two restarts.
begin;
declare c cursor for select id, w.state from job j left join wanted w using (state) where id < 8
  order by id for update of j;
fetch 2 from c;
-- on a
update job set state = 'done' where id = 3;
-- on b
fetch 2 from c;
-- on a
update job set state = 'done' where id = 6;
-- on b
fetch all from c;
commit;
begin;
declare c cursor for select id, state from job j where not exists (select from wanted w where w.state = j.state)
  order by id for update;
fetch c;
-- on a
update job set state = 'archived' where id = 4;
-- on b
fetch all from c;
commit;

-- A FOR loop waits within its first batch, and within a later one.
-- on a
create function work() returns int[] language plpgsql as $$
declare r record; ids int[] := '{}';
begin
  for r in select id from job where state in (select state from wanted) order by id for update loop
    update job set n = n + 1 where id = r.id;
    ids := ids || r.id;
  end loop;
  return ids;
end $$;
begin;
update job set state = 'done' where id = 5;
-- on b
-- waits
select work();
-- on a
commit;
-- on b
select sum(n) from job;
-- on a
begin;
update job set state = 'done' where id = 25;
-- on b
-- waits
select work();
-- on a
commit;
-- on b
select * from job order by id;
