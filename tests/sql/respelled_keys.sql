-- Referential actions see a new key where an equal value is written differently.
create extension citext;
create table parent (name citext primary key, amount numeric unique, span interval unique, ratio float8 unique, note text);
create table child (name citext references parent on update cascade, amount numeric references parent (amount) on update cascade,
    span interval references parent (span) on update cascade, ratio float8 references parent (ratio) on update cascade);
create table cleared (name citext references parent on update set null);
create table waiting (name citext references parent);
insert into parent values ('ann', 1.0, '1 day', 0);
insert into child values ('ANN', 1, '1 day', 0);
insert into cleared values ('ann');
insert into waiting values ('ann');
update parent set note = 'the keys stay', name = name, amount = amount;
select child::text, cleared::text from child, cleared;
update parent set name = 'Ann', amount = 1.00, span = '24 hours', ratio = '-0';
select child::text, cleared::text, waiting::text from child, cleared, waiting;
create table strict_child (name citext references parent on update restrict);
insert into strict_child values ('Ann');
update parent set name = 'ANN';
