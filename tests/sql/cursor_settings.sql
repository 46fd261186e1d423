-- A cursor computes its rows with the settings of its first FETCH. Its output follows the settings of each FETCH.
create table t (id int primary key, at timestamptz, f float8);
insert into t select i, '2020-01-01 00:00+00', 1 / 3.0 from generate_series(1, 5) i;

begin;
set local timezone = 'UTC';
declare c cursor for select at::text, at::date, f::text from t;
set local timezone = 'America/Lima';
set local extra_float_digits = -5;
fetch c;
set local timezone = 'America/Lima';
set local intervalstyle = iso_8601;
fetch c;
rollback;

-- No expression reads the settings that change.
begin;
declare c cursor for select id::text, at, f, f * 2 from t where at < now();
fetch c;
set local timezone = 'Asia/Tokyo';
set local datestyle = german;
set local extra_float_digits = -5;
fetch c;
rollback;

-- A sort computes all rows for the first FETCH.
begin;
set local timezone = 'UTC';
declare c cursor for select at::text from t order by f;
fetch c;
set local timezone = 'Asia/Tokyo';
fetch c;
rollback;

-- A held cursor keeps the rows that it had at the commit.
set timezone = 'UTC';
declare lazy cursor with hold for select at::text from t;
declare eager cursor with hold for select at::text from t where exists (select from pg_class);
set timezone = 'Asia/Tokyo';
fetch lazy;
fetch eager;
begin;
declare later cursor with hold for select at::text from t;
set local timezone = 'America/Lima';
commit;
fetch later;
