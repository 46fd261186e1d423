-- A small table is read whole, so its statistics are PostgreSQL's to the digit.
create table t (id int primary key, state text, day date, few int, none int, doc json);
insert into t select i, case when i = 7 then 'a, "b"' when i = 8 then 'rare' when i % 5 = 0 then 'open' else 'done' end, date '2021-01-01' - i, nullif(i % 4, 0), null, '1' from generate_series(1, 200) i;
set default_statistics_target = 10;
analyze t;
select attname, inherited, null_frac, n_distinct, most_common_vals::text, most_common_freqs, histogram_bounds::text, correlation from pg_stats where tablename = 't' and attname <> 'doc' order by 1;
select attname, avg_width from pg_stats where tablename = 't' and attname <> 'none' order by 1;
select most_common_vals::text, histogram_bounds::text, correlation, most_common_elems::text, most_common_elem_freqs, elem_count_histogram from pg_stats where tablename = 't' and attname = 'doc';
select staattnum, stakind1, stakind2, stakind3, stakind4, stacoll1, stanumbers1, stanumbers2, stavalues1::text, stavalues2::text from pg_statistic where starelid = 't'::regclass order by 1;
select reltuples from pg_class where relname = 't';
-- They outlast changes of the definition.
create index on t (few);
alter table t rename few to some_few;
alter table t drop none;
alter table t add late int;
select attname from pg_stats where tablename = 't' order by 1;
-- Only who may read a column sees its values.
create role statistics_reader login;
grant insert, select (state) on t to statistics_reader;
-- on b as statistics_reader
select attname from pg_stats where tablename = 't';
select count(*) from pg_statistic;
-- on a
-- Trying a condition on the sample raises nothing and draws no number.
create sequence s;
select id from t where 10 / (id - 150) = 0 limit 1;
select id from t where id > nextval('s') limit 0;
select nextval('s');
drop table t;
drop role statistics_reader;
