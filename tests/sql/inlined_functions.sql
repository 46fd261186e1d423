-- Inlining must change neither names, privileges nor the number of evaluations.
create table item (id int primary key, n int);
insert into item select i, i % 3 from generate_series(1, 9) i;
create sequence counter;
create function near(a int, b int) returns bool language sql as 'select a between b - 1 and $2 + 1';
create function items_of(n int) returns setof item language sql stable as 'select * from item where n = items_of.n';
create function summed(x int) returns table (total bigint) language sql stable as 'select sum(x) from item';
create function factorial_of(n int) returns int language sql as 'select 1';
create or replace function factorial_of(n int) returns int language sql as 'select case when n < 2 then 1 else n * factorial_of(n - 1) end';
select id from item where near(id, 4) order by 1;
select id from item where near(id, 7) order by 1;
select count(*) from item where near(1, nextval('counter')::int);
select currval('counter');
select id from item where factorial_of(id) = 24;
with item as (select 0 as id, 1 as n) select f, f.id from items_of(1) f where id > 1 order by 2;
select i.id, f.id from item i left join items_of(i.id) f on f.id > 5 order by 1, 2;
select id, total from item, summed(id) where id < 3 order by 1;
create view ones as select * from items_of(1);
create role inline_clerk;
grant select on ones to inline_clerk;
prepare close_by as select 1 where near(1, 1);
revoke execute on function near from public;
execute close_by;
select 1 where near(1, 1);
set role inline_clerk;
select 1 where near(1, 1);
select * from ones;
reset role;
create or replace function near(a int, b int) returns bool language sql as 'select false';
execute close_by;
drop view ones;
drop role inline_clerk;

-- A result has its declared collation and type, and not those of the body.
create table word (s varchar(5) collate "en-x-icu", t varchar(5));
insert into word values ('a', 'a'), ('B', 'B');
create function words() returns table (s varchar) language sql stable as 'select s from word';
select * from words() where s < 'a';
create table short (t varchar(5));
create function shorts() returns table (t varchar) language sql stable as 'select t from short';
create table copied as select * from shorts();
insert into copied values ('longer than five');

-- A policy may call a function that reads the policy's table.
create table membership (who name, org int);
insert into membership values ('inline_member', 1), ('other', 2);
create function my_orgs() returns setof int language sql stable as 'select org from membership';
alter table membership enable row level security;
create policy reads on membership for select using (who = (select current_user));
create policy writes on membership for update using (org in (select * from my_orgs()));
create role inline_member;
grant all on membership to public;
set role inline_member;
update membership set org = org returning org;
reset role;
drop role inline_member;
