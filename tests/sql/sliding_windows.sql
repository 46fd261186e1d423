-- Aggregates over frames whose start moves. Scales, NaN and infinities must leave a sum together with their rows.
create table m (id int primary key, part int, k int, n numeric, i bigint, f float8, t text, span interval);
insert into m select g, g / 45, g * g / 90,
    case when g = 9 then 'NaN' when g = 30 then 'Infinity' when g = 33 then '-Infinity' when g between 50 and 60 then null
         when g % 23 = 0 then 1e60 + g when g % 19 = 0 then g + 0.00001 else g * 37 % 101 - 50 end,
    case when g % 7 <> 0 then 9223372036854775807 - g * 37 % 101 end, case when g % 11 = 0 then 1e17 else g / 7.0 end,
    nullif(repeat(md5(g::text), g % 3), ''), g % 5 * interval '1 month -3 days 1.5 seconds'
from generate_series(1, 90) g;
select id, sum(n) over w, avg(n) over w, var_samp(k) over w, min(n) over w, count(n) over w, sum(i) over w, sum(k) over w,
    bit_xor(i) over w, bool_and(i % 9 > 0) over w, max(t) over w, avg(span) over w, sum(f) over w, max(f) over w,
    count(*) filter (where id % 3 = 0) over w, array_agg(id) over w
from m window w as (order by id rows 6 preceding) order by id;
select id, sum(n) over w, avg(n) over w, var_samp(k) over w, min(n) over w, count(n) over w, sum(i) over w, sum(k) over w,
    bit_xor(i) over w, bool_and(i % 9 > 0) over w, max(t) over w, avg(span) over w, sum(f) over w, max(f) over w,
    count(*) filter (where id % 3 = 0) over w, array_agg(id) over w
from m window w as (partition by part order by id desc rows between 3 following and 11 following) order by id;
select id, sum(n) over w, avg(n) over w, var_samp(k) over w, min(n) over w, count(n) over w, sum(i) over w, sum(k) over w,
    bit_xor(i) over w, bool_and(i % 9 > 0) over w, max(t) over w, avg(span) over w, sum(f) over w, max(f) over w,
    count(*) filter (where id % 3 = 0) over w, array_agg(id) over w
from m window w as (order by id rows between current row and unbounded following) order by id;
select id, sum(n) over w, avg(n) over w, var_samp(k) over w, min(n) over w, count(n) over w, sum(i) over w, sum(k) over w,
    bit_xor(i) over w, bool_and(i % 9 > 0) over w, max(t) over w, avg(span) over w, sum(f) over w, max(f) over w,
    count(*) filter (where id % 3 = 0) over w, array_agg(id) over w
from m window w as (order by k, id rows between 9 preceding and 2 preceding) order by id;
select id, sum(n) over w, avg(i) over w, min(t) over w, count(*) over w
from m window w as (order by k range between 4 preceding and 2 following) order by id;
select id, sum(n) over w, avg(i) over w, min(t) over w, count(*) over w
from m window w as (order by k groups between 5 preceding and 1 preceding) order by id;
select id, sum(n) over w, avg(i) over w, min(t) over w, count(*) over w
from m window w as (order by id rows between 2 preceding and 7 preceding) order by id;
select id, sum(n) over w, avg(i) over w, min(t) over w, count(*) over w
from m window w as (order by id rows between 5 preceding and 5 following exclude current row) order by id;
-- FILTER protects the arguments of its aggregate.
select x, sum(6 / x) filter (where x <> 0) over (order by x), max(repeat('a', 6 / x)) filter (where x <> 0) over (),
    count(1 / (x - x)) filter (where x > 9) over () from generate_series(0, 3) x order by x;
select x, ntile(x) over (order by x), ntile(null) over () from generate_series(2, 6) x order by x;
select ntile(0) over ();
select nth_value(1, 0) over ();
