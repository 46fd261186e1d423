-- Parts of a query that are volatile are computed once, wherever they are read.

create sequence s;
create table t (id int primary key, v bigint);
insert into t select i, i from generate_series(1, 5) i;

-- A WITH query that is read by another one, which is computed again for each outer row or round.
with c as (select nextval('s') as n)
select (with b as materialized (select n + t.id as x from c) select x from b) from t;
with c as (select nextval('s') as n)
select * from t, lateral (with b as materialized (select n + t.id as x from c) select x from b) y;
with c as (select nextval('s') as n) update t set (id, v) = (select t.id, n from c) returning *;
with recursive c as (select nextval('s') as n),
  r(i) as (select 1 union all (with b as materialized (select i + 1 as j from r, c where i < n) select j from b))
select * from r limit 10;
select currval('s');

-- The counts of LIMIT and OFFSET above a sort.
select setval('s', 1);
select id from t order by -id limit nextval('s');
select id from t order by -id limit 1 offset (select nextval('s'));
select currval('s');
