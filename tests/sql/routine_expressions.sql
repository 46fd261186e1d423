-- Expressions without tables are computed without a plan, and include the cast of their assignment: same values, same errors.
create function walk(a int, b bigint, step int) returns text language plpgsql as $$
declare n int := a; wide bigint := b; narrow int; small boolean; seen text := '';
begin
  for i in 1..4 loop
    n := n + step * i % 7 - 8 / (step + i);
    wide := wide * 2 - n;
    narrow := wide / 2;
    small := n <= wide;
    if n > 3 then seen := seen || '>'; elsif n = 0 then seen := seen || '='; elsif wide <> n then seen := seen || '!'; end if;
    seen := seen || concat_ws(',', n, wide, narrow, small) || ' ';
  end loop;
  return seen;
end $$;
select walk(a, b, s) from unnest(array[0, -5, 7, null]) a, unnest(array[1, -9, null]) b, unnest(array[1, -9, null]) s;
select walk(1, 1, -3);
select walk(2147483640, 2147483640, 20);
select walk(1, 1000000000, 1);
create domain digit as int check (value < 10);
do $$ declare d digit := 0; begin loop d := d + 1; end loop; end $$;
do $$ declare n bigint := 1; begin while n > 0 loop n := n * 3; end loop; end $$;
do $$ declare n int not null := 1; m int := 1; begin loop n := n + m; m := null; end loop; end $$;

-- Each common type, with nulls.
create function mix(f float8, n numeric, t text, d date) returns text language plpgsql as $$
declare r real; small smallint; price numeric(8, 2); code varchar(6); padded char(4); flag boolean; moment timestamp(0); seen text := '';
begin
  for i in 1..3 loop
    f := f * 1.5 - i; r := f / 3; small := f; n := n * 1e20 + 0.25; price := f / 7;
    t := upper(t) || i; code := right(t, 3); padded := i;
    d := d + i; moment := d + interval '1.6 seconds' * i;
    flag := f > 0 or not (t like 'A%') and d is distinct from '2024-03-01';
    seen := seen || concat_ws(',', f, r, small, n, price, t, code, padded, d, moment, flag, coalesce(nullif(i, 2), -1), least(f, i),
                              i in (1, small), case when flag then 'y' when i = any (array[2, null]) then 'm' end) || ' ';
  end loop;
  return seen;
end $$;
select mix(f, n, t, d) from (values (2.5::float8, 1.5, 'a', date '2024-02-27'), (-1, null, 'b', null), (null, 0, null, '1999-12-31')) v(f, n, t, d);
select mix(20000, 1, 'a', '2024-01-01');
do $$ declare c varchar(3) := ''; begin loop c := c || 'x'; end loop; end $$;
do $$ declare p numeric(4, 1) := 1; begin loop p := p * 7; end loop; end $$;
do $$ declare r real; f float8 := 1e30; begin loop r := f; f := f * 100; end loop; end $$;
do $$ declare n int; t text := '1'; begin loop n := t; t := t || ' 2'; end loop; end $$;
create function truths() returns text language plpgsql as $$
declare seen text := '';
begin
  for i in 0.6..'2' loop
    if i - 1 then seen := seen || 'i'; end if;
    if (array['no', 'yes'])[i] then seen := seen || 't'; end if;
  end loop;
  return seen;
end $$;
select truths();

-- Constants are computed once; what depends on the time or on settings is not.
create function third(n int) returns numeric language plpgsql as $$ begin return n + 10::numeric ^ 40 / 3 + length(repeat('ab', 20)); end $$;
select third(1), third(2);
create function shown() returns text language plpgsql as $$ declare t text; begin t := timestamptz '2024-01-01 00:00+00'; return t; end $$;
set timezone = 'UTC';
select shown();
set timezone = 'Asia/Tokyo';
select shown();
create function moment() returns timestamptz language plpgsql as $$ begin return now(); end $$;
select moment() = now();
select moment() = now();
do $$ declare n int := 1; begin if n = 0 then n := 1 / 0; end if; n := 2147483647 + 1; end $$;

-- An inner call binds the expression anew that an outer one is computing.
create function nested(n int) returns text language plpgsql as $$
begin
  if n = 0 then return ''; end if;
  perform set_config('search_path', 'public' || repeat(', public', n), false);
  return 'a constant that is too long to be held in place, ' || nested(n - 1) || ' and another one behind the call';
end $$;
select nested(3);
