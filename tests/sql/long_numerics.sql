-- Numerics beyond 35 digits. Their digits are borrowed like text, so each operator that keeps rows is run over several chunks.

-- Text and limits.
select 1e40, -1e-40, 0e-40, -0e50, '  +00012345678901234567890123456789012345678901.500 '::numeric, .5e-36;
select length(1e131071::text), scale(1e-16383), scale(1e-16383 * 0.5), scale(round(1, 2000));
select '1e131072'::numeric;
select '1e-16384'::numeric;
select 1e100000 * 1e100000;
select '1e40x'::numeric;
select '1e'::numeric;
select '1234567890123456789012345678901234567890.1.2'::numeric;
select 123456.789::numeric(65, 30), 1e-50::numeric(5, 52), 15e49::numeric(3, -50), (1 - 1e-40)::numeric(40, 39);
select 1e38::numeric(38, 0);

-- Arithmetic, on both sides of 2^119.
create table n (x numeric primary key);
insert into n values (0e-40), (1), (-2.50), (7e-35), (3e-36), (-1e-63), (1e-64), (1e188), (-1e189), (12e189), (1e35 - 1), ('NaN'), ('inf'), ('-inf'),
    (664613997892457936451903530140172287), (664613997892457936451903530140172288), (-6646139978924579364.51903530140172288), (1 + 1e-40),
    (-99999999999999999999999999999999999999.995), (123456789012345678.123456789012345678);
select a.x, b.x, a.x + b.x, a.x - b.x, a.x * b.x, a.x < b.x, gcd(a.x, b.x), lcm(a.x, b.x) from n a, n b;
select a.x, b.x, a.x / b.x, a.x % b.x, div(a.x, b.x) from n a, n b where b.x <> 0;
select 1 / x from n;
select x, -x, abs(x), sign(x), floor(x), ceil(x), scale(x), min_scale(x), trim_scale(x), sqrt(abs(x)), x::float8 from n;
select x, s, round(x, s), trunc(x, s) from n, unnest(array[-190, -36, -1, 0, 2, 35, 36, 70]) s;
select x, ln(x), log(x), log(0.5, x), x ^ 0.3, x ^ 3, x ^ -2 from n where x > 0;
select exp(100.0), exp(-100.0), exp(1 + 1e-60), 2 ^ 200.0, (-1.5) ^ 301, 0.5 ^ 17, 100 ^ 0.5, (1 + 1e-40) ^ 1e40, factorial(50);
select exp(6000.0);
select 10.0 ^ 200000;
select factorial(40000);
select width_bucket(5e49, 0, 1e50, 7), * from generate_series(1e40, 3e40, 1e40 - 1e-40);

-- Casts and templates.
select 1e300::float8::numeric, 1.5e-40::float8::numeric, 3e38::float4::numeric, (2.5 - 1e-40)::int, (1.005 + 1e-50)::money, '0/1'::pg_lsn + (1 + 1e-50);
select 1e40::int8;
select (1e400 + 0)::float8;
select to_char(x, '9.99999999999999999999EEEE'), to_char(x, repeat('9', 45) || '.' || repeat('9', 45)) from n where abs(x) < 'inf';
select to_number(repeat('12', 30), repeat('9', 60)), to_char(1.5, '9V' || repeat('9', 40));

-- Keys.
select x from n order by x;
select x from n where x > -1e-63 and x <= 1e188 order by x desc;
select x from n where x in (0, 1e188, 1e-64, 1.00000000000000000000000000000000000000000);
insert into n values (round(1, 50));
create table child (x int references n);
insert into child values (0);
delete from n where x = 0;
select count(distinct x) from unnest(array[1, round(1, 50), 1e40, round(1e40, 3), 0, 0e-50]) x;

-- Within other values.
create type amount as (a numeric, b text, c numeric);
create table holders (a numeric[], r numrange unique, c amount, j jsonb);
insert into holders values ('{1e40,null,2,0e-50,-1e-40}', '[1e-40,1e40]', (1e40, 'x', -1e50), jsonb_build_array(1e40, 1e-40));
select *, a[5], a[3:] || 1e50, a::numeric(50, 2)[], 1e40 = any(a), upper(r), r * numrange(1e39, null), (c).c, to_jsonb(c), (j -> 1)::numeric from holders;
select jsonb_path_query(j, '(-$[0] * 3 + $[1]).floor()') from holders;

-- Rows and rules.
create table t (id int primary key, x numeric check (x < 1e60), s text, y numeric default 1e45, z numeric generated always as (x * 3) stored);
insert into t (id, x, s) select i, 1e40 + i * 37 % 2500, i from generate_series(1, 2500) i;
alter table t add w numeric default 1e-45;
create index on t ((x + 1e50));
update t set s = 'changed' where id < 30 returning *;
insert into t (id, x) values (1, 1e50), (2, 2e50) on conflict (id) do update set x = t.x + excluded.x returning *;
insert into t (id, x) values (0, 1e60);
analyze t;
select id from t where x + 1e50 = 1e50 + 1e40 + 5;
select sum(x), avg(x), min(-x), max(z), stddev(x), var_pop(x), count(distinct x), percentile_disc(0.5) within group (order by x) from t;
select x - x % 1000, sum(y), md5(array_agg(x + 1 order by x)::text) from t group by 1 order by 1;
select x + 1 from t order by x desc limit 5;
select count(*), sum(b.z) from t a join t b on a.x + 1 = b.x;
select sum(b.x), sum((select z from t where id = a.id + 2)) from t a join t b on b.id = a.id + 1 where a.id < 50;
select sum((select count(*) from (values (1e40 + 100), (1e40 + 2000)) v (x) where v.x < a.x)) from (select x + 1 x from t offset 0) a;
select sum(x) over w, lag(x + 1) over w, max(x) over (order by x range 1e45 preceding) from t where id < 20 window w as (order by id) order by id;
with recursive f (i, x) as (select 1, 1.0 union select i + 1, x * i from f where i < 60) select max(x) from f;
begin;
declare c scroll cursor with hold for select x + 1 from t order by id;
commit;
fetch last from c;
fetch first from c;

-- Routines.
create function fibonacci(n int) returns numeric language plpgsql as $$
declare a numeric := 0; b numeric := 1; c numeric;
begin
    for i in 1..n loop c := a + b; a := b; b := c; end loop;
    return a;
end $$;
select fibonacci(i) from generate_series(298, 300) i;
create function doubled() returns trigger language plpgsql as $$ begin new.y := old.x * 2; return new; end $$;
create trigger doubled before update on t for each row execute function doubled();
update t set s = null where id < 5 returning y;
