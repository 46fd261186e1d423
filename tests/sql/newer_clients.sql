-- Catalog queries of the kind that psql and vacuumdb of PostgreSQL 18 send to a server of version 15.

select e.extname, ae.default_version = e.extversion as is_current
  from pg_catalog.pg_extension e left join pg_catalog.pg_available_extensions() ae (name, default_version, comment) on ae.name = e.extname;
select name, default_version from pg_available_extensions() where name = 'plpgsql';
select name, version, relocatable, schema from pg_available_extension_versions() where name = 'plpgsql';

create table pairs (a int, b int);
insert into pairs select g % 10, g % 5 from generate_series(1, 100) g;
create statistics pairs_together (ndistinct) on a, b from pairs;
create statistics pairs_skipped (dependencies) on a, b from pairs;
alter statistics pairs_skipped set statistics 0;
analyze pairs;
select e.stxname, exists (select null from pg_catalog.pg_statistic_ext_data d
                           where d.stxoid operator(pg_catalog.=) e.oid and d.stxdinherit operator(pg_catalog.=) false) as has_data
  from pg_catalog.pg_statistic_ext e order by 1;
select stxdndistinct::text from pg_statistic_ext_data;
