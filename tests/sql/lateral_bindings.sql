-- A subquery above a lateral join reads the same outer columns as the join's right side, which is still running.

create table c (id int, lim int, got int);
create table card (c int, amt int);
create table cash (c int, amt int);
insert into c values (1, 50), (2, 50), (3, 50), (4, 5);
insert into card values (1, 10), (2, 10), (3, 10);
insert into cash values (2, 200), (4, 6);

select id, amt, exists (select from card where card.c = c.id)
from c left join lateral (select amt from card where card.c = c.id
                union all select amt from cash where cash.c = c.id) p on amt > lim;

select id, p.amt, q.n
from c left join lateral (select amt from card where card.c = c.id
                union all select amt from cash where cash.c = c.id) p on amt > lim,
  lateral (select count(*) + random()::int * 0 as n from card where card.c <= c.id) q;

update c as target set got = x.amt + x.n
from (select id, amt, (select count(*) from card where card.c = c.id) as n
      from c left join lateral (select amt from card where card.c = c.id
                      union all select amt from cash where cash.c = c.id) p on amt > lim) x
where x.id = target.id returning target.*;

create table o (x int);
create table k (y int);
insert into o values (null), (1), (-1), (2), (300);
insert into k select generate_series(1, 300);
select x, y, v, (select o.x) from o left join lateral (select y, o.x as v from k) l on y = o.x;
