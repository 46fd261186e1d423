-- What a session listens to, has prepared, and starts with.
listen one;
begin;
listen "Two";
savepoint s;
unlisten one;
listen three;
rollback to s;
select pg_listening_channels();
commit;
select * from pg_listening_channels();
notify one, 'payload';
select pg_notify('one', null);
select pg_notify(null, 'x');
select pg_notify(repeat('c', 64), 'x');
select pg_notify('one', repeat('x', 8000));
unlisten *;
select pg_listening_channels();

prepare numbers(int, text) as select i, $2 as word from generate_series(1, $1) i;
create table made (n) as execute numbers(2, 'a');
create temp table empty as execute numbers(2, 'a') with no data;
create table wrong as execute numbers(2);
create table wrong as execute missing;
prepare change as delete from made;
create table wrong as execute change;
select * from made union all select * from empty;
select name, parameter_types::text, from_sql, prepare_time <= now() from pg_prepared_statements;

create role settings_group;
create role settings_user login in role settings_group;
alter role settings_user set search_path = "A b", public;
alter role settings_user set timezone = 'Asia/Tokyo';
alter role settings_user set statement_timeout = '1min';
alter role settings_user set statement_timeout = '2min';
alter role settings_user set app.tenant = 7;
alter role settings_user set log_statement = 'ddl';
alter role settings_user set lock_timeout from current;
alter role settings_user in database postgres set lock_timeout = 5;
alter role settings_user set statement_timeout = 'soon';
alter role settings_user set nothing = 1;
alter role settings_user set max_connections = 1;
alter role nobody set lock_timeout = 1;
alter database nowhere set lock_timeout = 1;
select setdatabase = 0, setconfig from pg_db_role_setting where setrole = 'settings_user'::regrole;
-- on b as settings_user
set timezone = 'UTC';
reset all;
select name, setting, source from pg_settings where name in ('search_path', 'TimeZone', 'statement_timeout', 'log_statement', 'lock_timeout');
show app.tenant;
alter role current_user set log_statement = 'none';
alter role postgres set lock_timeout = 1;
alter role settings_group set lock_timeout = 1;
alter database postgres set lock_timeout = 1;
alter role current_user reset all;
select rolconfig from pg_roles where rolname = 'settings_user';
-- on a
alter role settings_user set role = settings_group;
-- on c as settings_user
select current_user;
set role none;
reset role;
select current_user;
discard all;
select current_user;
-- on a
drop role settings_user, settings_group;
