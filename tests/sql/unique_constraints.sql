-- NULLS NOT DISTINCT, deferrable keys, and constraints over an index that is there.
create table pair (a int, b int, c int, unique nulls not distinct (a, b) include (c));
insert into pair values (1, null), (null, null);
insert into pair values (1, null);
insert into pair values (null, null) on conflict (a, b) do update set c = 5 returning *;
update pair set a = null;
select * from pair where a = 1;

create table seat (id int primary key deferrable, place int unique deferrable initially deferred);
insert into seat values (1, 1), (2, 2), (3, null), (4, null);
update seat set id = id + 1;
update seat set id = 2;
insert into seat values (null, 9);
insert into seat values (9, 1);
begin;
update seat set place = 2 where id = 2;
select id from seat where place = 2 order by id;
update seat set place = 1 where id = 3;
commit;
begin;
set constraints seat_pkey deferred;
insert into seat values (2, 7);
savepoint s;
set constraints all immediate;
rollback to s;
delete from seat where place = 7;
rollback to s;
commit;
begin;
set constraints pair_a_b_c_key deferred;
rollback;
insert into seat values (2, 7) on conflict do nothing;
-- any message
create table ticket (seat int references seat);
alter table seat add primary key (place);
alter table seat alter id drop not null;

begin;
insert into seat values (10, 10);
-- on b
begin;
insert into seat values (11, 10);
-- waits
commit;
-- on a
commit;
-- on b
begin;
delete from seat where id = 10;
-- on a
-- waits
insert into seat values (12, 10);
-- on b
commit;
-- on a
select * from seat order by id;

create table late (a int, b int, c int);
insert into late values (1, 1, 1), (2, 2, 1);
create unique index late_a on late (a);
create unique index late_b on late (b);
create unique index late_some on late (c) where a > 1;
alter table late add unique (c) deferrable;
alter table late add unique using index late_some;
alter table late add constraint late_pkey primary key using index late_a;
alter table late add unique using index late_b deferrable;
alter table late add unique using index late_b;
update late set b = 3 - b;
insert into late values (1, 5, 5);
select * from late where b = 1;
select conname, contype, condeferrable, condeferred, pg_get_constraintdef(oid), replace(pg_get_indexdef(conindid), 'lsm', 'btree'), indisprimary, indimmediate
    from pg_constraint join pg_index on indexrelid = conindid where connamespace = 'public'::regnamespace order by 1;
alter table late drop constraint late_pkey;
alter table late add primary key using index late_b;
alter table seat drop constraint seat_pkey;
create unique index seat_id on seat (id);
alter table seat add primary key using index seat_id;
select * from seat where id = 12;
-- The equal keys of a new table become one.
create table twin_a (id int unique, constraint twin_first primary key (id));
create table twin_b (id int primary key unique, n int unique, constraint twin_named unique (n), unique (n) deferrable);
create table twin_c (id int constraint twin_kept unique primary key, n int, unique (id, n), unique (n, id));
create table twin_d (id int primary key, constraint twin_later unique (id));
alter table twin_d add unique (id);
alter table twin_d add n int unique unique;
create table twin_g (id int primary key unique) partition by list (id);
create table twin_h partition of twin_g (primary key (id)) default;
create table twin_h partition of twin_g (unique (id), unique (id)) default;
create table twin_e (x int unique, a int unique deferrable primary key, b int unique deferrable, unique (b));
create table twin_f (a int primary key unique unique deferrable, b int constraint twin_f_b_key unique, constraint twin_lost unique (b));
select conrelid::regclass, conname, contype, condeferrable from pg_constraint where conname like 'twin%';
-- SET CONSTRAINTS finds a name by the search path.
create schema elsewhere create table pairs (n int constraint far_key unique deferrable, m int constraint twin_b_n_key unique);
create temporary table near (n int constraint near_key unique deferrable);
begin;
set constraints twin_b_n_key, elsewhere.far_key, near_key deferred;
set constraints far_key deferred;
rollback;
