-- logical.py runs this on PhantomDB and on PostgreSQL, and compares what each publication sends.
create table t (id int primary key, v text) partition by range (id);
create table low partition of t for values from (0) to (10);
create table middle partition of t for values from (10) to (30) partition by range (id);
create table teens partition of middle for values from (10) to (20);
create publication p for table t;
create publication root for table t, middle, low with (publish_via_partition_root);
create publication branch for table only middle with (publish_via_partition_root, publish = 'insert, truncate');
create publication leaf for table teens with (publish_via_partition_root);
select pg_create_logical_replication_slot('s', 'pgoutput');

insert into t values (1, 'a'), (11, 'b');
update t set id = 2 where id = 1;
update t set id = 12 where id = 2;
begin;
create table twenties partition of middle for values from (20) to (30);
insert into t values (21, 'in a new partition');
commit;

-- A table is published only while it is attached. These have their columns in another order.
create table high (gone int, v text, id int primary key) partition by range (id);
create table thirties partition of high default;
alter table high drop column gone;
insert into high values ('before', 31);
begin;
alter table t attach partition high for values from (30) to (40);
insert into high values ('attached', 32);
update t set id = 33 where id = 31;
delete from t where id = 32;
alter table t detach partition high;
insert into high values ('after', 34);
commit;

alter table t add column added int default 7;
update t set v = 'c' where id = 11;
truncate teens;
truncate middle;
truncate low, teens, twenties;
truncate t;
truncate t restart identity cascade;
alter table t rename column v to w;
alter table t rename to renamed;
insert into renamed values (3, 'd'), (13, 'e');
drop table low;
