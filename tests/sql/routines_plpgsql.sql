-- The statements of PL/pgSQL.
create table account (id int primary key, holder varchar(5), balance numeric(8,2) check (balance >= 0));
insert into account values (1, 'ann', 10), (2, 'bob', 20), (3, 'cy', 30);
create function flow(n int) returns setof text language plpgsql as $$
<<top>>
declare
    count constant int := n + 1;
    m alias for $1;
    list int[] := '{1,2}';
    part int[];
    x account.balance%type not null default 1.005;
begin
    <<outer_loop>>
    for i in reverse count..1 by 2 loop
        for j in 1..3 loop
            continue outer_loop when j = 2;
            return next i || '/' || j;
        end loop;
    end loop outer_loop;
    while m > 0 loop m = m - 2; end loop;
    loop exit when m > 2; m := m + 1; end loop;
    declare x text := 'inner'; begin return next x || top.x || flow.n; end;
    list[4] := 9;
    foreach m in array list loop
        case m when 1, 2 then return next 'small'; else return next m; end case;
    end loop;
    foreach part slice 1 in array array[[1,2],[3,4]] loop return next part; end loop;
    if n is null then null; elsif n > 5 then return next found; else return; end if;
    return query select holder::text from account order by id;
    return query execute 'select $1 || $2' using 'a', 1;
end $$;
select * from flow(4);
create function fib(n int) returns int language plpgsql as 'begin if n < 2 then return n; end if; return fib(n - 1) + fib(n - 2); end';
select fib(12);
create function endless() returns int language plpgsql as 'begin return endless(); end';
-- any message
select endless();
create function records() returns table (what text, amount numeric) language plpgsql as $$
declare r record; a account%rowtype; q text;
begin
    what := r is null; return next;
    for r in select * from account order by id loop what := r.holder; amount := r.balance; return next; end loop;
    foreach q in array array['select 1 as v', 'select 0 as w, 25 as v'] loop execute q into r; amount := r.v; return next; end loop;
    select * into strict a from account where id = 1;
    a.id := 4;
    insert into account values (a.*) returning holder into what;
    a := row(5, 'eve', 1);
    insert into account select a.*;
    update account set balance = balance + 1 where id > 3;
    get diagnostics amount = row_count;
    return next;
    select * into a from account where false;
    what := found || ' ' || (a is null); return next;
end $$;
select * from records();

create function attempt(command text) returns text[] language plpgsql as $$
declare detail text; hint text; rule text; context text;
begin
    insert into account values (99, 'tmp', 0);
    execute command;
    raise sqlstate 'ZZ000';
exception
    when sqlstate 'ZZ000' then return '{}';
    when integrity_constraint_violation or assert_failure or others then
        get stacked diagnostics detail = pg_exception_detail, hint = pg_exception_hint, rule = constraint_name, context = pg_exception_context;
        return array[sqlstate, sqlerrm, detail, hint, rule, context];
end $$;
select attempt('select 1'), attempt('update account set balance = -1 where id = 1');
select attempt($$do 'begin raise ''% of %%, %'', 1, null using errcode = ''unique_violation'', hint = ''h''; end'$$);
select attempt($$do 'declare n int; begin select id into strict n from account; end'$$);
select attempt($$do 'begin begin perform 1 / (id - 1) from account; exception when division_by_zero then raise; end; end'$$);
select attempt($$do 'begin assert 1 = 2, ''no''; end'$$);
select attempt('create table gone (a int)'), to_regclass('gone');
select count(*) from account;
do $$ declare id int; begin perform id from account; end $$;
do $$ #variable_conflict use_column
declare id int; begin assert (select max(id) from account) = 5; end $$;
do $$ declare r record; begin r.a := 1; end $$;
do $$ declare v varchar(2); begin v := 'long'; end $$;
do $$ begin select 1; end $$;
do $$ begin case 1 when 2 then null; end case; end $$;
do $$ begin raise notice 'hello %', 1.50; raise division_by_zero; end $$;
do $$ begin nosuch := 1; end $$;
do $$ begin exit; end $$;
do $$ begin if true then end $$;
do $$ begin vacuum; end $$;
do 'begin create type mood as enum (''calm''); exception when duplicate_object then null; end';
do 'begin create type mood as enum (''calm''); exception when duplicate_object then null; end';
do $$ declare n int := 2; begin create table copied as select id from account where id <= n; create index on copied (id); lock copied; end $$;
select * from copied order by 1;
create function silent() returns int language plpgsql as 'begin end';
select silent();
set statement_timeout = 50;
do $$ begin loop begin null; exception when others then null; end; end loop; end $$;
reset statement_timeout;

-- Cursors.
create function walk() returns setof int language plpgsql as $$
declare c scroll cursor (low int) for select id from account where id >= low order by id; n int;
begin
    for r in c(4) loop return next r.id; end loop;
    open c(low := 1);
    fetch c into n; return next n;
    move forward 2 from c;
    fetch relative -1 from c into n; return next n;
    fetch last from c into n; return next n;
    fetch c into n; return next found::int;
    close c;
end $$;
select walk();
create function opened(c refcursor) returns refcursor language plpgsql as $$ begin open c for execute 'select id from account order by 1'; return c; end $$;
begin;
select opened('mine')::text;
fetch 2 from mine;
commit;

-- Procedures end transactions.
create procedure batches(n int, out kept bigint) language plpgsql as $$
begin
    for i in 10..n loop
        insert into copied values (i);
        if i % 2 = 0 then commit; else rollback; end if;
    end loop;
    kept := count(*) from copied;
end $$;
call batches(13, null);
do $$ declare k bigint; begin call batches(10, k); raise 'kept %', k; end $$;
select count(*) from copied;
begin;
call batches(10, null);
rollback;
do $$ begin commit; exception when division_by_zero then null; end $$;
