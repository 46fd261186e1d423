-- UPDATE and DELETE of pg_description by a superuser do what COMMENT does.
create table t (a int primary key, b int constraint positive check (b > 0));
create view v as select a from t;
create function f() returns int language sql as 'select 1';
create type mood as enum ('ok');
create view described as
    select pg_describe_object(classoid, objoid, objsubid) as object, description from pg_description
    where objoid > 16383 and classoid <> 'pg_namespace'::regclass order by 1;
comment on table t is 'table';
comment on column t.a is 'column';
comment on constraint positive on t is 'check';
comment on constraint t_pkey on t is 'key';
comment on index t_pkey is 'index';
comment on view v is 'view';
comment on function f is 'function';
comment on type mood is 'type';
update pg_description set description = upper(description) where objoid > 16383 and classoid <> 'pg_namespace'::regclass;
select * from described;
select obj_description('t'::regclass), col_description('t'::regclass, 1), obj_description('f'::regproc, 'pg_proc');

-- A comment moves with its key.
update pg_catalog.pg_description d set objsubid = 2 where d.objoid = 't'::regclass and d.objsubid = 1;
select col_description('t'::regclass, 1), col_description('t'::regclass, 2);
update pg_description set description = c.relname from pg_class c where c.oid = objoid and c.relname in ('v', 't_pkey');
prepare described_as (text, oid) as update pg_description set description = $1 where objoid = $2;
execute described_as('prepared', 'mood'::regtype::oid);
do $$ begin update pg_description set description = 'in a block' where objoid = 'f'::regproc; raise notice '%', found; end $$;
select * from described;
update pg_description set description = null where objoid = 'v'::regclass;
update pg_description set description = 'none' where objoid = 0;
-- any message
update pg_description set objoid = 't'::regclass where objoid = 'v'::regclass;

-- A row may describe no object.
update pg_description set objoid = 't'::regclass where objoid = 'f'::regproc;
select obj_description('f'::regproc, 'pg_proc'), obj_description('t'::regclass, 'pg_class');
select classoid::regclass, objsubid, description from pg_description where objoid = 't'::regclass order by 1, 2;
update pg_description set objoid = 'f'::regproc where objoid = 't'::regclass and classoid = 'pg_proc'::regclass;
select obj_description('f'::regproc, 'pg_proc'), count(*) from pg_description where objoid = 't'::regclass;

begin;
delete from pg_description using pg_constraint k where k.oid = objoid and k.conrelid = 't'::regclass;
select count(*) from described;
-- on b
select count(*) from described;
-- on a
rollback;
begin read only;
delete from pg_description where objoid = 'v'::regclass;
rollback;
delete from pg_description where objoid = 't'::regclass;
select * from described;

create role description_clerk login;
-- on c as description_clerk
update pg_description set description = 'mine' where objoid = 'v'::regclass;
delete from pg_description where objoid = 'v'::regclass;
-- on a
drop role description_clerk;
