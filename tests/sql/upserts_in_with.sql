-- A row that an upsert has updated is safe from the other parts of its statement, and the other way round.

create table s (k text primary key, v int);
insert into s values ('a', 1), ('b', 2);
with d as (delete from s) insert into s values ('a', 10), ('c', 30) on conflict (k) do update set v = excluded.v;
table s;
with u as (update s set v = -v) insert into s values ('a', 11) on conflict (k) do update set v = excluded.v;
table s;
with i as (insert into s values ('a', 12) on conflict (k) do update set v = excluded.v returning k)
delete from s where exists (select from i) returning *;
table s;
with u as (update s set v = 0 returning k) insert into s select k, 13 from u on conflict (k) do update set v = excluded.v;
with i as (insert into s values ('n', 1) returning k) insert into s select k, 14 from i on conflict (k) do update set v = 0;
with i as (insert into s values ('a', 1) on conflict (k) do update set v = 15 returning k)
insert into s select k, 16 from i on conflict (k) do update set v = 0;
with d as (delete from s returning k) insert into s select k, 17 from d on conflict (k) do update set v = 0;
table s;
