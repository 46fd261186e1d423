-- xmin for optimistic locks, and xmax of upserts. The numbers themselves differ from PostgreSQL's.
create table t (id int primary key, name text, r float4, n numeric, c char(3), j json);
create table seen (id int, version xid);
with new as (insert into t values (1, 'a', 0.1, 1e40, 'x', '{}'), (2, null, null, null, null, null) returning id, xmin) insert into seen select * from new;
select id, t.xmin = version, pg_typeof(t.xmin), t.xmin::text::int not in (0, 1, 2), t.xmax from t join seen using (id);
alter table t add later int;

-- Of two who have read the same version, the second changes nothing.
begin;
update t set name = 'b' where id = 1 and xmin = (select version from seen where id = 1) returning xmin <> (select version from seen where id = 1);
-- on b
-- waits
update t set name = 'c' where id = 1 and xmin = (select version from seen where id = 1);
-- on a
commit;
-- on b
delete from t using seen where t.id = seen.id and t.xmin = version returning t.id;
with new as (update t set r = r / 3, n = n + 1 returning id, xmin) update seen set version = new.xmin from new where new.id = seen.id;
select id, name, t.xmin = version, t.xmax is null from seen left join t using (id);
prepare change as update t set name = $1 where id = $2 and xmin = $3;
execute change('d', 1, '1');
select count(*) from t group by xmin;

insert into t (id) values (1), (3) on conflict (id) do update set name = 'e' returning id, xmax = 0, xmax::text::int > 0;
with done as (insert into t as u (id) values (3), (4) on conflict (id) do update set name = 'f' returning u.xmax)
    select count(*) filter (where xmax = 0), count(*) from done;
insert into t (id) values (4), (5) on conflict do nothing returning id, xmax = '0';

select xmin is not null, xmin::text::bigint > 0, age(xmin) < 100000 from pg_class where relname = 't';
select count(d.xmin), count(l.xmin) from pg_database d left join pg_language l on false where datname = current_database();
select count(xmin) from pg_type where typname = 't';
create view v as select id, xmin as version from t;
select count(*) from v join t using (id) where version = t.xmin;
select xmin from v;

-- The primary key settles xmin, also over columns without equality.
create table notes (id int primary key, body json, parts json[]);
insert into notes values (1, '{"a":  1}', '{1,null}'), (2, null, null);
select id, body, parts, body ->> 'a', xmin is null, count(*) from notes, generate_series(1, 2) group by id order by id;
