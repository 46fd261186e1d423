-- A cursor cannot show the values of an enum that has been dropped.
create type mood as enum ('sad', 'glad');
declare plain cursor with hold for select 'glad'::mood from generate_series(1, 3);
declare listed cursor with hold for select array['sad'::mood];
declare nested cursor with hold for select row(1, 'sad'::mood);
-- PostgreSQL's error names an object id, so only the failure is compared.
create function next_row(c refcursor) returns text language plpgsql as $$
declare r record;
begin fetch c into r; return r::text; exception when internal_error or feature_not_supported then return 'failed'; end $$;
select next_row('plain');
drop type mood;
move plain;
select next_row('plain');
select next_row('listed');
select next_row('nested');
close all;
