-- Exclusion constraints, as one client sees them.
create extension btree_gist;
create table booking (id int primary key, room int, during int4range, note text, exclude using gist (room with =, during with &&));
insert into booking values (1, 1, '[10,20)'), (2, 1, '[20,30)'), (3, 2, '[10,20)');
insert into booking values (4, 1, '[5,11)');
insert into booking values (4, 2, '(,)');
insert into booking values (4, 3, '[1,5)'), (5, 3, '[4,6)');
insert into booking values (4, null, '[10,20)'), (5, null, '[10,20)'), (6, 1, null), (7, 1, 'empty'), (8, 1, 'empty');
update booking set note = 'same keys';
update booking set during = '[9,19)' where id = 1;
update booking set id = 11, during = '[8,19)' where id = 1;
update booking set during = '[8,21)' where id = 11;
update booking set room = 2 where id = 4;
insert into booking values (20, 1, '[25,35)'), (21, 1, '[30,40)'), (22, 1, '[39,41)') on conflict do nothing returning id;
insert into booking values (23, 1, '[25,26)') on conflict on constraint booking_room_during_excl do nothing;
insert into booking values (23, 1, '[25,26)') on conflict (id) do nothing;
insert into booking values (23, 1, '[25,26)') on conflict (room, during) do nothing;
insert into booking values (23, 1, '[25,26)') on conflict on constraint booking_room_during_excl do update set note = '';
insert into booking values (21, 1, '[25,26)') on conflict (id) do update set during = excluded.during;
select id from booking where room = 1 and during && '[15,35)' order by id;

-- The catalog, and changes of the table.
select conname, contype, conkey, pg_get_constraintdef(oid) from pg_constraint where conrelid = 'booking'::regclass order by 1;
select pg_get_indexdef(indexrelid), indisunique, indisexclusion from pg_index where indrelid = 'booking'::regclass and not indisprimary;
select constraint_type from information_schema.table_constraints where constraint_name like 'booking%';
create table similar_booking (extra int, like booking including all);
insert into similar_booking values (0, 1, 1, '[1,3)'), (0, 2, 1, '[2,4)');
alter table booking alter room type bigint using 1 + room / 3;
alter table booking alter room type bigint;
alter table booking rename during to span;
alter table booking rename constraint booking_room_during_excl to no_overlap;
reindex table booking;
insert into booking values (30, 2, '[1,11)');
drop index no_overlap;
drop index no_overlap cascade;
alter table booking drop constraint no_overlap;
insert into booking values (30, 2, '[1,11)');
alter table booking add exclude using gist (room with =, span with &&);
alter table booking add exclude using gist (room with =, span with &&) include (note) where (id < 30) deferrable;
select conname, pg_get_constraintdef(oid) from pg_constraint where conrelid = 'booking'::regclass order by 1;
alter table booking drop span;
select count(*) from pg_constraint where conrelid = 'booking'::regclass;

-- B-tree and hash.
create table e (exclude (k with =) where (active), k numeric, active bool, word text, exclude using hash (lower(word) with =));
insert into e values (1, true, 'a'), (1, false, 'b'), (null, true, null), (null, true, null);
insert into e values (1.0, true, 'c');
insert into e values (2, true, 'A');
update e set active = true;
insert into e values (1, true, 'x'), (3, true, 'B'), (4, true, 'y') on conflict do nothing returning k;
alter table e add exclude (k with =);
alter table e add exclude using hash (k with =);
select conname, conkey, pg_get_constraintdef(oid) from pg_constraint where conrelid = 'e'::regclass order by 1;

-- Other operators and types.
create type animal as enum ('zebra', 'lion');
create table zoo (cage varchar(5), kind animal, exclude using gist (cage with =, kind with <>));
insert into zoo values ('a', 'zebra'), ('a', 'zebra'), ('b', 'lion');
insert into zoo values ('a', 'lion');
insert into zoo values ('b', 'zebra');
create table differ (a int, b text, r int4range, exclude using gist (a with <>, b with <>, r with &&));
insert into differ values (1, 'x', '[1,5)'), (2, 'x', '[1,5)'), (3, 'y', '[5,6)');
insert into differ values (1, 'y', '[2,3)');
create type floatrange as range (subtype = float8);
create table kinds (r numrange, m int4multirange, n cidr, f floatrange, a date, b date, i inet,
    exclude using spgist (r with -|-), exclude using gist (m with &&), exclude using gist (n inet_ops with &&),
    exclude using gist (f with operator(pg_catalog.&&)), exclude using gist (daterange(a, b) with &&),
    exclude using spgist (i with <>));
insert into kinds values ('[1,2)', '{[1,3),[7,9)}', '10.1.0.0/16', '[1,2]', '2024-01-01', '2024-01-05', '::1');
insert into kinds values ('(2,3)', '{[3,7)}', '10.2.0.0/16', '(2,3]', '2024-01-05', null, '::1');
insert into kinds (r, a, b) values ('[0,1.0)', '2020-01-01', '2020-01-01');
insert into kinds (m) values ('{[-5,0),[8,10)}');
insert into kinds (n) values ('10.1.2.0/24');
insert into kinds (f) values ('[3,4]');
insert into kinds (a) values ('2030-01-01');
insert into kinds (i, a, b) values ('1.1.1.1', '2020-01-01', '2020-01-01');

create table shapes (p point, b box, c circle,
    exclude using gist (p with ~=), exclude using gist (b with &&), exclude using gist (c with &&));
insert into shapes values ('(0,0)', '(0,0),(1,1)', '<(0,0),1>'), ('(0,1)', '(0,2),(1,3)', '<(1.5,1.5),1>');
insert into shapes (p) values ('(0.0000005,0)');
insert into shapes (b) values ('(1,-1),(2,0)');
insert into shapes (c) values ('<(-2,0),1>');

-- Deferred checks.
create table slot (id int primary key, r int4range, k int,
    constraint apart exclude using gist (r with &&) deferrable, constraint single exclude (k with =) initially deferred);
insert into slot values (1, '[1,2)', 1), (2, '[2,3)', 2);
update slot set r = int4range(lower(r) + 1, upper(r) + 1), k = k + 1;
insert into slot values (3, '[2,3)');
insert into slot values (3, '[8,9)') on conflict do nothing;
begin;
set constraints apart deferred;
insert into slot values (3, '[2,3)', 2);
delete from slot where id = 1;
commit;
begin;
set constraints all deferred;
insert into slot values (4, '[2,3)');
update slot set id = 5 where id = 4;
commit;
begin;
insert into slot values (4, null, 2);
update slot set id = 5 where id = 4;
set constraints single immediate;
rollback;
select * from slot order by id;

-- Invalid definitions.
create table bad (r int4range, exclude using gist (r with @>));
create table bad (r int4range, exclude using gist (r with <>));
create table bad (r int4range, exclude (r with &&));
create table bad (a int, exclude (a with <>));
create table bad (a int, exclude using gist (a with &&));
create table bad (a int[], exclude using gin (a with &&));
create table bad (a int, exclude using nothing_known (a with =));
create table bad (a int, exclude (b with =));
create table bad (a int, exclude ((a + random()) with =));
create table bad (a int, b int, exclude using hash (a with =, b with =));

-- The detail hides keys that the role cannot read.
create role exclusion_clerk;
grant insert, select (cage) on zoo to exclusion_clerk;
set role exclusion_clerk;
insert into zoo values ('a', 'lion');
reset role;
drop owned by exclusion_clerk;
drop role exclusion_clerk;
