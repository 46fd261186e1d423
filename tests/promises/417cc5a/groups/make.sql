create table customers (id int primary key, balance int not null);
insert into customers select i, 100 from generate_series(1, 60) i;
update customers set balance = balance + id;
