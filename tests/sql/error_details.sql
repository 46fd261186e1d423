-- The DETAIL of a constraint violation shows only values that the role may read or has written itself.

create role detail_joe login;
create role detail_owner;
grant create on schema public to detail_joe;
create function detail_of(statement text) returns text language plpgsql as $$
declare
    detail text;
begin
    execute statement;
    set constraints all immediate;
    return 'no error';
exception when integrity_constraint_violation then
    get stacked diagnostics detail = pg_exception_detail;
    return sqlstate || ': ' || detail;
end $$;

create table p (id int primary key, gone int, secret text, n int not null check (n >= 0), grp int, tag text default 'HIDDEN',
                twice int generated always as (n * 2) stored, unique (grp, secret));
alter table p drop gone;
create unique index on p ((n + 1000));
insert into p values (1, 'HIDDEN', 1, 1), (2, 'HIDDEN', 2, 2);
grant select (id), update (n, grp, id), insert (id, n) on p to detail_joe;

create table behind (id int primary key, secret text, n int check (n >= 0));
insert into behind values (1, 'HIDDEN', 1), (2, 'HIDDEN', 1);
create view front as select id, n from behind;
grant all on front to detail_joe;

create table blind (a int not null, b text default 'HIDDEN', c int unique deferrable initially deferred);
insert into blind values (1, 'HIDDEN', 1), (2, 'HIDDEN', 2);
grant insert, update on blind to detail_joe;

create table parent (id int primary key, code text unique);
create table child (id int, code text default 'MISSING' references parent (code), parent int references parent deferrable initially deferred);
insert into parent values (1, 'HIDDEN'), (2, 'OTHER'), (3, 'THIRD');
insert into child values (1, 'HIDDEN', 2);
grant select (id), delete on parent to detail_joe;
grant select (parent), insert on child to detail_joe;

create table cleared (secret text, parent int not null references parent on delete set null);
insert into cleared values ('SHOWN TO THE OWNER', 3);
alter table cleared owner to detail_owner;

create table root (id int primary key);
create table branch (id int primary key, root int references root on delete cascade);
create table leaf (branch int references branch);
insert into root values (1);
insert into branch values (4711, 1);
insert into leaf values (4711);
grant select, delete on root to detail_joe;

create table ancestor (id int, secret text, n int check (n >= 0));
create table heir (own text, n int);
alter table heir add secret text, add id int, add constraint ancestor_n_check check (n >= 0);
alter table heir inherit ancestor;
insert into heir values ('OWN', 1, 'HIDDEN', 1);
grant select (id), update (n) on ancestor to detail_joe;

create function as_definer() returns void language sql security definer as 'update p set n = -1 where id = 1';

select detail_of('update p set n = -1 where id = 1');
select detail_of('update p set grp = 2 where id = 1');
select detail_of('update ancestor set n = -1');
select detail_of('delete from parent where id = 1');

-- on j as detail_joe
select detail_of('update p set n = -1 where id = 1');
select detail_of('update p set n = null where id = 1');
select detail_of('update p set n = -1, grp = 7 where id = 1');
select detail_of('insert into p (id, n) values (3, -1)');
select detail_of('insert into p (id) values (3)');
select detail_of('insert into p (id, n) values (1, 5) on conflict (id) do update set n = -1');
select detail_of('with changed as (update p set n = -1 where id = 1 returning id) select * from changed');
select detail_of('merge into p using (values (1)) v (id) on p.id = v.id when matched then update set n = -1');
select detail_of('select as_definer()');
-- A key is shown whole or not at all, and an expression needs the privilege on the table.
select detail_of('update p set grp = 2 where id = 1');
select detail_of('update p set id = 2 where id = 1');
select detail_of('update p set n = 2 where id = 1');

select detail_of('update front set n = -1 where id = 1');
select detail_of('update front set id = 2 where id = 1');
select detail_of('insert into front values (3, -1)');

select detail_of('insert into blind default values');
select detail_of('update blind set a = null');
select detail_of('update blind set c = 5');

select detail_of('delete from parent where id = 1');
select detail_of('delete from parent where id = 2');
select detail_of('insert into child (id) values (2)');
select detail_of('insert into child values (2, null, 9)');
select detail_of('delete from parent where id = 3');
select detail_of('delete from root');
select detail_of('update ancestor set n = -1');

-- An owner can give up SELECT.
create table mine (a int, b int);
insert into mine values (1, 1), (1, 2);
create table target (a int primary key);
select detail_of('create unique index on mine (a)');
revoke select on mine from detail_joe;
select detail_of('create unique index on mine (a)');
select detail_of('alter table mine add primary key (a)');
select detail_of('alter table mine add foreign key (a) references target');

-- on a
grant select (secret, grp) on p to detail_joe;
grant select on ancestor to public;
-- on j as detail_joe
select detail_of('update p set grp = 2 where id = 1');
select detail_of('update p set n = -1 where id = 1');
select detail_of('update ancestor set n = -1');

-- on a
drop owned by detail_joe, detail_owner;
drop role detail_joe, detail_owner;
