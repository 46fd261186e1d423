-- Named and VARIADIC arguments of built-in functions, and CASE over a volatile subject.
select make_interval(days => 1), make_interval(1, secs => 1.5, hours := 2), make_date(day => 3, year => 2020, month => 2);
select make_interval(dais => 1);
select make_interval(1, years => 1);
select make_interval(days => 1, 2);
select make_date(day => 3);
select abs(x => 1);
select jsonb_path_query('[1,2,3]', '$[*] ? (@ > $n)', vars => '{"n": 1}'), jsonb_path_exists('{}', 'strict $.a', silent => true);
select jsonb_set('{}', '{a}', '1', create_if_missing => false), jsonb_insert('[1]', '{0}', '2', insert_after => true);
select concat(variadic a), concat_ws('-', variadic a), num_nulls(variadic a), json_build_array(variadic a), jsonb_build_object(variadic a)
from (values (array[1, 2, 3, null]), ('{}'), (null)) v (a);
select format('%s and %L', variadic array['a', 'b']), format('plain', variadic null::text[]), format(null, variadic array[1]);
select json_extract_path('{"a": {"b": 1}}', variadic '{a,b}'), jsonb_extract_path_text('{"a": "x"}', variadic array['a']);
select concat(variadic 1);
select concat(1, variadic array[1]);
create table notes (body jsonb, span interval default make_interval(days => 2), tags text[] check (concat(variadic tags) <> 'ab'));
create index on notes (jsonb_extract_path_text(body, variadic array['a'::text]));
insert into notes (body) values ('{"a": 1}') returning *;
insert into notes (tags) values ('{a,b}');

create sequence s;
select case nextval('s') % 4 when 0 then 'zero' when 1 then 'one' when 2.0 then 'two' else 'other' end from generate_series(1, 8);
select case nullif(nextval('s'), 9) when null then 'null' when 10 then 'ten' else 'other' end from generate_series(1, 2);
select count(case floor(random() * 3) when 0 then 'a' when 1 then 'b' when 2 then 'c' end) from generate_series(1, 5000);
select case nextval('s') when 1 then 1 / (g - 1) when g + 10 then (select max(h) from generate_series(1, g) h) end from generate_series(1, 2) g;
do $$ begin raise notice '%', case nextval('s') when 1 then 'a' when 13 then 'b' end; end $$;
-- BETWEEN computes its subject twice, in PostgreSQL too.
select nextval('s') between 1 and 100;
select currval('s');
