-- RANGE frames with an infinite offset, over a column that is infinite too.
create table f (d float8, n numeric);
insert into f select v::float8, v::numeric from unnest(array['-Infinity', '1', '2', 'Infinity', 'NaN', null]) v;
select d,
       count(*) over (order by d range between 'Infinity' preceding and 'Infinity' following),
       count(*) over (order by d range between 'Infinity' preceding and 'Infinity' preceding),
       count(*) over (order by d range between 'Infinity' following and 'Infinity' following),
       count(*) over (order by d desc range between 'Infinity' preceding and current row),
       count(*) over (order by d desc range between 'Infinity' following and 'Infinity' following),
       count(*) over (order by d range between 1 preceding and 1 following)
from f order by d;
select n,
       count(*) over (order by n range between 'Infinity' preceding and 'Infinity' following),
       count(*) over (order by n range between 'Infinity' preceding and 'Infinity' preceding),
       count(*) over (order by n desc range between current row and 'Infinity' following)
from f order by n;
