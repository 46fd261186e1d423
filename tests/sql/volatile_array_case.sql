-- The subject of a CASE is computed once also if it is a volatile array.
create sequence s;
select case array[nextval('s')] when '{2}' then 'two' when null then 'null' when '{1}' then 'one' else 'other' end
from generate_series(1, 3);
create function echo(a int[]) returns int[] language plpgsql as 'begin return a; end';
select a, case echo(a) when null then 0 when '{}' then 1 when '{1,null}' then 2 when '{{1},{2}}' then 3 when '{1,2}' then 4 end
from (values (null::int[]), ('{}'), ('{1,null}'), ('{{1},{2}}'), ('{1,2}'), ('[0:1]={1,2}')) v(a);
select currval('s');
