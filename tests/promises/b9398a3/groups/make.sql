create table customers (id int primary key, balance int not null);
insert into customers select i, 100 from generate_series(1, 60) i;
alter table customers alter balance type bigint;
update customers set balance = balance + id;
