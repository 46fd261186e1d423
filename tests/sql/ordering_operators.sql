-- ORDER BY … USING does not take a user's operator for the built-in one with its symbol.
create schema reversed;
create function reversed.less(int, int) returns bool language sql as 'select $1 > $2';
create operator reversed.< (leftarg = int, rightarg = int, function = reversed.less);
create table t (n int);
insert into t values (1), (2);
select n from t order by n using operator(reversed.<);
select array_agg(n order by n using operator(reversed.<)) from t;
select n, rank() over (order by n using operator(reversed.<)) from t;
select array_agg(n order by n using operator(pg_catalog.>)), array_agg(n order by n using <) from t;
