-- UPDATE and DELETE of the row that a cursor is on.
create table t (gone int, a int, b text, n int, primary key (b, a));
alter table t drop column gone;
create table u (id int primary key, n int);
insert into t select i, 'a rather long key, number ' || i, i from generate_series(1, 5) i;
insert into u values (1, 10), (2, 20);
prepare bump as update t set n = n + 100 where current of c returning n;
execute bump;

begin;
declare c cursor for select n from t;
savepoint s;
execute bump;
rollback to s;
fetch 2 from c;
execute bump;
execute bump;
fetch c;
update t as x set n = 7 where current of c returning *;
fetch c;
update t as x set n = 8 where current of c returning *;
fetch backward 3 from c;
delete from t where current of c;
delete from t where current of c;
savepoint s;
delete from u where current of c;
rollback to s;
move all in c;
execute bump;
rollback to s;
commit;
select * from t;

begin;
declare j cursor for select t.n, u.n from t join u on u.id = t.a order by -a for update;
fetch j;
update u set n = t.n from t where current of j;
delete from t where current of j returning a;
declare g cursor for select count(*) from t;
fetch g;
delete from t where current of g;
rollback;

declare h cursor with hold for select n from u;
fetch h;
delete from u where current of h;
select name, is_holdable, is_binary, is_scrollable, creation_time <= now() from pg_cursors where name <> '';
close h;

-- The same DECLARE again finds the table as it is now.
begin;
declare c cursor for select * from u;
fetch all from c;
close c;
alter table u add column m int default 1;
declare c cursor for select * from u;
fetch all from c;
rollback;
