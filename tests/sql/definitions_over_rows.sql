-- Definitions that rows break are refused; what a definition may say at all.

create table t (a int, b int);
insert into t values (1, 1), (2, null), (-3, 3);
alter table t add check (a > 0);
alter table t add constraint positive check (b > 0);
alter table t alter b set not null;
alter table t alter a set not null;
alter table t add foreign key (b) references t (a);
alter table t add unique (a);
alter table t add foreign key (b) references t (a);
alter table t add constraint later foreign key (b) references t (a) not valid;
alter table t validate constraint later;
insert into t values (5, 77);
alter table t drop constraint later;
alter table t add constraint soon check (a > 0) not valid;
insert into t values (-1, 1);
alter table t validate constraint soon;
delete from t where a < 0;
alter table t validate constraint soon;
alter table t add c int not null;
alter table t add c int not null default 4;
alter table t add d int check (d > 5) default 4;
alter table t add d int references t (a) default 4;
alter table t add d varchar(2) default 'abc';
alter table t add d int generated always as (a / 0) stored;
alter table t add d int generated always as (a * 2) stored check (d < 3);
alter table t add d int generated always as (a * 2) stored;
alter table t add e int generated always as identity;
alter table t alter b add generated always as identity;
alter table t add primary key (b);
select a, b, c, d from t order by a;

-- DEFAULT, CHECK and generated columns.
create table x (a int default (select 1));
create table x (a int, b int default a);
create table x (a int, b int default x.a);
create table x (a int default sum(1));
create table x (a int default generate_series(1, 2));
create table x (a int check (a in (select 1)));
create table x (a int, b int generated always as (a + 1) stored, c int generated always as (b + 1) stored);
create table x (a int, c int generated always as (b + 1) stored, b int generated always as (a + 1) stored);
create table x (a int generated always as (a + 1) stored);
create table x (a int, b int generated always as ((select a)) stored);
create table x (a int, b float8 generated always as (random()) stored);
create table x (a int default 1 generated always as (2) stored);
create table x (a int default 1 generated always as identity);
create table x (a int generated always as identity generated always as (2) stored);
alter table t alter a set default (select 1);
alter table t alter a set default b;
alter table t add f int default (select 1);
alter table t add f int generated always as (d + 1) stored;
alter table t add check (a in (select 1));

-- Names of columns in stored expressions follow.
create table r (a int check (a > 0), "B b" int, c int generated always as (a + "B b") stored, d int default 1, check (r.a < "B b" and a <> 3));
create index on r (a, c);
alter table r rename a to "the first";
alter table r rename "B b" to b;
insert into r values (1, 5);
insert into r values (0, 5);
insert into r values (3, 5);
insert into r values (6, 5);
select * from r;
select * from r where "the first" = 1;
alter table r rename b to c;

-- Locks have no place on rows that an outer join makes up.
select * from t left join r on r.b = t.b for update;
select * from t left join r on r.b = t.b for update of r;
select t.a from t left join r on r.b = t.b for update of t;
select * from r right join t on r.b = t.b for share of r;
select * from t full join r on r.b = t.b for update of t;
select t.a from t join r on r.b = t.b for update;
select * from t left join (r join t u on true) on r.b = t.b for update of u;

-- Collations that order by bytes, and names that mean nothing.
create table collated (a text collate "C", b text collate "default", c varchar(3) collate pg_catalog."C", d text collate "POSIX");
create index on collated (a collate "C", b);
alter table collated alter a type varchar(10) collate "C";
insert into collated values ('b', 'B', 'a', 'Z'), ('B', 'b', 'A', 'z');
select a from collated order by a collate "C";
select a < 'a' collate "C" from collated order by 1;
create table n (x text collate "nonsense");
create table n (x int collate "C");
create index on collated (a collate "nonsense");
alter table collated alter a type text collate "nonsense";
select 'a' < 'b' collate "nonsense";
select 1 collate "C";

-- A new type makes only the foreign keys over that column look for their rows again, so others do not wait for writers of their parents.
create table retyped_parents (id int primary key, code int unique);
create table retyped (id int primary key, parent int references retyped_parents, boss int references retyped, v int);
insert into retyped_parents values (1, 1), (2, 2);
insert into retyped values (1, 1, null, 1), (2, 2, 1, 2);
alter table retyped alter id type bigint using id + 10;
alter table retyped alter boss type bigint using boss + 10;
alter table retyped alter parent type bigint using parent + 10;
alter table retyped_parents alter id type bigint using id + 10;
-- on writer
begin;
update retyped_parents set code = -1 where id = 1;
-- on a
set lock_timeout = '5s';
alter table retyped alter v type bigint;
reset lock_timeout;
-- on writer
rollback;
