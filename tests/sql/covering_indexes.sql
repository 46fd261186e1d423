-- Entries that store columns still serve constraints, and follow changes of their rows and tables.
create table parent (id int primary key, code numeric, label text, rank numeric, unique (code) include (label), unique (rank) deferrable);
insert into parent select i, i * 1.0, 'p' || i, i from generate_series(1, 300) i;
create table child (code numeric references parent (code) on update cascade on delete cascade, note text);
create index on child (code) include (note);
insert into child select i % 100 + 1, 'c' || i from generate_series(1, 300) i;
insert into child values (301, 'orphan');
update parent set code = 500.50 where code = 5;
delete from parent where code = 6;
select code, note from child where code in (5, 6, 500.5) order by note;
insert into parent values (400, 7, 'again') on conflict (code) do update set label = excluded.label, code = 7.000 returning id;
select id, code, label from parent where code = 7;
update parent set rank = rank + 1;
update parent set rank = 20.0 where id = 1;
update parent set id = 1000, label = null where code = 8;
select id, code, label from parent where code = 8;
begin;
update parent set label = 'undone' where id = 9;
select label from parent where code = 9;
rollback;
select label from parent where code = 9;
alter table parent add extra interval default '24 hours';
create unique index by_label on parent (label) include (extra);
select extra from parent where label = 'p10';
alter table parent alter extra type text;
alter table parent add unique using index by_label;
select id, extra from parent where label = 'p10';
alter table parent drop constraint parent_pkey;
select id, code, label from parent where code = 10;
alter table parent drop rank;
create table twin (first int, like parent including indexes);
insert into twin select 0, * from parent;
reindex table twin;
select extra from twin where label = 'p11';
alter table twin drop extra;
select code, label from twin where code = 11;

-- Exact keys are decoded, in both directions.
create type mood as enum ('low', 'high');
create table exact (b bool, d date, t timestamptz, z timetz, u uuid, y bytea, m mood, o oid, n name, c "char", k text primary key);
create index on exact (b, d desc, t, z, u desc, y desc, m, o, n, c);
insert into exact (b, k) select false, i from generate_series(1, 300) i;
insert into exact values (true, '-infinity', '1999-01-01 UTC', '10:00+02', md5('')::uuid, '\x00ff0001', 'high', 4000000000, 'n', 'c', '');
analyze exact;
select * from exact where b = true;

-- Patterns become ranges.
select k from exact where k like '29_' order by k desc;
select k from exact where k like null;
select k from exact where k like '2#9%' escape '#' order by k;
select k from exact where k ~ '^299(?#comment)?$' order by k;
select k from exact where k ~ '^(299|17)$' order by k;
select k from exact where k ~ '^absent(';
create table bytes (y bytea primary key);
insert into bytes values ('\x00'), ('\x0000'), ('\x0001'), ('\xff'), ('\xffff01'), ('');
select y from bytes where y like '\x0025' order by y;
select y from bytes where y like '\xffff25' order by y;

-- A unique index can have many nulls, unless they are not distinct.
create table nulls (id int primary key, a int unique, b int unique nulls not distinct, c int);
insert into nulls select i, case when i > 3 then i end, nullif(i, 9), -i from generate_series(1, 300) i;
select id from nulls where a is null order by a, c;
select id from nulls where a is null order by id desc;
select id from nulls where b is null;
select (select id from nulls where a is null);

-- The predicate of a partial index decides no test that needs the session, the clock or a user function.
create function five() returns int language plpgsql immutable as 'begin return 5; end';
create table lease (id int primary key, a int, b int, m mood, until timestamptz);
insert into lease select i, i, i % 10, 'high', '2020-01-01 00:00Z' from generate_series(1, 300) i;
create index on lease (a) where until = '2020-01-01 00:00Z';
create index on lease (a) where b > 5 and m = 'high';
analyze lease;
select a from lease where a = 7 and until = '2020-01-01 00:00Z' and until > now();
set timezone = 'America/New_York';
select a from lease where a = 7 and until = '2020-01-01 00:00Z' and until = any (array[date '2020-01-01']);
select a from lease where a = 7 and until = '2020-01-01 00:00Z' and until in (date '2020-01-01', date '2021-01-01');
select a from lease where a = 7 and until = '2020-01-01 00:00Z' and until >= make_timestamptz(2020, 1, 1, 0, 0, 0);
reset timezone;
select a from lease where a = 7 and b > 5 and m = 'high' and b > five();
select a from lease where a = 7 and b > 5 and m = 'high' and b > length(current_user) + 8;
select a from lease where a = 7 and b > 5 and m = 'high' and m = lower('HIGH')::mood;
create index on lease (a) where b > five();
select a from lease where a = 7 and b = 7;
select a from lease where a = 7 and b > five();
