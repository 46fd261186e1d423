-- A polymorphic aggregate keeps the domain of its argument.
create domain positive as int check (value > 0);
create domain required as text not null;
create function subtract(anyelement, anyelement) returns anyelement language plpgsql strict as 'begin return $1 - $2; end';
create aggregate remainder(anyelement) (sfunc = subtract, stype = anyelement);
select remainder(x::positive), pg_typeof(remainder(x::positive)) from unnest(array[9, 2, 3]) x;
select remainder(x::positive) from unnest(array[1, 2, 3]) x;
select remainder(x::positive + 0), pg_typeof(remainder(x::positive + 0)) from unnest(array[1, 2, 3]) x;
select x, remainder(x::positive) over (order by x desc) from unnest(array[9, 2, 3]) x order by x;
create table remainders as select remainder(x::positive) as r from unnest(array[9, 2]) x;
insert into remainders values (-1);
create function note_type(text, anyelement, int) returns text language sql as 'select concat($1, pg_typeof($2), $3)';
create function last_type(text, anyelement, int) returns text language sql as 'select concat($1, pg_typeof($2))';
create aggregate types(anyelement, int) (sfunc = note_type, stype = text, finalfunc = last_type, finalfunc_extra);
select types(x::positive, x) from generate_series(1, 2) x;

-- The NULL of an outer join, or of no rows, is not checked.
create table words (id int, word required);
insert into words values (1, 'one');
create function newer(anyelement, anyelement) returns anyelement language sql as 'select $2';
create aggregate newest(anyelement) (sfunc = newer, stype = anyelement);
create aggregate gather(anycompatible) (sfunc = array_append, stype = anycompatiblearray);
select newest(word order by n), types(word, n order by n) from generate_series(1, 2) n left join words on id = n;
select newest(word), types(word, id) from words where id = 0;
select gather(word order by n)::text from generate_series(1, 2) n left join words on id = n;
create domain pair as int[] check (cardinality(value) = 2);
create type spot as (x int, y int);
create domain high as spot check ((value).y > 0);
select newest(array[n, n]::pair order by n), newest(row(n, n)::high order by n), types(row(n, n)::high, n order by n)
    from generate_series(1, 2) n;

-- An assignment to a field of a record checks the field's domain.
do $$ declare r record; begin select 1::positive as a into r; r.a := 2; r.a := -1; end $$;
do $$ declare r record; begin for r in select * from words loop r.id := null; r.word := null; end loop; end $$;
do $$ declare r record; begin execute 'select * from words' into r; r.word := null; end $$;
do $$ declare r record; begin select 1::positive + 0 as a into r; r.a := -1; end $$;

-- A computed column of EXECUTE or FETCH keeps its domain, and its collation.
create domain english as text collate "en-x-icu";
create function computed() returns setof text language plpgsql as $$
declare r record; w words; c refcursor;
begin
    execute $q$ select 1::positive as a, 1::positive + 1 as b, array[1::positive] as c, 'a'::english as d $q$ into r;
    return next concat_ws(' ', pg_typeof(r.a), pg_typeof(r.b), pg_typeof(r.c), pg_typeof(r.d), r.d < 'B');
    for r in execute 'select coalesce(1::positive, 2::positive) as a, coalesce(1::positive, 2) as b' loop
        return next concat_ws(' ', pg_typeof(r.a), pg_typeof(r.b));
    end loop;
    open c for select 1::positive as a union all select 2::positive;
    fetch c into r;
    return next pg_typeof(r.a);
    execute 'select 1, coalesce(word, word) from generate_series(1, 1) left join words on false' into w;
    return next w::text;
end $$;
select computed();
do $$ declare r record; begin execute 'select 1::positive as a' into r; r.a := -1; end $$;
