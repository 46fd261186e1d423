-- Foreign keys from and to partitioned tables.
create table pk (id int primary key, v text) partition by range (id);
create table pk1 partition of pk for values from (0) to (10);
create table pk2 (v text, id int not null);
alter table pk attach partition pk2 for values from (10) to (20);
create table fk (id int, ref bigint references pk on update cascade on delete cascade) partition by range (ref);
create table fk1 partition of fk for values from (0) to (5);
create table fk2 (ref bigint, id int);
insert into fk2 values (11, 0);
alter table fk attach partition fk2 default;
insert into pk values (1), (2), (3), (11), (12);
alter table fk attach partition fk2 default;
insert into fk values (1, 1), (2, 2), (3, 12), (4, null);
insert into fk values (5, 4);
insert into fk values (5, 5000000000);
update pk set id = 15 where id = 1;
update pk2 set id = 16 where id = 12;
delete from pk1 where id = 2;
select tableoid::regclass, * from fk order by id;
create table plain (ref int references pk deferrable initially deferred);
insert into plain values (3);
-- any message
delete from pk where id = 3;
begin;
delete from pk1 where id = 3;
insert into pk values (3);
commit;
-- any message
alter table pk detach partition pk1;
drop table pk1;
truncate pk1;
alter table fk1 drop constraint fk_ref_fkey;
alter table fk detach partition fk2;
delete from pk where id = 11;
select * from fk2 order by id;
alter table fk drop constraint fk_ref_fkey;
insert into fk values (9, 4);
truncate pk cascade;
drop table pk cascade;

-- Row triggers fire on the partitions, and statement triggers on the named table.
create table t (k int, v text) partition by list (k);
create table t1 partition of t for values in (1);
create table fired (n serial, line text);
create function note_row() returns trigger language plpgsql as $$ begin
    insert into fired (line) values (concat_ws(' ', tg_name, tg_when, tg_op, tg_table_name, old, new));
    if new.v = 'skip' and tg_op = 'INSERT' then return null; end if;
    if new.v = 'jump' then new.k := 3 - new.k; end if;
    return coalesce(new, old);
end $$;
create function note_rows() returns trigger language plpgsql as $$ begin
    insert into fired (line) select concat_ws(' ', tg_name, tg_table_name, string_agg(changed::text, ' ' order by v)) from changed;
    return null;
end $$;
create trigger early before insert or update or delete on t for each row execute function note_row();
create trigger late after insert or update of v or delete on t for each row execute function note_row();
create trigger whole after update on t referencing new table as changed execute function note_rows();
create trigger unused after update on t1 referencing new table as changed execute function note_rows();
create table t2 (v text, k int);
alter table t attach partition t2 for values in (2);
insert into t values (1, 'a'), (2, 'b'), (2, 'skip');
insert into t values (1, 'jump');
update t set k = k where v = 'b';
update t set v = 'c' where v = 'b';
update t set k = 2 where v = 'a';
update t set k = 1, v = 'skip' where v = 'c';
drop trigger early on t1;
alter trigger early on t rename to first;
alter table t disable trigger late;
delete from t returning *;
select line from fired order by n;
alter table t detach partition t1;
select tgrelid::regclass, tgname, tgenabled, tgparentid <> 0 from pg_trigger where tgrelid in ('t'::regclass, 't1'::regclass, 't2'::regclass);
drop function note_row, note_rows cascade;

-- Privileges and policies are those of the named table.
create role partition_clerk;
grant select, insert, update on t to partition_clerk;
alter table t enable row level security;
create policy visible on t using (v <> 'secret');
insert into t values (2, 'secret');
set role partition_clerk;
insert into t values (2, 'open');
update t set v = 'secret';
select * from t;
select * from t2;
reset role;
drop table t;
drop role partition_clerk;

-- Each referential action fires the triggers of its own columns.
create table port (id int primary key);
create table trip (k int primary key, a int references port on delete set null, b int references port on delete set null deferrable)
    partition by list (k);
create table trip_1 partition of trip for values in (1);
create table trip_2 (k int primary key, a int, b int constraint adopted references port on delete set null deferrable);
alter table trip attach partition trip_2 for values in (2);
create table trip_log (fired name);
create function log_trip() returns trigger language plpgsql as $$begin insert into trip_log values (tg_name); return null; end$$;
create trigger of_a after update of a on trip for each row execute function log_trip();
create trigger of_b after update of b on trip_1 for each row execute function log_trip();
insert into port values (1);
insert into trip values (1, 1, 1);
delete from port;
select * from trip_log order by 1;
-- SET CONSTRAINTS reaches a copy with another name.
begin;
set constraints trip_b_fkey deferred;
insert into trip values (2, null, 9);
rollback;
-- ON CONFLICT cannot move a row, even if a trigger would discard it.
create trigger discards before insert on trip_2 for each row execute function log_trip();
insert into trip values (1) on conflict (k) do update set k = 2;
select * from trip;
