-- The rank that a row would have in its group.
create table scores (team int, points int, name text collate "C");
insert into scores values (1, 1, 'a'), (1, 3, 'B'), (1, 3, 'c'), (1, 3, 'c'), (1, null, null), (1, null, 'd'), (2, 7, 'e'), (2, 2, null);
select p, rank(p) within group (order by points), dense_rank(p) within group (order by points desc),
    percent_rank(p) within group (order by points nulls first), cume_dist(p) within group (order by points desc nulls last)
    from scores, unnest(array[0, 3, 4, 9, null]) p group by p order by p;
select team, rank(3, 'c') within group (order by points, name desc), dense_rank(4, 'a') within group (order by points nulls first, name),
    cume_dist(2.5) within group (order by points) filter (where name > 'B') from scores group by rollup (team) order by team;
select rank('a') within group (order by name), rank('a') within group (order by name collate "en-x-icu") from scores;
select rank(1) within group (order by points), dense_rank(1) within group (order by points),
    percent_rank(1) within group (order by points), cume_dist(1) within group (order by points) from scores where false;
select rank(team) within group (order by points) from scores;
select rank(1, 2) within group (order by points) from scores;
select rank(1) within group (order by name) from scores;
select rank(1) within group (order by points) over () from scores;
