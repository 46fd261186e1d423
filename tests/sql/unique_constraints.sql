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
