-- REFERENCING OLD TABLE and NEW TABLE, and constraint triggers in the catalog.
create table parents (id int primary key);
create table t (id int primary key, gone int, parent int references parents on delete cascade, v text);
alter table t drop column gone;
create table history (id int, v text);
create function told() returns trigger language plpgsql as $$
begin
  if tg_op = 'INSERT' then
    insert into history select id, v from added;
    execute 'insert into history select id + $1, v from added' using 100;
    raise notice 'added %', (select json_agg(a order by id) from added a);
  elsif tg_op = 'UPDATE' then
    raise notice 'changed %', (select string_agg(o.v || '>' || added.v, ',' order by id) from removed o join added using (id));
  else
    delete from history h using removed r where r.id = h.id;
    raise notice '% removed %', tg_level, (select count(*) from removed);
  end if;
  return null;
end $$;
create trigger i after insert on t referencing new table as added execute function told();
create trigger u after update on t referencing old table removed new table added for each statement execute function told();
create trigger d after delete on t referencing old table as removed execute function told();
insert into parents values (1), (2), (3);
insert into t values (1, 1, 'a'), (2, 2, 'b'), (4, 3, null), (5, 3, null);
update t set v = upper(v);
update t set v = v where false;
insert into t values (1, 1, 'x'), (3, 3, 'c') on conflict (id) do update set v = excluded.v;
delete from parents where id < 3;
create trigger r after delete on t referencing old table as removed for each row execute function told();
delete from t where id > 3;
select * from history order by id;
select pg_get_triggerdef(oid), tgoldtable, tgnewtable from pg_trigger where not tgisinternal order by tgname;
create trigger x before insert on t referencing new table as a execute function told();
create trigger x after insert on t referencing old table as a execute function told();
create trigger x after insert or update on t referencing new table as a execute function told();
create trigger x after update of v on t referencing new table as a execute function told();
create trigger x after update on t referencing new table as a old table as a execute function told();
create constraint trigger c after insert on history initially deferred for each row execute function told();
select conname, contype, condeferred, pg_get_constraintdef(c.oid) from pg_constraint c join pg_trigger on tgconstraint = c.oid where contype = 't';
