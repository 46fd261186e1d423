-- ORDER BY … USING finds a user-defined operator as any expression does, and such an operator cannot order.
create type score as (points int);
create function beats(score, score) returns boolean language sql as 'select $1.points > $2.points';
create operator < (leftarg = score, rightarg = score, function = beats);
create table scores (s score, n int);
insert into scores values (row(1), 1), (row(2), 2);
select s from scores order by s using <;
select s from scores order by 1 using operator(public.<);
select array_agg(s order by s using <) from scores;
select rank() over (order by s using <) from scores;
select mode() within group (order by s using <) from scores;
select s from scores order by s using >;
select s from scores order by s using operator(pg_catalog.<);
select n from scores order by n using <;
