-- The SET clause of a routine ends with the call, unless the body sets the same setting without LOCAL.
set timezone = 'UTC';
create function run(command text) returns text language plpgsql set timezone = 'Asia/Tokyo' as $$
begin execute command; return current_setting('timezone'); end $$;
select run('set local timezone = ''Europe/Rome'''), current_setting('timezone');
select run('set datestyle = ''ISO, DMY'''), current_setting('timezone');
select run('set timezone = ''Europe/Rome'''), current_setting('timezone');
show timezone;
begin;
select run('set timezone = ''Europe/Oslo''; set local timezone = ''Europe/Riga'''), current_setting('timezone');
commit;
show timezone;
begin;
select run($$select run('select set_config(''timezone'', ''Asia/Baku'', false)')$$), current_setting('timezone');
rollback;
show timezone;
select run('set timezone = ''Asia/Tokyo'''), current_setting('timezone');
reset datestyle;
