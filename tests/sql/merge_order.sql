-- MERGE changes rows in the order of its source, whichever clause takes them.
create table t (n serial, k int primary key, v text);
merge into t using generate_series(1, 5) s on k = s
when not matched and s % 2 = 0 then insert (k, v) values (s, 'even')
when not matched then insert (k, v) values (s, 'odd');
select * from t order by k;

create table log (n serial, what text, k int, seen bigint);
create function note() returns trigger language plpgsql as $$
begin
    insert into log (what, k, seen) values (tg_when || ' ' || tg_op, coalesce(new.k, old.k), (select count(*) from t));
    return coalesce(new, old);
end $$;
create trigger a before insert or update or delete on t for each row execute function note();
create trigger b after insert or update or delete on t for each row execute function note();
create trigger c before insert or update or delete on t execute function note();
create trigger d after insert or update or delete on t execute function note();
merge into t using generate_series(3, 7) s on k = s * (s % 4)
when matched and s = 5 then delete
when matched then update set v = v || s
when not matched and s = 4 then do nothing
when not matched then insert (k, v) values (s + 10, 'new');
merge into t using (values (1, 'u'), (20, 'i'), (2, 'd'), (21, 'i'), (3, 'u')) s (k, op) on t.k = s.k
when matched and op = 'd' then delete
when matched then update set v = op
when not matched then insert (k, v) values (s.k, op);
select * from log order by n;
select * from t order by k;
merge into t using (values (1, 'u'), (1, 'd')) s (k, op) on t.k = s.k
when matched and op = 'd' then delete when matched then update set v = op;

-- A WHEN condition sees what the rows before it have changed.
create table seats (k int primary key);
create function taken() returns bigint language sql as 'select count(*) from seats';
merge into seats using generate_series(1, 5) s on k = s when not matched and taken() < 3 then insert values (s);
select * from seats order by k;
