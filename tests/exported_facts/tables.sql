create table tickets (id int primary key, state int not null, customer_id int not null, closed int);
insert into tickets select i, i % 2, i % 1000, case when i % 4 = 0 then 1 end from generate_series(1, 10000) i;
-- The same table with the opposite distribution.
create schema other;
create table other.tickets as select id, customer_id as state, state as customer_id, closed from tickets;
create table nothing (a int);
create table "odd""};
#error \" ("ü7*/" int);
insert into "odd""};
#error \" values (1), (2);
