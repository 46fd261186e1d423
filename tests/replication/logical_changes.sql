-- logical.py runs this on PhantomDB and on PostgreSQL, and only then compares what their slots return.
create type mood as enum ('calm', 'glad');
create type pair as (a int, b text);
create domain code as varchar(5);
create table t (
    v varchar(20), id int primary key, n numeric(8, 2), at timestamptz, j jsonb, tags text[], raw bytea,
    m mood, c code, p pair, codes code[], twice int generated always as (id * 2) stored
);
create table child (id int references t, line int, primary key (line, id));
create table later (id int primary key);
create publication p for table t, child;
create publication other for table later;
insert into t (id) values (0);
select pg_create_logical_replication_slot('s', 'pgoutput');

insert into t values ('café', 1, 1.5, '2024-02-03 04:05+00', '{"a": [1]}', '{x,"y z"}', '\x00ff', 'glad', 'abc', (1, 'é'));
update t set v = null where id = 1;
update t set id = 2 where id = 1;
insert into later values (1);
begin;
insert into child values (2, 1);
savepoint a;
insert into child values (2, 2);
rollback to a;
insert into t (id) values (0) on conflict (id) do update set v = 'again';
delete from child;
commit;
begin;
delete from t;
rollback;

-- Each change keeps the columns, names and labels that it was made with.
alter table t add column added int default 7, drop column j;
update t set n = 3 where id = 2;
alter type mood rename value 'glad' to 'happy';
begin;
update t set n = 4 where id = 2;
alter table t alter column m type text, alter column added type bigint;
update t set n = 5 where id = 2;
commit;
drop type mood;
alter table t rename to renamed;
delete from renamed where id = 0;
truncate renamed, child;
truncate renamed, child restart identity;
truncate child cascade;
drop table child;

-- Each change is filtered by the publication as it was then.
alter publication p add table later;
insert into later values (2);
alter publication p set (publish = 'delete');
insert into later values (3);
delete from later where id = 1;
alter publication p drop table later;
delete from later;
