-- A writer waits for uncommitted rows that conflict with its own, and for no others.
create extension btree_gist;
create table t (id int primary key, room int, r int4range, k int, n inet, s int4range,
    exclude using gist (room with =, r with &&), exclude using hash (k with =),
    exclude using spgist (n with &&), exclude using gist (s with -|-));

-- An insert that commits.
-- on a
begin;
insert into t values (1, 1, '[10,20)');
-- on b
insert into t values (2, 1, '[20,30)'), (3, 1, '(,10)'), (4, 2, '[10,20)');
-- waits
insert into t values (5, 1, '[19,20)');
-- on a
commit;
-- on b
select id from t order by id;

-- A delete that is rolled back.
-- on a
begin;
delete from t where id = 1;
-- on b
-- waits
insert into t values (5, 1, '[12,13)') on conflict do nothing;
-- on a
rollback;
-- on b
select id from t order by id;

-- An update that makes room.
-- on a
begin;
update t set r = '[10,12)' where id = 1;
-- on b
-- waits
insert into t values (5, 1, '[12,13)');
-- on a
commit;
-- on b
select id from t order by id;

-- A skipped row keeps no lock, and a savepoint releases later ones.
-- on a
begin;
insert into t values (6, 2, '[15,50)') on conflict do nothing;
savepoint s;
insert into t values (6, 3, '[1,9)');
-- on b
insert into t values (7, 2, '[30,40)');
-- waits
insert into t values (8, 3, '[2,3)');
-- on a
rollback to s;
-- on b
select id from t order by id;
-- on a
commit;

-- Equality.
-- on a
begin;
insert into t (id, k) values (10, 1);
-- on b
insert into t (id, k) values (11, 2);
-- waits
insert into t (id, k) values (12, 1);
-- on a
commit;
-- on b
select id from t order by id;

-- Networks.
-- on a
begin;
insert into t (id, n) values (20, '10.1.0.0/16');
-- on b
insert into t (id, n) values (21, '10.2.0.0');
-- waits
insert into t (id, n) values (22, '10.1.255.255');
-- on a
commit;
-- on b
select id from t order by id;

-- Adjacency.
-- on a
begin;
insert into t (id, s) values (30, '[1,5)');
-- on b
insert into t (id, s) values (31, '[2,4)');
-- waits
insert into t (id, s) values (32, '[5,9)');
-- on a
commit;
-- on b
select id from t order by id;

-- A delete of an equal key.
-- on a
begin;
delete from t where k = 1;
-- on b
-- waits
insert into t (id, k) values (12, 1);
-- on a
commit;
-- on b
select id from t order by id;

-- A deferred constraint waits at the commit, and sees rows that are newer than the snapshot.
-- on a
create table d (r int4range, exclude using gist (r with &&) initially deferred);
begin;
insert into d values ('[1,5)');
-- on b
begin isolation level repeatable read;
insert into d values ('[4,9)');
-- waits
commit;
-- on a
commit;
-- on b
select * from d;

-- Shapes that only touch, or are equal within the tolerance of their operators.
create table shapes (p point, b box, c circle,
    exclude using gist (p with ~=), exclude using gist (b with &&), exclude using gist (c with &&));
-- on a
begin;
insert into shapes (p) values ('(0,0)');
-- on b
insert into shapes (p) values ('(1,0)');
-- waits
insert into shapes (p) values ('(-0.0000005,0)');
-- on a
commit;
-- on b
select count(*) from shapes;
-- on a
begin;
insert into shapes (b) values ('(0,0),(1,1)');
-- on b
insert into shapes (b) values ('(5,0),(6,1)');
-- waits
insert into shapes (b) values ('(1,1),(2,2)');
-- on a
commit;
-- on b
select count(*) from shapes;
-- on a
begin;
insert into shapes (c) values ('<(0,0),1>');
-- on b
insert into shapes (c) values ('<(5,0),1>');
-- waits
insert into shapes (c) values ('<(-2,0),1>');
-- on a
commit;
-- on b
select count(*) from shapes;
