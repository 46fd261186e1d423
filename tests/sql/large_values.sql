-- Values of more than 2 kB are stored apart from their rows. No statement may notice that.

create function noise(seed int, n int) returns text language sql immutable
    as $$ select string_agg(md5((seed * 1000 + g)::text), '' order by g) from generate_series(1, n) g $$;
create table page (id int primary key, state int not null check (state < 100), title text, body text, exact numeric,
                   doc jsonb, tags int[], note text);
create index on page (state);
insert into page select g, 0, 't' || g, noise(g, 60 * g), 10::numeric ^ (20 * g) + 0.5, jsonb_build_object('k', repeat('ab', 700 * g)),
    array(select generate_series(1, 300 * g)), case when g % 2 = 0 then 'n' end from generate_series(1, 8) g;
create view digest as select id, state, md5(page::text) from page order by id;
table digest;
select id, title, exact, note from page order by id desc;
select id, md5(doc::text), exact, note from page where state = 0 order by id;
select a.id, length(b.body) from page a join page b on b.id = a.id + 1 where a.tags[900] = 900 order by 1;

-- Changes keep, replace, shorten and move values.
update page set state = state + 1;
update page set state = 2 where id = 3 returning md5(body);
update page set state = b.id, note = b.body from page b where b.id = page.id + 6;
update page set body = left(body, 4001), doc = null where id = 8;
update page set body = 'short', title = body where id = 7;
update page set id = id + 100 where id = 6;
update page set state = 100 where id = 5;
update page set state = null where id = 5;
insert into page (id, state, body) values (4, 9, noise(9, 200)) on conflict (id) do update set note = excluded.body;
merge into page using (values (3), (9)) v (n) on id = n when matched then update set state = 7
    when not matched then insert (id, state, body) values (n, 0, noise(n, 500));
with gone as (delete from page where id = 2 returning *) select md5(gone::text) from gone;
table digest;

-- Savepoints and cursors see the values of their time.
begin;
update page set body = noise(20, 300) where id = 5;
declare c cursor for select md5(body) from page where id >= 4 order by id;
savepoint s;
update page set body = noise(21, 100) where id = 5;
delete from page where id = 4;
fetch all c;
rollback to s;
update page set state = 3 where id = 5;
commit;
table digest;

-- A writer that waits keeps the value that the other one has written.
begin;
update page set body = noise(22, 400) where id = 5;
-- on b
-- waits
update page set state = 4 where id = 5;
-- on a
commit;
-- on b
table digest;
begin isolation level repeatable read;
select count(*) from page;
-- on a
update page set body = noise(23, 90) where id = 5;
-- on b
table digest;
update page set state = 5 where id = 5;
rollback;

-- A function reads a row that its statement has merged with a version from after the snapshot.
-- on a
create function body_of(n int) returns text language sql as 'select md5(body) from page where id = n';
begin;
update page set body = noise(24, 400) where id = 5;
-- on b
-- waits
insert into page (id, state) values (5, 0) on conflict (id) do update set state = 6 returning body_of(id);
-- on a
commit;

-- Indexes, generated columns and triggers read values that the statement does not mention.
-- on b
create index on page (state, md5(body)) where length(doc::text) > 3000;
create index on page using gin (tags);
update page set state = 11;
select id from page where state = 11 and md5(body) = md5(noise(24, 400)) and length(doc::text) > 3000;
delete from page where id = 106;
select id from page where tags @> '{1700}' order by id;
alter table page add size int generated always as (length(note) + state) stored;
update page set state = 12;
create function copy_length() returns trigger language plpgsql as 'begin new.exact := length(old.title); return new; end';
create trigger t before update on page for each row execute function copy_length();
update page set state = 13;
drop trigger t on page;
table digest;
drop view digest;
alter table page drop body, add later text default repeat('d', 3000);
update page set state = 14 where id < 6;
select id, md5(page::text) from page order by id;

-- Partitions can have another order of columns.
create table log (k int, a text, b text) partition by list (k);
create table log_1 partition of log for values in (1);
create table log_2 (b text, k int, a text);
alter table log attach partition log_2 for values in (2);
insert into log select g, noise(g, 100), noise(-g, 200) from generate_series(1, 2) g;
update log set k = 3 - k;
select k, md5(a) from log order by k;

-- A long scan finds a large value after many small ones.
create table sparse (id int primary key, t text);
insert into sparse select g, case g when 2900 then noise(1, 100) else '' end from generate_series(1, 3000) g;
select sum(length(t)), (select sum(length(t)) from sparse where id <= 2900) from sparse;

-- A user's bytes stay as they are, even if they equal the marks of the format.
create table marks (k bytea primary key, n int unique, v bytea, w bytea);
insert into marks values ('\x02ffff4c' || repeat('k', 60)::bytea, 1, '\xfffe3c6661723efd', repeat('w', 5000)::bytea);
update marks set n = 2;
select k, v, md5(w) from marks where n = 2;
update marks set w = v;
table marks;
