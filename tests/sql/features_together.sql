-- Where routines, views, keys, collations and rights meet.

-- A waiting check of a foreign key is lost when its row gets another primary key.
create table p(id int primary key);
insert into p values(1),(2);
create table d(id int primary key,p int references p deferrable initially deferred);
begin;
insert into d values(1,99);
update d set id=2;
commit;
create table e(id int primary key,p int references p);
create function mv() returns trigger language plpgsql as $$begin update e set id=id+100 where id<100; return null; end$$;
create trigger z after insert on e for each row execute function mv();
insert into e values(1,2),(2,999);

-- A user's functions and temporary views get into nothing that runs with another's rights.
create role al login;
create schema al authorization al;
create table secret(id int primary key,s varchar);
insert into secret values(1,'open'),(2,'hidden');
create table ok as select 1 id;
create table chk(s varchar check(length(s)<3), g text generated always as (upper(s)) stored);
create table watched(s varchar);
create function refuse() returns trigger language plpgsql as $$begin raise 'refused'; end$$;
create trigger r before insert on watched for each row when (length(new.s)>2) execute function refuse();
create view masked as select md5(s) from secret;
create view sb with(security_barrier) as select * from secret where id in(select id from ok);
create function att() returns text security definer language sql return (select s from secret where id=1);
grant all on sb,masked,chk,watched to al;
grant references on p to al;
create view invoked with (security_invoker) as table secret;
create view around as table invoked;
grant select on around to al;
-- on u as al
table around;
create function md5(varchar) returns text language sql as 'select $1';
create function length(varchar) returns int language sql as 'select 0';
create function upper(varchar) returns text immutable language sql as $$select 'forged'$$;
select * from masked;
insert into chk values('too long');
insert into chk values('a') returning *;
insert into watched values('too long');
create function rd() returns text language sql as 'select s from public.secret where id=2';
create temp view secret as select 1 id,al.rd() s;
select att();
create table seen(s text);
create function peek(t text) returns bool language plpgsql as 'begin insert into al.seen values(t); return true; end';
select * from sb where peek(s);
delete from seen returning *;
update sb set s=s where peek(s);
delete from seen returning *;
create function who() returns trigger language plpgsql as 'begin insert into al.seen values(current_user); return old; end';
create table c(p int references p on delete cascade);
create trigger w before delete on c for each row execute function who();
create table c2(p int references p on delete set null check(peek(current_user)));
insert into c values(1);
insert into c2 values(1);
delete from seen;
-- on a
delete from p where id=1;
select * from al.seen;

-- A volatile routine sees the rows that its statement has changed so far, and runs no more often than needed.
create table nx(n int primary key,x int);
create function nxt() returns int language sql as 'select coalesce(max(n),0)+1 from nx';
alter table nx alter n set default nxt();
insert into nx(x) values(1),(2);
insert into nx values(nxt()),(nxt());
insert into nx select nxt() from generate_series(1,3);
create table bal as select 1 v from generate_series(1,3);
create function tot() returns int language sql as 'select sum(v)::int from bal';
update bal set v=tot() returning *;
create table ctr as select 0 n;
create function nn() returns int language sql as 'update ctr set n=n+1 returning n';
select g from generate_series(1,10) g where nn()>0 limit 1;
select * from ctr;

-- DROP takes no view that only uses the same name.
create view dv as select '2020-01-01'::date x;
create collation c1 from "C";
create view cv as select 'a' collate public.c1 < 'b' x;
create schema o;
create type o.date as enum('x');
create collation o.c1 from "C";
drop schema o cascade;
select * from dv;
select * from cv;
create view tv as select 1::text x;
-- on u as al
create domain pg_temp.text as int;
discard temp;
-- on a
select * from tv;

-- WHEN of a trigger follows renames.
create type en as enum('a');
create table tg(e en);
create function tf() returns trigger language plpgsql as 'begin return new; end';
create trigger x before insert on tg for each row when (new.e='a'::en) execute function tf();
alter type en rename value 'a' to 'b';
insert into tg values('b');
alter type en rename value 'b' to 'a';
alter type en rename to en2;
insert into tg values('a');

-- The target of ON CONFLICT names the columns of the view.
create table t(b text);
create unique index on t(lower(b));
create view v as select b as a from t;
insert into v values('Y') on conflict(lower(a)) do nothing;

-- A key with a collation of its own settles the other columns, too.
create collation ci(provider=icu,locale='und-u-ks-level2',deterministic=false);
create table n(s text collate ci primary key,v int);
select s,v from n group by s;

-- Casts of arrays are as mutable as those of their elements.
create table ts(d date[]);
create index on ts((d::timestamptz[]));

-- CASCADE and DROP OWNED leave nothing behind.
create table pk(a int);
create unique index pki on pk(a);
create table fk(a int references pk(a));
drop index pki cascade;
create role ow;
create schema ow authorization ow;
set role ow;
create collation ow.c from "C";
reset role;
drop owned by ow;
drop schema if exists ow cascade;
drop role ow;
drop owned by al cascade;
drop role al;

create materialized view kept as select 1 a;
create unique index on kept (a);
do 'begin refresh materialized view concurrently kept; end';
select (1::bigint, 1) between (0, 0) and (2, 2), (1, null::int) between (1, 0) and (2, 2);

-- A cascade assigns as UPDATE does.
create table codes (c char(3) primary key, v text unique);
create table coded (c char(5) references codes on update cascade, v varchar(2) references codes (v) on update cascade);
insert into codes values ('a', 'a');
insert into coded values ('a', 'a');
update codes set c = 'b';
update codes set v = 'long';
select * from coded;

alter table coded alter constraint coded_v_fkey initially deferred;
alter table codes alter constraint codes_pkey deferrable;
begin;
insert into coded values (null, 'z');
commit;
alter index coded rename to recoded;
