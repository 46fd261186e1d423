-- A SQL-standard body follows the columns of a table that it reads only through the table's row type.
create table base (id int, x int);
insert into base values (1, 10);
create function rows_of() returns setof base language plpgsql as 'begin return query select * from base; end';
create function total(y int) returns bigint language sql return (select sum(id + y) from rows_of());
create table plain (id int);
insert into plain values (1);
create function direct(y int) returns bigint language sql return (select sum(id + y) from plain);
alter table base add y int default 100;
alter table plain add y int default 100;
select total(1), direct(1);
