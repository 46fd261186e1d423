-- The subject of a CASE is computed once, also if it is a volatile array.
create sequence s;
select case array[nextval('s')] when '{2}' then 'two' when null then 'null' when '{1}' then 'one' else 'other' end
from generate_series(1, 3);
create function echo(a int[]) returns int[] language plpgsql as 'begin return a; end';
select a, case echo(a) when null then 0 when '{}' then 1 when '{1,null}' then 2 when '{{1},{2}}' then 3 when '{1,2}' then 4 end
from (values (null::int[]), ('{}'), ('{1,null}'), ('{{1},{2}}'), ('{1,2}'), ('[0:1]={1,2}')) v(a);
select currval('s');

-- A WHEN value is computed only if no earlier one has matched.
create sequence subjects;
create sequence candidates;
select i, case nextval('subjects') when 1 then 'first' when nextval('candidates') + 1 then 'second'
          when nextval('candidates') then 'third' end
from generate_series(1, 4) i;
select currval('subjects'), currval('candidates');
create function one() returns int language sql as 'select 1';
create function word(text) returns text language plpgsql as 'begin return $1; end';
select case one() + 1 when one() then 'a' when 2.0 * one() then 'b' end;
select case word(null) when word(null) then 1 when null then 2 else 3 end;
select w, case word(w)::varchar when 'a' then 1 when word('b')::varchar then 2 end from unnest('{a,b,c}'::text[]) w;
select case word('b') collate "en-x-icu" when 'a' then 1 when word('b') then 2 end;
select case row(one(), 2) when row(1, 1) then 'a' when row(1, 2) then 'b' end;
select case word('{"a": 1}')::jsonb when '{}' then 1 when '{"a": 1.0}' then 2 end;
select case word('::1')::inet when '::2' then 1 when '::1' then 2 end;
select case word('2024-01-02')::date when timestamp '2024-01-01' then 1 when '2024-01-02' then 2 end;

-- A PL/pgSQL expression is computed without a plan, with the same result.
create function pick() returns text language plpgsql as $$ begin
  return case nextval('subjects') when null then 'null' when 5 then 'five' when nextval('candidates') then 'same' else 'other' end;
end $$;
select pick(), currval('subjects'), currval('candidates') from generate_series(1, 3);
