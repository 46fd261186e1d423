-- Routing, pruning and row movement. One partition has its columns in another order, and one is partitioned again.
create table m (id int, day date not null, city text default 'Oslo', n int check (n > 0), twice int generated always as (2 * n) stored,
    primary key (id, day)) partition by range (day);
insert into m values (1, '2024-01-05');
select * from m;
create table m_jan partition of m (city default 'Rome', check (n < 100)) for values from ('2024-01-01') to (date '2024-01-01' + 31);
create table m_feb (gone int, n int constraint m_n_check check (n > 0), twice int generated always as (2 * n) stored, city text, day date not null, id int not null);
alter table m_feb drop gone;
insert into m_feb (id, day, n) values (7, '2024-03-01', 1);
alter table m attach partition m_feb for values from ('2024-02-01') to ('2024-03-01');
update m_feb set day = '2024-02-29';
alter table m attach partition m_feb for values from ('2024-02-01') to ('2024-03-01');
create table m_old partition of m for values from (minvalue) to ('2024-01-01') partition by hash (id);
create table m_old0 partition of m_old for values with (modulus 2, remainder 0);
create table m_old1 partition of m_old for values with (modulus 4, remainder 1);
create table m_old3 partition of m_old for values with (modulus 4, remainder 3);
create table m_rest partition of m default;
create index on m (n);
insert into m (id, day, n) select i, date '2023-12-01' + 4 * i, i from generate_series(1, 30) i returning tableoid::regclass, *;
insert into m_jan (id, day) values (100, '2024-01-31') returning *;
insert into m_jan (id, day) values (100, '2024-02-01');
insert into m_old (id, day) values (100, '2024-02-01');
insert into m_rest (id, day) values (100, '2024-02-01');
insert into m values (101, '2024-01-02', 'x', 100);
insert into m values (101, '2024-02-02', 'x', 0);
insert into m values (7, '2024-02-29');
select count(*) from only m;
update only m set n = 1;
delete from only m;
select id, day from m order by id, day limit 12;
select id, day from m order by id desc, day desc limit 5;
select min(n), max(n), min(id), max(day) from m;
select id from m where day = '2024-02-29' or day < '2023-12-10' order by id;
select a.id, b.tableoid::regclass from m a left join m b on b.id = a.id + 1 and b.day = a.day + 4 order by 1, 2;
select id from m where day >= (select max(day) from m) for update;
update m set day = day + 31, n = n + 1 where id % 5 = 0 returning tableoid::regclass, *;
update m_jan set day = day + 60;
update m_old set day = day + 60;
insert into m values (7, '2024-02-29', 'Bern') on conflict (id, day) do update set city = excluded.city, n = m.n + 1 returning tableoid::regclass, *;
insert into m values (7, '2024-02-29') on conflict (id, day) do update set day = '2024-01-01';
insert into m values (7, '2024-02-29'), (8, '2024-02-29') on conflict do nothing returning id;
merge into m using (values (1), (2), (200)) s (id) on m.id = s.id when matched and s.id = 1 then delete
    when matched then update set day = '2024-02-02' when not matched then insert values (s.id, '2025-01-01');
delete from m where n between 10 and 20 returning tableoid::regclass, id;
select tableoid::regclass, * from m order by id, day;

-- Schema changes reach all partitions.
create table m_mar partition of m for values from ('2024-03-01') to ('2024-04-01');
create table m_bad partition of m for values from ('2024-02-15') to ('2024-04-01');
create table m_bad partition of m for values from ('2026-01-01') to ('2026-01-01');
create table m_bad partition of m for values in (1);
create table m_bad partition of m default;
create table m_bad partition of m_old for values with (modulus 3, remainder 0);
create table m_bad partition of m_old for values with (modulus 8, remainder 5);
create unique index on m (id);
create unique index on m (day, city);
alter table m add extra int default 5;
alter table m alter city type varchar(10), alter extra type bigint;
alter table m rename day to taken;
alter table m drop taken;
alter table m alter id type bigint;
alter table m_jan add more int;
alter table m_jan drop constraint m_jan_pkey;
alter table only m alter city set not null;
drop index m_jan_n_idx;
select * from m order by id, taken;
select relname, relkind, relispartition, pg_get_expr(relpartbound, oid), pg_get_partkeydef(oid) from pg_class where relname ~ '^m(_|$)' order by 1;
select * from pg_partition_tree('m') order by relid::text;
select relid, pg_partition_root(relid) from pg_partition_ancestors('m_old1');
select pg_partition_ancestors('m_old1_pkey');
select pg_get_partition_constraintdef('m_jan'::regclass), pg_get_indexdef('m_n_idx'::regclass);
select partrelid::regclass, partstrat, partdefid::regclass, partattrs from pg_partitioned_table where partrelid in ('m'::regclass, 'm_old'::regclass);
select conname, conislocal, coninhcount, conparentid <> 0 from pg_constraint where conrelid = 'm_feb'::regclass;
create index m_city on only m_old (city);
create index on m_old0 (city);
create index on m_old1 (city);
create index on m_old3 (city);
alter index m_city attach partition m_old0_city_idx;
alter index m_city attach partition m_old1_city_idx;
select indisvalid from pg_index where indexrelid = 'm_city'::regclass;
alter index m_city attach partition m_old3_city_idx;
select indisvalid from pg_index where indexrelid = 'm_city'::regclass;
reindex table m;
alter table m detach partition m_feb;
drop index m_n_idx;
alter table m drop constraint m_pkey;
insert into m_feb (id, taken) values (1, '1999-01-01');
select count(*) from m;
truncate only m;
truncate m_old;
drop table m_rest;
select count(*) from m;
drop table m;
select relname from pg_class where relname ~ '^m(_|$)' order by 1;

-- Expressions, NULL, collations and several columns.
create table l (name text, n int) partition by list (lower(left(name, 1)));
create table l_ab partition of l for values in ('a', 'b', null);
create table l_c partition of l for values in ('c') partition by range (n, name collate "de-x-icu");
create table l_c1 partition of l_c for values from (1, minvalue) to (1, 'cm');
create table l_c2 partition of l_c for values from (1, 'cm') to (5, maxvalue);
insert into l values ('Ann', 1), (null, 2), ('Cäsar', 1), ('Cz', 1), ('c', 5) returning tableoid::regclass, *;
insert into l values ('c', null);
select name from l where lower(left(name, 1)) is null;
select name from l where lower(left(name, 1)) = 'c' and n = 1 and name collate "C" < 'c' order by name collate "C";

-- Hash partitions get the same rows as in PostgreSQL.
create table h (i bigint, t text, c char(5), n numeric, f float8, u uuid, d date, s timestamptz, v interval, b bool)
    partition by hash (i, t, c, n, f, u, d, s, v, b);
create table h0 partition of h for values with (modulus 3, remainder 0);
create table h1 partition of h for values with (modulus 3, remainder 1);
create table h2 partition of h for values with (modulus 3, remainder 2);
insert into h select i * 3000000000, nullif(i, 3), i, i * 10.0 ^ i, i / 4.0, md5(i::text)::uuid, date '2000-01-01' + i,
    to_timestamp(i), make_interval(0, i, 0, 1, i), i > 0 from generate_series(-9, 9) i returning i, tableoid::regclass;
