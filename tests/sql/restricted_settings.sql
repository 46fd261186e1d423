-- Settings that show the server's files are for superusers and for members of pg_read_all_settings or pg_monitor.

create role settings_joe login;
create role settings_reader login in role pg_read_all_settings;
create role settings_monitor login in role pg_monitor;
create role settings_counter login in role pg_read_all_stats;
create view restricted as
    select name from pg_settings where name in ('config_file', 'data_directory', 'shared_preload_libraries', 'unix_socket_directories');
grant select on restricted to public;
create function shown() returns setof text language plpgsql as $$
declare
    entry record;
begin
    for entry in show all loop
        return next entry.name;
    end loop;
end $$;
select * from restricted order by 1;

-- on j as settings_joe
show data_directory;
show config_file;
show unix_socket_directories;
show shared_preload_libraries;
select current_setting('data_directory');
select current_setting('DATA_DIRECTORY', true);
select * from restricted order by 1;
select count(*) from pg_settings where sourcefile is not null or sourceline is not null;
select name from shown() name where name in ('config_file', 'data_directory', 'data_checksums');

-- on r as settings_reader
select current_setting('data_directory') is not null;
select * from restricted order by 1;
select count(*) > 0 from pg_ls_waldir();
-- on m as settings_monitor
select current_setting('data_directory') is not null;
select count(*) >= 0 from pg_ls_waldir();
-- on c as settings_counter
select current_setting('data_directory') is not null;

-- on a
set role settings_joe;
show data_directory;
reset role;
drop view restricted;
drop role settings_joe, settings_reader, settings_monitor, settings_counter;
