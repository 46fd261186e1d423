-- Cursors compute rows as they are fetched. Many of these queries would never end otherwise.

create table t (a int primary key, b text);
insert into t select g, 'r' || g from generate_series(1, 20000) g;
create table marks (a int primary key);
create sequence s;
create view endless as select generate_series(a, 1000000000000000) as n from t where a = 1;
set statement_timeout = '30s';

begin;
declare c cursor for select n from endless;
declare d cursor for select 1 from t x, t y, t z;
declare e cursor for with recursive r(n) as (select 1 union all select n + 1 from r) select n from r;
fetch 2 from c;
fetch 2 from d;
fetch 2 from e;
move 50000 in c;
move 5000 in e;
close d;
fetch 2 from c;
fetch absolute 6000 from e;
commit;

-- DECLARE computes nothing, a fetch little more than it gives, and CLOSE nothing.
begin;
declare small cursor for select nextval('s');
declare c cursor for select nextval('s') from t;
select nextval('s');
fetch 3 from c;
close c;
select currval('s') < 5000;
commit;

-- Going back, with SCROLL and without.
begin;
declare c scroll cursor for select n from endless;
fetch absolute 5000 from c;
fetch absolute 9000 from c;
fetch relative -8000 from c;
fetch backward 2 from c;
declare d cursor for select * from t order by a;
move 5000 in d;
delete from t where a % 2 = 0;
move 5000 in d;
fetch prior from d;
fetch relative -9001 from d;
fetch last from d;
declare e cursor for select * from t order by a;
move 5000 in e;
move all in e;
fetch backward 2 from e;
move backward all in e;
fetch 2 from e;
rollback;

-- The snapshot is that of DECLARE, with the transaction's writes until then.
begin;
update t set b = 'before' where a % 3 = 0;
declare c no scroll cursor for select a, b, (select b from t y where y.a = x.a + 1) from t x order by a;
declare late cursor for select count(*), min(b) from t;
savepoint x;
update t set b = 'after' where a > 4000;
fetch 3 from c;
move 5000 in c;
fetch 3 from c;
rollback to x;
delete from t where a between 9000 and 11000;
-- on b
insert into t values (20001, 'another');
checkpoint;
-- on a
move 5000 in c;
fetch 3 from c;
move all in c;
fetch late;
rollback;

-- An error comes after the good rows, and ends the cursor.
begin;
declare c cursor with hold for select 10 / (7000 - n) from endless;
move 6997 in c;
fetch 2 from c;
savepoint x;
fetch 1 from c;
rollback to x;
fetch 1 from c;
rollback to x;
commit;
fetch 1 from c;

-- The time limit is that of the fetch, and leaves other cursors alone.
begin;
declare c cursor for select n from endless where n < 3;
declare d cursor for select n from endless;
fetch 2 from c;
fetch 1 from d;
savepoint x;
set local statement_timeout = '100ms';
fetch 1 from c;
rollback to x;
fetch absolute 9000 from d;
fetch 1 from c;
rollback;

-- The commit computes the rest of a held cursor, and fails with it.
alter sequence s restart;
begin;
declare h no scroll cursor with hold for select nextval('s') from t;
declare k cursor with hold for select a from t order by a;
move 3000 in h;
move 3000 in h;
move 3000 in k;
move 3000 in k;
select currval('s') < 10000;
commit;
select currval('s');
fetch 2 from h;
move all in h;
fetch first from k;
fetch last from k;
close all;
begin;
insert into marks values (0);
declare h cursor with hold for select 10 / (7000 - n) from endless;
fetch 1 from h;
commit;
select * from marks;

-- SERIALIZABLE counts what a later fetch has read.
begin isolation level serializable;
declare c cursor for select * from t order by a;
fetch 1 from c;
insert into marks values (1);
fetch absolute 15000 from c;
-- on b
begin isolation level serializable;
select * from marks;
update t set b = 'skew' where a = 15000;
commit;
-- on a
-- any message
commit;

-- The session ends with a cursor paused.
begin;
declare c cursor for select n from endless;
fetch 1 from c;

-- The first rows come without a thread; later fetches go on behind them, wherever a block of rows ended.
create table paged (a int primary key, b text);
insert into paged select g, nullif('r' || g % 3, 'r0') from generate_series(1, 9000) g;
begin;
declare one no scroll cursor for select a, b from paged order by a;
declare pair cursor for select x.a, y.b from paged x join paged y on y.a = x.a + 1 order by x.a;
declare failing cursor for select a, 1 / (a - 40) from paged order by a;
declare held cursor with hold for select a, b from paged order by a;
fetch 3 from one;
fetch 10 from pair;
fetch 2 from failing;
fetch 5 from held;
delete from paged where a < 100;
fetch 20 from one;
fetch 200 from pair;
move all in one;
savepoint before_error;
fetch 30 from failing;
fetch 30 from failing;
rollback to before_error;
commit;
fetch 20 from held;
fetch absolute 2 from held;
move all in held;
close held;
