-- The pattern operators and COLLATE "C" on a variable compare bytes, whatever the collation of a column is.
create table names (name varchar(9) collate "en-x-icu", padded char(3));
insert into names select n, n from unnest(array['a', 'B', 'b', 'b ', 'é', '', null]) n;
select name, name ~<~ 'b', name ~<=~ 'b', name ~>=~ 'b', name ~>~ 'b', padded ~<=~ 'b', padded ~>=~ 'b  ' from names order by 1;
select name from names order by 1 using ~<~;
select name from names where name ~<=~ 'b' order by name using ~>~ limit 2;
select name from names order by padded using ~>~ nulls last, name;
select name, count(*) from names group by name order by name using ~<~;
select array_agg(name order by name using ~<~) from names;
select name, rank() over (order by name using ~>~) from names order by 2;
select x from (values ('b'), ('a')) v (x) order by 1 using ~<~;
select name from names order by 1 using ~<=~;
create view in_bytes as select name from names order by name using ~<~ limit 2;
select * from in_bytes order by 1;

create function compared(given text) returns text language plpgsql as $$
declare
    in_bytes constant text collate pg_catalog."C" not null := 'a';
    in_english text collate "en-x-icu" := 'a';
    inherited text := 'a';
begin
    return concat(in_bytes < 'B', in_english < 'B', inherited < 'B');
end $$;
select compared('' collate "C"), compared('' collate "en-x-icu");
do $$ declare a text collate "en-x-icu"; b a%type := 'a'; begin assert b < 'B'; end $$;
-- any message
do $$ declare n int collate "C"; begin end $$;
-- any message
do $$ declare t text collate missing; begin end $$;
