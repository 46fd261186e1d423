-- The default of a column that changes from an enum to text remains a value of the enum.
create type mood as enum ('fine', 'sad');
create table t (id int, m mood default 'fine', ms mood[] default '{fine}');
alter table t alter m type text, alter ms type text;
insert into t (id) values (1) returning *;
alter type mood rename value 'fine' to 'good';
insert into t (id) values (2) returning *;
drop type mood;
drop type mood cascade;
insert into t (id) values (3) returning *;
