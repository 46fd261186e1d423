-- Queries and changes of a table reach its descendants, whose columns lie in other places.
create table city (id serial primary key, gone int, name text not null, people int default 7 check (people >= 0));
alter table city drop column gone;
create table tagged (tag text default 'none', name text);
create table capital (state char(2) unique) inherits (city);
create table port (docks int, people int default 9) inherits (tagged, city);
create table seat () inherits (capital, port);
insert into city (name, people) values ('Ada', 10), ('Bly', 20);
insert into capital (name, people, state) values ('Cor', 30, 'CO');
insert into port (name, docks) values ('Dun', 4);
create table seat (people int default 1) inherits (capital, port);
insert into seat (name, state, docks) values ('Eze', 'EZ', 2);
insert into capital (id, name) values (1, 'twin of Ada');
select * from city;
select * from city *;
select * from only city;
select * from tagged;
select * from seat;
table port;
select tableoid::regclass::text, c::text, to_json(c)::text from city c;
select name from city where id = 1;
select name from city where id = 4;
select name from city where tableoid = 'port'::regclass;
select x, c.tableoid::regclass::text, c.name, c is null from generate_series(5, 6) x left join city c on c.id = x;
select count(*), sum(people), max(name) from city;
select tableoid::regclass::text, count(*) from city group by tableoid;
select a.name, b.name from city a join tagged b using (name);
select name from city c where exists (select from tagged t where t.name = c.name) order by id desc limit 1;
select count(*) from city tablesample bernoulli (100);
select state from city;
insert into port (name, people) values ('negative', -1);
insert into seat (name) values (null);
insert into city (name, state) values ('no such column', 'NO');
insert into city (id, name) values (3, 'twin of Cor') on conflict (id) do nothing;

update city set people = people + 1 where id < 5 returning *, tableoid::regclass::text, city::text;
update city set people = people + 1 where id = 4;
update city set people = people + 1 where id = 5;
update only city set people = 0 where id = 1;
update city set people = default where name = 'Dun' returning people;
update city set people = -1 where name = 'Eze';
update city set docks = 1;
update city c set name = c.name || state from (values (5, '!')) v (id, state) where c.id = v.id returning *;
update tagged set (tag, name) = (select 'big', upper(name));
update city set people = (select sum(people) from city) where id > 3;
with moved as (delete from city where id = 3 returning name) select * from moved;
with raised as (update city set people = people + 1) select sum(people) from city;
with one as (insert into city (name) values ('Fez') returning id) update city set people = 2 where id < (select id from one);
prepare rename_city as update city set name = $1 where id = $2 returning name;
execute rename_city('Duna', 4);
delete from city using tagged t where t.name = city.name and t.tableoid = 'seat'::regclass;
delete from only city where id = 1;
select tableoid::regclass::text, * from city;
merge into only city c using (select name from tagged) t on c.name = t.name when not matched then insert (name) values (t.name);

-- A prepared statement learns of new children.
prepare counted as select count(*) from city;
execute counted;
create table village () inherits (city);
insert into village (name) values ('Gap');
execute counted;

create view big as select id, name from city where people > 1;
create view own as select id, name from only city;
update big set name = name || '+' returning *;
update own set name = name || '-';
delete from big where name = 'Gap+';
select * from big;
create table copied as select * from city;
select count(*) from copied;

-- A foreign key refers to the rows of one table.
create table visit (city int references city);
insert into visit values (4);
drop table visit;

-- Row triggers are those of the row's table, statement triggers those of the named one.
create table fired (n serial, what text);
create function note() returns trigger language plpgsql as $$
begin
    insert into fired (what) values (concat_ws(' ', tg_table_name, tg_when, tg_level, tg_op));
    return coalesce(new, old);
end $$;
create trigger a before update or delete on city for each statement execute function note();
create trigger b after update or delete or truncate on city for each statement execute function note();
create trigger c before update or delete or truncate on port for each statement execute function note();
create trigger d before update of people or delete on port for each row execute function note();
create trigger e after update on port for each row execute function note();
update city set people = 3;
update city set name = name;
delete from city where id = 4 and tableoid = 'port'::regclass;
select what from fired order by n;

-- Rows of children are locked through the parent.
insert into port (id, name) values (20, 'Hoe'), (21, 'Ivy');
begin;
select name from city where id >= 20 order by id limit 1 for update;
-- on b
select name from port where id >= 20 for update skip locked;
select name from tagged for update skip locked;
-- waits
update city set people = people + 1 where id = 20 returning people;
-- on a
update port set people = 100 where id = 20;
commit;
-- on b
begin;
lock table city in share mode;
-- on a
begin;
lock table seat in exclusive mode nowait;
rollback;
-- on b
commit;

-- Rights on the named table are enough, and those on a parent give none on a child.
-- on a
create role inheritance_clerk;
grant select (id, name), update (name), delete, truncate on city to inheritance_clerk;
grant insert on fired to inheritance_clerk;
grant usage on sequence fired_n_seq to inheritance_clerk;
grant create on schema public to inheritance_clerk;
set role inheritance_clerk;
select name from city where id = 20;
select people from city;
select name from port;
update city set name = 'Hay' where id = 20 returning id;
update city set people = 1;
update city set name = 'x' where people = 1;
delete from city where id = 21;
create table mine () inherits (city);
truncate only city;
select count(id) from city;
truncate city;
reset role;
select count(*) from tagged;
drop owned by inheritance_clerk;
drop role inheritance_clerk;

drop table city;
drop table village;
drop table capital cascade;
select count(*) from city;
drop table city cascade;
select * from tagged;
select count(*) from pg_inherits;
