-- The type name has the collation "C", in which only ASCII has letter case. A cast keeps the collation of its operand.
create table labels (n name, t text);
insert into labels values ('a', 'a'), ('B', 'B'), ('é', 'é');
select upper('é'::name), lower('É'::name), initcap('éa'::name), upper('é'::text::name), upper('é'::name::text);
select upper(n), upper(n::text), upper(t::name), upper(n collate "default"), upper(t || n) from labels order by n;
select n ilike 'É', n ~* 'É', n ~ '^\w$', n ilike any (array['É']), t::name ilike 'É' from labels order by n;
select upper(x), upper(y) from (select n, t::name from labels) s (x, y) order by x;
prepare shout (name) as select upper($1), $1 ilike 'É', $1 < 'B';
execute shout('é');
execute shout('a');

-- The parameters and variables of a routine take the collation of its arguments.
create function in_sql(x name) returns text language sql as 'select upper(x)';
create function in_plpgsql(x name) returns text language plpgsql as $$
declare other text := 'é'; begin return upper(x) || upper(other); end $$;
create function of_text(x text) returns text language sql as 'select upper(x)';
select in_sql('é'), in_plpgsql('é'), in_sql('é'::text), of_text('é'::name), of_text('é');
select in_sql(n), in_plpgsql(n), of_text(n) from labels order by n;
select in_sql(t), in_plpgsql(t), of_text(t) from labels order by n;
create function of_variable() returns text language plpgsql as $$ declare x name := 'é'; begin return upper(x); end $$;
select of_variable();

create unique index on labels (lower(n));
insert into labels values ('É', 'É');
insert into labels values ('A', 'A') on conflict (lower(n)) do nothing;
select n from labels where lower(n) = 'É';
create table shouted (n name check (upper(n) <> 'É'), u text generated always as (upper(n)) stored);
insert into shouted values ('é') returning *;
