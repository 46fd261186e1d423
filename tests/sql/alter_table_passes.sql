-- The subcommands of one ALTER TABLE take effect in PostgreSQL's order, and every USING reads the old row.
create table t (a int, b int);
insert into t values (1, 2);
alter table t alter a type int using b, alter b type int using a;
select * from t;
create table prices (id int primary key, cents int, n int);
insert into prices values (1, 250, 3);
alter table prices alter cents type numeric(10, 2) using cents / 100.0, alter n type bigint using n * cents;
select * from prices;
alter table prices alter n type int, alter n type text;
alter table prices alter n type bigint using n + 1, alter n type bigint using n * 2;
select * from prices;
alter table prices add extra int default 1, alter n type int using extra;

-- USING can read a column that the statement drops, whose constraints do not apply to the new values.
create table names (first text, last text, unique (first, last), check (length(first) < length(last)));
insert into names values ('Al', 'Turing'), ('Ada', 'Lovelace');
alter table names drop last, alter first type text using first || ' ' || last, add last int default 7;
select * from names order by 1;
alter table names alter last type text using last::text, drop last;

-- Only the final values have to satisfy constraints.
create table tree (id int primary key, parent int references tree, low int, high int, check (low < high));
insert into tree values (1, null, 1, 2), (2, 1, 3, 4);
alter table tree alter id type text using 'n' || id, alter parent type text using 'n' || parent,
    alter low type int using low * 100, alter high type int using high * 100;
select * from tree order by id;
create table base (a int, b int);
create table derived (c int) inherits (base);
insert into base values (1, 2);
insert into derived values (3, 4, 5);
alter table base alter a type bigint using b, alter b type bigint using a;
select * from base order by a;
alter table base alter a type bigint using a + b, drop b;
select * from derived;

-- Drops come first, then types, new columns, and constraints and defaults.
create table d (id int, a int default 1, b int not null default 2, c int);
insert into d (id, c) values (1, 9);
alter table d alter a set default 5, alter a drop default, alter b set not null, alter b drop not null;
insert into d (id) values (2) returning *;
insert into d (id, b) values (3, null);
alter table d add c text default 'new', drop c;
alter table d alter e set default 4, add e int default 3;
alter table d alter a set default 1.5, alter a type numeric;
insert into d (id) values (4);
select * from d order by id;
alter table d add foreign key (e) references d (id) not valid, add primary key (id);
alter table d add constraint small check (id < 5);
alter table d add constraint small check (id < 9), drop constraint small;
insert into d (id) values (8) returning id;

-- Several new columns are filled in one rewrite, after which their constraints are checked.
create sequence s;
create sequence tens start 10 increment 10;
create table r (id int);
insert into r values (1), (2), (3);
alter table r add a int default nextval('s') unique, add plain int default 0 check (plain < a),
    add b int default nextval('tens') not null, add total int generated always as (a + b) stored;
select * from r order by id;
alter table r add c int default nextval('s'), add bad int default 0 check (bad > c);
alter table r add k serial primary key, add same int default 1 unique;
alter table r add k serial primary key, add later int;
select * from r where k = 2;
