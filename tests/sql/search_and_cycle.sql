-- SEARCH orders a recursive query, and CYCLE ends it.
create table edge (f int, t int, label varchar(9));
insert into edge values (1, 2, 'a b'), (1, 3, null), (2, 3, 'c'), (3, 4, 'd');
with recursive walk as (select * from edge where f = 1 union all select e.* from edge e join walk w on e.f = w.t)
    search depth first by t, label set place
select * from walk order by place;
with recursive walk (x, y) as (select f, t from edge union select f, t from walk, edge where f = y)
    search breadth first by x, y set place
select * from walk order by place;
insert into edge values (4, 1, 'back');
with recursive walk as (select * from edge where f = 1 union all select e.* from walk w join edge e on e.f = w.t)
    cycle f, label set looped using path
select * from walk order by path;
create view walks as
with recursive walk as (select f, t from edge where f = 2 union all select e.f, e.t from walk w, edge e where e.f = w.t)
    search breadth first by t set place cycle t set mark to 'Y' default 'N' using path
select f, t, mark, place::text, path::text from walk;
select * from walks order by path;
with recursive r as (select 0 as n union all select (n + 1) % 3 from r where not seen) cycle n set seen using path
select * from r order by path;
with recursive r as (select null::int as n union all select * from r) cycle n set seen to 1 default 0.5 using path
select * from r order by path;
with recursive r as (select 1 as n union all select 2) cycle n set seen using path select * from r;
with r as (select 1 as n) search depth first by n set s select * from r;
with recursive r as (select 1 as n union select n from r) search depth first by m set s select * from r;
with recursive r as (select 1 as n union select n from r) search depth first by n, n set s select * from r;
with recursive r as (select 1 as n union select 1 from r) search depth first by n set n select * from r;
with recursive r as (select 1 as n union select n from r) cycle n set seen to true default 5 using path select * from r;
with recursive r as (select 1 as n union select n from (table r) s) cycle n set seen using path select * from r;
