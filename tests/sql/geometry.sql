create table t (id int primary key, p point, b box, c circle);
insert into t values (1, '(1,1)', '((0,0),(2,2))', '<(0,0),2>'), (2, '(2.0000001,2)', '(2,0),(3,4)', '((3,0),1)'),
    (3, '(-3,0.1)', ' 1 , 1.5 , 0.5 , 0.25 ', '(0.5,0.5),0.25'), (4, '(0,7)', '(0,0,2.0000001,2)', '0,0,2.0000001'),
    (5, '(9,-9)', point(5, 5), circle(point(5, 5), 0)), (6, null, null, null);
select *, b[0], b[1], b[2], area(b), width(b), height(b), center(b), @@ b, area(c), radius(c), diameter(c), center(c), @@ c,
    to_json(b), to_json(c) from t order by id;
select p::box, b::point, b::circle, c::point, c::box, box(p), box(c), circle(b), point(b), point(c), box(p, '(0,3)'),
    b::text::box from t order by id;
select box('(1,2),(3,4)'), circle('1,2,3'), point('1,2'), box '(nan,1),(2,-inf)', circle '<(inf,0),nan>';

select x.b && y.b, x.b ?# y.b, x.b @> y.b, x.b <@ y.b, x.b ~= y.b, x.b << y.b, x.b >> y.b, x.b &< y.b, x.b &> y.b,
    x.b <<| y.b, x.b |>> y.b, x.b &<| y.b, x.b |&> y.b, x.b <^ y.b, x.b >^ y.b, x.b = y.b, x.b < y.b, x.b <= y.b,
    x.b > y.b, x.b >= y.b, x.b # y.b, x.b <-> y.b, bound_box(x.b, y.b) from t x, t y order by x.id, y.id;
select x.c && y.c, x.c @> y.c, x.c <@ y.c, x.c ~= y.c, x.c << y.c, x.c >> y.c, x.c &< y.c, x.c &> y.c, x.c <<| y.c,
    x.c |>> y.c, x.c &<| y.c, x.c |&> y.c, x.c = y.c, x.c <> y.c, x.c < y.c, x.c <= y.c, x.c > y.c, x.c >= y.c,
    x.c <-> y.c from t x, t y order by x.id, y.id;
select x.b @> y.p, y.p <@ x.b, x.b <-> y.p, y.p <-> x.b, x.b + y.p, x.b - y.p, x.b * y.p, x.b / y.p,
    x.c @> y.p, y.p <@ x.c, x.c <-> y.p, y.p <-> x.c, x.c + y.p, x.c - y.p, x.c * y.p, x.c / y.p
    from t x, t y order by x.id, y.id;

-- Equality compares areas, so a join cannot hash the values.
select x.id, y.id from t x join t y on x.b = y.b order by 1, 2;
select id, b from t where b = '(0,0),(8,0.5)' order by id;
select p, b, c, count(*) from t group by id order by id;
create view large as select id from t where b > '(0,0),(1,1)' and c && '<(0,0),1>' and (@@ b) <@ c;
select * from large order by id;

select array_agg(b order by id), array_agg(c order by id) from t;
select '{{(1,2),(3,4); null};{"0,0,1,1";5,6,7,8}}'::box[], '{"<(1,2),3>","4,5,6"}'::circle[];
select typname, typdelim, typlen from pg_type where typname in ('box', '_box', 'circle', '_circle') order by oid;

select box '(1,2)';
select box '((1,2),(3,4)';
select box '(1,2),(3,4) x';
select box '[1,2,3,4]';
select box '1e999,2,3,4';
select circle '';
select circle '<(1,2),-3>';
select circle '<(1,2),3';
select circle '(1,2,3)';
select area(box '0,0,1e200,1e200');
select circle '1,2,3' / point '0,0';
select b <> b from t;
select b = c from t;
select b from t order by b;
select distinct c from t;
select b from t union select b from t;
select greatest(c, c) from t;
create index on t (b);
