-- Frames that leave out the current row, its peers, or both.

create table t (id int primary key, k int);
insert into t values (1, 1), (2, 1), (3, 2), (4, 4), (5, 4), (6, 4), (7, null);

select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k range between 1 preceding and 2 following exclude current row);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k groups between 1 following and 2 following exclude current row);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by id rows 2 preceding exclude current row);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k range current row exclude current row);

select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k range between 1 preceding and 2 following exclude group);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k groups between 1 following and 2 following exclude group);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by id rows 2 preceding exclude group);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k range current row exclude group);

select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k range between 1 preceding and 2 following exclude ties);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k groups between 1 following and 2 following exclude ties);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by id rows 2 preceding exclude ties);
select id, sum(id) over w, max(id::text) over w, first_value(k) over w, last_value(k) over w, nth_value(k, 2) over w from t
    window w as (order by k range current row exclude ties);

select count(*) over (order by k range current row), count(*) over (order by k range current row exclude ties) from t;
