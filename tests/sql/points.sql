create table t (id int, p point, ps point[]);
insert into t values (1, ' ( 1.5 , -2 ) ', '{"(1,2)"}'), (2, '3,4', null), (3, point(0.1, 1e10), array[point '(nan,inf)']);
select *, p[0], p[1], p[2], p <-> '(1,1)', to_json(p) from t order by p <-> point(0, 0);
select a.p + b.p, a.p - b.p, a.p * b.p, a.p / b.p, a.p ~= b.p, a.p <> b.p, a.p << b.p, a.p |>> b.p, a.p ?- b.p, slope(a.p, b.p)
    from t a, t b order by a.id, b.id;
select point '(1,2';
select point '1,2,3';
select point '1,2' / point '0,0';
select p = p from t;
select p from t order by p;
select p from t union select p from t;
create index on t (p);
