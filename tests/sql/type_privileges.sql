-- USAGE of enumerations and domains, and who may call functions.

create role type_user;
create role type_keeper;
grant create on schema public to type_user;
create type mood as enum ('calm');
create domain positive as int check (value > 0);
create table feelings (m mood);
grant select on all tables in schema public to type_user;
select typname, typacl::text from pg_type where typname in ('mood', 'positive') order by 1;
select has_type_privilege('type_user', 'mood', 'usage'), has_type_privilege('type_user', 'mood', 'usage with grant option');
revoke usage on type mood from public;
revoke all on domain positive from public;
grant usage on domain mood to type_user;
grant select on type mood to type_user;
grant usage on type nothing_known to type_user;

set role type_user;
select has_type_privilege('mood', 'usage'), has_type_privilege('mood[]', 'usage'), has_type_privilege('positive'::regtype::oid, 'usage');
select has_type_privilege('integer', 'usage'), has_type_privilege(0::oid, 'usage');
select has_type_privilege('mood', 'select');
select has_type_privilege('nothing_known', 'usage');
select 'calm'::mood;
create table mine (m mood);
create table mine (m mood[]);
create table mine (like feelings);
create table mine as select m from feelings;
create view mine as select m from feelings;
create domain small as positive;
create table mine (n int);
alter table mine add column p positive;
alter table mine alter column n type positive;
grant usage on type mood to type_user;

reset role;
grant usage on type mood, positive to type_user with grant option;
set role type_user;
alter table mine add column m mood;
grant usage on domain positive to type_keeper;
reset role;
drop role type_keeper;
revoke usage on domain positive from type_user;
revoke usage on domain positive from type_user cascade;
select has_type_privilege('type_keeper', 'positive', 'usage');
alter type mood owner to type_keeper;
select typacl::text from pg_type where typname = 'mood';

alter default privileges revoke usage on types from public;
create type later as enum ();
select has_type_privilege('type_user', 'later', 'usage');

select has_function_privilege('type_user', 'abs(integer)', 'execute'), has_function_privilege('type_user', 'abs(integer)', 'execute with grant option');
select has_function_privilege('type_user', 'pg_reload_conf()', 'execute'), has_function_privilege('pg_reload_conf()', 'execute');
select has_function_privilege('type_user', 0::oid, 'execute');
select has_function_privilege('abs(integer)', 'usage');

drop owned by type_user;
select typacl::text from pg_type where typname = 'mood';
drop table feelings;
drop type mood;
drop role type_user;
drop role type_keeper;
