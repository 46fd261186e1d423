-- A routine's body in quotes is read with the standard_conforming_strings of its caller, not of its creator.
set escape_string_warning = off;
create function made_on() returns text language sql as $$ select 'a\\b' $$;
create function block_made_on() returns text language plpgsql as $$ begin return 'a\\b'; end $$;
create function unquoted_on() returns text return 'a\\b';
create function always_on() returns text language sql set standard_conforming_strings = on as $$ select 'a\\b' $$;
set standard_conforming_strings = off;
create function made_off() returns text language sql as $$ select 'a\\b' $$;
create function block_made_off() returns text language plpgsql as $$ begin return 'a\\b'; end $$;
create function unquoted_off() returns text return 'a\\b';
create function quoting() returns text language sql as $$ select 'it\'s' $$;
select made_on(), made_off(), block_made_on(), unquoted_on(), unquoted_off(), always_on(), quoting();
do $$ begin assert length('a\\b') = 3; end $$;
reset standard_conforming_strings;
select made_on(), made_off(), block_made_off(), unquoted_on(), unquoted_off(), always_on();
-- PL/pgSQL keeps what it has parsed.
select block_made_on();
select prosrc from pg_proc where proname = 'made_off';
alter function made_on set standard_conforming_strings = off;
select made_on();
