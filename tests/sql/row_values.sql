-- Anonymous records and whole rows.
select row(1, 'a b', null, '', 'x"y\z', 1.50, true), row(), row(null), (1, 2), row(row(1, 'a b'), array[1, 2]);
select pg_typeof(row(1)), pg_typeof(array[row(1)]), row(1, 2)::text, 'x' || row(1, 2), 'record'::regtype::oid;
select (row(1, 2)).f2, (row(1, 2.5)).*;
select (row(1, 2)).f3;
select (1).a;
select (1).*;
select '(1,2)'::record;
select row() is null, row() is not null, row(1, null) is null, row(1, 2) = null, null::record;
create table people (id int primary key, name text, born date);
insert into people values (1, 'Ann Lee', '2000-01-02'), (2, null, null), (3, 'Bo', null);
create table notes (id int, body text);
insert into notes values (1, 'x'), (null, null), (1, 'x');
select p, pg_typeof(p), (p).name, (p.*).id, row(p.*, 1), p is null, p is not null from people p order by p desc;
select (p).*, public.people.*::text from people p join people using (id);
select n, count(*) from notes n group by n;
select distinct n from notes n;
select count(distinct (id, body)), count(n), count(n.*) from notes n;
select p from people p group by id;
select array_agg(p order by id), array_agg((id, name) order by id) from people p;
select s, (s).a, (s).* from (select 1 as a, 'b' as b) s;
select (r).name from (select s as r from (select * from people) s) x;
select row(1, 2) union select row(1, 2) union select row(1, 3) order by 1;
select a = b, a < b, a is distinct from b from (values (row(1, null::int), row(1, null::int)), (row(1, 2), row(1, null::int))) v (a, b);
select a = b from (select row(1) as a, row(1, 2) as b) s;
select a = b from (select row(1) as a, row(1.0) as b) s;
select a.id from people a join people b on a = b;
select id from people p where p in (select q from people q where id > 1);
select id from notes n where n in (row(1, 'x'::text), row(2, 'y'::text));
select (1, 2) = any (array[(1, 2), (3, 4)]), (1, 2) between (0, 5) and (1, 3);
select case when id = 1 then row(1, 2) else row('a'::text) end from people;
select first_value(p) over (order by p), lag(p) over (order by id) from people p order by id;
with recursive walk (n, path) as (select 1, array[row(1, 0)] union all select n % 3 + 1, path || row(n % 3 + 1, 0) from walk where row(n % 3 + 1, 0) <> all (path)) select * from walk;

-- A row that an outer join lacks is NULL; a row of NULLs is not.
select p.id, n from people p left join notes n on n.id = p.id or p.id = 2 and n.id is null;
select n, p from notes n full join people p using (id);
select p.id, count(n), json_agg(n)::text from people p left join notes n using (id) group by p.id;
select p.id, s from people p left join lateral (select body from notes where id = p.id limit 1) s on true;
select p.id, s from people p left join (select null::int as a) s on p.id = 1;
with c as (select * from notes) select p.id, c from people p left join c using (id);
with c as (select * from notes) select c, d from c left join c d using (id);
select p.id, n from people p left join notes n using (id) where n is null;
select n from people p left join notes n using (id) group by n;
select j from (people join notes using (id)) j;
create view named as select id, name from people;
select v, pg_typeof(v) from named v;
create view wrapped as select p, row_to_json(p.*)::text as j from people p;
select * from wrapped;
create view anonymous as select row(1, 2) as r;
create table anonymous as select row(1, 2) as r;
create table anonymous (r record[]);
update people set name = 'Cy' where id = 2 returning people;
insert into people values (2, 'Di', null) on conflict (id) do update set (id, name, born) = row(excluded.*) where people is distinct from excluded returning *;

-- Functions with several columns.
select json_each('{"a":1,"b":[2]}');
select (jsonb_each_text('{"a":1,"b":null}')).*, generate_series(1, 3);
select (e).key, (e).value from (select jsonb_each('{"a":1}') as e) s;
select e from jsonb_each('{"a":1}') e;
select e, g from jsonb_array_elements('[1,{"a":2}]') e, generate_series(1, 1) g (n);
select * from rows from (jsonb_each('{"a":1}'), json_array_elements('[1,2]')) with ordinality;
select information_schema._pg_expandarray(array['a', 'b']), (information_schema._pg_expandarray(array[5, 6])).n;
select * from information_schema._pg_expandarray('3 4'::int2vector);
select * from unnest(array[row(1, 'a'::text)]) as u (a int, b text);
select * from unnest(array[row(1, 'a'::text)]) as u (a text, b text);
select * from generate_series(1, 2) as g (a int);

-- A whole row needs the right to read each column.
create role row_reader;
grant select (id) on people to row_reader;
set role row_reader;
select p from people p;
reset role;
drop owned by row_reader;
drop role row_reader;
