-- Triggers: which fire, in which order, and what they see.
create table seen (n serial, what text);
create function told() returns setof text language sql as 'with gone as (delete from seen returning *) select what from gone order by n';
create table parent (id int primary key, v text, size int generated always as (length(v)) stored);
create table child (id int primary key, v text, parent int references parent on delete cascade on update cascade);
create function note() returns trigger language plpgsql as $$
begin
    insert into seen (what) values (concat_ws(' ', tg_name, tg_table_name, tg_when, tg_level, tg_op, tg_nargs, tg_argv[0], old.id, old.v, new.id, new.v, pg_trigger_depth()));
    return coalesce(new, old);
end $$;
create function shout() returns trigger language plpgsql as $$
begin
    if new.v = 'skip' then return null; end if;
    new.v := upper(new.v) || '!';
    return new;
end $$;
do $$ declare t text; w text; begin
    foreach t in array '{parent,child}'::text[] loop foreach w in array '{before,after}'::text[] loop
        execute format('create trigger %s_row %1$s insert or update or delete on %I for each row execute function note(x, 1)', w, t);
        execute format('create trigger %s_all %1$s insert or update or delete or truncate on %I execute function note()', w, t);
    end loop; end loop;
end $$;
create trigger a_shout before insert or update of v on parent for each row execute function shout();
insert into parent values (1, 'a'), (2, 'skip'), (3, 'c') returning *;
insert into child values (1, 'x', 1), (2, 'y', 1), (3, 'z', 3);
select told();
insert into parent values (1, 'b'), (4, 'd') on conflict (id) do update set v = excluded.v returning *;
select told();
update parent set id = id + 10 where id = 3;
update parent set v = 'none' where false;
select told();
delete from parent where id = 1;
select told();
truncate parent cascade;
select told();

alter table parent disable trigger user;
create trigger changed after update on parent for each row when (old.* IS DISTINCT FROM new.*) execute function note();
create trigger long after insert on parent for each row when (length(new.v) > 2) execute function note();
insert into parent values (1, 'a'), (2, 'long');
update parent set v = 'a';
alter table parent enable replica trigger after_all;
set session_replication_role = replica;
insert into parent values (3, 'replica');
reset session_replication_role;
select told();
alter trigger long on parent rename to longer;
comment on trigger longer on parent is 'for long ones';
select tgname, tgtype, tgenabled, tgnargs, tgattr, tgargs, tgfoid::regproc::text, pg_get_triggerdef(oid), obj_description(oid, 'pg_trigger')
from pg_trigger where tgrelid = 'parent'::regclass and not tgisinternal order by 1;
create trigger longer after insert on parent execute function note();
create trigger bad after insert on parent for each row when (old.id = 1) execute function note();
create trigger bad after insert on parent execute function told();
drop trigger nosuch on parent;
drop trigger if exists nosuch on parent;
drop function shout;
drop function shout cascade;
alter table parent drop column size;
alter table parent alter v type varchar;
alter table parent drop column v;
alter table child alter v type varchar(9);
select told();

-- Deferred ones.
create table late (id int, v text);
create constraint trigger at_commit after insert on late initially deferred for each row execute function note();
begin;
insert into late values (1);
savepoint s;
insert into late values (2);
set constraints at_commit immediate;
select what from seen order by n;
rollback to s;
select told();
commit;
select told();

-- A trigger that changes the row it was fired for, or its table.
create table counter (id int primary key, v int);
insert into counter values (1, 0), (2, 0);
create function meddle() returns trigger language plpgsql as $$ begin execute tg_argv[0]; return old; end $$;
create trigger m before delete on counter for each row execute function meddle('update counter set v = v + 1');
delete from counter;
create or replace trigger m before delete on counter for each row execute function meddle('alter table counter add w int');
delete from counter;
drop trigger m on counter;

-- The statements of a trigger take new snapshots; no update is lost for that.
create function gate() returns trigger language plpgsql as $$ begin perform pg_advisory_xact_lock(7); perform from seen; return new; end $$;
create trigger g before update on counter for each row when (old.id = 1) execute function gate();
begin;
select pg_advisory_xact_lock(7);
-- on b
-- waits
update counter set v = v + 1;
-- on a
update counter set v = v + 10 where id = 2;
commit;
-- on b
select * from counter order by id;
