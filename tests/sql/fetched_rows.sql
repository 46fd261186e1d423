-- Cursors, loops and SELECT INTO call volatile functions only for the rows that they fetch.
create table v (id int primary key);
insert into v select generate_series(1, 100);
create table claimed (id int);
create function claim(int) returns int language sql as 'insert into claimed values ($1) returning id';
create function claims() returns bigint language sql as 'with d as (delete from claimed returning 1) select count(*) from d';
create sequence s;

begin;
declare c cursor for select claim(id) from v;
select claims();
fetch 1 from c;
select claims();
move 3 from c;
fetch 2 from c;
select claims();
close c;
declare c cursor for select nextval('s') from generate_series(1, 5000);
fetch 2 from c;
select currval('s');
declare once cursor for select claim(7);
select claims();
fetch once;
select claims();
declare never cursor for select claim(7);
declare held no scroll cursor with hold for select claim(id) from v where id < 5;
fetch held;
commit;
select claims();
fetch all from held;
close held;

-- A stable function reads the cursor's snapshot, and a volatile one the newest rows.
create function stable_count() returns bigint stable language sql as 'select count(*) from claimed';
create function volatile_count() returns bigint language sql as 'select count(*) from claimed';
begin;
declare c cursor for select stable_count(), volatile_count() from v;
insert into claimed values (0);
fetch c;
insert into claimed values (0);
fetch c;
rollback;

-- A function cannot move or close the cursor that calls it.
create function meddle(command text) returns int language plpgsql as $$ begin execute command; return 1; end $$;
begin;
declare c cursor for select meddle('move c') from v;
fetch c;
rollback;
begin;
declare c cursor for select meddle('close c') from v;
fetch c;
rollback;
begin;
declare c cursor for select meddle('close all') from v;
fetch c;
fetch c;
rollback;

create function use(how text) returns bigint language plpgsql as $$
declare
    c refcursor;
    bound cursor for select claim(id) from v;
    r record;
    i int;
    n int := 0;
begin
    case how
    when 'open' then open c for select claim(id) from v; fetch c into i; close c;
    when 'open execute' then open c for execute 'select claim(id) from v where id > $1' using 5; fetch c into i; close c;
    when 'into' then select claim(id) into i from v;
    when 'into strict' then
        begin
            select nextval('s') into strict i from v;
        exception when too_many_rows then return currval('s');
        end;
    when 'execute into' then execute 'select claim(id) from v' into i;
    when 'perform' then perform claim(id) from v;
    when 'bound' then for r in bound loop exit when r.claim = 3; end loop;
    when 'loop' then for r in select claim(id) from v loop exit when r.claim = 3; end loop;
    when 'long loop' then for r in execute 'select claim(id) from v' loop exit when r.claim = 11; end loop;
    when 'whole loop' then for i in select claim(id) from v loop n := n + i; end loop; return n + claims();
    when 'empty loop' then i := 1; for i in select claim(id) from v where id < 0 loop end loop; return i;
    end case;
    return claims();
end $$;
select how, use(how) from unnest(array['open', 'open execute', 'into', 'into strict', 'execute into', 'perform', 'bound',
                                       'loop', 'long loop', 'whole loop', 'empty loop']) how;
create function first_claim() returns int language sql as 'select claim(id) from v';
select first_claim(), claims();

-- A loop that could commit reads no row ahead, and computes the rest when it commits.
do $$ declare i int; begin for i in select claim(id) from v loop exit when i = 3; end loop; end $$;
select claims();
do $$ declare i int; begin
    for i in select claim(id) from v where id < 4 loop insert into claimed values (-i); commit; end loop;
end $$;
select * from claimed order by id;
select claims();

-- Loops nest more deeply than other cursors get threads.
create function descend(depth int) returns int language plpgsql as $$
declare i int;
begin
    for i in select claim(id) from v loop return case when depth = 1 then 1 else 1 + descend(depth - 1) end; end loop;
end $$;
select descend(40), claims();

-- The error of a row that is never fetched is not raised.
create table raw (id int primary key, v text);
insert into raw select g, case when g < 100 then g::text else 'x' end from generate_series(1, 100) g;
create function checked(int) returns int immutable language plpgsql as $$
begin if $1 = 100 then raise 'too large'; end if; return $1; end $$;
create function read_to(last int) returns int language plpgsql as $$
declare r record; c refcursor; n int := 0;
begin
    for r in select v::int from raw loop n := n + 1; exit when r.v = last; end loop;
    for r in select checked(id) v from raw loop n := n + 1; exit when r.v = last; end loop;
    open c for select v::int from raw;
    move forward 99 from c;
    return n;
exception when invalid_text_representation then return -n;
end $$;
select read_to(3), read_to(60), read_to(61);
