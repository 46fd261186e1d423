-- A foreign key's action locks the table that it writes, so that an index made meanwhile has its rows right.
create table parent (id int primary key);
create table child (id int primary key, parent int references parent on update cascade);
insert into parent values (1), (2);
insert into child values (1, 1), (2, 2);

begin;
update parent set id = 10 where id = 1;
-- on b
-- waits
create index first on child (parent);
-- on a
commit;
-- on b
select id from child where parent = 10;

begin;
create unique index second on child (parent, id);
-- on a
-- waits
update parent set id = 20 where id = 2;
-- on b
commit;
-- on a
select id from child where parent = 20;
insert into child values (2, 20) on conflict (parent, id) do nothing;
