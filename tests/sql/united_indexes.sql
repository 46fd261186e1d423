-- An OR over different columns reads an index for each side. Rows that several sides find come once.
create table person (id int primary key, mail text unique, phone int, born date, team int, note text);
create index on person (phone);
create index on person (born, team);
create index on person (lower(note));
insert into person select i, nullif('m' || i, 'm7'), nullif(i % 1000, 3), date '2000-01-01' + i % 900, i % 7, 'N' || i % 500 from generate_series(1, 3000) i;
create table pair (a int, b text, x int, y int, primary key (b, a));
create index on pair (x);
create index on pair (y);
insert into pair select i % 50, 'b' || i / 50, i, 3000 - i from generate_series(1, 3000) i;
analyze;

select id from person where id = 5 or mail = 'm9' or phone = 5;
select id, mail from person where mail = 'm7' or id = 7 or phone = null;
select count(*), sum(id) from person where phone in (1, 2, 3) or (born = '2000-01-02' and team > 2) or id between 10 and 12;
select id from person where (lower(note) = 'n4' or mail = 'm8') and team < 5 order by id desc limit 4;
select a, b from pair where x = 100 or y = 2900 or y = 5;
select p.id, q.id from person p left join person q on q.team = p.team and (q.id = 8 or q.phone = 9) where p.id = 1 or p.mail = 'm3';
select id from person p where id < 4 and exists (select from pair where (x = 1 or y = 2998) and a = p.id);
select id from person where id < 4 and id not in (select phone from person where id = 2 or mail = 'm3');
prepare either(int, text) as select id from person where phone = $1 or mail = $2;
execute either(4, 'm4');
execute either(null, 'm11');
execute either(5, null);

begin;
select id from person where id = 1 or phone = 1 for update;
update person set team = team + 100, phone = phone + 1 where id = 1001 or phone = 1 returning id, team;
delete from pair where x = 1 or y = 2999 or y = 1 returning x;
declare c cursor for select id from person where id = 20 or mail = 'm20' for update;
fetch c;
update person set note = 'under the cursor' where current of c;
-- on b
-- waits
update person set team = team + 1 where id = 1 or phone = 1 returning id, team;
-- on a
commit;
-- on b
select id, team, note from person where team > 50 or id = 20;
