-- Rows and composite values as arguments, variables and results of routines.
create domain zip as int check (value > 0);
create type place as (city text, code zip);
create table people (id int primary key, name text unique, home place);
create table audit (n serial, op text, before json, after jsonb, changed boolean, shown text);
create table copies (like people);
create function audited() returns trigger language plpgsql as $$
begin
  insert into audit (op, before, after, changed, shown) values (tg_op, row_to_json(old), to_jsonb(new), new is distinct from old, new::text);
  if tg_op = 'INSERT' then execute 'insert into copies select ($1).*' using new; end if;
  if tg_op = 'UPDATE' then execute 'insert into copies values ($1.*)' using new; end if;
  if tg_op = 'DELETE' then insert into copies values (old.*); end if;
  raise notice '% % % % %', new, old, new = old, old is null, new is not null;
  return null;
end $$;
create trigger audited after insert or update or delete on people for each row execute function audited();
insert into people values (1, 'Ann', ('Oslo', 1)), (2, 'Bo', null), (3, null, null);
update people set name = name where id = 2;
create function tidy() returns trigger language plpgsql as $$
begin
  new.home.city := upper((new.home).city);
  new := jsonb_populate_record(new, jsonb_build_object('name', new.name || '!'));
  return new;
end $$;
create trigger tidy before update on people for each row when (old.* is distinct from new.*) execute function tidy();
update people set name = 'Anna' where id = 1;
update people set name = name where id = 2;
delete from people where id = 3;
select * from audit order by n;
select * from copies order by 1, 2;
drop trigger audited on people;

create function label(p people) returns text language sql as $$ select p.name || ' of ' || (p.home).city || $1.id $$;
create function label(p place) returns text language plpgsql as $$ begin return p.city || p.code; end $$;
select label(p), label(p.*), label(home) from people p order by id;
create function moved(p place, by_ int default 1) returns place language plpgsql as $$ begin p.code := p.code + by_; return p; end $$;
select moved(('a', 1)), moved('(b,2)'), moved(null), (moved(row('c', 3))).*, (moved(('d', 4))).code;
select moved(('a', 1), -5);
select m, m.*, pg_typeof(m) from moved(('a', 1)) m;
create function everybody() returns setof people language sql as 'select * from people order by id';
create function whole() returns setof people language sql as 'select p from people p order by id';
create function nobody() returns people language sql as 'select * from people where false';
create function somewhere() returns place language sql as $$ select row('x', 1)::place $$;
select * from everybody();
select everybody(), (whole()).name;
select label(e), to_jsonb(e) from whole() e;
select * from rows from (everybody(), generate_series(1, 3));
select nobody(), nobody() is null, somewhere();
create function halves(n int, out low int, out high int) language sql as 'select n / 2, n - n / 2';
create function homes() returns table (id int, home place) language plpgsql as 'begin return query select p.id, p.home from people p order by 1; end';
select halves(5), (halves(7)).*, (halves(9)).high, to_json(halves(3));
select (h).low from (select halves(g) h from generate_series(1, 3) g) s;
select homes();
select * from homes();
create function loose() returns record language plpgsql as $$ begin return (1, 'a'::text); end $$;
select loose(), to_json(loose());
select * from loose() as (a int, b text);
select * from rows from (loose() as (a int, b text));
create function as_json(r record) returns json language plpgsql as 'begin return to_json(r); end';
create function same(x anyelement) returns anyelement language plpgsql as 'begin return x; end';
select as_json(p), as_json(row(1, 2)), same(p), (same(home)).city, same(row(1, 2)) from people p order by id;
select * from same(('a', 1)::place);
create function cities(variadic all_ place[]) returns place[] language plpgsql as $$
declare p place%rowtype; c text; z int; result place[];
begin
  foreach p in array all_ loop result := result || p; end loop;
  foreach c, z in array all_ loop raise notice '% %', c, z; end loop;
  result[1].city := 'first';
  p := '(last,9)';
  result[3] := p;
  return result;
end $$;
select cities(('a', 1), ('b', 2));
do $$
declare r record; p people; h people.home%type; list people[] := array(select x from people x order by id);
begin
  raise notice '% %', r is null, p;
  for r in select id, name from people order by id loop raise notice '% %', r, to_jsonb(r); end loop;
  r := row(1, 2);
  raise notice '%', r.f2;
  r := halves(5);
  p := list[1];
  h := p.home;
  raise notice '% % %', r.high, p.name, h.city;
  p := (7, 'x', null);
  insert into copies select (p).*;
end $$;
create procedure shift(inout p place) language plpgsql as 'begin p.code := 5; end';
call shift(('a', 1));
select proname, prorettype::regtype, pg_get_function_arguments(oid), oid::regprocedure from pg_proc where proname in ('label', 'whole', 'cities') order by 1, 3;
select 'label(people)'::regprocedure;
drop function label(people);
-- any message
drop table people;

-- What Sequelize sends for findOrCreate.
create or replace function pg_temp.testfunc(out response "people", out sequelize_caught_exception text) returns record as $f$
begin insert into "people" ("id", "name") values (5, 'Cy') returning * into response;
exception when unique_violation then get stacked diagnostics sequelize_caught_exception = pg_exception_detail; end $f$ language plpgsql;
select (testfunc.response)."id", (testfunc.response)."name", testfunc.sequelize_caught_exception from pg_temp.testfunc();
select (testfunc.response).*, testfunc.sequelize_caught_exception from pg_temp.testfunc();
drop function if exists pg_temp.testfunc();

-- Routines beside views, temporary tables, ranges and collations.
create view named as select name, id from people where name is not null;
update named set name = 'Di' where id = 5 returning *;
create table counts (id int primary key, n int);
insert into counts values (1, 1), (2, 2);
do $$
declare c cursor for select n from counts order by id for update; other refcursor;
begin
  for r in c loop raise notice '%', r; update counts set n = r.n * 10 where current of c; end loop;
  open other for select n from counts where id = 1;
  move other;
  delete from counts where current of other;
end $$;
do $$
declare c cursor for select generate_series(3, 6) g;
begin
  for r in c loop
    begin perform 1 / 0; exception when others then insert into counts values (r.g); end;
    if r.g % 2 = 0 then commit; else rollback; end if;
  end loop;
end $$;
select * from counts order by id;
delete from named where current of c;
create function scratch() returns bigint language plpgsql as $$
begin
  create temp table numbers on commit drop as select generate_series(1, 3) n;
  insert into numbers values (4);
  return (select sum(n) from numbers);
end $$;
select scratch();
select scratch();
create function lower(place) returns text language sql as 'select $1.city';
create function host(anyelement) returns text language sql as $$ select 'mine' $$;
select lower(int4range(1, 3)), host('10.0.0.1/8'::inet), host(1), lower('A');
create function width(r anyrange) returns anyelement language plpgsql as 'begin return upper(r) - lower(r); end';
create function alone(r anyrange) returns anymultirange language sql as 'select multirange(r)';
select width(int4range(1, 5)), width(numrange(1.5, 2)), alone(int8range(1, 2));
select width(1);
create function sorts_first(a text, b text) returns boolean language plpgsql as $$ begin return a < b collate "en-x-icu"; end $$;
select sorts_first('a', 'B');
set client_min_messages = warning;
drop table people cascade;
drop type place cascade;
select proname from pg_proc where pronamespace = 'public'::regnamespace order by 1;
