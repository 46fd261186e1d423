-- plpgsql.extra_errors turns on three checks, also for a function that has run before.
create type pair as (a int, b int);
create function first_row() returns int language plpgsql as $$ declare x int; begin select generate_series(1, 2) into x; return x; end $$;
select first_row();
set plpgsql.extra_errors = 'too_many_rows';
select first_row();
do $$ declare x int; begin execute 'select generate_series(1, 2)' into x; select 1, 2 into x; end $$;
set plpgsql.extra_errors = 'shadowed_variables, Strict_Multi_Assignment';
select first_row();
do $$ declare x int; begin select 1, 2 into x; end $$;
do $$ declare x int; y int; begin execute 'select 1' into x, y; end $$;
do $$ declare x pair; begin select 1 into x; end $$;
do $$ declare x int; y int; begin foreach x, y in array array[row(1, 2, 3)] loop end loop; end $$;
do $$ declare x pair; y int; z record; begin select 1 into x where false; select 1, 2 into x; select 1, 2 into z; end $$;
create function hides(a int) returns int language plpgsql as $$ declare a int; begin return a; end $$;
create function hides() returns int language plpgsql as $$ declare a int; begin declare a int; begin return a; end; end $$;
create function apart(i int) returns int language plpgsql as $$
begin
    for i in 1..2 loop end loop;
    declare a int; begin end;
    declare a int; begin return 1; end;
end $$;
set plpgsql.extra_errors = 'all';
select first_row();
reset plpgsql.extra_errors;
select first_row();
set plpgsql.extra_warnings = 'all';
select first_row();
do $$ declare x int; begin select 1, 2 into x; end $$;
