-- A publication keeps its owner from being dropped.
set client_min_messages = error;
create role first_publisher;
create role next_publisher;
create table news (id int primary key);
create publication daily for table news;
alter publication daily owner to first_publisher;
alter table news owner to first_publisher;
drop role first_publisher;
reassign owned by first_publisher to next_publisher;
drop role first_publisher;
select pubname, pubowner::regrole from pg_publication;
drop owned by next_publisher;
select count(*), to_regclass('news') from pg_publication;
drop role next_publisher;
-- A superuser may give a publication for all tables to any role.
create role last_publisher;
create publication everything for all tables;
alter publication everything owner to last_publisher;
select pubname, pubowner::regrole from pg_publication;
drop owned by last_publisher;
drop role last_publisher;
