create domain required as int not null;
create domain positive as int check (value > 0);
create domain cents as numeric(6, 2);
create table t (id int, r required, p positive);
insert into t values (1, 1, 1);
create view v as select id, r, p, p::int plain from t;

-- A row that is assigned to a variable must satisfy the domains of its fields, even with NULL.
do $$ declare x t; begin x := row(1, null, 1); end $$;
do $$ declare x t; begin select 1, null, 1 into x; end $$;
do $$ declare x t; begin select 1 into x; end $$;
do $$ declare x t; begin execute 'select 1, null::int, 1' into x; end $$;
do $$ declare x t; begin for x in select 1, null::int, 1 loop end loop; end $$;
do $$ declare x t; y record; begin select 1 a, null::int b, 1 c into y; x := y; end $$;
do $$ declare x t; begin select 1, r::int, p into x from (select 1) o left join t on false; end $$;
create function made() returns t language sql as $$ select 1, null::int, 1 $$;
select made();

-- A NULL that has the domain already is not checked again.
create function partial() returns t language plpgsql as $$ declare x t; begin x.id := 7; return x; end $$;
create function unchecked() returns setof text language plpgsql as $$
declare x t; y t; z record; n required := 1; c cursor for select t.* from (select 1) o left join t on false;
begin
    select * into x from t where false; return next x::text;
    for x in select * from t where false loop end loop; return next x::text;
    select t.* into x from (select 1) o left join t on false; return next x::text;
    select 2, (select r from t where false), 2 into x; return next x::text;
    execute 'select t.* from (select 1) o left join t on false' into x; return next x::text;
    execute 'select v.id, v.r, v.p from (select 1) o left join v on false' into x; return next x::text;
    open c; fetch c into x; close c; return next x::text;
    x := partial(); y := x; return next y::text;
    select x.* into y; return next y::text;
    select * into z from partial(); y := z; return next y::text;
    z := partial(); y := z; return next y::text;
    select t.r into n from (select 1) o left join t on false; return next n::text;
    n := x.r; y.r := n; return next n::text;
end $$;
select * from unchecked();
create function outer_rows() returns setof t language sql as $$ select t.* from (select 1) o left join t on false $$;
select * from outer_rows();
create function takes(required) returns int language sql as $$ select coalesce($1, 0) $$;
select takes(r) from (select 1) o left join t on false;
select takes(null);
select takes(r::int) from (select 1) o left join t on false;
create function all_of(variadic positive[]) returns int language sql as $$ select cardinality($1) $$;
select all_of(1, 2);
select all_of(1, -2);
select all_of(variadic '{1,-2}');

-- The columns of a view have their domains.
select attname, format_type(atttypid, atttypmod) from pg_attribute where attrelid = 'v'::regclass and attnum > 0 order by attnum;
select row(1, 1, -1, 1)::v;
select '(1,,1,1)'::v;
select row(1, 1, 1, -1)::v;
do $$ declare x v.p%type; begin x := -1; end $$;
do $$ declare x v.plain%type; begin x := -1; end $$;
do $$ declare x v%rowtype; begin x.p := -1; end $$;
create table of_view (x v);
insert into of_view values (row(1, 1, -1, 1));
select v from (select 1) o left join v on false;

-- So do variables, parameters and fields.
create function kind(positive) returns text language sql as $$ select 'domain' $$;
create function kind(int) returns text language sql as $$ select 'base' $$;
create function in_sql(a positive) returns text language sql as $$ select pg_typeof(a) || kind($1) || kind(a::int) $$;
select in_sql(1);
create function in_plpgsql(a positive) returns setof text language plpgsql as $$
declare b positive := 2; x t; z record; answer text;
begin
    select p, p::int plain, 3::positive computed into z from t;
    return next concat_ws(' ', pg_typeof(a), pg_typeof(b), pg_typeof(b + 1), pg_typeof(b::int), pg_typeof(x.p));
    return next concat_ws(' ', pg_typeof(z.p), pg_typeof(z.plain), pg_typeof(z.computed));
    return next concat_ws(' ', kind(a), kind(b), kind(b::int), kind(x.p), kind(x.id), kind(z.p), kind(z.plain));
    execute 'select kind($1) || kind($2)' into answer using b, b::int;
    return next answer;
    for answer in execute 'select pg_typeof($1)' using b loop return next answer; end loop;
    create table copied as select a of_parameter, b of_variable, b::int cast_away, z.p of_field;
    execute 'create table executed as select $1 a' using b;
end $$;
select * from in_plpgsql(1);
insert into copied (of_parameter) values (-1);
insert into copied (of_variable) values (-1);
insert into copied (of_field) values (-1);
insert into copied (cast_away) values (-1);
insert into executed values (-1);

create function outputs(out a int, out b positive) language sql as $$ select 1, 2 $$;
select pg_typeof(a), pg_typeof(b), pg_typeof(id), pg_typeof(p) from outputs(), partial();
select pg_typeof(a), pg_typeof(b) from (select (outputs()).a, (partial()).p b) s;

-- A polymorphic type stands for the domain of its arguments.
create function negated(anyelement) returns anyelement language plpgsql as $$ begin return -$1; end $$;
create function same(anyelement) returns anyelement language sql as $$ select $1 $$;
create function kept(a anyelement) returns anyelement language plpgsql as $$ begin return a; end $$;
create function third(anyelement) returns anyelement language sql as $$ select $1 / 3 $$;
create function listed(anyelement) returns anyarray language sql as $$ select array[$1, $1] $$;
create function head(anyarray) returns anyelement language plpgsql as $$ begin return $1[1] - 1; end $$;
create function second(anycompatible, anycompatible) returns anycompatible language sql as $$ select $2 $$;
create function type_of(anyelement) returns text language sql as $$ select pg_typeof($1)::text $$;
select negated(p) from t;
select negated(p::int), negated(id), type_of(p), type_of(id), type_of(array[p]), third(1::cents) from t;
select pg_typeof(same(p)), pg_typeof(listed(p)), listed(p)::text, pg_typeof(second(p, p)), second(p, -1) from t;
select head(array[p]) from t;
select second(p, '-1') from t;
select same(r), kept(r) from (select 1) o left join t on false;
select type_of(e), type_of(n) from t, unnest(array[p]) with ordinality u (e, n);
create table results as select same(p) from t;
insert into results values (-1);
create view negations as select negated(p) from t;
select * from negations;
create domain word as text collate "C" check (value <> '');
select same('a'::word), type_of('a'::word), kept('b'::word collate "POSIX");
create aggregate last_of(anycompatible) (sfunc = second, stype = anycompatible);
select last_of(r) from t;

-- json_populate_recordset checks a domain over a composite type.
create type pair as (a int, b int);
create domain ordered as pair check ((value).a < (value).b);
select * from json_populate_recordset(null::ordered, '[{"a": 1, "b": 2}, {"a": 1}]') with ordinality;
select * from json_populate_recordset(null::ordered, '[{"a": 1, "b": 2}, {"a": 3, "b": 2}]');
select count(*) from jsonb_populate_recordset(null::ordered, '[{"a": 3, "b": 2}]');
select jsonb_populate_recordset(null::ordered, '[{"a": 3, "b": 2}]');
select jsonb_populate_recordset(null::ordered, '[{"a": 1, "b": 2}]');
select x.* from t, json_populate_recordset(null::ordered, json_build_array(json_build_object('a', id, 'b', 2))) x;
select type_of(row(1, 2)::ordered), same(row(1, 2)::ordered), kept(row(1, 2)::ordered);
select * from same(row(1, 2)::ordered);
