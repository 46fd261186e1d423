-- Enumerations and domains belong to who made them.

create role type_maker;
create role type_heir;
create schema kinds;
create schema closed;
grant all on schema kinds to type_maker, type_heir;
set search_path = kinds;
set role type_maker;
create type mood as enum ('calm');
create domain positive as int constraint above check (value > 0);
alter type mood add value 'glad';
alter type mood set schema closed;
alter type mood owner to type_heir;
select typname, typowner::regrole from pg_type where typname in ('mood', '_mood', 'positive') order by 1;

set role type_heir;
select 'glad'::mood, 1::positive;
alter type mood add value 'sad';
alter type mood rename value 'calm' to 'wild';
alter type mood rename to temper;
alter type mood owner to type_heir;
comment on type mood is 'mine';
drop type if exists mood;
alter domain positive drop constraint above;
alter domain positive rename constraint above to beyond;
drop domain positive;

reset role;
revoke all on schema kinds from type_maker;
drop role type_maker;
alter domain positive owner to type_heir;
alter type mood owner to nobody;
select typname, typowner::regrole from pg_type where typname in ('mood', 'positive') order by 1;
reassign owned by type_maker to type_heir;
drop role type_maker;
create type closed.other as enum ();
alter schema closed owner to type_heir;
set role type_heir;
alter type mood rename value 'calm' to 'wild';
-- The owner of a schema may drop what is in it, and no more.
-- any message
alter type closed.other add value 'a';
drop type closed.other;
reset role;
create table feelings (m mood, p positive);
alter table feelings owner to type_heir;
drop owned by type_heir;
select count(*) from pg_type where typname in ('mood', 'positive');
drop role type_heir;
