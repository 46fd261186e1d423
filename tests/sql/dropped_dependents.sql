-- DROP finds what depends on an object, whatever kinds the two are of.

create schema s;
create type s.mood as enum ('sad', 'glad');
create collation s.plain from "C";
create table s.counted (id serial primary key);
create type pair as (a int, m s.mood);
create table t (id int references s.counted, n int default nextval('s.counted_id_seq'), m s.mood default 'sad', w text collate s.plain, x text);
create index by_mood on t (id) where 'sad'::s.mood is not null;
create index by_word on t (x collate s.plain);
create statistics s.together on id, n from t;
create view v as select m from t;
drop type s.mood;
drop collation s.plain;
drop table s.counted;
drop schema s cascade;
select attrelid::regclass, attname, atthasdef from pg_attribute where attrelid = 't'::regclass and attnum > 0 and not attisdropped;
select relname from pg_class where relnamespace = 'public'::regnamespace;
select row(1)::pair, (select count(*) from pg_statistic_ext), (select count(*) from pg_constraint where conrelid = 't'::regclass);
insert into t values (7) returning *;

create schema only_collation;
create collation only_collation.c from "C";
drop schema only_collation;

create table i (id int generated always as identity);
drop sequence i_id_seq cascade;
drop table i;
