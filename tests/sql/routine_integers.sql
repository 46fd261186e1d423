-- Expressions over integers take a shorter way from their second run on: same values, same errors.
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
